import { describe, expect, test } from 'vitest'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

describe('a stored id', () => {
  test('ends in the port, or in "catalog", if the host has that id already', async () => {
    await using t = await setUp()
    await t.a.register({ ...ORDERS, Address: 'db' })
    await t.by('all', B).register({ Name: 'orders', Address: 'db' })
    await t.a.put('catalog/register', { Node: 'db', Address: B, Service: { Service: 'orders' } })
    await t.by('pay').register({ ID: 'orders', Name: 'pay', Address: 'db', Port: 9 })
    expect([t.stored(), t.stored('pay')]).toEqual([
      ['orders:db up', 'orders:db:0 up', 'orders:db:catalog up'],
      ['orders:db up'],
    ])
  })

  test.each([
    ['long', 'a b'.repeat(80), 'db', `${'a-b'.repeat(33)}a`],
    ['at a host with a colon', 'x', 'a:b', 'x'],
    ['with a replacement character', 'x\uFFFD', 'db', 'x-'],
  ])('that is %s ends in a hash of its host', async (...[, ID, Address, start]) => {
    await using t = await setUp()
    await t.a.register({ ID, Name: 'orders', Address })
    await t.by('all', B).register({ ID, Name: 'orders', Address: `${Address}2` })
    const hashed = expect.stringMatching(new RegExp(`^${start}:[\\w-]{16} up$`)) as string
    expect(t.stored()).toEqual([hashed, hashed])
  })
})

test('a service keeps its agents up to eight, and has none while its id is its own', async () => {
  await using t = await setUp()
  const hosts = [8, 7, 6, 5, 4, 3, 2, 1].map((at) => `10.3.0.${at}`)
  await t.a.put('catalog/register', { Node: 'ext', Address: B, Service: { Service: 'orders' } })
  for (const host of hosts) {
    await t.by('all', host).register(ORDERS)
    if (host === hosts[0])
      expect(t.records().map((one) => one?.agents)).toEqual([undefined, undefined])
  }
  expect(t.records().map((one) => one?.agents)).toEqual([
    undefined,
    ...hosts.map(() => hosts.toSorted()),
  ])
  await t.a.register(ORDERS)
  expect(t.records().map((one) => one?.agents)).toEqual([undefined, true, ...hosts.map(() => true)])
})

test.each([
  ['has no checks', {}, 0, 200],
  ['is up', { Check: TTL }, 61_000, 409],
  ['has been down since its start a moment ago', { Check: { TTL: '5s' } }, 50_000, 409],
  ['has been down since its start a minute ago', { Check: { TTL: '5s' } }, 61_000, 200],
])('a service that %s answers a new address from its agent', async (...[, more, ms, status]) => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Address: 'one', ...more })
  await t.pass(ms)
  expect((await t.a.register({ ...ORDERS, Address: 'two' })).status).toBe(status)
})

test('a service with checks may change its name and address at once, and move through the catalog', async () => {
  await using t = await setUp()
  await t.a.register({ ID: 'x', Name: 'old', Address: 'one', Check: TTL })
  expect((await t.a.register({ ID: 'x', Name: 'orders', Address: 'two' })).status).toBe(200)
  const Check = { Name: 'c', ServiceID: 'pay', Status: 'passing' }
  for (const Address of ['one', 'two'])
    await t.a.put('catalog/register', {
      Node: 'ext',
      Address: B,
      Service: { Service: 'pay', Address },
      Check,
    })
  expect(t.records('pay')).toMatchObject([{ address: 'two' }])
})

test('an agent replaces neither a service of the catalog nor one that it may not write', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', {
    Node: A,
    Address: A,
    Service: { Service: 'orders', Port: 80 },
  })
  await t.a.register(ORDERS)
  expect(t.records()).toMatchObject([{ via: 'catalog' }, { node: A }])
  expect(
    (await t.by('pay', B).register({ ID: 'orders', Name: 'pay', Address: A, Port: 80 })).status,
  ).toBe(200)
  expect((await t.by('pay').deregister('orders')).status).toBe(200)
  expect([t.stored().length, t.stored('pay')]).toEqual([2, []])
})

test('a stored id ends in a hash if the id with its port is taken too', async () => {
  await using t = await setUp()
  const hosts = [A, B, '10.1.0.3']
  for (const [Port, host] of hosts.entries())
    await t.by('all', host).register({ Name: 'orders', Address: 'db', Port })
  await t.by('all', B).register({ Name: 'orders', Address: 'db', Port: 7 })
  await t.by('all', '10.1.0.4').register({ Name: 'orders', Address: 'db', Port: 1 })
  expect(t.records().map((one) => one?.port)).toEqual([undefined, 7, 2, 1])
  expect(t.stored()).toContainEqual(expect.stringMatching(/^orders:[\w-]{16} up$/))
})

test('nodes and the services of the catalog share their ids with no agent', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: { CheckID: 'disk', ...TTL } })
  await t.a.put('catalog/register', { Node: 'ext', Address: B, Service: { Service: 'orders' } })
  for (const Name of ['disk', 'other'])
    await t.by('all', B).put('agent/check/register', { Name, ...TTL })
  expect([...t.records(), ...t.records(NODES)].map((one) => one?.agents)).toEqual([
    undefined,
    undefined,
    undefined,
  ])
})

test('a caller means its own service, then one on its host, and then the only one of any agent', async () => {
  await using t = await setUp()
  const far = '10.2.0.1'
  const meantBy = (name: string, principal = 'all') =>
    t.consul
      .resolver(t.operationsAs(principal))
      .find({ agent: { name, address: name }, by: 'id', id: 'orders' })?.key.id
  await t.a.put('catalog/register', { Node: A, Address: A, Service: { Service: 'orders' } })
  expect([meantBy(A), meantBy(far)]).toEqual([undefined, undefined])
  await t.by('all', B).register({ ...ORDERS, Address: 'db' })
  expect([meantBy(A), meantBy(far), meantBy(B, 'pay')]).toEqual([
    'orders:db',
    'orders:db',
    undefined,
  ])
  await t.by('all', far).register({ ...ORDERS, Address: A })
  expect(meantBy(A)).toBe(`orders:${A}:80`)
})

test('two teams on one machine keep their services with one id, and one of the catalog replaces its own', async () => {
  await using t = await setUp()
  for (const Name of ['orders', 'pay']) await t.by(Name).register({ ID: 'x', Name })
  for (const Service of ['old', 'new'])
    await t.a.put('catalog/register', { Node: 'ext', Address: B, Service: { ID: 'y', Service } })
  expect(['orders', 'pay', 'old', 'new'].map((name) => t.stored(name).length)).toEqual([1, 1, 0, 1])
})

test('a service with checks may register again, and another agent may take over its host', async () => {
  await using t = await setUp()
  const service = { ...ORDERS, Check: TTL }
  await t.a.register(service)
  expect((await t.a.register(service)).status).toBe(200)
  await t.a.register({ ...service, ID: 'x', Address: 'localhost' })
  expect((await t.by('all', B).register({ ...service, ID: 'x', Address: A })).status).toBe(200)
})
