/**
 * Decides how many lapsed members of a set may be removed now. A set is a service, or all
 * instances that this node decides about.
 *
 * The losses of a deployment or a crash are small compared with the size of the set, or new
 * registrations compensate them. The losses of a network failure are large. So protection measures
 * the *net* loss against the size before, and removes members more slowly when it is larger.
 * `SPEC.md` has the table.
 *
 * @module
 */

import { LOSS_FREE, LOSS_RATIO, PROTECTED_SIZE_MIN, RELEASE_MS, UNKNOWN } from '../constants.ts'
import { SlidingCount, SlidingMax } from './sliding.ts'
import type { Stamp } from '../record/stamp.ts'

export interface LossSetOptions {
  /** The longest ttl of its members. The set remembers events for twice this time. */
  readonly ttlMs: number
  /** Returns the maximum duration of the protection for a given ttl. */
  readonly ceilingMs: (ttlMs: number) => number
}

/** The allowance when all lapsed members may be removed. */
export const ALL = Number.POSITIVE_INFINITY

interface Counted {
  readonly appearedAtMs: number
}

export class LossSet<Entry extends Counted> {
  /** Lapsed members that were not removed. */
  readonly held = new Set<Entry>()
  /** The stamp of the last operator request to end the protection that this node has handled. */
  endedBy: Stamp | undefined
  readonly #ceilingMs: (ttlMs: number) => number
  #ttlMs: number
  #size = 0
  #sizes: SlidingMax
  #newcomers: SlidingCount
  #removed: SlidingCount
  #removedThisTtl: SlidingCount
  #lastLapseMs = 0
  /**
   * Defined while the set is protected. Its size before the loss (`reference`) is then fixed, and
   * removals do not expire.
   */
  #protected: { readonly sinceMs: number; readonly reference: number; removed: number } | undefined
  /** Defined once protection has reached its maximum duration; see `#releasable`. */
  #release: { readonly fromMs: number; readonly count: number; released: number } | undefined

  constructor({ ttlMs, ceilingMs }: LossSetOptions) {
    this.#ceilingMs = ceilingMs
    this.#ttlMs = ttlMs
    this.#sizes = new SlidingMax(2 * ttlMs)
    this.#newcomers = new SlidingCount(2 * ttlMs)
    this.#removed = new SlidingCount(2 * ttlMs)
    this.#removedThisTtl = new SlidingCount(ttlMs)
  }

  get size(): number {
    return this.#size
  }

