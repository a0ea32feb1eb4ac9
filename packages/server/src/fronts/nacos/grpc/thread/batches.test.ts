import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { BATCH_MAX_BYTES, BATCH_MAX_ITEMS, Batches, unpack, type PackedBytes } from './batches.ts'

function setUp() {
  const posted: (readonly PackedBytes[])[] = []
  const batches = new Batches<PackedBytes>((items, moved) => {
    posted.push(structuredClone(items, { transfer: [...moved] }))
  })
  return { batches, posted, sizes: () => posted.map((items) => items.length) }
}

test('posts the items of each turn together', async () => {
  const { batches, posted } = setUp()
  for (const items of [['a', 'b'], ['c'], []]) {
    for (const item of items) batches.add(item)
    await nextTurn()
  }
  expect(posted).toEqual([['a', 'b'], ['c']])
})

test('posts a full batch at once, and no empty one', async () => {
  const { batches, sizes } = setUp()
  for (const _ of [1, 2]) batches.add(batches.pack(Buffer.alloc(BATCH_MAX_BYTES / 2)))
  for (let n = 0; n < BATCH_MAX_ITEMS; n += 1) batches.add('')
  expect(sizes()).toEqual([2, BATCH_MAX_ITEMS])
  await nextTurn()
  expect(sizes()).toHaveLength(2)
})

test.for([0, 256, 100_000])(
  'passes on %i bytes of any value, and keeps the original',
  async (length) => {
    const { batches, posted } = setUp()
    const bytes = Buffer.from(Array.from({ length: length + 1 }, (_, n) => n % 256)).subarray(1)
    batches.add(batches.pack(bytes))
    await nextTurn()
    expect(posted.flat().map((packed) => unpack(packed).equals(bytes))).toEqual([true])
  },
)
