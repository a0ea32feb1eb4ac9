import { describe, expect, test } from 'vitest'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const [OF_SERVICE, OF_NODE] = ['rollcall.maintenance', 'rollcall.node-maintenance']
const POD = { ...ORDERS, Address: 'pod' }

describe('maintenance', () => {
  test('of a service and of its node each hold the drain', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    await t.a.put('agent/service/maintenance/orders?enable=true&reason=own')
    await t.a.put('agent/maintenance?enable=true&reason=all')
    expect([t.metadata(), t.stored(NODES)]).toEqual([{ [OF_SERVICE]: 'own', [OF_NODE]: 'all' }, []])
    await t.a.put('agent/maintenance?enable=false')
    expect([t.metadata(), t.stored()]).toEqual([
      { [OF_SERVICE]: 'own' },
      [`orders:${A} out_of_service`],
    ])
    await t.a.put('agent/service/maintenance/orders?enable=false')
    expect([t.metadata(), t.stored()]).toEqual([{}, [`orders:${A} up`]])
  })

  test('of a node does not lift the drain of an operator at its end', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    t.plane.set(
      { env: 'default', service: 'orders', id: `orders:${A}` },
      { statusOverride: 'out_of_service' },
    )
    await t.a.put('agent/maintenance?enable=false')
    expect(t.stored()).toEqual([`orders:${A} out_of_service`])
  })

  test('is not passed on after an operator has lifted its drain', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    await t.a.put('agent/maintenance?enable=true')
    t.plane.set({ env: 'default', service: 'orders', id: `orders:${A}` }, { statusOverride: null })
    await t.a.register({ Name: 'pay' })
    expect(t.stored('pay')).toEqual([`pay:${A} up`])
  })

  test('ends with the service, so that its next process gets traffic', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    await t.a.put('agent/service/maintenance/orders?enable=true')
    await t.a.deregister('orders')
    await t.a.register(ORDERS)
    expect(t.stored()).toEqual([`orders:${A} up`])
  })

  test('cuts a long reason between two characters', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    const reason = `a${'😀'.repeat(1_000)}`
    await t.a.put(
      `agent/service/maintenance/orders?enable=true&reason=${encodeURIComponent(reason.slice(0, 601))}`,
    )
    expect(t.metadata()?.[OF_SERVICE]).toMatch(/^a😀{100,299}$/u)
  })

  test('of a node covers a new service, but that of its neighbour does not', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    await t.a.put('agent/service/maintenance/orders?enable=true')
    await t.a.put('agent/maintenance?enable=true&reason=all')
    await t.a.register({ Name: 'pay' })
    expect(t.metadata('pay')).toEqual({ [OF_NODE]: 'all' })
  })

  test('of a service follows it to another node, where that of the old node ends', async () => {
    await using t = await setUp()
    await t.a.register(POD)
    await t.a.put('agent/service/maintenance/orders?enable=true&reason=own')
    await t.a.put('agent/maintenance?enable=true&reason=old')
    await t.by('all', B).register(POD)
    expect([t.metadata(), t.stored()]).toEqual([
      { [OF_SERVICE]: 'own' },
      ['orders:pod out_of_service'],
    ])
  })

  test('of the new node covers a service that moves there', async () => {
    await using t = await setUp()
    await t.a.register(POD)
    await t.by('all', B).put('agent/maintenance?enable=true&reason=new')
    await t.by('all', B).register(POD)
    expect(t.metadata()).toEqual({ [OF_NODE]: 'new' })
  })

  test('of the old node stays if the move is refused', async () => {
    await using t = await setUp()
    await t.a.register(POD)
    await t.a.put('agent/maintenance?enable=true&reason=old')
    const Check = { TCP: '10.7.0.1:1', Interval: '1s' }
    expect((await t.by('all', B).register({ ...POD, Check })).status).toBe(403)
    expect(t.metadata()).toEqual({ [OF_NODE]: 'old' })
  })

  test('of a node stays with a service that gets another name', async () => {
    await using t = await setUp()
    await t.a.register({ ID: 'x', Name: 'old' })
    await t.a.put('agent/maintenance?enable=true&reason=all')
    await t.a.register({ ID: 'x', Name: 'orders' })
    expect(t.metadata()).toEqual({ [OF_NODE]: 'all' })
  })

  test('keeps a node whose last check ends, and a check keeps it after the maintenance', async () => {
    await using t = await setUp()
    await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
    await t.a.put('agent/maintenance?enable=true')
    await t.a.put('agent/maintenance?enable=false')
    expect(t.stored(NODES)).toEqual([`${A} up`])
    await t.a.put('agent/maintenance?enable=true')
    await t.a.put('agent/check/deregister/disk')
    expect(t.stored(NODES)).toEqual([`${A} out_of_service`])
  })
})

