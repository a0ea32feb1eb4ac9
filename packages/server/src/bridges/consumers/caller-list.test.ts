import { expect, test } from 'vitest'
import { listCallers } from './caller-list.ts'
import { WATCHING } from './shares.ts'

type Seen = readonly [ageS: number, sentRevision?: number, pauseS?: number]

/** Each entry is what one node says of the same caller. The key was changed at revision 7. */
function listOf(seen: readonly Seen[]) {
  const groups = seen.map((one) => ({
    claim: '',
    callers: [['10.0.0.1', 'shop', 'native', ...one] as const],
  }))
  const naming = { defaultEnv: 'default', servicesAt: () => [], among: () => true }
  const steps = listCallers(groups, { ...naming, nowMs: 0, limit: 9, changedAt: 7 })
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}

const isCurrent = (...seen: Seen[]) => listOf(seen).callers.map(({ current }) => current)

test.each([
  ['at a node that has the change', [[WATCHING, 7]], true],
  ['at a node whose view lacks it', [[WATCHING, 6]], false],
  ['at a node of an earlier release', [[WATCHING]], undefined],
  [
    'that has moved to another node',
    [
      [5, -1],
      [WATCHING, 8],
    ],
    true,
  ],
  [
    'whose polls have ended in one second',
    [
      [0, -1],
      [0, 7],
    ],
    true,
  ],
  [
    'whose last poll was not answered',
    [
      [3, 7],
      [0, -1],
    ],
    false,
  ],
  [
    'with a second process that is behind',
    [
      [WATCHING, 7],
      [WATCHING, -1],
    ],
    false,
  ],
] as const)('a watcher %s', (_, seen, current) => {
  expect(isCurrent(...seen)).toEqual([current])
  expect(isCurrent(...seen.toReversed())).toEqual([current])
})

test.each<[string, Seen[], object]>([
  ['has ended', [[31, 7, 0]], { running: 0, current: 0, unknown: 0 }],
  ['is at a node that reports no pauses', [[900, -1]], { running: 1, current: 0, unknown: 0 }],
  ['is at a node that reports no versions', [[900]], { running: 1, current: 0, unknown: 1 }],
  [
    'only one of its nodes still expects',
    [
      [40, 7, 0],
      [100, -1, 60],
    ],
    { running: 1, current: 1, unknown: 0 },
  ],
])('counts a watcher that %s', (_, seen, arrival) => {
  expect(listOf(seen).arrival).toEqual(arrival)
  expect(listOf(seen.toReversed()).arrival).toEqual(arrival)
})
