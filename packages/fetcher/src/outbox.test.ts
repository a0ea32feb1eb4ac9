import { deferred } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { Outbox } from './outbox.ts'
import { createParts, NEVER } from './testing/parts.ts'

/** An item is its size. The writes end when the test says so. */
function setUp() {
  const parts = createParts()
  const writes: (readonly number[])[] = []
  const ends: (() => void)[] = []
  const send = (items: readonly number[]) => {
    if (items.includes(0)) throw new Error('a bug')
    const { promise, resolve } = deferred()
    writes.push(items)
    ends.push(resolve)
    return promise
  }
  const outbox = new Outbox({ ...parts, send, collectMs: 100, fullSize: 10, atOnce: 2 })
  const put = (...sizes: number[]) =>
    Promise.all(sizes.map((size) => outbox.put(size, size, NEVER)))
  return { ...parts, writes, ends, outbox, put }
}

test('collects small items for a while, each time anew', async () => {
  const { put, writes, ends, clock } = setUp()
  for (const count of [0, 1, 2]) {
    void put(4, 5)
    await clock.advance(99)
    expect(writes).toHaveLength(count)
    await clock.advance(1)
    expect(writes[count]).toEqual([4, 5])
    ends[count]?.()
    await clock.advance(0)
  }
})

test('sends full writes at once, large items alone, and two writes at a time', async () => {
  const { put, writes, ends, clock } = setUp()
  void put(4, 6, 1, 20, 3, 8)
  expect(writes).toEqual([[4, 6], [1]])
  ends[0]?.()
  await clock.advance(0)
  expect(writes.slice(2)).toEqual([[20]])
  ends[1]?.()
  await clock.advance(0)
  expect(writes.slice(3)).toEqual([[3]])
})

test('does not repeat a write that has a bug, and rejects all at its end', async () => {
  const { put, outbox, clock, during } = setUp()
  await expect(during(put(0, 1))).rejects.toThrow('a bug')
  const waiting = put(1)
  outbox[Symbol.dispose]()
  await expect(waiting).rejects.toThrow('aborted')
  expect(clock.pending).toBe(0)
})
