import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import {
  testNodes,
  type Machine,
  type TestNode,
} from '../../testing/instances/replication-harness.ts'
import type { FactsRequest } from '../record/facts.ts'
import type { SiteScope } from './sites.ts'

const DB = { env: 'default', service: 'db' }
const OWN_FIRST = { sites: 'own-first' } as const
const DOWN = { status: 'down' } as const

interface Site extends TestNode {
  put(id: string, facts?: Partial<FactsRequest>): void
  remove(id: string): void
}

/** One node for each zone, with that name. */
function linkSites<const Zone extends string>(zones: readonly Zone[], machine: Machine = {}) {
  const { start, run, links } = testNodes()
  const sites = zones.map((zone, at): [Zone, Site] => {
    const node = start(zone, zones.slice(0, at), { ...machine, zone })
    const put: Site['put'] = (id, facts) => {
      const addresses = ['http://198.51.100.1:80']
      node.plane.register({ ref: { ...DB, id }, facts: { addresses, ...facts } })
      run(500)
    }
    const remove: Site['remove'] = (id) => {
      node.plane.cancel({ ...DB, id })
      run(500)
    }
    return [zone, { ...node, put, remove }]
  })
  run(10_000)
  return { ...(Object.fromEntries(sites) as Record<Zone, Site>), run, links }
}

function idsAt({ plane }: Site, scope: SiteScope = 'chosen'): string {
  return Array.from(plane.snapshot(DB, scope).instances, ({ id }) => id).join()
}

function whyAt({ plane }: Site): string {
  return plane.explain(DB).sentence.replace(/.*?( At the site|$)/, '$1')
}

test('takes the site with the best state: the own among equals, and then the first by name', () => {
  const t = linkSites(['west', 'north', 'south'], OWN_FIRST)
  t.south.put('s')
  t.west.put('w')
  t.north.put('n')
  expect([t.west, t.north, t.south].map((site) => idsAt(site))).toEqual(['w', 'n', 's'])
  t.west.put('w', { weight: 0 })
  expect([idsAt(t.west), idsAt(t.west, 'own-and-chosen')]).toEqual(['n', 'w,n'])
  t.links.cut('west', 'north')
  t.links.cut('north', 'west')
  t.run(15_000)
  expect(idsAt(t.west)).toBe('s')
  t.south.put('s', DOWN)
  expect(idsAt(t.west)).toBe('w')
  t.west.put('w', DOWN)
  expect([idsAt(t.west), idsAt(t.west, { site: 'south' })]).toEqual(['n', 's'])
})

test('stays at the own site while one instance there is usable, or none anywhere', () => {
  const t = linkSites(['east', 'west'], OWN_FIRST)
  t.west.put('w')
  t.east.put('a')
  t.east.put('b')
  expect(idsAt(t.east)).toBe('a,b')
  t.east.put('a', DOWN)
  expect(idsAt(t.east, 'own-and-chosen')).toBe('a,b')
  t.east.put('b', DOWN)
  expect(idsAt(t.east)).toBe('w')
  t.west.put('w', DOWN)
  expect(idsAt(t.east)).toBe('a,b')
})

test('a view has the revision of the last flip of its choice', () => {
  const t = linkSites(['east', 'west'], OWN_FIRST)
  const view = () => t.east.plane.snapshot(DB, 'chosen')
  t.east.put('e')
  t.west.put('w')
  expect(view().chosenAt).toBe(0)
  t.east.remove('e')
  const { revision, chosenAt } = view()
  t.west.put('w2')
  expect([chosenAt, view().chosenAt]).toEqual([revision, revision])
  t.west.remove('w2')
  expect(idsAt(t.east)).toBe('w')
})

test('any visible instance forbids the fall-back, by a tag or by its metadata', () => {
  const t = linkSites(['east', 'west'], OWN_FIRST)
  t.east.put('e', { ...DOWN, tags: ['rollcall-no-fallback'] })
  t.west.put('w')
  expect(idsAt(t.east)).toBe('e')
  expect(whyAt(t.east)).toContain(
    'no usable instance: an instance forbids the fall-back with "rollcall-no-fallback".',
  )
  t.east.remove('e')
  const offeredWith = (value: string): string => {
    t.west.put('w', { metadata: { 'rollcall-no-fallback': value } })
    return idsAt(t.east)
  }
  expect(['true', '', 'false'].map(offeredWith)).toEqual(['', '', 'w'])
})

