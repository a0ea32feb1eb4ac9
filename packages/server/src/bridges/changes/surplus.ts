/**
 * Chooses the records that a full journal drops. Pure.
 *
 * @module
 */

import { getOrAdd, type Steps } from '@rollcall/runtime'
import { folderOf, sizeOf, sourceOf, type ChangeRecord, type JournalSource } from './record.ts'

interface Owner {
  readonly records: ChangeRecord[]
  bytes: number
}

/**
 * Returns the oldest records of each owner that has more than its share. The sources share the room
 * first, so that a flood of ever new folders displaces no service.
 */
export function* surplusOf(
  records: Iterable<ChangeRecord>,
  maxBytes: number,
): Steps<ChangeRecord[]> {
  const sources = new Map<JournalSource, Map<string, Owner>>()
  for (const record of records) {
    const owners = getOrAdd(sources, sourceOf(record), () => new Map<string, Owner>())
    const owner = getOrAdd(owners, ownerOf(record), (): Owner => ({ records: [], bytes: 0 }))
    owner.records.push(record)
    owner.bytes += sizeOf(record)
    yield 1
  }
  const totals = Array.from(sources.values(), (owners) =>
    sizesOf(owners).reduce((sum, bytes) => sum + bytes, 0),
  )
  const sourceBytes = fairShare(totals, maxBytes)
  const surplus: ChangeRecord[] = []
  for (const owners of sources.values()) {
    const shareBytes = fairShare(sizesOf(owners), sourceBytes)
    for (const owner of owners.values()) {
      for (const record of owner.records) {
        yield 1
        if (owner.bytes <= shareBytes) break
        owner.bytes -= sizeOf(record)
        surplus.push(record)
      }
    }
  }
  return surplus
}

/** Returns who competes for the room: a service, a first folder of keys, or all machines. */
function ownerOf({ kind, env, name }: ChangeRecord): string {
  if (kind === 'machine' || kind === 'lease') return kind
  return kind === 'key' ? `key ${folderOf(name)}` : `${env} ${name}`
}

function sizesOf(owners: ReadonlyMap<string, Owner>): number[] {
  return Array.from(owners.values(), ({ bytes }) => bytes)
}

/** Returns the largest size to which all sizes must be cut, so that their sum fits. */
function fairShare(sizes: readonly number[], maxBytes: number): number {
  let leftBytes = maxBytes
  for (const [at, size] of Float64Array.from(sizes).sort().entries()) {
    const share = leftBytes / (sizes.length - at)
    if (size > share) return share
    leftBytes -= size
  }
  return Infinity
}
