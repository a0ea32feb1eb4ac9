import { expect, test } from 'vitest'
import type { InstanceChange, InstanceList, Loss } from '../model/instance.ts'
import { judgeInstances, mustSurvive } from './instances.ts'

const change = (id: string, kind: InstanceChange['kind'], returnedMs = 100): InstanceChange => ({
  id,
  kind,
  value: 'new',
  node: 1,
  invokedMs: 90,
  returnedMs,
})
const OLD = { version: 'old', override: null }
const BEFORE: InstanceList = new Map(['a', 'b', 'c'].map((id) => [id, OLD]))
const AFTER: InstanceList = new Map([
  ['a', { version: 'old', override: 'new' }],
  ['c', { version: 'new', override: null }],
  ['d', { version: 'new', override: null }],
])

function judged(found: InstanceList, returnedMs: number, losses: readonly Loss[] = []) {
  const changes = [
    change('a', 'override', returnedMs),
    change('b', 'cancel', returnedMs),
    change('c', 'register', returnedMs),
    change('d', 'register', returnedMs),
  ]
  const isDue = (one: InstanceChange) => mustSurvive(one, losses)
  return judgeInstances(found, { settled: BEFORE, changes, isDue })
}

test('finds a lost override, cancel, update and registration', () => {
  expect(judged(AFTER, 100)).toEqual([])
  expect(judged(BEFORE, 100)).toEqual([
    'a has the override null instead of new',
    'b is listed, but was cancelled',
    'c has the version old instead of new',
    'd is missing',
  ])
})

test('a change with an unknown outcome may take effect or not', () => {
  expect([judged(BEFORE, Infinity), judged(AFTER, Infinity)]).toEqual([[], []])
})

test('a loss excuses only the changes of its node and its time', () => {
  expect(judged(BEFORE, 100, [{ node: 1, fromMs: 100, untilMs: 300 }])).toEqual([])
  for (const loss of [
    { node: 2, fromMs: 100, untilMs: 300 },
    { node: 1, fromMs: 101, untilMs: 301 },
    { node: 1, fromMs: 0, untilMs: 89 },
  ]) {
    expect(judged(BEFORE, 100, [loss])).toHaveLength(4)
  }
})

test('nothing excuses a settled instance that is lost, or a cancelled one that returns', () => {
  const found = new Map([...BEFORE, ['dead', OLD]])
  found.delete('a')
  expect(judged(found, Infinity)).toEqual([
    'dead is listed, but was cancelled or never registered',
    'a is missing',
  ])
})