test('the policy "own" and the services of the registry never fall back', () => {
  const own = linkSites(['east', 'west'], { sites: 'own' })
  own.west.put('w')
  expect(idsAt(own.east)).toBe('')
  expect(whyAt(own.east)).toContain('no usable instance: this node runs with --sites own.')
  const t = linkSites(['east', 'west'], OWN_FIRST)
  t.east.plane.registerSelf({ addresses: ['http://east.test:7400'], ...DOWN })
  const nodes = { ...DB, service: DISCOVERY_SERVICE }
  expect([...t.east.plane.snapshot(nodes, 'chosen').instances]).toMatchObject([{ id: 'east' }])
  expect(t.east.plane.explain(nodes).sentence).toContain('the registry never fall back')
})

test('explain says which site a caller gets, once another site has the service', () => {
  const t = linkSites(['east', 'west'], OWN_FIRST)
  const gets = ' At the site "east", clients get'
  expect(whyAt(t.east)).toBe('')
  t.east.put('e')
  expect(whyAt(t.east)).toBe('')
  t.west.put('w')
  expect(whyAt(t.east)).toBe(
    `${gets} only their own site, because no other has an instance in a better state.`,
  )
  t.east.put('e', DOWN)
  expect(whyAt(t.east)).toBe(`${gets} the site "west", because their own has no usable instance.`)
  const mixed = linkSites(['east', 'west'])
  mixed.east.put('e')
  mixed.west.put('w')
  expect(idsAt(mixed.east)).toBe('e,w')
  expect(whyAt(mixed.east)).toBe(
    ` At the site "east", clients of other registries and of DNS get the instances of all sites; --sites own-first keeps them apart.`,
  )
})

test('a service that forbids the fall-back stays at its site under the policy "all" too', () => {
  const t = linkSites(['east', 'west'])
  const view = () => t.east.plane.snapshot(DB, 'chosen')
  t.east.put('e', DOWN)
  expect(view().sites).toBeUndefined()
  t.west.put('w')
  expect([idsAt(t.east), view().sites]).toEqual(['e,w', { policy: 'all', others: ['west'] }])

  t.west.put('w', { tags: ['rollcall-no-fallback'] })
  expect([idsAt(t.east), view().sites?.policy]).toEqual(['e', 'own'])
  t.west.put('w')
  expect([idsAt(t.east), view().chosenAt]).toEqual(['e,w', view().revision])
})

test('explain gives no share to the instances of a site that callers do not get', () => {
  const t = linkSites(['east', 'west'], OWN_FIRST)
  t.east.put('a')
  for (const id of ['b', 'c']) t.east.put(id, DOWN)
  t.west.put('w')
  expect(t.east.plane.explain({ ...DB, id: 'w' }).sentence).toContain('gets no traffic')
})

test('explain names the sites that have instances, but none that forbids the fall-back', () => {
  const t = linkSites(['west', 'north', 'south'], OWN_FIRST)
  const marked = { tags: ['rollcall-no-fallback'] }
  t.west.put('w', DOWN)
  t.north.put('n')
  expect(whyAt(t.west)).not.toContain('No instance')

  t.south.put('s', marked)
  t.south.put('s2')
  expect(whyAt(t.west)).toContain(
    ' No instance at the sites "north", "west" has "rollcall-no-fallback". Add it there, or clients will use another site once the instances that have it are gone.',
  )
  t.north.put('n2', marked)
  expect(whyAt(t.south)).toContain(' No instance at the site "west" has')
  t.west.remove('w')
  expect(whyAt(t.west)).toMatch(/forbids the fall-back with "rollcall-no-fallback"\.$/)
})

test('explain asks for no mark under the policy "own", which never falls back', () => {
  const t = linkSites(['east', 'west'], { sites: 'own' })
  t.east.put('e', { tags: ['rollcall-no-fallback'] })
  t.west.put('w')
  expect(whyAt(t.east)).not.toContain('No instance')
})
