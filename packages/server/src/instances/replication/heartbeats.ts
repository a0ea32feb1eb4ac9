/**
 * Sends the heartbeats of this node, together with the changes that are queued for its peers.
 *
 * @module
 */

import { isStale } from '../liveness/deadline.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive } from '../record/record.ts'
import type { Batches } from './batches.ts'
import { BEAT_MS } from './constants.ts'
import type { Members } from './members/members.ts'
import { memberEntry } from './members/membership.ts'
import type { Beat } from './wire/messages.ts'
import type { Routes } from './routes.ts'

export interface HeartbeatsOptions {
  readonly core: PlaneCore
  readonly members: Members
  readonly routes: Routes
  readonly batches: Batches
}

export class Heartbeats {
  readonly #options: HeartbeatsOptions
  #counter = 0
  #sentAtMs = 0

  constructor(options: HeartbeatsOptions) {
    this.#options = options
  }

  /** Returns the newest beat of every node, starting with this node. */
  all(): Beat[] {
    const { core, members } = this.#options
    const { node } = core.options
    const { inc } = core.stamps.origin
    const own = { node, inc, counter: this.#counter, ageMs: 0 }
    return [own, ...members.beats(core.time.lastMs)]
  }

  /** Sends a heartbeat if it is due and this node does not leave. Otherwise repeats unacknowledged changes. */
  tick(nowMs: number, isLeaving: boolean): void {
    if (nowMs - this.#sentAtMs < BEAT_MS) this.#resend(nowMs)
    else {
      this.#sentAtMs = nowMs
      this.#counter += 1
      if (!isLeaving) this.#beat(nowMs)
    }
  }

  #beat(nowMs: number): void {
    const { core, routes, batches } = this.#options
    for (const link of routes.links.values()) {
      if (link.isSilent(nowMs)) link.giveUp()
      batches.flush(link, nowMs, true)
    }
    const own = memberEntry(core, core.options.node)
    if (own && isLive(own.record) && isStale(core, own.record)) core.adopt(own)
  }

  #resend(nowMs: number): void {
    const { routes, batches } = this.#options
    for (const link of routes.links.values()) {
      if (link.outbox.size > 0 && !link.isSilent(nowMs)) batches.flush(link, nowMs, false)
    }
  }
}
