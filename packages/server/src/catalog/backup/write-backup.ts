/**
 * Writes a backup from a snapshot, page by page, on demand.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { chunksOf, invariant, Slices, type Clock } from '@rollcall/runtime'
import type { KeyValue, Lease, Snapshot } from '../engine.ts'
import { withOwnRevision } from '../history/history-record.ts'
import { LEASE_PREFIX, parseLeaseKey } from '../key-schema.ts'
import { readMeta } from '../leases/lease-meta.ts'
import {
  endLine,
  entryLine,
  headerLine,
  isKept,
  leaseLine,
  STALE_GENERATION,
  type BackupLease,
} from './format.ts'

/** Keys in one chunk. A whole page would take several slices. */
const ENTRIES_PER_PIECE = 256
/** Leases in one chunk. */
const LEASES_PER_PIECE = 1_000

export interface WriteBackupOptions {
  readonly clock: Clock
  /** Epoch milliseconds. */
  readonly createdMs: number
  /** Marks the file: the snapshot may lack the last writes. */
  readonly isStale?: boolean
}

/** Returns the file in chunks, so that only one page is in memory. */
export async function* writeBackup(
  snapshot: Snapshot,
  { clock, createdMs, isStale = false }: WriteBackupOptions,
): AsyncGenerator<Buffer, void, undefined> {
  const { revision } = snapshot
  const generation = isStale ? STALE_GENERATION : snapshot.generation
  const hash = createHash('sha256')
  const slices = new Slices(clock)
  const hashed = (text: string) => {
    const bytes = Buffer.from(text)
    hash.update(bytes)
    return bytes
  }
  const used = new UsedLeases(snapshot.leases)
  let count = 0
  yield hashed(headerLine({ generation, revision, createdAt: createdMs }))
  for await (const page of snapshot.pages()) {
    for (const piece of chunksOf(page, ENTRIES_PER_PIECE)) {
      // Reading the page may have used up the slice.
      if (slices.isOver(ENTRIES_PER_PIECE)) await slices.pause()
      const kept = piece.filter(({ key }) => isKept(key)).map(withOwnRevision)
      for (const entry of kept) used.note(entry)
      count += kept.length
      if (kept.length > 0) yield hashed(kept.map(entryLine).join(''))
    }
  }
  for (const leases of used.inPieces()) {
    yield hashed(leases.map(leaseLine).join(''))
    if (slices.isOver(leases.length)) await slices.pause()
  }
  yield Buffer.from(endLine({ count, sha256: hash.digest('hex'), revision }))
}

/** Leases with keys in the backup. This omits those of idempotent requests and of candidacies. */
class UsedLeases {
  readonly #ttls: ReadonlyMap<number, number>
  readonly #used = new Map<number, Pick<BackupLease, 'name' | 'kind'>>()

  constructor(leases: readonly Lease[]) {
    this.#ttls = new Map(leases.map(({ id, ttlMs }) => [id, ttlMs]))
  }

  note(entry: KeyValue): void {
    const { key, lease } = entry
    if (lease === 0) return
    const place = key.startsWith(LEASE_PREFIX) ? parseLeaseKey(key) : undefined
    if (place?.kind === 'meta') this.#used.set(lease, readMeta(lease, entry))
    else if (place) this.#used.set(lease, { name: '', kind: 'raftd' })
    else if (!this.#used.has(lease)) this.#used.set(lease, { name: '', kind: 'native' })
  }

  *inPieces(): Generator<readonly BackupLease[], void, undefined> {
    const ids = [...this.#used.keys()].sort((left, right) => left - right)
    for (const piece of chunksOf(ids, LEASES_PER_PIECE)) yield piece.map((id) => this.#lease(id))
  }

  #lease(id: number): BackupLease {
    const ttlMs = this.#ttls.get(id)
    const used = this.#used.get(id)
    invariant(
      ttlMs !== undefined && used !== undefined,
      'the leases of all keys are in the snapshot',
    )
    const { name, kind } = used
    return { id, ttlMs, name, kind }
  }
}
