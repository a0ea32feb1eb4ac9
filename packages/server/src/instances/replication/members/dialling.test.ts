import { expect, test } from 'vitest'
import { createHandles } from '../../../telemetry/metrics/all-metrics.ts'
import { setUpPlane } from '../../../testing/index.ts'
import {
  keyOfId,
  liveRecord,
  neighboursOf,
  notedTransport,
} from '../../../testing/instances/replication-harness.ts'
import { MemberDialler } from './dialling.ts'
import { endMember, memberEntry } from './membership.ts'
import { PEER_VERSION } from '../wire/peer-version.ts'
import { PeerLink } from '../peer-link.ts'
import { receive } from '../receive.ts'
import { Routes } from '../routes.ts'

/** Node `n1` at `10.0.0.1:80`, the address in its own record, with a dialled seed. */
function setUp({
  seeds = ['seed:1'],
  own = '10.0.0.1:80',
  held = new Set<string>(),
  isStarted = true,
} = {}) {
  const { plane } = setUpPlane()
  const { core } = plane
  neighboursOf(plane)
  const transport = notedTransport()
  const routes = new Routes({ node: 'n1', transport, metrics: createHandles() })
  const dialling = new MemberDialler({
    core,
    routes,
    transport,
    address: () => own,
    seeds,
    mayDial: (seed) => !held.has(seed),
  })
  if (isStarted) dialling.dialSeeds()
  const dropped: string[] = []
  return {
    dialling,
    transport,
    dropped,
    /** The dialled addresses other than seeds. */
    dialled: () => [...transport.wanted].filter((address) => !seeds.includes(address)),
    tick(nowMs: number) {
      dialling.tick(nowMs, (node) => void dropped.push(node))
    },
    /** Registers a node. Its record has one address. */
    join(node: string) {
      const record = liveRecord({ home: { node, inc: 1 } })
      receive(
        core,
        { key: keyOfId(node, 'infra.discovery'), record },
        { isNewChange: true, isBooting: false, handOver() {} },
      )
    },
    remove(node: string) {
      const entry = memberEntry(core, node)
      if (entry) endMember(core, entry)
    },
    /** Opens a channel to a node. */
    open(node: string, address: string) {
      const link = routes.links.get(node) ?? new PeerLink(node, 0)
      link.open.add(address)
      routes.links.set(node, link)
      dialling.connected(node, link.open)
    },
    close(node: string, address: string) {
      routes.links.get(node)?.open.delete(address)
    },
  }
}

// The address of every record that `liveRecord` makes.
const ADDRESS = '10.0.0.1:80'

test('dials a member after a second, unless a seed leads to it', () => {
  const it = setUp()
  it.join('n2')
  it.tick(0)
  it.tick(999)
  expect(it.dialled()).toEqual([])
  it.tick(1_000)
  expect(it.dialled()).toEqual([ADDRESS])

  const other = setUp()
  other.join('n2')
  other.tick(0)
  other.open('n2', 'seed:1')
  other.tick(60_000)
  expect(other.dialled()).toEqual([])
})

test('dials a member when its channel through a seed breaks, and stops when the channel is back', () => {
  const it = setUp()
  it.join('n2')
  it.tick(0)
  it.open('n2', 'seed:1')
  it.tick(5_000)
  it.close('n2', 'seed:1')
  it.tick(5_250)
  expect(it.dialled()).toEqual([ADDRESS])
  it.open('n2', 'seed:1')
  expect(it.dialled()).toEqual([])
  it.close('n2', 'seed:1')
  it.tick(6_000)
  expect(it.dialled()).toEqual([ADDRESS])
})

test('keeps the address at which a node was reached', () => {
  const it = setUp()
  it.join('n2')
  it.tick(0)
  it.tick(1_000)
  it.open('n2', ADDRESS)
  expect(it.dialled()).toEqual([ADDRESS])
})

test('never stops dialling a seed, even if its member has left', () => {
  const it = setUp({ seeds: [ADDRESS], own: '10.0.0.9:80' })
  it.join('n2')
  it.tick(0)
  it.tick(1_000)
  it.open('n2', ADDRESS)
  it.remove('n2')
  it.tick(2_000)
  expect(it.dropped).toEqual(['n2'])
  expect([...it.transport.wanted]).toEqual([ADDRESS])
})

