import { expect, test } from 'vitest'
import { HORIZON_MS, NODE_CEILING_MS } from '../../constants.ts'
import type { Entry } from '../../table/entry.ts'
import { setUpPlane } from '../../../testing/index.ts'
import {
  keyOfId,
  liveRecord,
  neighboursOf,
} from '../../../testing/instances/replication-harness.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import { Isolation } from './isolation.ts'
import { Members } from './members.ts'
import { endMember, memberEntry } from './membership.ts'
import { receive, receiveRenewal } from '../receive.ts'

const WEB = { env: 'default', service: 'web' }

/** Node `n1` with members that it has not heard. */
function setUp(others: readonly string[]) {
  const harness = setUpPlane()
  const { plane, clock } = harness
  const { core } = plane
  const neighbours = neighboursOf(plane)
  const members = new Members(0)
  const replaced = new Set<string>()
  const replacements = {
    successorOf: (node: string) => (replaced.has(node) ? 'successor' : undefined),
  }
  const { log, lines } = recordingLog()
  const isolation = new Isolation({ core, members, replacements, log })
  neighbours.isolation = isolation
  plane.registerSelf({ addresses: ['http://10.0.0.1:80'] })
  const route = { isNewChange: true, isBooting: false, handOver() {} }
  for (const node of others) {
    const record = liveRecord({ home: { node, inc: 1 } })
    receive(core, { key: keyOfId(node, 'infra.discovery'), record }, route)
  }
  let counter = 0
  const nowMs = () => clock.monotonicMs()
  return {
    ...harness,
    core,
    members,
    replaced,
    lines,
    neighbours,
    isolation,
    hear(...nodes: readonly string[]) {
      counter += 1
      for (const node of nodes) members.hear({ node, inc: 1, counter, ageMs: 0 }, nowMs())
    },
    sync(...nodes: readonly string[]) {
      for (const node of nodes) members.synced(node, nowMs())
    },
    update(isBooting = false) {
      isolation.update(nowMs(), isBooting)
      return isolation.isCutOff
    },
    bring(id: string) {
      receive(core, { key: keyOfId(id), record: liveRecord() }, route)
    },
  }
}

test.each([
  { others: 0, heard: 0, isCutOff: false },
  { others: 1, heard: 0, isCutOff: false },
  { others: 2, heard: 0, isCutOff: true },
  { others: 2, heard: 1, isCutOff: false },
  { others: 3, heard: 0, isCutOff: true },
  { others: 3, heard: 1, isCutOff: false },
  { others: 4, heard: 1, isCutOff: true },
  { others: 4, heard: 2, isCutOff: false },
])(
  'with $heard of $others other members heard, cut off: $isCutOff',
  ({ others, heard, isCutOff }) => {
    const nodes = Array.from({ length: others }, (_, at) => `n${at + 2}`)
    const it = setUp(nodes)
    it.hear(...nodes.slice(0, heard))
    expect(it.update()).toBe(isCutOff)
  },
)

test('a booting node does not count as cut off', () => {
  const it = setUp(['n2', 'n3'])
  expect(it.update(true)).toBe(false)
  expect(it.update(false)).toBe(true)
})

test('ignores removed members, but counts hidden ones', () => {
  const it = setUp(['n2', 'n3'])
  const hidden = memberEntry(it.core, 'n3')
  if (hidden) it.core.setHidden(hidden, true, { event: 'hidden' })
  expect(it.update(false)).toBe(true)
  const removed = setUp(['n2', 'n3'])
  const entry = memberEntry(removed.core, 'n3')
  if (entry) endMember(removed.core, entry)
  expect(removed.update()).toBe(false)
})

test('ignores replaced members', () => {
  const it = setUp(['n2', 'n3', 'n4'])
  it.hear('n2')
  it.sync('n2')
  expect(it.update()).toBe(false)
  it.clock.advanceNow(5_000)
  expect(it.update()).toBe(true)
  it.replaced.add('n3').add('n4')
  expect(it.update()).toBe(false)
})

test('isolation ends only when half of the members are heard and synchronized', () => {
  const it = setUp(['n2', 'n3', 'n4', 'n5'])
  expect(it.update()).toBe(true)
  it.hear('n2', 'n3')
  expect(it.update()).toBe(true)
  it.sync('n2')
  expect(it.update()).toBe(true)
  it.sync('n3')
  expect(it.update()).toBe(false)
  // Another returning member does not cut the node off again.
  it.hear('n4')
  expect(it.update()).toBe(false)
})

test('isolation begins again when the members become silent', () => {
  const it = setUp(['n2', 'n3'])
  it.hear('n2')
  it.sync('n2')
  expect(it.update()).toBe(false)
  it.clock.advanceNow(4_999)
  expect(it.update()).toBe(false)
  it.clock.advanceNow(1)
  expect(it.update()).toBe(true)
})

test('holds instances after their hide time while the node is cut off, and hides them afterwards', () => {
  const it = setUp(['n2', 'n3'])
  it.bring('a')
  it.neighbours.known.add('n2')
  it.neighbours.standings.set('n2', 'lost')
  it.core.homes.review()
  expect(it.update()).toBe(true)
  it.run(120_000)
  expect(it.ids()).toEqual(['a'])
  expect(it.shown({ id: 'a' })?.heldSinceMs).toBeGreaterThan(0)
  expect(it.plane.snapshot({ env: 'default', service: 'web' }).protected?.reason).toBe('isolated')
  it.hear('n2', 'n3')
  it.sync('n2', 'n3')
  expect(it.update()).toBe(false)
  it.run(2_000)
  expect(it.ids()).toEqual([])
  expect(it.entry({ id: 'a' })?.heldSinceMs).toBe(0)
})

