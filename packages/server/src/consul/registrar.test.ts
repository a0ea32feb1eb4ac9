import { describe, expect, test } from 'vitest'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const POD = { ...ORDERS, Address: 'pod' }
const ASKED = { agent: { name: A, address: A }, by: 'id', id: 'orders' } as const
const adding = (id: string) => ({ added: [{ kept: { id }, reported: { key: id } }], from: A })

describe('the checks of a service', () => {
  const added = { Name: 'added', ServiceID: 'orders', ...TTL }

  test.each([
    ['again', '', ORDERS, ['added']],
    ['again, replacing them', '?replace-existing-checks', ORDERS, undefined],
    ['under another name', '', { ID: 'orders', Name: 'orders-2' }, ['added']],
    ['with another address', '', { ID: 'orders', Name: 'orders-2', Address: 'db' }, undefined],
  ])('after it has registered %s', async (...[, query, service, ids]) => {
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

  test('all stay if they are added at the same moment, also to a node in two spellings', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    const registrar = t.consul.registrar(t.operationsAs('all'))
    await Promise.all(
      ['ext', 'EXT'].flatMap((node) => [
        registrar.change(ASKED, adding(node)),
        registrar.changeNode({ node, via: 'catalog' }, adding(node)),
      ]),
    )
    const checks = [{ id: 'ext' }, { id: 'EXT' }]
    expect([t.records(), t.records(NODES)]).toMatchObject([[{ checks }], [{ checks }]])
  })

  test('cannot bring back a service that has ended while they waited', async () => {
    await using t = await setUp()
    await t.a.register(ORDERS)
    const registrar = t.consul.registrar(t.operationsAs('all'))
    const [, isAdded] = await Promise.all([
      registrar.deregister(ASKED),
      registrar.change(ASKED, adding('late')),
    ])
    expect([isAdded, t.stored()]).toEqual([false, []])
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

test('a report returns whether the caller has a TTL check with its id', async () => {
  await using t = await setUp()
  for (const host of [A, B]) await t.by('all', host).register({ ...ORDERS, Check: TTL })
  const registrar = t.consul.registrar(t.operationsAs('all'))
  const report = (name: string, key: string) =>
    registrar.report({ name, address: name }, { key, status: 'critical', note: '' })
  const outcomes = [
    report(A, 'service:orders'),
    report(A, 'other'),
    report('10.2.0.1', 'service:orders'),
  ]
  expect(outcomes).toEqual(['done', 'unknown', 'ambiguous'])
  expect(t.stored()).toEqual([`orders:${A} down`, `orders:${B} up`])
})

test('a node that has an instance before its definition refuses a change, and takes no report', async () => {
  await using t = await setUp()
  const foreign = `consul {"id":"orders","node":"${A}","checks":[{"id":"c"}]}`
  t.plane.register({
    ref: { env: 'default', service: 'orders', id: 'x' },
    facts: { addresses: [], foreign },
  })
  expect(await t.a.put('agent/check/deregister/c')).toEqual({
    status: 500,
    text: 'This node lacks the registration; retry.',
  })
  expect((await t.a.put('agent/check/pass/c')).status).toBe(500)
})

test('a registration with a shared id or check writes only the records whose agents change', async () => {
  await using t = await setUp()
  const named = (ID: string) => ({ ...ORDERS, ID, Check: { CheckID: 'shared', ...TTL } })
  const revision = () => t.catalog.catalog.readNow()?.revision ?? 0
  await t.a.register(named('a'))
  const first = revision()
  for (const _ of [1, 2]) await t.by('all', B).register(named('b'))
  await t.pass(2_000)
  expect(t.records()).toMatchObject([{ agents: [A, B] }, { agents: [A, B] }])
  expect(revision()).toBe(first + 2)
})

test('a check that is removed is gone, and a new name replaces the old service', async () => {
  await using t = await setUp()
  await t.a.register({ ID: 'x', Name: 'old', Checks: [TTL, TTL] })
  await t.a.put('agent/check/deregister/service:x:1')
  await t.a.register({ ID: 'x', Name: 'orders' })
  await t.pass(2_000)
  expect([t.records('old'), t.records()]).toMatchObject([[], [{ checks: [{ id: 'service:x:2' }] }]])
})

test('a registration cannot use a reserved name, or put its node into maintenance by its metadata', async () => {
  await using t = await setUp()
  const Meta = { 'rollcall.node-maintenance': '' }
  expect((await t.a.register({ Name: NODES })).text).toContain('reserved')
  const refused = await t.by('orders').register({ ...ORDERS, Meta })
  expect(refused).toMatchObject({ status: 400, text: expect.stringContaining('omit it from Meta') })
  expect([t.stored(NODES), t.stored()]).toEqual([[], []])
  expect((await t.a.register({ ...ORDERS, Meta })).status).toBe(200)
})

test.each(['serfHealth', '_node_maintenance'])(
  'the check %s of a service needs the right for all',
  async (CheckID) => {
    await using t = await setUp()
    const service = { ...ORDERS, Check: { CheckID, ...TTL } }
    const refused = await t.by('orders').register(service)
    expect(refused).toMatchObject({
      status: 400,
      text: expect.stringContaining('choose another id'),
    })
    expect((await t.a.register(service)).status).toBe(200)
    const ofNode = { Node: 'ext', Address: B, Check: { CheckID } }
    expect((await t.by('nodes').put('catalog/register', ofNode)).status).toBe(200)
  },
)

test('the maintenance of a node needs no right for the services that others have put there', async () => {
  await using t = await setUp()
  await t.by('orders').register(ORDERS)
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  await t.by('pay', B).put('catalog/register', { Node: A, Service: { Service: 'pay' } })
  await t.by('pay', B, { via: 'proxy' }).register({ Name: 'pay-proxied', Address: A })
  expect((await t.by('orders').put('agent/maintenance?enable=true')).status).toBe(200)
  expect([t.stored(), t.stored('pay'), t.stored('pay-proxied')].flat()).toEqual([
    `orders:${A} out_of_service`,
    `pay:${A} up`,
    `pay-proxied:${A} up`,
  ])
})

test('the maintenance of a node needs the right for every service of its agent', async () => {
  await using t = await setUp()
  for (const Name of ['orders', 'pay']) await t.a.register({ Name })
  expect((await t.by('orders').put('agent/maintenance?enable=true')).status).toBe(403)
  await t.a.put('agent/maintenance?enable=true')
  await t.by('orders').put('agent/maintenance?enable=false')
  expect([t.stored(), t.stored('pay')]).toEqual([[`orders:${A} up`], [`pay:${A} out_of_service`]])
})
