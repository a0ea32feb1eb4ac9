import { describe, expect, test } from 'vitest'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'
import { ORDERS, setUpNacos } from '../testing/calls.ts'

const DEREGISTER = 'DELETE /v1/ns/instance'

describe.each([true, false])('with ephemeral=%s', (ephemeral) => {
  test('an instance that registers in a new cluster and then deregisters from the old one stays', async () => {
    await using t = await setUpNacos()
    let from = 'DEFAULT'
    await t.enter({ clusterName: from, ephemeral })
    for (const to of ['blue', 'green', 'blue', 'DEFAULT']) {
      await t.enter({ clusterName: to, ephemeral })
      await t.enter({ clusterName: to, ephemeral })
      expect((await t.nacos(DEREGISTER, { ...ORDERS, clusterName: from })).status).toBe(200)
      expect(await t.hosts()).toMatchObject([{ clusterName: to }])
      from = to
    }
  })

  test.each([{ clusterName: 'green' }, { clusterName: 'other' }, {}])(
    'a deregistration with %j removes an instance that has moved to green',
    async (named) => {
      await using t = await setUpNacos()
      await t.enter({ ephemeral })
      await t.enter({ clusterName: 'green', ephemeral })
      await t.nacos(DEREGISTER, { ...ORDERS, ...named })
      expect(await t.hosts()).toEqual([])
    },
  )

  test('a new instance does not inherit the previous cluster of a deregistered one', async () => {
    await using t = await setUpNacos()
    await t.enter({ clusterName: 'blue', ephemeral })
    await t.nacos(DEREGISTER, ORDERS)
    await t.enter({ clusterName: 'green', ephemeral })
    await t.nacos(DEREGISTER, { ...ORDERS, clusterName: 'blue' })
    expect(await t.hosts()).toEqual([])
  })
})

test('a persistent instance also moves between clusters over gRPC', async () => {
  await using t = await setUpNacos()
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  const send = (type: string, clusterName: string) =>
    client.ask('PersistentInstanceRequest', {
      ...ORDERS,
      type,
      instance: { ...ORDERS, clusterName, ephemeral: false },
    })
  await send('registerInstance', 'blue')
  await send('registerInstance', 'green')
  await send('deregisterInstance', 'blue')
  expect(await t.hosts()).toMatchObject([{ clusterName: 'green' }])
  await send('deregisterInstance', 'green')
  expect(await t.hosts()).toEqual([])
})

test('a registration is no move if only a service in another case has the address', async () => {
  await using t = await setUpNacos()
  await t.enter({ serviceName: 'ORDERS', clusterName: 'blue' })
  await t.enter({ serviceName: 'ORDERS', clusterName: 'green' })
  await t.enter({ clusterName: 'blue' })
  await t.nacos(DEREGISTER, { ...ORDERS, clusterName: 'green' })
  expect(await t.hosts()).toEqual([])
})

test('a registration is no move if it replaces an instance of another protocol', async () => {
  await using t = await setUpNacos()
  t.register({ service: 'orders', id: '10.0.0.5:8080/blue' }, { addresses: [] })
  await t.enter({ clusterName: 'blue' })
  await t.nacos(DEREGISTER, { ...ORDERS, clusterName: 'DEFAULT' })
  expect(await t.hosts()).toEqual([])
})
