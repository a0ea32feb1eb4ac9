/**
 * Decides when old revisions must be compacted before their hour of retention has passed. Does no
 * I/O.
 *
 * etcd does not report how much of its database is history, so the budget watches the database
 * grow. When the growth has used a third of the space that was free, the budget gives up the
 * revisions that precede the newer half of the growth. The newer revisions remain for backups, and
 * for nodes that are loading or catching up.
 *
 * @module
 */

/** The fraction of the quota below which the history is never compacted early. */
const CALM_SHARE = 0.5
const GROWTH_SHARE = 1 / 3
/**
 * The minimum growth between two samples, as a fraction of the quota. It limits the number of
 * samples.
 */
const STEP_SHARE = 0.005

export interface DatabaseUsage {
  readonly revision: number
  readonly usedBytes: number
}

export class HistoryBudget {
  readonly #quotaBytes: number
  /** The samples since the last compaction, in order of increasing size. */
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
