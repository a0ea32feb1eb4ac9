/**
 * The instances whose claim is still in the outbox for their former home. That home may evict them,
 * so it still gets their renewals.
 *
 * @module
 */

import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, type Content } from '../record/record.ts'
import type { Origin } from '../record/stamp.ts'
import type { Entry } from '../table/entry.ts'
import { TAKEOVERS_MAX } from './constants.ts'
import type { Routes } from './routes.ts'

interface Takeover {
  readonly formerHome: Origin
  /** The content at the time of the claim. A renewal must not keep outdated content visible. */
  readonly content: Content
  /** Plane time of the last renewal that was sent to the former home. */
  sentRenewalMs: number
}

/** An entry whose last renewal has to be sent to the node of its former home. */
export interface PendingRenewal {
  readonly entry: Entry
  readonly node: string
}

export class Takeovers {
  readonly #pending = new Map<Entry, Takeover>()
  readonly #core: PlaneCore
  readonly #routes: Routes

  constructor(core: PlaneCore, routes: Routes) {
    this.#core = core
    this.#routes = routes
  }

  /** Call this just before an entry is claimed. Ignores it if `TAKEOVERS_MAX` are pending. */
  add(entry: Entry): void {
    const { record } = entry
    if (!isLive(record) || this.#pending.size >= TAKEOVERS_MAX) return
    const { life, content } = record
    // A node renews a persistent instance itself. The former home would take that renewal for a
    // report from the instance.
    if (content.persistence) return
    this.#pending.set(entry, { formerHome: life.home, content, sentRenewalMs: UNKNOWN })
  }

  /**
   * Returns each new renewal once, since repetitions would slow down a busy link further. Forgets
   * the takeovers that need no more renewals.
   */
  takeRenewals(): PendingRenewal[] {
    const renewals: PendingRenewal[] = []
    for (const [entry, takeover] of this.#pending) {
      if (!this.#isPending(entry, takeover)) this.#pending.delete(entry)
      else if (entry.lastRenewalMs !== takeover.sentRenewalMs) {
        takeover.sentRenewalMs = entry.lastRenewalMs
        renewals.push({ entry, node: takeover.formerHome.node })
      }
    }
    return renewals
  }

  #isPending(entry: Entry, { formerHome, content }: Takeover): boolean {
    if (entry.home?.standing !== 'own' || entry.record.content !== content) return false
    if (this.#routes.links.get(formerHome.node)?.outbox.has(entry) !== true) return false
    return this.#core.neighbours.standing(formerHome) !== 'lost'
  }
}
