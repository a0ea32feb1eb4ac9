/**
 * Decides when old revisions have to go before their hour has passed. Pure.
 *
 * etcd does not report how much of its database is history. So the budget watches the growth: when
 * that has taken a third of the space that was free, it gives up the revisions before the newer half
 * of the growth. Those remain for backups, and for nodes that are loading or catching up.
 *
 * @module
 */

/** The part of the quota below which the history is never shortened. */
const CALM_SHARE = 0.5
const GROWTH_SHARE = 1 / 3
/** The growth between two samples, as a part of the quota. It limits their number. */
const STEP_SHARE = 0.005

export interface DatabaseUsage {
  readonly revision: number
  readonly usedBytes: number
}

export class HistoryBudget {
  readonly #quotaBytes: number
  /** Since the last compaction, with growing sizes. */
  #samples: DatabaseUsage[] = []

  constructor(quotaBytes: number) {
    this.#quotaBytes = quotaBytes
  }

  /** Records the usage, and returns the revision up to which to compact now, if any. */
  note(now: DatabaseUsage): number | undefined {
    const stepBytes = STEP_SHARE * this.#quotaBytes
    // The usage falls when etcd or another node compacts.
    const samples = this.#samples.filter(({ usedBytes }) => usedBytes <= now.usedBytes)
    if (now.usedBytes >= (samples.at(-1)?.usedBytes ?? -Infinity) + stepBytes) samples.push(now)
    this.#samples = samples
    const [first = now] = samples
    const grownBytes = now.usedBytes - first.usedBytes
    const allowedBytes = Math.max(stepBytes, GROWTH_SHARE * (this.#quotaBytes - first.usedBytes))
    if (now.usedBytes < CALM_SHARE * this.#quotaBytes || grownBytes < allowedBytes) return undefined
    const middleBytes = first.usedBytes + grownBytes / 2
    return (samples.find(({ usedBytes }) => usedBytes >= middleBytes) ?? now).revision
  }

  /** Call it after a compaction. What remains is content, or the newest history. */
  reset(): void {
    this.#samples = []
  }
}
