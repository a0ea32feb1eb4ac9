/**
 * A snapshot on a read transaction of LMDB. Later writes do not affect it. While it is open, LMDB
 * cannot reuse its pages, so the file grows. Dispose of it soon.
 *
 * @module
 */

import { pause, SLICE_MS, type Clock } from '@rollcall/runtime'
import { snapshotPages } from '../../catalog/engine/page.ts'
import type { KeyValue, Lease, Snapshot } from '../../catalog/engine.ts'
import type { StoredContent } from './content.ts'
import type { ReadTransaction } from './store.ts'

const PAGE = 1_000
const ENTRIES_PER_LOOK = 4

export interface LmdbSnapshotOptions {
  readonly revision: number
  readonly leases: readonly Lease[]
  readonly content: StoredContent
  readonly transaction: ReadTransaction
  readonly io: Clock
  readonly onDispose: () => void
}

export class LmdbSnapshot implements Snapshot {
  readonly revision: number
  readonly generation: number
  readonly leases: readonly Lease[]
  readonly #options: LmdbSnapshotOptions
  #isDisposed = false

  constructor(options: LmdbSnapshotOptions) {
    this.#options = options
    this.revision = options.revision
    this.generation = options.content.generation
    this.leases = options.leases
  }

  async *pages(): AsyncIterable<readonly KeyValue[]> {
    const { content, transaction, io } = this.#options
    let after: string | undefined
    for (;;) {
      if (this.#isDisposed) throw new Error('The snapshot was disposed of while it was being read.')
      // Each page searches its start again, so that no cursor stays open between turns.
      const [page] = snapshotPages(forOneSlice(content.page(transaction, after, PAGE), io))
      if (!page) return
      after = page.at(-1)?.key
      yield page
      await pause(io, 0)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isDisposed) return
    this.#isDisposed = true
    this.#options.transaction.done()
    this.#options.onDispose()
    await Promise.resolve()
  }
}

/**
 * Each large value needs a buffer of its own. While V8 collects a large heap, it charges each
 * buffer with milliseconds of marking, so a full page could take seconds.
 */
function* forOneSlice(entries: Iterable<KeyValue>, clock: Clock): Iterable<KeyValue> {
  const untilMs = clock.monotonicMs() + SLICE_MS
  let count = 0
  for (const entry of entries) {
    yield entry
    count += 1
    if (count % ENTRIES_PER_LOOK === 0 && clock.monotonicMs() >= untilMs) return
  }
}
