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

export function lmdbSnapshot(options: LmdbSnapshotOptions): Snapshot {
  const { revision, leases, content, transaction, io, onDispose } = options
  let isDisposed = false
  return {
    revision,
    generation: content.generation,
    leases,
    async *pages(): AsyncIterable<readonly KeyValue[]> {
      let after: string | undefined
      for (;;) {
        if (isDisposed) throw new Error('The snapshot was disposed of while it was being read.')
        // Each page seeks to its start again, so that no cursor stays open between event-loop
        // turns.
        const entries = content.range({ prefix: '', after }, { transaction, limit: PAGE })
        const [page] = snapshotPages(forOneSlice(entries, io))
        if (!page) return
        after = page.at(-1)?.key
        yield page
        await pause(io, 0)
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      if (isDisposed) return
      isDisposed = true
      transaction.done()
      onDispose()
    },
  }
}

/**
 * Yields entries until the time slice is used up. Each large value needs its own buffer. While V8
 * is collecting a large heap, each buffer allocation costs milliseconds of marking, so a full page
 * could take seconds.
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
