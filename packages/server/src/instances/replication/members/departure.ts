/**
 * The end of this node's membership: it leaves, or an operator removes it.
 *
 * @module
 */

import type { PlaneCore } from '../../plane-core.ts'
import type { Batches } from '../batches.ts'
import type { MembershipLog } from './membership-log.ts'
import { endMember, memberEntry } from './membership.ts'

export interface DepartureOptions {
  readonly core: PlaneCore
  readonly batches: Pick<Batches, 'whenShippedToAll'>
  readonly membershipLog: Pick<MembershipLog, 'removed'>
}

export class Departure {
  readonly #options: DepartureOptions
  #isLeaving = false
  #isRemoved = false

  constructor(options: DepartureOptions) {
    this.#options = options
  }

  get isLeaving(): boolean {
    return this.#isLeaving
  }

  get isRemoved(): boolean {
    return this.#isRemoved
  }

  /** Announces that this node leaves. Calls `done` when all responding peers have acknowledged it. */
  leave(done: () => void): void {
    const { core, batches } = this.#options
    this.#isLeaving = true
    const own = memberEntry(core, core.options.node)
    if (!own) {
      done()
      return
    }
    endMember(core, own)
    batches.whenShippedToAll(own, done)
  }

  /** Notices when an operator has removed this node. */
  tick(): void {
    const { core, membershipLog } = this.#options
    // Before it serves, the node may have received the tombstone of its earlier process.
    if (!core.isServing) return
    const own = memberEntry(core, core.options.node)
    const isRemoved = own?.record.life?.cancelled === true && !this.#isLeaving
    if (isRemoved && !this.#isRemoved) membershipLog.removed()
    this.#isRemoved = isRemoved
  }
}
