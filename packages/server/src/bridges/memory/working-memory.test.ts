import { expect, test } from 'vitest'
import { WORKING_PARTS, WorkingMemory, type WorkingPart } from './working-memory.ts'

type Sizes = Partial<Record<WorkingPart, number>>

/** A limit of 100 bytes, so that each size is a percentage. */
function setUp(storedBytes: number, sizes: Sizes) {
  const memory = new WorkingMemory(100)
  memory.fitBeside(storedBytes)
  const add = (part: WorkingPart, heldBytes: number, isStubborn = false) => {
    const holder = {
      heldBytes,
      release(bytes: number) {
        expect(bytes).toBeGreaterThan(0)
        if (!isStubborn) holder.heldBytes -= bytes
      },
    }
    memory.shareOf(part).add(holder)
    return holder
  }
  const parts = WORKING_PARTS.filter((part) => part in sizes)
  for (const part of parts) add(part, sizes[part] ?? 0)
  return {
    memory,
    add,
    fits: (part: WorkingPart, bytes: number) => memory.shareOf(part).makeRoom(bytes),
    sizes: () => Object.fromEntries(parts.map((part) => [part, Math.round(memory.bytesOf(part))])),
  }
}

test('readers may use what stored data leaves, and leave room for new connections', () => {
  const { fits } = setUp(20, { waiters: 50 })
  expect([fits('waiters', 10), fits('waiters', 11)]).toEqual([true, false])
  expect([fits('connections', 25), fits('connections', 26)]).toEqual([true, false])
})

test('each part has its guaranteed share on a node that is full of data', () => {
  const { fits } = setUp(95, { waiters: 2 })
  expect([fits('waiters', 1), fits('waiters', 2)]).toEqual([true, false])
})

test('a reader displaces cached answers first, then changes, and no other reader', () => {
  const t = setUp(40, { cachedAnswers: 10, changeFeeds: 10, unreadAnswers: 10, grpcBuffers: 10 })
  expect(t.fits('unreadAnswers', 10)).toBe(true)
  expect(t.sizes()).toMatchObject({ cachedAnswers: 2, changeFeeds: 8 })
  expect(t.fits('unreadAnswers', 30)).toBe(false)
  expect(t.sizes()).toEqual({
    cachedAnswers: 2,
    changeFeeds: 2,
    unreadAnswers: 10,
    grpcBuffers: 10,
  })
})

test('a waiter displaces slow transfers, but neither tombstones nor connections', () => {
  const t = setUp(40, { unreadAnswers: 10, requestBodies: 10, tombstones: 10, connections: 10 })
  expect(t.fits('waiters', 30)).toBe(false)
  expect(t.sizes()).toEqual({ unreadAnswers: 2, requestBodies: 1, tombstones: 10, connections: 10 })
})

test('growing data displaces the parts in their order, and working clients only at 90 %', () => {
  const t = setUp(0, { changeFeeds: 12, tombstones: 12, connections: 13, waiters: 13 })
  const sizesAt = (storedBytes: number) => {
    t.memory.fitBeside(storedBytes)
    return Object.values(t.sizes())
  }
  expect(sizesAt(35)).toEqual([12, 12, 13, 13])
  expect(sizesAt(50)).toEqual([2, 7, 13, 13])
  expect(sizesAt(60)).toEqual([2, 2, 13, 13])
  expect(sizesAt(75)).toEqual([2, 2, 3, 8])
  expect(sizesAt(99)).toEqual([2, 2, 3, 3])
})

test('a long answer that is in time interrupts no other client', () => {
  const t = setUp(0, { waiters: 20 })
  t.add('unreadAnswers', 60, true)
  t.memory.fitBeside(50)
  expect(t.sizes()).toEqual({ waiters: 20 })
})

test('waiters are ended only after tombstones have stopped to shrink', () => {
  const t = setUp(0, { waiters: 20 })
  const tombstones = {
    heldBytes: 30,
    release: () => void (tombstones.heldBytes = Math.max(20, tombstones.heldBytes - 5)),
  }
  t.memory.add('tombstones', tombstones)
  const waitersAfter = [1, 2, 3].map(() => {
    t.memory.fitBeside(60)
    return t.sizes()['waiters']
  })
  expect(waitersAfter).toEqual([20, 20, 10])
})

test('the holders of one part share its guarantee', () => {
  const t = setUp(0, {})
  const holders = [t.add('changeFeeds', 5), t.add('changeFeeds', 5)]
  t.memory.fitBeside(80)
  expect(holders.map(({ heldBytes }) => heldBytes)).toEqual([1, 4])
})

test('the peak has what was granted or measured, until it is reset', () => {
  const t = setUp(0, {})
  const holder = t.add('waiters', 10)
  t.fits('waiters', 200)
  expect(t.memory.peakBytes).toBe(10)
  t.fits('waiters', 5)
  t.fits('waiters', 1)
  expect(t.memory.peakBytes).toBe(15)
  t.memory.resetPeak()
  t.memory.fitBeside(0)
  holder.heldBytes = 0
  expect(t.memory.peakBytes).toBe(10)
})

test('the peak has a limited allowance for transfers that came and went', () => {
  const { memory, fits } = setUp(0, {})
  const peaks = [2, 2, 2].map((bytes) => fits('unreadAnswers', bytes) && memory.peakBytes)
  memory.resetPeak()
  expect([...peaks, memory.peakBytes]).toEqual([2, 4, 5, 0])
})

test.for([
  [40, 28],
  [95, 1],
] as const)(
  'beside %i bytes of data, another thread may hold the %i that would be granted',
  ([storedBytes, capacity]) => {
    const t = setUp(storedBytes, { cachedAnswers: 2, grpcBuffers: 1, waiters: 10 })
    const cache = t.add('cachedAnswers', 20)
    expect([t.memory.capacityOf('grpcBuffers'), cache.heldBytes]).toEqual([capacity, 20])
    expect([t.fits('grpcBuffers', capacity - 1), t.fits('grpcBuffers', capacity)]).toEqual([
      true,
      false,
    ])
  },
)
