import { expect, test } from 'vitest'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const EXT = { Node: 'ext', Address: B }
const Service = { Service: 'orders' }
const OF_EXT = { node: 'ext', nodeAddress: B, via: 'catalog' }

test('a service stores its node in its own record, and no instance for it', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { ...EXT, Service })
  await t.a.put('catalog/register', { ...EXT, Address: A, Service })
  expect([t.records(), t.stored(NODES)]).toEqual([
    [{ id: 'orders', ...OF_EXT, nodeAddress: A }],
    [],
  ])
})

test('a service that repeats its stored node does not write that node', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  expect((await t.by('orders').put('catalog/register', { ...EXT, Service })).status).toBe(200)
  expect((await t.by('orders').put('catalog/register', { Node: 'ext', Service })).status).toBe(200)
  expect(t.records()).toEqual([{ id: 'orders', ...OF_EXT }])
})

test('a caller changes the metadata of a node that it may write, or that only its services have', async () => {
  await using t = await setUp()
  const racked = (rack: string) => ({ ...EXT, NodeMeta: { rack } })
  await t.by('orders').put('catalog/register', { ...racked('1'), Service })
  await t.by('orders').put('catalog/register', { ...racked('2'), Service })
  expect(t.records()).toMatchObject([{ nodeMeta: { rack: '2' } }])
  await t.a.put('catalog/register', racked('3'))
  await t.a.put('catalog/register', racked('4'))
  expect([t.records(), t.records(NODES)]).toMatchObject([
    [{ nodeMeta: { rack: '4' } }],
    [{ nodeMeta: { rack: '4' } }],
  ])
})

test('a node that is registered again gives its address to the services that have missed it', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  await t.a.put('catalog/register', { ...EXT, Service })
  await t.by('nodes').put('catalog/register', { ...EXT, Address: A })
  expect(t.records()).toMatchObject([{ nodeAddress: B }])
  t.audited()
  await t.a.put('catalog/register', { ...EXT, Address: A })
  expect(t.records()).toMatchObject([{ nodeAddress: A }])
  expect(t.audited()).toMatchObject([{ name: 'orders' }])
})

test('a service on the node of an agent keeps the address that was sent, and the agent its own', async () => {
  await using t = await setUp()
  await t.a.register({ Name: 'pay' })
  await t.a.put('catalog/register', { Node: A, Address: B, Service })
  await t.a.put('catalog/register', { Node: A, Address: A, Service: { Service: 'same' } })
  await t.a.put('catalog/register', {
    Node: A,
    Address: B,
    Service: { Service: 'own', Address: 'db' },
  })
  const addresses = ['orders', 'same', 'own', 'pay'].map((name) => t.records(name)[0]?.address)
  expect(addresses).toEqual([B, undefined, 'db', undefined])
})

test('the stored node of an agent stays that of the agent, and one of the catalog becomes it', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('catalog/register', { Node: A, Address: B, Check: { Name: 'ping' } })
  await t.a.put('catalog/register', { Node: B, Address: A })
  await t.by('all', B).put('agent/check/register', { Name: 'disk', ...TTL })
  expect(t.records(NODES)).toEqual([
    { id: '', node: A, checks: [{ id: 'ping', name: 'ping' }] },
    { id: '', node: B, checks: [{ id: 'disk', name: 'disk', type: 'ttl' }] },
  ])
})

test('a tool adds and updates its own checks on the service of an agent, but not those of the agent', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  const write = (Status: string) => {
    const ids = ['service:orders', '_service_maintenance:orders', 'serfHealth', 'mine']
    const Checks = ids.map((CheckID) => ({ CheckID, ServiceID: 'orders', Status }))
    return t.a.put('catalog/register', { Node: A, Checks })
  }
  await write('critical')
  await write('warning')
  expect(await t.a.read('health/checks/orders')).toMatchObject([
    { CheckID: 'mine', Status: 'warning' },
    { CheckID: 'service:orders', Status: 'passing' },
  ])
})

test('the checks of a service stay when it moves, or registers with other checks', async () => {
  await using t = await setUp()
  const check = (Name: string) => ({ Name, ServiceID: 'orders' })
  await t.a.put('catalog/register', { ...EXT, Service, Check: check('a') })
  await t.a.put('catalog/register', {
    ...EXT,
    Service: { ...Service, Address: 'db' },
    Check: check('b'),
  })
  expect(t.records()).toMatchObject([{ address: 'db', checks: [{ id: 'a' }, { id: 'b' }] }])
})

