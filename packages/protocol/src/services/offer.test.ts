import { expect, test } from 'vitest'
import { offerOf, sharesOf, type OfferCaller } from './offer.ts'
import type { TrafficFacts } from './traffic.ts'

const UP: TrafficFacts = { status: 'up', weight: 1 }
const ZERO = { ...UP, weight: 0 }
const HELD = { ...UP, heldSince: 5 }
const UNREACHABLE = { ...UP, unreachableSince: 5 }
const DOWN: TrafficFacts = { ...UP, status: 'down' }

test('instances that are up share by their exact weight', () => {
  const instances = [{ ...UP, weight: 3 }, { ...UP, exactWeight: 0.5 }, ZERO, HELD, DOWN]
  expect(sharesOf(instances)).toEqual([3 / 3.5, 0.5 / 3.5, 0, 0, 0])
})

test('the reserve gets traffic only while no instance is in a better state', () => {
  const order = [
    UP,
    ZERO,
    HELD,
    { ...HELD, weight: 0 },
    UNREACHABLE,
    { ...UNREACHABLE, weight: 0 },
    { ...UNREACHABLE, ...HELD },
  ]
  for (const at of order.keys()) {
    const rest = order.slice(at)
    expect(sharesOf(rest)).toEqual(rest.map((_, place) => Number(place === 0)))
  }
})

test('instances with the weight 0 share equally, and those that are down get nothing', () => {
  expect(sharesOf([ZERO, DOWN, { ...ZERO }])).toEqual([0.5, 0, 0.5])
  expect(sharesOf([DOWN, DOWN])).toEqual([0, 0])
})

test('another site gets traffic while fewer than half of the instances here are usable', () => {
  const remote = { ...UP, homeZone: 'far' }
  expect(sharesOf([UP, DOWN, remote])).toEqual([1, 0, 0])
  expect(sharesOf([UP, DOWN, HELD, remote])).toEqual([0.5, 0, 0, 0.5])
  expect(sharesOf([remote])).toEqual([1])
})

test('standby instances with the weight 0 send no traffic to another site, unless all are standbys', () => {
  const remote = { ...UP, homeZone: 'far' }
  expect(sharesOf([UP, ZERO, ZERO, remote])).toEqual([1, 0, 0, 0])
  expect(sharesOf([ZERO, ZERO, remote])).toEqual([0, 0, 1])
})

type Named = TrafficFacts & { readonly id: string; readonly zone: string }

const machine: Named = { ...UP, id: 'machine', zone: 'east' }
const podA: Named = { ...UP, id: 'pod-a', zone: 'east-1a' }
const podB: Named = { ...UP, id: 'pod-b', zone: 'east-1b' }
const west: Named = { ...UP, id: 'west', zone: 'west', homeZone: 'west' }
const north: Named = { ...UP, id: 'north', zone: 'north', homeZone: 'north' }
const others = ['north', 'west']
const down = (instance: Named): Named => ({ ...instance, status: 'down' })

/** The groups of an offer, separated by `|`. */
function offered(instances: Named[], caller?: OfferCaller<Named>): string {
  return offerOf(instances, caller)
    .map((group) => group.map(({ id }) => id).join(' '))
    .join(' | ')
}

test('the site decides first, and a declared zone only within the site', () => {
  const all = [west, machine, podA, podB]
  expect(offered(all)).toBe('machine pod-a pod-b | west')
  expect(offered(all, { zone: 'east-1a' })).toBe('pod-a | machine pod-b | west')
  expect(offered([west, podA], { zone: 'east' })).toBe('pod-a | west')
  expect(offered([{ ...west, zone: 'east-1a' }, podB], { zone: 'east-1a' })).toBe('pod-b | west')
})

test('a failing zone spills into its site, and only a failing site into other sites', () => {
  const zone = [podA, down(podA), down(podA)]
  const caller = { zone: 'east-1a' }
  expect(offered([...zone, machine, west], caller)).toBe('pod-a machine | west')
  expect(offered([...zone, machine, down(podB), west], caller)).toBe('pod-a machine west')
  expect(offered([...zone, machine], { ...caller, spillBelow: 0 })).toBe('pod-a | machine')
})

test('the policy of the node leaves a caller one site', () => {
  const failing = [machine, down(podA), down(podB), west, north]
  expect(offered(failing, { sites: { policy: 'all', others } })).toBe('machine west north')
  expect(offered(failing, { sites: { policy: 'own-first', others } })).toBe('machine')
  expect(offered([west, north], { sites: { policy: 'own-first', others } })).toBe('')
  expect(offered([west, north], { sites: { policy: 'own', others } })).toBe('')
  const fallingBack = { policy: 'own-first', fallback: 'north', others } as const
  expect(offered([down(machine), west, north], { sites: fallingBack })).toBe('north')
  expect(sharesOf([down(machine), west, north], fallingBack)).toEqual([0, 0, 1])
})

test('a caller that asks the node of another site keeps its own site', () => {
  const cutOff = { ...west, unreachableSince: 5 }
  expect(offered([machine, cutOff], { zone: 'west' })).toBe('west | machine')
  const atWest = (policy: 'own' | 'own-first') => ({ zone: 'west', sites: { policy, others } })
  expect(offered([machine, cutOff], atWest('own-first'))).toBe('west | machine')
  expect(offered([machine, cutOff], atWest('own'))).toBe('west')
  expect(offered([machine], atWest('own'))).toBe('')
})

test('a penalty outweighs the state of an instance, but never makes an unusable one usable', () => {
  const penaltyOf = ({ id }: Named) => Number(id === 'machine')
  const worst = { ...podA, weight: 0, heldSince: 5, unreachableSince: 5 }
  expect(offered([machine, worst], { penaltyOf })).toBe('pod-a')
  expect(offered([machine, down(podA)], { penaltyOf })).toBe('machine')
})
