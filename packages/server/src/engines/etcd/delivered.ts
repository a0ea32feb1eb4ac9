/**
 * Tracks which etcd revisions the watches have delivered.
 *
 * A watch of the catalog delivers every etcd revision except those written by other users of the
 * same etcd. The first gap in the revisions therefore shows that there are other users.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

/** How long to wait for a revision that another user may have written. */
const SHARED_MS = 20
/**
 * How long to wait for a revision while no other user is known. This is longer than a busy member
 * or node delays a watch.
 */
const ALONE_MS = 500
const LOOK_EVERY_MS = 2

export class DeliveryProgress {
  readonly #clock: Clock
  #newest = 0
  #isShared = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Records a revision that a watch has delivered. `previous` is the revision before it on the same
   * watch.
   */
  record(revision: number, previous: number): void {
    if (revision > previous + 1) this.#isShared = true
    if (revision > this.#newest) this.#newest = revision
  }

  /** Call this for each new generation, since etcd may then use its revisions again. */
  reset(): void {
    this.#newest = 0
  }

  /**
   * Resolves to true when a watch has delivered the revision, and to false if another user of the
   * etcd has probably written it.
   */
  async includes(revision: number, signal: AbortSignal): Promise<boolean> {
    const untilMs = this.#clock.monotonicMs() + (this.#isShared ? SHARED_MS : ALONE_MS)
    while (this.#newest < revision && this.#clock.monotonicMs() < untilMs) {
      if (!(await this.#clock.sleep(LOOK_EVERY_MS, signal))) return false
    }
    return this.#newest >= revision
  }
}