test('stops dialling a member that has left, and reports it once', () => {
  const it = setUp()
  it.join('n2')
  it.tick(0)
  it.tick(1_000)
  it.remove('n2')
  it.tick(1_250)
  it.tick(1_500)
  expect(it.dialled()).toEqual([])
  expect(it.dropped).toEqual(['n2'])
})

// The node restarted with another id, so the channel now belongs to the new one.
test('keeps an address that now leads to another member', () => {
  const it = setUp({ own: '10.0.0.9:80' })
  it.join('n2')
  it.tick(0)
  it.tick(1_000)
  it.join('n2-renamed')
  it.open('n2-renamed', ADDRESS)
  it.tick(2_000)
  it.remove('n2')
  it.tick(2_250)
  it.tick(9_000)
  expect(it.dropped).toEqual(['n2'])
  expect(it.dialled()).toEqual([ADDRESS])
})

test('dials a node that has connected to this node, unless there is a channel to it', () => {
  const it = setUp()
  const peer = { node: 'n2', zone: 'z1', inc: 1, address: '10.0.0.2:80', version: PEER_VERSION }
  it.dialling.dialBack(peer)
  expect(it.dialled()).toEqual(['10.0.0.2:80'])
  it.open('n3', 'seed:1')
  it.dialling.dialBack({ ...peer, node: 'n3', address: '10.0.0.3:80' })
  expect(it.dialled()).toEqual(['10.0.0.2:80'])
})

test('waits a second for another node with the id of this node at another address', () => {
  const it = setUp({ own: '10.0.0.9:80' })
  it.join('n1')
  it.tick(1_000)
  expect(it.dialled()).toEqual([ADDRESS])
  expect(it.dialling.isProbing(1_999)).toBe(true)
  it.tick(1_500)
  expect(it.dialling.isProbing(2_000)).toBe(false)
})

test('ignores the id of this node at its own address', () => {
  const it = setUp({ own: ADDRESS })
  it.join('n1')
  it.tick(1_000)
  expect(it.dialled()).toEqual([])
  expect(it.dialling.isProbing(1_000)).toBe(false)
})

/** A node at `10.0.0.9:80` that finds the record of its earlier process, and registers again. */
function moveFrom(earlier: string, seeds: readonly string[]) {
  const { plane } = setUpPlane()
  neighboursOf(plane)
  const transport = notedTransport()
  const routes = new Routes({ node: 'n1', transport, metrics: createHandles() })
  const address = () => '10.0.0.9:80'
  const dialling = new MemberDialler({ core: plane.core, routes, transport, seeds, address })
  for (const seed of seeds) transport.connect(seed)
  const nobody = () => {}
  plane.registerSelf({ addresses: [`http://${earlier}`] })
  dialling.tick(0, nobody)
  expect(transport.wanted).toContain(earlier)
  plane.registerSelf({ addresses: ['http://10.0.0.9:80'] })
  dialling.tick(250, nobody)
  expect(dialling.isProbing(250)).toBe(false)
  return transport.wanted
}

test('stops waiting when the record has the address of this node', () => {
  expect([...moveFrom('10.0.0.8:80', ['seed:1'])]).toEqual(['seed:1'])
})

test('never stops dialling a seed, even if an earlier process of this node was there', () => {
  expect([...moveFrom('10.0.0.8:80', ['10.0.0.8:80'])]).toEqual(['10.0.0.8:80'])
})

test('dials a held seed when its node connects, and for good once it is released', () => {
  const held = new Set(['a:1', 'b:1'])
  const it = setUp({ seeds: [...held], held })
  it.tick(0)
  expect([...it.transport.wanted]).toEqual([])
  it.dialling.dialBack({ node: 'a', zone: 'z', inc: 1, address: 'a:1', version: PEER_VERSION })
  expect([...it.transport.wanted]).toEqual(['a:1'])

  held.clear()
  it.tick(250)
  it.dialling.connected('a', new Set(['elsewhere:1']))
  expect([...it.transport.wanted]).toEqual(['a:1', 'b:1'])
})

test('dials no seed before the start, even if its node connects', () => {
  const { dialling, transport } = setUp({ isStarted: false })
  dialling.dialBack({ node: 'a', zone: 'z', inc: 1, address: 'seed:1', version: PEER_VERSION })
  expect([...transport.wanted]).toEqual([])
})
