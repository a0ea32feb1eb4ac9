import { expect, test } from 'vitest'
import { sharedLimitsOf, shareOf } from './shared-limits.ts'

test.each([
  [100, 0, 80],
  [100, 50, 40],
  [100, 98, 1],
  [100, 120, 0],
  [100, -20, 80],
])('of a limit of %d, of which others use %d, the share is %d', (max, usedByOthers, share) => {
  expect(shareOf(max, usedByOthers)).toBe(share)
})

test('shares follow from the limits of the node and from its memory', () => {
  const node = { instancesMax: 20, watchersMax: 10, persistentMax: 30, memoryBytes: 4_002 }
  expect(sharedLimitsOf(node)).toEqual({
    instances: { max: 20 },
    watchers: { max: 10 },
    persistentInstances: { max: 30 },
    sessions: { max: 100_000 },
    leases: { each: 200_000 },
    groups: { max: 1_000 },
    shards: { max: 500_000 },
    coordinationBytes: { each: 1_000 },
    resourceBytes: { each: 1_000 },
    sentinelApps: { max: 20_000 },
    sentinelBytes: { max: 128 * 2 ** 20 },
    searches: { each: 204 },
  })
})
