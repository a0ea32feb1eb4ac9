/**
 * Removes inactive generations: the content before a restore, and the remains of failed restores.
 *
 * @module
 */

import type { Committer } from './committer.ts'
import { keyAfterPrefix, entryKey, generationOf } from './records.ts'
import type { Store, Table } from './store.ts'

const SLICE = 2_000
/** Greater than every generation. */
const NO_GENERATION = Buffer.from([0xff, 0xff, 0xff, 0xff])

export class Sweeper {
  readonly #store: Store
  readonly #committer: Committer
  /** The generation that a running restore is writing. */
  #restoring: number | undefined
  #isNeeded = true
  /** Whether there is anything to remove. */
  #isPending: boolean

  constructor(store: Store, committer: Committer) {
    this.#store = store
    this.#committer = committer
    this.#isPending = this.#tables.some((table) => {
      const [first] = this.#orphans(table)
      return first !== undefined
    })
  }

  /** Whether there is inactive content that no restore is writing. */
  get isPending(): boolean {
    return this.#isPending
  }

  /** Protects a new generation until `endRestore` is called. Returns its number. */
  beginRestore(): number {
    this.#restoring = 1 + Math.max(this.#committer.state.generation, ...this.#tables.map(lastOf))
    return this.#restoring
  }

  /** Ends the protection. If the generation is not active by now, it is removed. */
  endRestore(): void {
    this.#restoring = undefined
    this.#isNeeded = true
    this.#isPending = true
  }

  /** Removes everything in slices, until `signal` aborts. */
  async sweep(signal: AbortSignal): Promise<void> {
    if (!this.#isNeeded) return
    // A restore that ends meanwhile sets this again.
    this.#isNeeded = false
    try {
      for (const table of this.#tables) {
        while (
          !signal.aborted &&
          (await this.#committer.alone(() => this.#sweepSlice(table), true)) > 0
        );
      }
      if (!this.#isNeeded && !signal.aborted) this.#isPending = false
    } catch (error) {
      this.#isNeeded = true
      throw error
    }
  }

  get #tables(): readonly Table[] {
    return [this.#store.kv, this.#store.leases, this.#store.leased]
  }

  /** Returns how many keys it has removed. */
  async #sweepSlice(table: Table): Promise<number> {
    const keys = [...this.#orphans(table)]
    if (keys.length > 0) {
      await this.#committer.writeFreeing(keys.map((key) => ({ table, key, value: undefined })))
    }
    return keys.length
  }

  /**
   * Yields up to `SLICE` keys that belong neither to the active generation nor to a running
   * restore.
   */
  *#orphans(table: Table): Iterable<Buffer> {
    const current = this.#committer.state.generation
    const last = Math.max(current, this.#restoring ?? 0)
    const gaps = [
      { start: entryKey(0, ''), end: entryKey(current, '') },
      { start: keyAfterPrefix(entryKey(current, '')), end: entryKey(last, '') },
      { start: keyAfterPrefix(entryKey(last, '')), end: NO_GENERATION },
    ]
    let left = SLICE
    for (const gap of gaps) {
      if (left <= 0 || Buffer.compare(gap.start, gap.end) >= 0) continue
      for (const key of table.getKeys({ ...gap, limit: left })) {
        left -= 1
        yield key
      }
    }
  }
}

function lastOf(table: Table): number {
  for (const key of table.getKeys({ reverse: true, limit: 1 })) return generationOf(key)
  return 0
}