test('holds its own instances without renewals while the node is cut off', () => {
  const it = setUp(['n2', 'n3'])
  it.registerMany(10)
  it.update()
  it.run(300_000)
  expect(it.ids()).toHaveLength(10)
  expect(it.plane.snapshot(WEB).protected).toMatchObject({ reason: 'isolated', held: 10 })
  it.renew({ id: 'i0' })
  expect(it.shown({ id: 'i0' })?.heldSinceMs).toBe(0)
  it.run(60_000)
  it.hear('n2', 'n3')
  it.sync('n2', 'n3')
  it.update()
  it.run(2_000)
  // Protection decides now, and nine of ten are too many.
  expect(it.ids()).toHaveLength(10)
  expect(it.plane.snapshot(WEB).protected).toMatchObject({ reason: 'mass_lapse', held: 9 })
})

test('evicts its own dead instances when the isolation ends', () => {
  const it = setUp(['n2', 'n3'])
  it.registerMany(3)
  it.update()
  it.run(120_000)
  expect(it.ids()).toHaveLength(3)
  it.hear('n2', 'n3')
  it.sync('n2', 'n3')
  it.update()
  it.run(2_000)
  expect(it.ids()).toEqual([])
})

test('protection decides about all instances after two hours', () => {
  const it = setUp(['n2', 'n3'])
  for (let at = 0; at < 20; at += 1) it.bring(`theirs${at}`)
  it.registerMany(20)
  it.neighbours.standings.set('n2', 'lost')
  it.neighbours.known.add('n2')
  it.core.homes.review()
  const runFor = (ms: number) => {
    for (let left = ms; left > 0; left -= 60_000) {
      it.update()
      it.run(60_000)
    }
  }
  runFor(HORIZON_MS - 60_000)
  expect(it.plane.snapshot(WEB).protected).toMatchObject({ reason: 'isolated', held: 40 })
  it.neighbours.known.clear()
  runFor(180_000)
  expect(it.isolation).toMatchObject({ isCutOff: true, isHolding: false, isAlone: true })
  expect(it.ids()).toHaveLength(40)
  expect(it.plane.snapshot(WEB).protected).toMatchObject({ reason: 'mass_lapse', held: 40 })
  runFor(NODE_CEILING_MS + 120_000)
  expect(it.ids()).toEqual([])
})

test('logs the begin and the end of an isolation', () => {
  const it = setUp(['n2', 'n3', 'n4'])
  it.registerMany(3)
  it.hear('n2')
  it.sync('n2')
  it.update()
  expect(it.lines).toEqual([])
  for (let at = 0; at < 120; at += 1) {
    it.run(1_000)
    it.update()
  }
  expect(it.lines).toEqual([
    'warn: this node is cut off from most members; it removes no instances for two hours {"members":4,"reachable":1}',
  ])
  it.renew({ id: 'i0' })
  it.hear('n2')
  it.sync('n2')
  it.update()
  expect(it.lines.slice(1)).toEqual([
    'info: this node reaches enough members again {"lastedMs":115000,"members":4,"reachable":2,"held":3}',
  ])
})

test('an operator can remove the held instances of a node that is cut off', () => {
  const it = setUp(['n2', 'n3'])
  it.bring('theirs')
  it.register({ id: 'ours' })
  it.neighbours.standings.set('n2', 'lost')
  it.neighbours.known.add('n2')
  it.core.homes.review()
  it.update()
  it.run(120_000)
  expect(it.ids()).toHaveLength(2)
  it.plane.protect(WEB, 'end')
  expect(it.ids()).toEqual([])
  it.register({ id: 'ours' })
  it.plane.protect(WEB, 'forbid')
  it.run(92_000)
  expect(it.ids()).toEqual([])
})

test.each([
  { what: 'uses several nodes', roams: true, goneAfterMs: 270_000 },
  { what: 'uses one node', roams: false, goneAfterMs: 90_000 },
])('while a member is lost, a client that $what may be silent for $goneAfterMs ms', (row) => {
  const it = setUp(['n2', 'n3'])
  it.register()
  if (row.roams) receiveRenewal(it.core, it.core.table.find(keyOfId('a')) as Entry, 1)
  const runFor = (ms: number) => {
    for (let left = ms; left > 0; left -= 1_000) {
      it.hear('n2')
      it.sync('n2')
      it.update()
      it.run(1_000)
    }
  }
  runFor(row.goneAfterMs - 1_000)
  expect(it.ids()).toEqual(['a'])
  runFor(4_000)
  expect(it.ids()).toEqual([])
})

test('a client that uses several nodes has no more time when the lost member is back', () => {
  const it = setUp(['n2', 'n3'])
  it.register()
  it.hear('n2')
  it.sync('n2')
  receiveRenewal(it.core, it.core.table.find(keyOfId('a')) as Entry, 1)
  it.update()
  it.run(120_000)
  expect(it.ids()).toEqual(['a'])
  it.hear('n2', 'n3')
  it.sync('n2', 'n3')
  it.update()
  it.run(2_000)
  expect(it.ids()).toEqual([])
})
