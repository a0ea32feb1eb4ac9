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
    text: 'This node lacks the definition; retry.',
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
