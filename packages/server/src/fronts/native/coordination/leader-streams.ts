/**
 * Presents elections as JSON, and streams the current leader and each later leader as server-sent
 * events.
 *
 * An event contains the whole state, so a slow client gets only the latest event.
 *
 * @module
 */

import {
  base64Of,
  HEADERS,
  type ElectionSummary,
  type ElectionView,
  type Leader,
} from '@rollcall/protocol'
import { allOf } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import type { Candidacy, QueueSummary } from '../../../operations/index.ts'
import {
  endStream,
  frame,
  idLine,
  keepPinging,
  openEventStream,
  PREAMBLE,
} from '../../../http/event-stream.ts'
import { sizeOfStream } from '../../../http/waiters.ts'
import { whenGone } from '../../../http/when-gone.ts'
import type { FrontOptions } from '../../shared/front.ts'

/** Answers with a stream. Throws `too_many_watchers`, `shutting_down`. */
export function streamLeaders(options: FrontOptions, reply: FastifyReply, name: string): void {
  const { node, clock, waiters } = options
  const { request, raw } = reply
  const { leaders } = request.operations.catalog
  const size = sizeOfStream(request.raw)
  const leave = waiters.enter(request.operations, (error) => endStream(raw, error), size)
  openEventStream(reply, { [HEADERS.node]: node })
  raw.write(PREAMBLE)
  let sent = request.headers['last-event-id']
  const send = () => {
    // The `drain` event will call this function again.
    if (raw.writableNeedDrain) return
    const election = presentElection(name, leaders.queue(name))
    const id = String(election.revision)
    if (id === sent) return
    sent = id
    raw.write(Buffer.concat([idLine(id), frame('leader', election)]))
  }
  const stopPinging = keepPinging(clock, () => {
    if (!raw.writableNeedDrain) raw.write(frame('ping', { t: clock.wallMs() }))
  })
  const unsubscribe = leaders.subscribe(name, send)
  raw.on('drain', send)
  whenGone(request.raw, raw, allOf(leave, stopPinging, unsubscribe))
  send()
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
