import { expect, test } from 'vitest'
import { inLine, inSlices, Slices } from './slices.ts'
import { FakeClock } from './testing/index.ts'

function setUp() {
  const clock = new FakeClock()
  return { clock, slices: new Slices(clock) }
}

test('a slice is over after 10 ms, at the next reading of the clock', async () => {
  const { clock, slices } = setUp()
  expect(slices.isOver(1_000)).toBe(false)
  clock.stall(10)
  expect(slices.isOver(63)).toBe(false)
  expect(slices.isOver()).toBe(true)

  const paused = slices.pause()
  await clock.advance(0)
  await paused
  expect(slices.isOver(1_000)).toBe(false)
})

test('counts each change of a revision as a step', () => {
  const { clock, slices } = setUp()
  clock.stall(10)
  expect(slices.isOver(4_000)).toBe(true)
})

test('paused work continues in separate turns of the event loop, in the order of its pauses', async () => {
  const clock = new FakeClock()
  const ran: string[] = []
  const work = async (name: string) => {
    const slices = new Slices(clock)
    for (let slice = 0; slice < 2; slice += 1) {
      await slices.pause()
      ran.push(name)
    }
  }
  const turns: string[][] = []
  const look = () => {
    turns.push(ran.splice(0))
    if (turns.length < 6) clock.after(0, look)
  }
  const works = [work('a'), work('b')]
  clock.after(0, look)
  await clock.advance(0)
  await Promise.all(works)
  expect(turns).toEqual([['a'], ['b'], ['a'], ['b'], [], []])
})

test('pauses after 10 ms while it processes a list', async () => {
  let nowMs = 0
  const doneAtTurns: number[] = []
  const done: number[] = []
  const clock = {
    monotonicMs: () => nowMs,
    after: (_: number, act: () => void) => {
      doneAtTurns.push(done.length)
      queueMicrotask(act)
      return () => {}
    },
  }
  const items = Array.from({ length: 200 }, (_, at) => at)
  await inSlices(clock, items, (item) => {
    nowMs += 1
    done.push(item)
  })
  expect(doneAtTurns).toEqual([64, 128, 192])
  expect(done).toEqual(items)
})

test('runs one call per turn of the event loop, in order', async () => {
  const clock = new FakeClock()
  const ran: string[] = []
  for (const name of ['a', 'b', 'c']) inLine(clock, () => ran.push(name))
  expect(ran).toEqual([])
  const turns: string[][] = []
  const look = () => {
    turns.push(ran.splice(0))
    if (turns.length < 4) clock.after(0, look)
  }
  clock.after(0, look)
  await clock.advance(0)
  expect(turns).toEqual([['a'], ['b'], ['c'], []])
})

test('accepts calls after the queue is empty, also from within the last call', async () => {
  const clock = new FakeClock()
  const ran: string[] = []
  inLine(clock, () => {
    ran.push('first')
    inLine(clock, () => ran.push('second'))
  })
  await clock.advance(0)
  inLine(clock, () => ran.push('third'))
  await clock.advance(0)
  expect(ran).toEqual(['first', 'second', 'third'])
})
