import { expect, test } from 'vitest'
import type { KeyValue } from '../engine.ts'
import { leaseInnerKey, leaseMetaKey } from '../key-schema.ts'
import type { LeaseMeta } from './lease-meta.ts'
import { LeaseTable } from './lease-table.ts'

function entry(key: string, text: string): KeyValue {
  return { key, value: Buffer.from(text), createRevision: 1, modRevision: 1, lease: 0 }
}

function lease(id: number, fields: Partial<LeaseMeta> = {}): KeyValue {
  const stored = {
    name: 'jobs',
    ttlMs: 5_000,
    state: 'ALIVE',
    kind: 'native',
    created: 1,
    ...fields,
  }
  return entry(leaseMetaKey(id), JSON.stringify(stored))
}

test('lists the leases with a name prefix by name and id, and continues after a position', () => {
  const table = new LeaseTable()
  for (const [at, name] of ['b/2', 'b/1', 'a', 'b/1', 'c'].entries()) {
    table.put(lease(at + 1, { name }))
  }

  expect(Array.from(table.named('b/'), ({ id }) => id)).toEqual([2, 4, 1])
  expect(Array.from(table.named('b/', { name: 'b/1', id: 2 }), ({ id }) => id)).toEqual([4, 1])
})

test('hides a raftd lease after its last key has expired, but shows an unused lease', () => {
  const table = new LeaseTable()
  table.put(lease(1, { kind: 'raftd' }))
  table.put(lease(2, { kind: 'raftd', state: 'CREATE' }))
  table.put(entry(leaseInnerKey(1, 'k'), 'v'))
  expect(table.get(1)).toBeDefined()

  table.delete(leaseInnerKey(1, 'k'))

  expect(table.get(1)).toBeUndefined()
  expect([...table.named('')]).toMatchObject([{ id: 2 }])
})

test('reports the bytes of a key once, even if it arrives before its lease and outlasts it', () => {
  const table = new LeaseTable()
  const changes: number[] = []
  table.resizes.add((_meta, bytes) => changes.push(bytes))

  table.put(entry(leaseInnerKey(1, 'k'), 'abc'))
  table.put(lease(1, { kind: 'raftd' }))
  table.put(entry(leaseInnerKey(1, 'k'), 'abcde'))
  table.delete(leaseMetaKey(1))
  table.delete(leaseInnerKey(1, 'k'))

  expect(changes).toEqual([4, 2, -6])
})
