/**
 * Elections as JSON, and as server-sent events: the current leader, and each later one.
 *
 * An event contains the whole state, so a slow client only gets the latest one.
 *
 * @module
 */

import { HEADERS, type ElectionSummary, type ElectionView, type Leader } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Leaders, Candidacy, QueueSummary } from '../../../operations/index.ts'
import {
  BYE,
  frame,
  idLine,
  openEventStream,
  PING_MS,
  PREAMBLE,
} from '../../../http/event-stream.ts'
import { whenGone } from '../../../http/when-gone.ts'
import { base64Of } from '../../shared/base64.ts'
import type { NativeOptions } from '../options.ts'

export class LeaderStreams {
  readonly #leaders: Leaders
  readonly #options: NativeOptions

  constructor(leaders: Leaders, options: NativeOptions) {
    this.#leaders = leaders
    this.#options = options
  }

  /** Answers with a stream. Throws `too_many_watchers`, `shutting_down`. */
  open(name: string, request: FastifyRequest, reply: FastifyReply): void {
    const { node, clock, waiters } = this.#options
    const { raw } = reply
    const leave = waiters.enter(request.operations, () => {
      raw.end(BYE)
    })
    openEventStream(reply, { [HEADERS.node]: node })
    raw.write(PREAMBLE)
    let sent = request.headers['last-event-id']
    const send = () => {
      // `drain` follows.
      if (raw.writableNeedDrain) return
      const election = presentElection(name, this.#leaders.queue(name))
      const id = String(election.revision)
      if (id === sent) return
      sent = id
      raw.write(Buffer.concat([idLine(id), frame('leader', election)]))
    }
    const pingLater = () =>
      clock.after(PING_MS, () => {
        if (!raw.writableNeedDrain) raw.write(frame('ping', { t: clock.wallMs() }))
        cancelPing = pingLater()
      })
    let cancelPing = pingLater()
    const unsubscribe = this.#leaders.subscribe(name, send)
    raw.on('drain', send)
    whenGone(request.raw, raw, () => {
      leave()
      cancelPing()
      unsubscribe()
    })
    send()
  }
}

/** Returns the revision that identifies a leader with its value; 0 if there is no leader. */
export function leaderRevisionOf(leader: Candidacy | undefined): number {
  return leader?.modRevision ?? 0
}

export function presentElection(name: string, queue: readonly Candidacy[]): ElectionView {
  const [leader] = queue
  return {
    name,
    leader: presentLeader(leader),
    queue: queue.map(({ candidate, token }) => ({ candidate, token })),
    revision: leaderRevisionOf(leader),
  }
}

export function presentLeader(leader: Candidacy | undefined): Leader | null {
  return leader ? { ...withoutValue(leader), valueBase64: base64Of(leader.value) } : null
}

export function presentSummary({ name, first, waiting }: QueueSummary): ElectionSummary {
  return { name, leader: withoutValue(first), candidates: waiting + 1 }
}

function withoutValue({ candidate, token, lease, sinceMs: since }: Candidacy) {
  return { candidate, token, lease, since }
}