test('a refused check of one service leaves the checks of the node and of the others unchanged', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { ...EXT, Service })
  const refused = { Name: 'far', ServiceID: 'orders', Definition: { TCP: '10.7.0.1:1' } }
  const unknown = { Name: 'lost', ServiceID: 'pay' }
  const write = (Check: object) =>
    t.a.put('catalog/register', { ...EXT, Checks: [{ Name: 'ping' }, Check] })
  expect((await write(refused)).status).toBe(403)
  expect((await write(unknown)).text).toContain('no service with its ServiceID')
  expect(t.stored(NODES)).toEqual([])
})

test.each([
  ['its last service', 'all', ['orders'], [{ id: '', ...OF_EXT }]],
  ['one of two services', 'all', ['orders', 'pay'], []],
  ['no service', 'all', [], []],
  ['its last service, by a caller who may not write nodes', 'orders', ['orders'], []],
])(
  'a node is stored after the end of %s only if nothing else keeps it',
  async (...[, principal, names, nodes]) => {
    await using t = await setUp()
    for (const name of names)
      await t.a.put('catalog/register', { ...EXT, Service: { Service: name } })
    const answer = await t
      .by(principal)
      .put('catalog/deregister', { Node: 'ext', ServiceID: 'orders' })
    expect([answer.status, t.stored(), t.records(NODES)]).toEqual([200, [], nodes])
  },
)

test('the node of an agent ends with its last service', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('catalog/deregister', { Node: A, ServiceID: 'orders' })
  expect([t.stored(), t.stored(NODES)]).toEqual([[], []])
})

test('a new node needs its address', async () => {
  await using t = await setUp()
  const { status, text } = await t.a.put('catalog/register', { Node: 'ext', Service })
  expect([status, text, t.stored()]).toEqual([400, expect.stringContaining('Address'), []])
})

test('a service that names a new address moves its stored node, and the other services there', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  await t.a.put('catalog/register', { ...EXT, Service })
  await t.a.put('catalog/register', { ...EXT, Address: A, Service: { Service: 'pay' } })
  expect([NODES, 'orders', 'pay'].map((name) => t.records(name)[0]?.nodeAddress)).toEqual([A, A, A])
})

test('a team neither changes the metadata of a stored node, nor moves the services of others', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { ...EXT, NodeMeta: { rack: '4' } })
  await t.by('pay').put('catalog/register', { ...EXT, Service: { Service: 'pay' } })
  expect(t.records('pay')).toMatchObject([{ nodeMeta: { rack: '4' } }])
  await t.a.put('catalog/register', { ...EXT, Service })
  expect((await t.by('ops').put('catalog/register', { ...EXT, Address: A })).status).toBe(200)
  expect([NODES, 'orders', 'pay'].map((name) => t.records(name)[0]?.nodeAddress)).toEqual([A, A, B])
})

test('a call that moves no node writes only the services that it names', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  await t.a.put('catalog/register', { ...EXT, Service })
  await t.by('nodes').put('catalog/register', { ...EXT, Address: A })
  await t.a.put('catalog/register', { ...EXT, Address: A, Service: { Service: 'pay' } })
  const Check = { Name: 'c', ServiceID: 'pay' }
  expect((await t.by('pay').put('catalog/register', { Node: 'ext', Check })).status).toBe(200)
  expect(t.records()).toMatchObject([{ nodeAddress: B }])
  t.audited()
  expect((await t.by('orders').put('catalog/register', { Node: 'ext', Check })).status).toBe(403)
  expect(t.audited()).toMatchObject([{ operation: 'persistent.register', name: 'pay' }])
})

test('a move of a node leaves the services of the agent with that name as they are', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { Node: A, Address: B })
  await t.a.register(ORDERS)
  await t.a.put('catalog/register', { Node: A, Address: '10.8.0.2' })
  await t.a.put('catalog/register', { Node: A, Service: { ...Service, Port: 81 } })
  expect(t.records()).toEqual([{ id: 'orders', port: 80, node: A }])
})

test('a team cannot move a stored node with its service', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  expect(
    (await t.by('orders').put('catalog/register', { ...EXT, Address: A, Service })).status,
  ).toBe(403)
  expect(t.stored()).toEqual([])
})

test('a node moves and gets a check in one write', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', EXT)
  t.audited()
  await t.a.put('catalog/register', { ...EXT, Address: A, Check: { Name: 'ping' } })
  expect(t.audited().filter(({ operation }) => operation === 'persistent.register')).toHaveLength(1)
})

test('with SkipNodeUpdate, a service can be registered before its node has an address', async () => {
  await using t = await setUp()
  const early = { Node: 'ext', Service }
  expect((await t.a.put('catalog/register', early)).status).toBe(400)
  expect((await t.a.put('catalog/register', { ...early, SkipNodeUpdate: true })).status).toBe(200)
  expect(t.records()).toEqual([{ id: 'orders', node: 'ext', via: 'catalog' }])
  await t.a.put('catalog/register', EXT)
  expect(t.records()).toEqual([{ id: 'orders', ...OF_EXT }])
})
