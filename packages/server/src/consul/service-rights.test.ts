import { expect, test } from 'vitest'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const STORED = `orders:${A}`
const ON_NODE = { Node: A, ServiceID: 'orders' }
const CALLS: [path: string, body: object | undefined, operation: string, id: string][] = [
  ['agent/service/deregister/orders', undefined, 'instances.cancelAnywhere', 'orders'],
  ['agent/service/maintenance/orders?enable=true', undefined, 'instances.set', 'orders'],
  ['agent/maintenance?enable=true', undefined, 'instances.set', A],
  ['agent/check/fail/service:orders', undefined, 'persistent.report', 'service:orders'],
  ['agent/check/deregister/service:orders', undefined, 'persistent.register', 'service:orders'],
  ['catalog/deregister', ON_NODE, 'instances.cancelAnywhere', 'orders'],
  ['catalog/deregister', { Node: A }, 'instances.cancelAnywhere', A],
]

test.each(CALLS)(
  '%s %j is refused without the right for the service',
  async (...[path, body, operation, id]) => {
    await using t = await setUp()
    await t.a.register({ ...ORDERS, Check: TTL })
    t.audited()
    const refusal = async (principal: string) => {
      const { status, text } = await t.by(principal).put(path, body)
      return { status, namesService: text.includes('"orders"'), lines: t.audited() }
    }

    const ofService = [{ operation, name: 'orders', id: STORED }]
    expect(await refusal('curious')).toMatchObject({
      status: 403,
      namesService: true,
      lines: ofService,
    })
    expect(await refusal('pay')).toMatchObject({
      status: 403,
      namesService: false,
      lines: ofService,
    })
    expect(await refusal('reader')).toMatchObject({ status: 403, lines: [{ operation, id }] })
    expect(t.stored()).toEqual([`${STORED} up`])
  },
)

test.each(CALLS)('%s %j does not show a reader that the id is unknown', async (path, body) => {
  await using t = await setUp()
  expect((await t.by('reader').put(path, body)).status).toBe(403)
})

test('a refused registration is audited with the id as it was sent, and its error names the service', async () => {
  await using t = await setUp()
  const { status, text } = await t.by('pay').register({ ...ORDERS, ID: 'mine' })
  expect([status, text]).toEqual([403, expect.stringContaining('"orders"')])
  expect(t.audited()).toMatchObject([
    { operation: 'persistent.register', name: 'orders', id: 'mine' },
  ])
})

test('a check of the node is refused without the right for nodes, also during an upgrade', async () => {
  await using t = await setUp()
  t.plane.registerSelf({ addresses: ['http://n1:1'], version: '0.3.0' })
  const { status, text } = await t.by('pay').put('agent/check/register', { Name: 'disk', ...TTL })
  expect([status, text]).toEqual([403, expect.stringContaining(NODES)])
  expect(t.audited()).toMatchObject([{ operation: 'persistent.register', name: NODES, id: A }])
})

test('each step of a request has its own audit line, with the principal of the caller', async () => {
  await using t = await setUp()
  const orders = t.by('orders')
  await orders.register({ ID: 'x', Name: 'orders-old' })
  await orders.put('agent/service/maintenance/x?enable=true')
  t.audited()
  await orders.register({ ID: 'x', Name: 'orders' })
  expect(t.audited()).toMatchObject([
    { principal: 'orders', operation: 'persistent.register', name: 'orders' },
    { principal: 'orders', operation: 'instances.set', name: 'orders' },
    { principal: 'orders', operation: 'instances.set', name: 'orders-old', action: 'lift' },
    { principal: 'orders', operation: 'instances.cancelAnywhere', name: 'orders-old' },
  ])
})

test('a registration does not replace the service of another team at its host and port', async () => {
  await using t = await setUp()
  await t.by('orders').register({ ID: 'x', Name: 'orders', Address: 'db', Port: 1 })
  expect(
    (await t.by('pay', B).register({ ID: 'x', Name: 'pay', Address: 'db', Port: 1 })).status,
  ).toBe(200)
  expect(t.records()).toEqual([{ id: 'x', address: 'db', port: 1, node: A }])
})

test('the name of a node describes only registrations that the caller may read', async () => {
  await using t = await setUp()
  const describing = (principal: string) =>
    t.consul.resolver(t.operationsAs(principal)).describing(A)?.key.service
  await t.a.register(ORDERS)
  await t.pass(10)
  await t.a.register({ Name: 'pay' })
  await t.a.register({ ...ORDERS, Tags: ['changed'], Port: 81 })
  expect(['all', 'pay', 'keys'].map(describing)).toEqual(['orders', 'pay', undefined])
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  expect(describing('all')).toBe(NODES)
})

test('a rule against one service takes away the right for all', async () => {
  await using t = await setUp()
  const Check = { CheckID: 'serfHealth', ...TTL }
  expect((await t.by('most').register({ ...ORDERS, Check })).status).toBe(400)
})
