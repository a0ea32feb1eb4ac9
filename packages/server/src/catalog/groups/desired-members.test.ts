import { expect, test } from 'vitest'
import { Demand, type Load } from './desired-members.ts'
import type { ElasticSpec } from './group-records.ts'

type Step = readonly [atSeconds: number, shards: number, source?: Load['source']]

/** Returns the number after each step. */
function numbers(
  spec: Partial<ElasticSpec>,
  steps: readonly Step[],
  { last, members = 0 }: Partial<Load> = {},
) {
  const elastic = { shardsPerMember: 10, min: 1, max: 20, cooldownMs: 300_000, ...spec }
  const demand = new Demand()
  return steps.map(([at, shards, source = 'complete']) => {
    last = demand.next(elastic, { shards, source, members, last, nowMs: at * 1_000 }).members
    return last
  })
}

/** One step a second. */
const each = (...shards: number[]) => shards.map((count, at): Step => [at, count])

test('rises at once, within min and max', () => {
  expect(numbers({ min: 2 }, each(0, 20, 21, 5_000))).toEqual([2, 2, 3, 20])
})

test('does not flap around a multiple of the shards per member', () => {
  expect(numbers({ cooldownMs: 0 }, each(21, 20, 21, 19, 18))).toEqual([3, 3, 3, 3, 2])
})

test('asks for more members than shards only for min', () => {
  expect(numbers({ shardsPerMember: 1, cooldownMs: 0 }, each(5, 1))).toEqual([5, 1])
  expect(numbers({ min: 0 }, each(50, 3, 0))).toEqual([5, 3, 0])
  expect(numbers({ min: 2 }, each(50, 1))).toEqual([5, 2])
})

test('ignores a short dip long after the last change, and falls to the peak of the cooldown', () => {
  const at = [0, 1_000, 1_010, 2_000, 2_100, 2_299, 2_300, 2_400]
  const shards = [100, 15, 100, 45, 15, 15, 15, 15]
  const steps = at.map((seconds, step): Step => [seconds, shards[step] ?? 0])
  expect(numbers({}, steps)).toEqual([10, 10, 10, 10, 10, 10, 5, 2])
})

test('only rises while shards may be missing, and starts the cooldown afterwards', () => {
  const steps: Step[] = [
    [0, 0, 'incomplete'],
    [1_000, 0, 'incomplete'],
    [1_001, 60, 'incomplete'],
    [1_002, 15, 'incomplete'],
    [2_000, 15],
    [2_300, 15],
  ]
  expect(numbers({}, steps, { last: 5 })).toEqual([5, 5, 6, 6, 6, 2])
})

test('a new coordinator keeps the number until instances have had time to return', () => {
  const steps = [0, 89, 90].map((at): Step => [at, 0])
  expect(numbers({}, steps, { last: 5 })).toEqual([5, 5, 1])
  expect(numbers({}, [[0, 0, 'fixed']], { last: 5 })).toEqual([1])
  expect(numbers({ max: 3 }, [[0, 0, 'incomplete']], { last: 5 })).toEqual([3])
})

test('the first number of an incomplete source removes no member', () => {
  const steps = [0, 1].map((shards): Step => [shards, shards, 'incomplete'])
  expect(numbers({}, steps, { members: 4 })).toEqual([undefined, 4])
})
