import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RequestGatherer } from './gathering.ts'

function setUp() {
  const clock = new FakeClock()
  let waiting = 0
  const gathering = new RequestGatherer(clock, () => waiting)
  return {
    clock,
    gathering,
    come: (count: number) => {
      for (let one = 0; one < count; one += 1) {
        waiting += 1
        gathering.came()
      }
    },
    /** Starts a group. The result shows whether it has started, and its size. */
    begin: () => {
      let size: number | undefined
      void gathering.gather().then(() => {
        size = waiting
        waiting = 0
      })
      return () => size
    },
  }
}

test('a single request waits for one turn of the event loop', async () => {
  const { clock, gathering, come, begin } = setUp()
  for (let group = 0; group < 3; group += 1) {
    come(1)
    const size = begin()
    expect(size()).toBeUndefined()
    await clock.advance(0)
    expect(size()).toBe(1)
    gathering.ended(1, 5)
    expect(gathering.isOfMany).toBe(false)
  }
})

test('after a large group, the next one waits for nearly as many requests, plus those that were waiting', async () => {
  const { clock, gathering, come, begin } = setUp()
  come(6)
  gathering.ended(20, 5)
  expect(gathering.isOfMany).toBe(true)
  const size = begin()
  await clock.advance(1)
  come(17)
  await clock.advance(1)
  expect(size()).toBeUndefined()
  come(1)
  await clock.advance(0)
  expect(size()).toBe(24)
})

test('waits for missing requests twice as long as the last group took, but at most 10 ms', async () => {
  for (const [tookMs, waitedMs] of [
    [2, 4],
    [100, 10],
  ] as const) {
    const { clock, gathering, come, begin } = setUp()
    gathering.ended(32, tookMs)
    come(1)
    const size = begin()
    await clock.advance(waitedMs - 1)
    expect(size()).toBeUndefined()
    await clock.advance(1)
    expect(size()).toBe(1)
  }
})

test('after three waits in vain, sixteen groups start without waiting', async () => {
  const { clock, gathering, come, begin } = setUp()
  const hasWaited: boolean[] = []
  for (let group = 0; group < 20; group += 1) {
    gathering.ended(32, 2)
    come(1)
    const size = begin()
    await clock.advance(0)
    hasWaited.push(size() === undefined)
    await clock.advance(4)
  }
  const skipped = Array.from({ length: 15 }, () => false)
  expect(hasWaited).toEqual([true, true, true, ...skipped, true, false])
})
