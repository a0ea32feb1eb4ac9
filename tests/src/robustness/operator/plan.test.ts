import { expect, test } from 'vitest'
import { RELEASES } from '../../../../scripts/programs/releases.ts'
import { planClusters, STEP_NAMES, type PlanOptions } from './plan.ts'

/** An upgrade from each release, two upgrades of etcd, and two ways to found a cluster. */
const ORIGINS = RELEASES.length + 4

function roundOf(options: PlanOptions) {
  const plan = planClusters(options)
  return Array.from({ length: ORIGINS }, () => {
    const { origin, steps, secret } = plan.next().value
    const all = [origin, ...steps]
    return {
      names: all.map(({ name }) => name),
      dice: all.map(({ random }) => random()),
      secret,
    }
  })
}

test('the seed determines the plan', () => {
  expect(roundOf({ seed: 7 })).toEqual(roundOf({ seed: 7 }))
  expect(roundOf({ seed: 8 })).not.toEqual(roundOf({ seed: 7 }))
})

test.each([1, 2, 3, 4])(
  'one cluster of each origin suffices to take every step, and two of the first four have a secret (seed %i)',
  (seed) => {
    const clusters = roundOf({ seed })
    expect(new Set(clusters.flatMap(({ names }) => names))).toEqual(new Set(STEP_NAMES))
    expect(clusters.slice(0, 4).filter(({ secret }) => secret !== undefined)).toHaveLength(2)
  },
)

test('options select the steps and the secret', () => {
  const only = ['found-with-join', 'rename']
  const clusters = roundOf({ seed: 1, only, hasSecret: false })
  expect(new Set(clusters.flatMap(({ names }) => names))).toEqual(new Set(only))
  expect(clusters.filter(({ secret }) => secret !== undefined)).toEqual([])
  expect(roundOf({ seed: 1, only: ['upgrade-0.1.0'] })[0]?.names).toEqual(['upgrade-0.1.0'])
})
