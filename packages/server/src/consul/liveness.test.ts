import { hostname } from 'node:os'
import { expect, test, vi } from 'vitest'
import { GONE_AFTER_MS, REMOVED_AFTER_MS } from './liveness.ts'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const BIND_MS = 3_000

/** The node `A` has a service, and follows the machine `web-1`, whose agent `stop` ends. */
async function setUpBound(service: object = ORDERS) {
  const t = await setUp()
  await t.a.register(service)
  const stop = t.machine('web-1')
  await t.pass(BIND_MS)
  return Object.assign(t, { stop })
}

test('a node follows its machine without an audit line, and is written only once', async () => {
  await using t = await setUpBound()
  expect(t.records(NODES)).toEqual([{ id: '', node: A, machine: 'web-1' }])
  expect(t.audited().map(({ name }) => name)).toEqual(['orders'])
  const written = () => [t.catalog.catalog.readNow()?.revision, t.plane.revision]
  const before = written()
  await t.pass(BIND_MS)
  expect(written()).toEqual(before)
})

test.each([
  ['the id of the machine', 'Web-1', { node: 'web-1', nodeAddress: B }],
  ['its hostname', 'web-1.example', { node: 'web-1.example', nodeAddress: B }],
  ['its second address', A, { node: A }],
  ['loopback', '127.0.0.1', undefined],
])('a node that only a session names by %s', async (_name, Node, stored) => {
  await using t = await setUp()
  await t.a.put('session/create', { Node })
  t.machine('web-1', `${B},${A},127.0.0.1`, { hostname: 'WEB-1.example' })
  await t.pass(BIND_MS)
  expect(t.records(NODES)).toEqual(stored ? [{ id: '', ...stored, machine: 'web-1' }] : [])
})

test('the nodes of catalog/register and of a proxy follow no machine', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { Node: 'web-1', Address: A })
  await t.a.put('session/create', { Node: 'web-1' })
  await t.by('all', B, { via: 'proxy' }).register({ ...ORDERS, Address: A })
  t.machine('web-1')
  await t.pass(BIND_MS)
  expect(t.records(NODES)).toEqual([{ id: '', node: 'web-1', nodeAddress: A, via: 'catalog' }])
})

test('no node is bound while this server may lack instances, or an earlier release runs', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  t.machine('web-1')
  {
    using _ = vi.spyOn(t.plane, 'gapToPeers', 'get').mockReturnValue('starting')
    await t.pass(BIND_MS)
  }
  t.plane.registerSelf({ addresses: ['http://n1:1'], version: '0.3.0' })
  await t.pass(BIND_MS)
  expect([t.stored(NODES), t.logged('failed to update')]).toEqual([[], []])
})

test('a node keeps its checks when it follows the machine that has taken over its address', async () => {
  await using t = await setUpBound()
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  t.stop()
  t.machine('web-2')
  await t.pass(BIND_MS)
  expect(t.records(NODES)).toMatchObject([{ machine: 'web-2', checks: [{ id: 'disk' }] }])
})

test('a node stays with its machine when another one gets its address', async () => {
  await using t = await setUpBound()
  t.machine('web-1', B)
  t.machine('web-2')
  await t.pass(BIND_MS)
  expect(t.records(NODES)).toMatchObject([{ machine: 'web-1' }])
})

test('a bound node stays without services, until its machine is gone', async () => {
  await using t = await setUpBound()
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  await t.a.put('agent/check/deregister/disk')
  await t.a.deregister('orders')
  await t.pass(BIND_MS)
  expect(t.stored(NODES)).toEqual([`${A} up`])
  t.stop()
  await t.pass(GONE_AFTER_MS + BIND_MS)
  expect(t.stored(NODES)).toEqual([])
  expect(t.logged('removed a node of Consul')).toEqual([
    expect.stringContaining(JSON.stringify({ node: A, machine: 'web-1' })),
  ])
})

test('a node with a check of its own stays for three days after its machine', async () => {
  await using t = await setUpBound()
  await t.a.put('agent/check/register', { Name: 'disk', TTL: '1000h', Status: 'passing' })
  await t.a.deregister('orders')
  t.stop()
  await t.pass(GONE_AFTER_MS + BIND_MS)
  t.clock.bendWall(REMOVED_AFTER_MS - 60_000)
  await t.pass(BIND_MS)
  expect(t.stored(NODES)).toEqual([`${A} down`])
})

test('a node whose machine runs is never removed for its age', async () => {
  await using t = await setUpBound()
  t.stop()
  await t.pass(GONE_AFTER_MS + BIND_MS)
  t.machine('web-1')
  await t.pass(BIND_MS)
  t.clock.bendWall(REMOVED_AFTER_MS)
  await t.pass(BIND_MS)
  expect(t.stored()).toEqual([`orders:${A} up`])
})

test.each([
  ['passes', 'pass', [{ node: A, id: A }]],
  ['fails', 'fail', []],
])(
  'a node without its machine is deserted only if a check of a service %s',
  async (_how, report, deserted) => {
    await using t = await setUpBound({ ...ORDERS, Checks: [TTL, { TTL: '1h' }] })
    await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
    await t.a.put(`agent/check/${report}/service:orders:1`)
    await t.a.put('catalog/register', {
      Node: 'ext',
      Address: B,
      Service: { Service: 'pay' },
      Checks: [{ Name: 'serfHealth' }, { Name: 'own', ServiceID: 'pay', Status: 'passing' }],
    })
    expect(await t.consul.deserted()).toEqual([])
    t.stop()
    await t.pass(GONE_AFTER_MS + BIND_MS)
    expect(await t.consul.deserted()).toEqual(deserted)
  },
)

test('a write that has failed is logged, and the next look repeats it', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  t.machine('web-1')
  t.catalog.engine.cutOff()
  await t.pass(BIND_MS)
  expect(t.logged('failed to update a node or session of Consul')).toEqual([
    expect.stringContaining('"code":"unavailable"'),
  ])
  t.catalog.engine.mend()
  await t.catalog.clock.advance(BIND_MS)
  await t.pass(BIND_MS)
  expect(t.records(NODES)).toMatchObject([{ machine: 'web-1' }])
})

test('only the first server for its name binds a node', async () => {
  await using t = await setUp({ nodes: { live: [{ id: 'n2', machine: 'there', isStale: false }] } })
  await t.a.register(ORDERS)
  t.machine('web-1')
  await t.pass(BIND_MS)
  expect(t.stored(NODES)).toEqual([])
})

test('only the home of a node reports that its machine is gone', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  const stop = t.machine('web-1')
  await t.pass(3_000)
  using _ = vi.spyOn(t.plane.core, 'isHome').mockReturnValue(false)
  stop()
  await t.pass(GONE_AFTER_MS + 3_000)
  expect(t.stored(NODES)).toEqual([`${A} up`])
})

test('the node of the callers on loopback keeps that address when it follows its machine', async () => {
  await using t = await setUp()
  await t.by('all', '127.0.0.1').register(ORDERS)
  t.machine('here', A, { hostname: hostname() })
  await t.pass(3_000)
  expect(t.records(NODES)).toMatchObject([{ nodeAddress: '127.0.0.1', machine: 'here' }])
})
