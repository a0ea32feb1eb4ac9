import { expect, test } from 'vitest'
import { andThen, awaited, stepwise, type Steps } from './steps.ts'
import { FakeClock } from './testing/index.ts'

function* counting(clock: FakeClock, steps: number): Steps<number> {
  let count = 0
  for (; count < 3; count += 1) {
    clock.stall(10)
    yield steps
  }
  return count
}

test('returns the result of short work without a promise', () => {
  const clock = new FakeClock()
  expect(andThen(stepwise(clock, counting(clock, 300)), (count) => count * 2)).toBe(6)
})

test('pauses long work after a slice', async () => {
  const clock = new FakeClock()
  const result = stepwise(clock, counting(clock, 2_000))
  expect([clock.monotonicMs(), clock.pending]).toEqual([10, 1])
  await clock.advance(100)
  expect(await andThen(result, (count) => count * 2)).toBe(6)
})

test('continues with the value of a promise, and fails with its error', async () => {
  const clock = new FakeClock()
  function* sum(second: Promise<number>): Steps<number> {
    return (yield* awaited(1)) + (yield* awaited(second))
  }
  await expect(stepwise(clock, sum(Promise.reject(new Error('no'))))).rejects.toThrow('no')
  expect(await stepwise(clock, sum(Promise.resolve(2)))).toBe(3)
})
