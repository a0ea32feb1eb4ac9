/**
 * Writes the restored content alongside the current content, as the next generation, in slices
 * between commits. A single write then activates it. Until then, readers see no change. The sweeper
 * removes whatever a failed restore leaves behind.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { diskSpace } from '../../catalog/engine/disk-space.ts'
import { restoreCancelled } from '../../catalog/engine/refusals.ts'
import { RestoreCheck, type RestoredEntry } from '../../catalog/engine/restore-check.ts'
import type { ContentSize, RestoreOutcome, Restorable } from '../../catalog/engine.ts'
import type { Committer } from './committer.ts'
import { encodeEntry, entryKey, leasedKey, leaseKey, NOTHING, numberKey } from './records.ts'
import type { StoredState } from './state.ts'
import type { Store, StoreWrite } from './store.ts'

/** Limits of one slice. */
const SLICE = { entries: 2_000, bytes: 512 * 1_024 }
/** Overhead of an entry: headers of the page and the entry, and its lease. */
const ENTRY_BYTES = 100
const PAGE_BYTES = 4_096
/**
 * The factor for extra space: pages are not completely full, and each write copies the pages above
 * it in the tree.
 */
const SLACK = 1.3

export interface RestoreOptions {
  /** The folder of the file. */
  readonly folder: string
  readonly store: Store
  readonly committer: Committer
  readonly source: Restorable
  /** The number of the new generation, which the file does not contain yet. */
  readonly generation: number
  readonly signal: AbortSignal
  /** Called when the new content is active, before any write to it. */
  readonly onSwitched: (state: StoredState, check: RestoreCheck) => void
}

/**
 * Resolves when the new content is active. Rejects, with nothing changed, if the disk or the source
 * fails.
 */
export async function restoreInto(options: RestoreOptions): Promise<RestoreOutcome> {
  const { folder, store, committer, source, generation, signal } = options
  const begunAt = committer.state.revision
  const check = new RestoreCheck(source)
  const buffer = new WriteBuffer(committer, folder)
  for (const { id, ttlMs } of check.leases) {
    const key = leaseKey(generation, id)
    await buffer.add([{ table: store.leases, key, value: numberKey(ttlMs) }])
  }
  for (const part of check.parts()) {
    for await (const page of part.pages()) {
      for (const entry of page) {
        if (signal.aborted) throw restoreCancelled()
        check.entry(entry)
        await buffer.add(writesOf(store, generation, entry))
      }
    }
    await buffer.flush()
  }
  if (signal.aborted) throw restoreCancelled()
  return await committer.alone(async () => {
    const lostRevisions = committer.state.revision - begunAt
    const { revision } = await switchTo(options, check)
    return { revision, generation, lostRevisions }
  })
}

async function switchTo(
  { store, committer, generation, onSwitched }: RestoreOptions,
  check: RestoreCheck,
): Promise<StoredState> {
  const revision = check.revisionAfter(committer.state.revision)
  const state = { ...committer.state, generation, base: revision, revision, compacted: revision }
  await committer.writeActivation([store.putState(state)], revision)
  committer.adopt(state)
  onSwitched(state, check)
  return state
}

function writesOf(
  { kv, leased }: Store,
  generation: number,
  { key, value, lease }: RestoredEntry,
): StoreWrite[] {
  const head = { value, createRevision: 0, modRevision: 0, lease }
  const put = { table: kv, key: entryKey(generation, key), value: encodeEntry(head) }
  if (lease === 0) return [put]
  return [put, { table: leased, key: leasedKey(generation, lease, key), value: NOTHING }]
}

class WriteBuffer {
  readonly #committer: Committer
  readonly #folder: string
  #writes: StoreWrite[] = []
  #bytes = 0

  constructor(committer: Committer, folder: string) {
    this.#committer = committer
    this.#folder = folder
  }

  async add(writes: readonly StoreWrite[]): Promise<void> {
    for (const write of writes) {
      this.#writes.push(write)
      this.#bytes += write.key.length + (write.value?.length ?? 0)
    }
    if (this.#writes.length >= SLICE.entries || this.#bytes >= SLICE.bytes) await this.flush()
  }

  async flush(): Promise<void> {
    const writes = this.#writes
    if (writes.length === 0) return
    this.#writes = []
    this.#bytes = 0
    checkStillFree(this.#folder)
    await this.#committer.alone(() => this.#committer.write(writes))
  }
}

/**
 * Throws `engine_full` if the new content does not fit beside the reserve for other writers. Free
 * space inside the file does not count.
 */
export function checkSpaceFor({ entries, bytes, large }: ContentSize, folder: string): void {
  const { freeBytes, reservedBytes } = diskSpace(folder)
  const contentBytes = Math.ceil(SLACK * (bytes + entries * ENTRY_BYTES)) + large * PAGE_BYTES
  const neededBytes = contentBytes + reservedBytes
  if (freeBytes < neededBytes) throw noSpace(folder, { neededBytes, freeBytes })
}

/** Throws `engine_full` if other writers have used half of the reserve meanwhile. */
function checkStillFree(folder: string): void {
  const { freeBytes, reservedBytes } = diskSpace(folder)
  const neededBytes = Math.floor(reservedBytes / 2)
  if (freeBytes < neededBytes) throw noSpace(folder, { neededBytes, freeBytes })
}

function noSpace(
  folder: string,
  { neededBytes, freeBytes }: { readonly neededBytes: number; readonly freeBytes: number },
): RegistryError {
  const message = `The new content needs ${neededBytes} bytes in addition to the current content, but the disk of "${folder}" has ${freeBytes}; free some space.`
  return new RegistryError('engine_full', message, { details: { neededBytes, freeBytes } })
}
