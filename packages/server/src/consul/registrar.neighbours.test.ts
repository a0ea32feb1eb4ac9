import { expect, test } from 'vitest'
import { A, B, ORDERS, setUp, TTL } from './testing/set-up.ts'

const POD = { ID: 'x', Name: 'orders', Address: 'pod' }

test('the maintenance of an agent spares what catalog/register has put on its node', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('catalog/register', { Node: A, Service: { Service: 'pay' } })
  await t.a.put('agent/maintenance?enable=true')
  expect([t.stored(), t.stored('pay')]).toEqual([[`orders:${A} out_of_service`], [`pay:${A} up`]])
})

test('a service that gets another name on another node keeps its own maintenance', async () => {
  await using t = await setUp()
  await t.a.register(POD)
  await t.a.put('agent/service/maintenance/x?enable=true&reason=own')
  await t.by('all', B).register({ ...POD, Name: 'orders-2' })
  expect([t.stored(), t.metadata('orders-2')]).toEqual([[], { 'rollcall.maintenance': 'own' }])
})

test('a service moves to another node only after the maintenance of its old node is lifted', async () => {
  await using t = await setUp()
  await t.a.register(POD)
  await t.a.put('agent/maintenance?enable=true')
  t.audited()
  await t.by('all', B).register(POD)
  expect(t.audited().slice(0, 2)).toMatchObject([
    { operation: 'instances.set', action: 'lift' },
    { operation: 'persistent.register' },
  ])
})

test('the dry run of a change does not mark the service that has its check', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.by('all', B).register({ Name: 'pay', Check: { CheckID: 'shared', ...TTL } })
  const before = [t.records(), t.records('pay')]
  const added = [{ kept: { id: 'shared' }, reported: { key: 'shared' } }]
  const asked = { agent: { name: A, address: A }, by: 'id', id: 'orders' } as const
  await t.consul.registrar(t.operationsAs('all')).change(asked, { added, from: A, isDryRun: true })
  expect([t.records(), t.records('pay')]).toEqual(before)
})

test('an id that two other principals use on the machine of a caller is ambiguous, not unknown', async () => {
  await using t = await setUp()
  for (const Name of ['orders', 'pay']) await t.by(Name).register({ ID: 'x', Name, Check: TTL })
  const report = { key: 'service:x', status: 'critical', note: '' } as const
  const registrar = t.consul.registrar(t.operationsAs('all'))
  expect(registrar.report({ name: A, address: A }, report)).toBe('ambiguous')
})

test('the late report of a replica that has left is unknown, and spares the other', async () => {
  await using t = await setUp()
  for (const host of [A, B]) await t.by('all', host).register({ ...ORDERS, Check: TTL })
  await t.a.deregister('orders')
  const report = { key: 'service:orders', status: 'critical', note: '' } as const
  const registrar = t.consul.registrar(t.operationsAs('all'))
  expect(registrar.report({ name: A, address: A }, report)).toBe('unknown')
  expect(t.stored()).toEqual([`orders:${B} up`])
})
