import { expect, test } from 'vitest'
import { smallLeaseEntry, smallPut, smallSteps, smallTxn } from './small-writes.ts'
import { setUpNode } from './testing/set-up.ts'

const bytes = (length: number): Uint8Array => new Uint8Array(length)

test('a change of a large key is small if it adds at most 4 KiB', async () => {
  await using t = await setUpNode()
  await t.planes.catalog.kv.put('a', bytes(10_000))
  const growthsOf = (length: number) =>
    smallPut(t.planes, { key: 'a', value: bytes(length) })?.map((one) => one.bytes)
  expect([10_000, 14_096, 14_097].map(growthsOf)).toEqual([[], [14_097], undefined])
})

test('reads and deletes beside a small write take nothing from the reserve', async () => {
  await using t = await setUpNode()
  const put = { key: 'a', value: bytes(1), lease: 7 }
  const txn = { compares: [], then: [{ get: { key: 'b' } }, { put }], otherwise: [] }
  const acquire = { ...put, kind: 'acquire', session: 's', flags: '0' } as const
  expect(smallTxn(t.planes, txn)).toMatchObject([{ name: 'a' }])
  expect(smallSteps(t.planes, [{ kind: 'delete', key: 'b' }, acquire])).toMatchObject([
    { name: 'a' },
  ])
})

test('a key inside a raftd lease counts in the folder of the lease, while it exists', async () => {
  await using t = await setUpNode()
  const { keyedLeases } = t.planes.catalog
  const { id } = await keyedLeases.grant({ name: 'pay', ttlMs: 60_000 })
  const entry = { key: 'a/b', value: bytes(4_093) }
  const [growth] = smallLeaseEntry(t.planes, id, entry) ?? []
  expect(growth?.name).toMatch(/^pay\/[^/]+$/)
  expect(growth?.currentBytes()).toBe(0)
  await keyedLeases.keepAlive(id, entry)
  expect([growth?.bytes, growth?.currentBytes()]).toEqual([4_096, 4_096])
})
