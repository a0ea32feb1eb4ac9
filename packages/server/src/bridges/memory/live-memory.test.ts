import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { FakeHeap } from '../../testing/fake-heap.ts'
import { LiveMemory } from './live-memory.ts'
import { WorkingMemory } from './working-memory.ts'

/** A limit of 100 bytes, so that each size is a percentage. */
function setUp({ storedBytes = 0, workingBytes = 0 }) {
  const [heap, clock, working] = [new FakeHeap(), new FakeClock(), new WorkingMemory(100)]
  heap.liveBytes = storedBytes + workingBytes
  working.add('waiters', { heldBytes: workingBytes, release() {} })
  const live = new LiveMemory(heap, working, clock)
  /** Measures ten times a second, and returns the number of collections that this causes. */
  const collectionsIn = async (ms: number) => {
    const before = heap.collections
    for (let left = ms; left > 0; left -= 100) {
      live.measure(100)
      await clock.advance(100)
    }
    return heap.collections - before
  }
  return { heap, live, collectionsIn }
}

test('the sizes include garbage only until the first collection', async () => {
  const { heap, live, collectionsIn } = setUp({ storedBytes: 20, workingBytes: 5 })
  heap.garbageBytes = 10
  await collectionsIn(300)
  expect([live.liveBytes, live.storedBytes, live.level]).toEqual([35, 30, 'ok'])
  await live.collect()
  heap.garbageBytes = 10
  await collectionsIn(300)
  expect([live.liveBytes, live.storedBytes]).toEqual([25, 20])
})

// A collection takes 100 ms here, so 2 % of the time is one collection in 5 s.
test.for([
  ['much stored data', { storedBytes: 49 }, 2],
  ['much working memory', { storedBytes: 20, workingBytes: 50 }, 2],
  ['room', { storedBytes: 20, workingBytes: 40 }, 0],
] as const)('a node with %s rests between its collections', async ([, sizes, collections]) => {
  const { live, collectionsIn } = setUp(sizes)
  await live.collect()
  await collectionsIn(1_000)
  expect(await collectionsIn(10_000)).toBe(collections)
})

test('a little garbage just below a mark causes no extra collection', async () => {
  const { heap, live, collectionsIn } = setUp({ storedBytes: 49 })
  await live.collect()
  heap.garbageBytes = 2
  expect(await collectionsIn(500)).toBe(0)
  heap.garbageBytes = 3
  expect(await collectionsIn(500)).toBe(1)
})
