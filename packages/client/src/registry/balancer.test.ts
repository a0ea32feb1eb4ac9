import { instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { seededRandom } from '@rollcall/runtime'
import { Balancer } from './balancer.ts'

const a = instanceOf({ id: 'a' })
const b = instanceOf({ id: 'b' })
const c = instanceOf({ id: 'c' })

function setUp(zone?: string) {
  const balancer = new Balancer({ random: seededRandom(1), zone })
  /** How often each instance is chosen of 1,000 times. */
  const shares = (instances: readonly (typeof a)[], nowMs = 0) => {
    const counts: Record<string, number> = {}
    for (let at = 0; at < 1_000; at += 1) {
      const id = balancer.choose(instances, nowMs)?.id ?? 'none'
      counts[id] = (counts[id] ?? 0) + 1
    }
    return counts
  }
  return { balancer, shares }
}

test('divides requests by weight', () => {
  const { shares } = setUp()
  const {
    a: few = 0,
    b: many = 0,
    ...others
  } = shares([a, { ...b, weight: 3 }, { ...c, weight: 0 }])
  expect(others).toEqual({})
  expect(few).toBeGreaterThan(200)
  expect(many).toBeGreaterThan(700)
  expect(shares([{ ...c, weight: 0 }])).toEqual({ c: 1_000 })
})

test('uses only instances that are up', () => {
  const { shares } = setUp()
  expect(shares([a, { ...b, status: 'out_of_service' }])).toEqual({ a: 1_000 })
  expect(shares([{ ...b, status: 'starting' }])).toEqual({ none: 1_000 })
  expect(shares([])).toEqual({ none: 1_000 })
})

test('prefers the own zone, and instances that are renewed', () => {
  const { shares } = setUp('z2')
  const far = { ...a, zone: 'z1' }
  const near = { ...b, zone: 'z2' }
  expect(shares([far, near])).toEqual({ b: 1_000 })
  expect(shares([far])).toEqual({ a: 1_000 })
  expect(shares([far, { ...near, heldSince: 1 }])).toEqual({ a: 1_000 })
})

test('standby instances with the weight 0 send no traffic to another zone, unless all are standbys', () => {
  const { shares } = setUp('z2')
  const far = { ...a, zone: 'z1' }
  const standbys = ['s1', 's2'].map((id) => instanceOf({ id, zone: 'z2', weight: 0 }))
  expect(shares([far, { ...b, zone: 'z2' }, ...standbys])).toEqual({ b: 1_000 })
  expect(shares([far, ...standbys])).toEqual({ a: 1_000 })
})

test('skips an instance after a failure, longer after each, and at once again when it works', () => {
  const { balancer, shares } = setUp()
  const isSkipped = (nowMs: number) => shares([a, b], nowMs)['a'] === undefined
  balancer.failed(a, 0, 0)
  expect([isSkipped(999), isSkipped(1_000)]).toEqual([true, false])
  balancer.failed(a, 1_000, 1_000)
  expect([isSkipped(2_999), isSkipped(3_000)]).toEqual([true, false])
  for (const nowMs of [3_000, 7_000, 15_000, 31_000, 63_000]) balancer.failed(a, nowMs, nowMs)
  expect([isSkipped(122_999), isSkipped(123_000)]).toEqual([true, false])
  balancer.failed(a, 123_000, 123_000)
  balancer.worked(a, 123_000)
  expect(isSkipped(123_000)).toBe(false)
})

test('counts the failures of one burst once, however late they are reported', () => {
  const { balancer, shares } = setUp()
  for (let atMs = 0; atMs < 300; atMs += 10) balancer.failed(a, atMs, atMs)
  balancer.failed(a, 0, 5_000)
  expect(shares([a, b], 5_000)['a']).toBeGreaterThan(400)
})

test('ignores the success of a request that is older than the failure', () => {
  const { balancer, shares } = setUp()
  balancer.failed(a, 50, 100)
  balancer.worked(a, 0)
  expect(shares([a, b], 200)).toEqual({ b: 1_000 })
})

test('prefers an instance that the request has not tried', () => {
  const balancer = new Balancer({ random: () => 0 })
  expect(balancer.choose([a, b], 0, { tried: [a] })).toBe(b)
  expect(balancer.choose([a, b], 0, { tried: [a, b] })).toBe(a)
})

test('uses all instances if all have failed', () => {
  const { balancer, shares } = setUp()
  balancer.failed(a, 0, 0)
  balancer.failed(b, 0, 0)
  expect(Object.keys(shares([a, b])).sort()).toEqual(['a', 'b'])
})

test('stays at the own site while half of it is up, and then also uses reachable zones', () => {
  const { shares } = setUp()
  const far = instanceOf({ id: 'far', zone: 'west', homeZone: 'west' })
  const cutOff = { ...far, id: 'cut-off', unreachableSince: 1 }
  const down = [b, c].map((instance) => ({ ...instance, status: 'down' as const }))
  expect(shares([a, ...down.slice(1), far])).toEqual({ a: 1_000 })
  expect(Object.keys(shares([a, ...down, far, cutOff])).sort()).toEqual(['a', 'far'])
  expect(shares([...down, cutOff])).toEqual({ 'cut-off': 1_000 })
  expect(setUp('west').shares([a, cutOff])).toEqual({ 'cut-off': 1_000 })
  const strict = new Balancer({ random: () => 0.99, spillBelow: 0 })
  expect(strict.choose([a, ...down, far], 0)).toBe(a)
})
