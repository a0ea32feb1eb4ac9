import { expect, test } from 'vitest'
import { planClusters, STEP_NAMES, type PlanOptions } from './plan.ts'

function sevenOf(options: PlanOptions) {
  const plan = planClusters(options)
  return Array.from({ length: 7 }, () => {
    const { origin, steps, secret, etcd } = plan.next().value
    const all = [origin, ...steps]
    return {
      names: all.map(({ name }) => name),
      dice: all.map(({ random }) => random()),
      secret,
      etcd,
    }
  })
}

test('the seed determines the plan', () => {
  expect(sevenOf({ seed: 7 })).toEqual(sevenOf({ seed: 7 }))
  expect(sevenOf({ seed: 8 })).not.toEqual(sevenOf({ seed: 7 }))
})

test.each([1, 2, 3, 4])(
  'seven clusters take every step, and two of the first four have a secret (seed %i)',
  (seed) => {
    const clusters = sevenOf({ seed })
    expect(new Set(clusters.flatMap(({ names }) => names))).toEqual(new Set(STEP_NAMES))
    expect(clusters.slice(0, 4).filter(({ secret }) => secret !== undefined)).toHaveLength(2)
    expect(clusters.find(({ names }) => names.includes('upgrade-etcd'))?.etcd).toBe('3.4')
  },
)

test('options select the steps and the secret', () => {
  const only = ['found-with-join', 'rename']
  const clusters = sevenOf({ seed: 1, only, hasSecret: false })
  expect(new Set(clusters.flatMap(({ names }) => names))).toEqual(new Set(only))
  expect(clusters.filter(({ secret }) => secret !== undefined)).toEqual([])
  expect(sevenOf({ seed: 1, only: ['upgrade-0.1.0'] })[0]?.names).toEqual(['upgrade-0.1.0'])
})