describe('the checks of a service', () => {
  const added = { Name: 'added', ServiceID: 'orders', ...TTL }

  test.each([
    ['again', '', ORDERS, ['added']],
    ['again, replacing them', '?replace-existing-checks', ORDERS, undefined],
    ['under another name', '', { ID: 'orders', Name: 'orders-2' }, ['added']],
    ['with another address', '', { ID: 'orders', Name: 'orders-2', Address: 'db' }, undefined],
  ])('after it has registered %s', async (_how, query, service, ids) => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    await t.a.put('agent/check/register', added)
    await t.a.put(`agent/service/register${query}`, service)
    expect(t.records(service.Name)[0]?.checks?.map(({ id }) => id)).toEqual(ids)
  })

  test('do not follow it to another agent', async () => {
    await using t = await setUp()
    await t.a.register(POD)
    await t.a.put('agent/check/register', added)
    await t.by('all', B).register(POD)
    expect(t.records()).toEqual([expect.not.objectContaining({ checks: expect.anything() })])
  })

  test('all stay if they are added at the same moment', async () => {
    await using t = await setUp()
    const names = ['a', 'b', 'c']
    await t.a.register(ORDERS)
    await Promise.all(
      names.flatMap((Name) => [
        t.a.put('agent/check/register', { ...added, Name }),
        t.a.put('catalog/register', {
          Node: Name === 'b' ? 'EXT' : 'ext',
          Address: B,
          Check: { Name },
        }),
      ]),
    )
    const checks = names.map((id) => ({ id }))
    expect([t.records(), t.records(NODES)]).toMatchObject([[{ checks }], [{ checks }]])
  })

  test('cannot bring back a service that has ended while they waited', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    const [, late] = await Promise.all([
      t.a.deregister('orders'),
      t.a.put('agent/check/register', added),
    ])
    expect([late.status, t.stored()]).toEqual([404, []])
  })

  test('may call only the machine that adds them, and keep their right through other changes', async () => {
    await using t = await setUp()
    const calling = (Name: string) => ({
      Name,
      ServiceID: 'orders',
      TCP: `${A}:81`,
      Interval: '1s',
    })
    await t.a.register(ORDERS)
    await t.a.put('agent/check/register', calling('own'))
    const far = t.by('all', B)
    expect((await far.put('agent/check/register', added)).status).toBe(200)
    expect((await far.put('agent/check/register', calling('far'))).status).toBe(403)
    const Checks = [
      { Name: 'plain', ServiceID: 'orders' },
      { Name: 'far', ServiceID: 'orders', Definition: { TCP: `${A}:82` } },
    ]
    expect((await far.put('catalog/register', { Node: A, Checks })).status).toBe(403)
    expect(t.records()).toMatchObject([{ checks: [{ id: 'own' }, { id: 'added' }] }])
    expect((await t.a.put('agent/check/pass/own')).text).toContain('does not have associated TTL')
  })

  test('are shared like an id, so that the late report of a removed one reaches no other', async () => {
    await using t = await setUp()
    const b = t.by('all', B)
    await t.a.register({ ...ORDERS, Check: { CheckID: 'added', ...TTL } })
    await b.register({ Name: 'pay' })
    await b.put('agent/check/register', { ...added, ServiceID: 'pay' })
    expect([t.records(), t.records('pay')]).toMatchObject([
      [{ agents: [A, B] }],
      [{ agents: [A, B] }],
    ])
  })
})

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
  ])('that is %s ends in a hash of its host', async (_what, ID, Address, start) => {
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

test('a registration records its protocol and principal, which a later change keeps', async () => {
  await using t = await setUp()
  await t.by('orders').register(ORDERS)
  await t.a.put('agent/check/register', { Name: 'added', ServiceID: 'orders', ...TTL })
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  const definitions = [...t.catalog.catalog.definitions.all()]
  expect(definitions.map(({ definition }) => definition.registrant)).toEqual([
    `consul orders ${A}`,
    `consul all ${A}`,
  ])
})

test.each([
  ['has no checks', {}, 0, 200],
  ['is up', { Check: TTL }, 61_000, 409],
  ['has been down since its start a moment ago', { Check: { TTL: '5s' } }, 50_000, 409],
  ['has been down since its start a minute ago', { Check: { TTL: '5s' } }, 61_000, 200],
])('a service that %s answers a new address from its agent', async (_state, more, ms, status) => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Address: 'one', ...more })
  await t.pass(ms)
  expect((await t.a.register({ ...ORDERS, Address: 'two' })).status).toBe(status)
})

test('a contested service still takes calls that name its check or its node', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Address: 'one', Check: TTL })
  await t.a.register({ ...ORDERS, Address: 'two' })
  expect((await t.a.put('agent/check/deregister/service:orders')).status).toBe(200)
  await t.a.put('catalog/deregister', { Node: A, ServiceID: 'orders' })
  expect(t.stored()).toEqual([])
})

test('a caller on the host of a service owns it, although another agent has registered it', async () => {
  await using t = await setUp()
  await t.by('all', '10.2.0.1').register({ ...ORDERS, Address: A })
  await t.by('all', B).register(ORDERS)
  await t.a.deregister('orders')
  expect(t.stored()).toEqual([`orders:${B} up`])
})

test('the agent API neither lists nor ends what catalog/register has put on its node', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { Node: A, Address: A, Service: { Service: 'orders' } })
  await t.a.deregister('orders')
  expect([await t.a.read('agent/services'), t.stored()]).toEqual([{}, [`orders:${A} up`]])
})