  /**
   * Extends the windows of the set to a longer ttl. Keeps losses and sizes. Drops the newcomers,
   * which can only increase the protection.
   */
  fit(ttlMs: number, nowMs: number): void {
    if (ttlMs <= this.#ttlMs) return
    const largest = this.#sizes
    const removed = this.#removed
    const removedThisTtl = this.#removedThisTtl
    this.#ttlMs = ttlMs
    this.#sizes = new SlidingMax(2 * ttlMs)
    this.#sizes.note(nowMs, largest.max(nowMs))
    this.#sizes.note(nowMs, this.#size)
    this.#newcomers = new SlidingCount(2 * ttlMs)
    this.#removed = new SlidingCount(2 * ttlMs)
    this.#removed.add(nowMs, removed.total(nowMs))
    this.#removedThisTtl = new SlidingCount(ttlMs)
    this.#removedThisTtl.add(nowMs, removedThisTtl.total(nowMs))
  }

  /** Adds a member. Only a `newcomer` compensates a loss. */
  join(nowMs: number, newcomer: boolean): void {
    if (newcomer) this.#newcomers.add(nowMs)
    this.#resize(nowMs, 1)
  }

  /** Removes a member without a loss: it was cancelled, or another node decides about it now. */
  remove(entry: Entry, nowMs: number): void {
    this.held.delete(entry)
    this.dropNewcomer(entry, nowMs)
    this.#resize(nowMs, -1)
    this.#endIfNoneHeld()
  }

  /** Stops counting a member as a newcomer. */
  dropNewcomer({ appearedAtMs }: Entry, nowMs: number): void {
    if (appearedAtMs !== UNKNOWN) this.#newcomers.remove(appearedAtMs, nowMs)
  }

  /** Marks a member as lapsed. A lapsed newcomer does not compensate a loss. */
  lapse(entry: Entry, nowMs: number): void {
    this.held.add(entry)
    this.dropNewcomer(entry, nowMs)
    this.#lastLapseMs = nowMs
  }

  /** Marks a lapsed member as alive again. */
  recover(entry: Entry): void {
    this.held.delete(entry)
    this.#endIfNoneHeld()
  }

  /**
   * Removes a lapsed member. The removal does not count as a loss if an operator decided it
   * (`overruled`), or if protection has reached its maximum duration. Counting it would delay later
   * removals.
   */
  removeLapsed(entry: Entry, nowMs: number, overruled: boolean): void {
    this.held.delete(entry)
    if (this.#release) this.#release.released += 1
    else if (!overruled) {
      this.#removed.add(nowMs)
      this.#removedThisTtl.add(nowMs)
      if (this.#protected) this.#protected.removed += 1
    }
    this.#resize(nowMs, -1)
    this.#endIfNoneHeld()
  }

  /** Clears all lapses after a long stall, when no deadline is reliable. */
  clearLapses(): void {
    this.held.clear()
    this.#endIfNoneHeld()
  }

  /** Returns how many held members may be removed now. Starts and ends protection. */
  allowance(nowMs: number): number {
    const reference = this.#protected?.reference ?? this.#sizes.max(nowMs)
    if (reference < PROTECTED_SIZE_MIN) return ALL
    if (this.#release) return this.#releasable(nowMs)
    const net = this.#netLoss(nowMs)
    if (net <= Math.max(LOSS_RATIO * reference, LOSS_FREE) || this.#isOver(nowMs, reference)) {
      // End protection now and not after the last removal, which the other set may delay. The next
      // loss must not inherit the start time of this loss.
      this.#protected = undefined
      return ALL
    }
    this.#protected ??= { sinceMs: nowMs, reference, removed: this.#removed.total(nowMs) }
    if (nowMs - this.#protected.sinceMs >= this.#ceilingMs(this.#ttlMs)) {
      this.#release = { fromMs: nowMs, count: this.held.size, released: 0 }
      return this.#releasable(nowMs)
    }
    if (net * 2 > reference) return 0
    const perTtl = Math.max(1, Math.floor(LOSS_RATIO * reference))
    return Math.max(0, perTtl - this.#removedThisTtl.total(nowMs))
  }

  /** True when new registrations, at any node, compensate the losses. */
  isCompensated(nowMs: number): boolean {
    return this.#netLoss(nowMs) <= 0
  }

  /** The start and the latest end of the current protection, in plane time. */
  protection(): { readonly sinceMs: number; readonly endsAtMs: number } | undefined {
    if (!this.#protected || this.held.size === 0) return undefined
    const { sinceMs } = this.#protected
    return { sinceMs, endsAtMs: sinceMs + this.#ceilingMs(this.#ttlMs) + RELEASE_MS }
  }

  /**
   * Returns the number of lapsed members, removed or held, minus the newcomers that are still
   * alive.
   */
  #netLoss(nowMs: number): number {
    const removed = this.#protected?.removed ?? this.#removed.total(nowMs)
    return this.held.size + removed - this.#newcomers.total(nowMs)
  }

  /** True when the remaining loss fits into the quota of this ttl, and no member lapsed for a ttl. */
  #isOver(nowMs: number, reference: number): boolean {
    const rest = this.held.size + this.#removedThisTtl.total(nowMs)
    return rest <= LOSS_RATIO * reference && nowMs - this.#lastLapseMs >= this.#ttlMs
  }

  /** After the maximum duration, the held members are removed evenly over `RELEASE_MS`. */
  #releasable(nowMs: number): number {
    const release = this.#release
    if (!release) return 0
    const share = Math.min(1, (nowMs - release.fromMs) / RELEASE_MS)
    if (share === 1) return ALL
    return Math.max(0, Math.ceil(release.count * share) - release.released)
  }

  #resize(nowMs: number, by: number): void {
    this.#size += by
    this.#sizes.note(nowMs, this.#size)
  }

  #endIfNoneHeld(): void {
    if (this.held.size > 0) return
    this.#protected = undefined
    this.#release = undefined
  }
}
