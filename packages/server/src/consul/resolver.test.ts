import { expect, test, vi } from 'vitest'
import { A, B, ORDERS, setUp, TTL } from './testing/set-up.ts'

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

test('a contested service takes no call with its id until it is down', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Address: 'one', Check: TTL })
  expect((await t.a.register({ ...ORDERS, Address: 'two' })).text).toContain(
    '"rollcall cancel" first',
  )
  expect((await t.a.deregister('orders')).status).toBe(400)
  await t.a.put('agent/check/fail/service:orders')
  await t.a.deregister('orders')
  expect(t.stored()).toEqual([])
})

test('a call with an id that nobody has does nothing', async () => {
  await using t = await setUp()
  expect((await t.by('pay').deregister('orders')).status).toBe(200)
  expect((await t.by('pay').put('catalog/deregister', { Node: A })).status).toBe(200)
})

test('on a node, a caller finds first the service and the check that it may write', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  for (const Name of ['orders', 'pay']) await t.by(Name).register({ ID: 'x', Name, Check: TTL })
  const found = (principal: string) => {
    const resolver = t.consul.resolver(t.operationsAs(principal))
    const all = [resolver.firstOn(A), resolver.firstOn(A, 'y'), resolver.withCheck(A, 'service:x')]
    return all.map((one) => one?.key.service)
  }
  expect(['all', 'curious', 'reader', 'keys'].map(found)).toEqual([
    ['orders', undefined, 'orders'],
    ['pay', undefined, 'pay'],
    [undefined, undefined, 'orders'],
    [undefined, undefined, undefined],
  ])
  expect((await t.by('pay').put('catalog/deregister', { Node: A })).status).toBe(200)
  expect([t.stored(), t.stored('pay')]).toEqual([[`x:${A} up`], []])
})

test('a node that may lack instances refuses to call an id unknown, but serves those that it has', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.register({ Name: 'pay' })
  using _ = vi.spyOn(t.plane, 'gapToPeers', 'get').mockReturnValue('starting')
  const refusal = { status: 500, text: expect.stringContaining('may lack instances') as string }
  expect(await t.a.put('catalog/deregister', { Node: 'ext' })).toEqual(refusal)
  expect(await t.by('all', B).deregister('orders')).toEqual(refusal)
  await t.a.deregister('orders')
  await t.a.put('catalog/deregister', { Node: A })
  expect([t.stored(), t.stored('pay')]).toEqual([[], []])
})

test('two teams on one machine use one id, and each means its own service', async () => {
  await using t = await setUp()
  for (const Name of ['pay', 'orders']) await t.by(Name).register({ ID: 'x', Name, Check: TTL })
  const curious = t.by('curious')
  expect(await curious.read('agent/service/x')).toMatchObject({ Service: 'pay' })
  expect(await curious.read('agent/services')).toMatchObject({ x: { Service: 'pay' } })
  expect((await t.a.deregister('x')).text).toContain('Several instances')
  expect((await t.a.get('agent/service/x')).text).toContain('Several instances')
  await t.by('orders').put('session/create', { Checks: ['service:x'], NodeChecks: [] })
  expect([...t.catalog.catalog.sessions.byTie().keys()][1]).toContain(' orders ')
  await t.by('pay').put('catalog/deregister', { Node: A })
  expect([t.stored('pay'), t.stored()]).toEqual([[], [`x:${A} up`]])
})

test('among the services with one id, a caller means first that of its own principal', async () => {
  await using t = await setUp()
  await t.a.register({ ID: 'x', Name: 'orders' })
  await t.by('pay').register({ ID: 'x', Name: 'pay' })
  await t.a.deregister('x')
  expect([t.stored(), t.stored('pay')]).toEqual([[], [`x:${A} up`]])
})

test.each([
  ['agent/service/orders', 'orders'],
  ['agent/services', ''],
])('%s needs the right to read some service', async (path, id) => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  t.audited()
  expect((await t.by('keys').get(path)).status).toBe(403)
  expect(t.audited().map((line) => [line.operation, line.id ?? ''])).toEqual([
    ['instances.list', id],
  ])
  expect((await t.by('reader').get(path)).text).toContain('"Port":80')
  expect((await t.by('pay').get(path)).text).not.toContain('"Port":80')
})

test.each([
  ['agent/service/deregister/orders', undefined],
  ['catalog/deregister', { Node: A, ServiceID: 'orders' }],
])('%s is refused if only other teams have the id', async (path, body) => {
  await using t = await setUp()
  await t.by('orders').register(ORDERS)
  expect([(await t.by('pay').put(path, body)).status, t.stored().length]).toEqual([403, 1])
})
