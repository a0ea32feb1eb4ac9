/**
 * Writes a backup from a snapshot, page by page, on demand.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { chunksOf, invariant, Slices, type Clock } from '@rollcall/runtime'
import type { KeyValue, Snapshot } from '../engine.ts'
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
import { isMachineDrain } from './kept-drains.ts'

/** Keys per chunk. Encoding a whole page at once would take several time slices. */
const ENTRIES_PER_PIECE = 256
/** Leases in one chunk. */
const LEASES_PER_PIECE = 1_000

type LeaseUse = Pick<BackupLease, 'name' | 'kind'>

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
  // The leases that keys in the backup use. Leases of idempotent requests and of candidacies are
  // therefore omitted.
  const used = new Map<number, LeaseUse>()
  let count = 0
  yield hashed(headerLine({ generation, revision, createdAt: createdMs }))
  for await (const page of snapshot.pages()) {
    for (const piece of chunksOf(page, ENTRIES_PER_PIECE)) {
      // Reading the page may have used up the slice.
      if (slices.isOver(ENTRIES_PER_PIECE)) await slices.pause()
      const kept = piece
        .filter(({ key }) => isKept(key) && !isMachineDrain(key))
        .map(withOwnRevision)
      for (const entry of kept) noteLease(used, entry)
      count += kept.length
      if (kept.length > 0) yield hashed(kept.map(entryLine).join(''))
    }
  }
  const ttls = new Map(snapshot.leases.map(({ id, ttlMs }) => [id, ttlMs]))
  const lineOf = (id: number): string => {
    const ttlMs = ttls.get(id)
    const use = used.get(id)
    invariant(ttlMs !== undefined && use !== undefined, 'a snapshot has the leases of its keys')
    return leaseLine({ id, ttlMs, name: use.name, kind: use.kind })
  }
  const sorted = [...used.keys()].sort((left, right) => left - right)
  for (const leases of chunksOf(sorted, LEASES_PER_PIECE)) {
    yield hashed(leases.map(lineOf).join(''))
    if (slices.isOver(leases.length)) await slices.pause()
  }
  yield Buffer.from(endLine({ count, sha256: hash.digest('hex'), revision }))
}

function noteLease(used: Map<number, LeaseUse>, entry: KeyValue): void {
  const { key, lease } = entry
  if (lease === 0) return
  const place = key.startsWith(LEASE_PREFIX) ? parseLeaseKey(key) : undefined
  if (place?.kind === 'meta') used.set(lease, readMeta(lease, entry))
  else if (place) used.set(lease, { name: '', kind: 'raftd' })
  else if (!used.has(lease)) used.set(lease, { name: '', kind: 'native' })
}
