import { expect, test, vi } from 'vitest'
import { isCheckOfNode, isMadeByAgent } from './maintenance.ts'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const [OF_SERVICE, OF_NODE] = ['rollcall.maintenance', 'rollcall.node-maintenance']
const POD = { ...ORDERS, Address: 'pod' }

test('the maintenance of a service and of its node each hold the drain', async () => {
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

test('the maintenance of a node does not lift the drain of an operator at its end', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  t.plane.set(
    { env: 'default', service: 'orders', id: `orders:${A}` },
    { statusOverride: 'out_of_service' },
  )
  await t.a.put('agent/maintenance?enable=false')
  expect(t.stored()).toEqual([`orders:${A} out_of_service`])
})

test('the maintenance is not passed on after an operator has lifted its drain', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('agent/maintenance?enable=true')
  t.plane.set({ env: 'default', service: 'orders', id: `orders:${A}` }, { statusOverride: null })
  await t.a.register({ Name: 'pay' })
  expect(t.stored('pay')).toEqual([`pay:${A} up`])
})

test('a maintenance that an operator has lifted does not return with the next one', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('agent/maintenance?enable=true')
  t.plane.set({ env: 'default', service: 'orders', id: `orders:${A}` }, { statusOverride: null })
  for (const enable of [true, false])
    await t.a.put(`agent/service/maintenance/orders?enable=${enable}`)
  expect([t.metadata(), t.stored()]).toEqual([{}, [`orders:${A} up`]])
})

test('the maintenance ends with the service, so that its next process gets traffic', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('agent/service/maintenance/orders?enable=true')
  await t.a.deregister('orders')
  await t.a.register(ORDERS)
  expect(t.stored()).toEqual([`orders:${A} up`])
})

test('the maintenance cuts a long reason between two characters', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  const reason = `a${'😀'.repeat(1_000)}`
  await t.a.put(
    `agent/service/maintenance/orders?enable=true&reason=${encodeURIComponent(reason.slice(0, 601))}`,
  )
  expect(t.metadata()?.[OF_SERVICE]).toMatch(/^a😀{100,299}$/u)
})

test('the maintenance of a node covers a new service, but that of its neighbour does not', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.put('agent/service/maintenance/orders?enable=true')
  await t.a.put('agent/maintenance?enable=true&reason=all')
  await t.a.register({ Name: 'pay' })
  expect(t.metadata('pay')).toEqual({ [OF_NODE]: 'all' })
})

test('the maintenance of a service follows it to another node, where that of the old node ends', async () => {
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

test('the maintenance of the new node covers a service that moves there', async () => {
  await using t = await setUp()
  await t.a.register(POD)
  await t.by('all', B).put('agent/maintenance?enable=true&reason=new')
  await t.by('all', B).register(POD)
  expect(t.metadata()).toEqual({ [OF_NODE]: 'new' })
})

test('the maintenance of the old node stays if the move is refused', async () => {
  await using t = await setUp()
  await t.a.register(POD)
  await t.a.put('agent/maintenance?enable=true&reason=old')
  const Check = { TCP: '10.7.0.1:1', Interval: '1s' }
  expect((await t.by('all', B).register({ ...POD, Check })).status).toBe(403)
  expect(t.metadata()).toEqual({ [OF_NODE]: 'old' })
})

test('the maintenance of a node stays with a service that gets another name', async () => {
  await using t = await setUp()
  await t.a.register({ ID: 'x', Name: 'old' })
  await t.a.put('agent/maintenance?enable=true&reason=all')
  await t.a.register({ ID: 'x', Name: 'orders' })
  expect(t.metadata()).toEqual({ [OF_NODE]: 'all' })
})

test('the maintenance keeps a node whose last check ends, and a check keeps it after the maintenance', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  await t.a.put('agent/maintenance?enable=true')
  await t.a.put('agent/maintenance?enable=false')
  expect(t.stored(NODES)).toEqual([`${A} up`])
  await t.a.put('agent/maintenance?enable=true')
  await t.a.put('agent/check/deregister/disk')
  expect(t.stored(NODES)).toEqual([`${A} out_of_service`])
})

test('the maintenance of a node without services ends with its instance', async () => {
  await using t = await setUp()
  await t.a.put('agent/maintenance?enable=true')
  await t.a.put('agent/maintenance?enable=false')
  expect(t.stored(NODES)).toEqual([])
})

test('the maintenance stays as it is when its service registers again, or gets another name', async () => {
  await using t = await setUp()
  await t.a.register({ Name: 'first' })
  await t.a.register({ ID: 'x', Name: 'old' })
  await t.a.put('agent/maintenance?enable=true&reason=all')
  t.plane.set({ env: 'default', service: 'first', id: `first:${A}` }, { statusOverride: null })
  t.audited()
  await t.a.register({ ID: 'x', Name: 'old' })
  expect(t.audited()).toEqual([])
  await t.a.register({ ID: 'x', Name: 'orders' })
  expect(t.metadata()).toEqual({ [OF_NODE]: 'all' })
})

test('the maintenance of a node is lifted before a service moves from its agent to a proxy', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Address: A })
  await t.a.put('agent/maintenance?enable=true')
  await t.by('all', B, { via: 'proxy' }).register({ ...ORDERS, Address: A })
  expect(t.audited().filter(({ action }) => action === 'lift')).toHaveLength(1)
})

test('the maintenance of a service is answered when the peers have it, and that of an unknown id is 404', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  using shipped = vi.spyOn(t.plane, 'shipped')
  const maintain = async (id: string) =>
    (await t.a.put(`agent/service/maintenance/${id}?enable=true`)).status
  expect([await maintain('orders'), await maintain('pay')]).toEqual([200, 404])
  expect(shipped.mock.calls).toMatchObject([[{ service: 'orders' }]])
})

test.each([
  ['serfHealth', true, true],
  ['_node_maintenance', true, true],
  ['_service_maintenance:web', false, true],
  ['service:web', false, false],
])('the check %s counts for the node: %s, and is made by the agent: %s', (id, ...expected) => {
  expect([isCheckOfNode(id), isMadeByAgent(id)]).toEqual(expected)
})
