import { describe, expect, test } from 'vitest'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { ORDERS, setUpNacos } from '../testing/calls.ts'

const SERVICE = { serviceName: 'orders', groupName: 'api', namespaceId: 'shop' }
const open = setUpOnce(setUpNacos)

describe("the calls of Hyperf's driver", () => {
  const INSTANCE = { ...SERVICE, ip: '10.0.0.5', port: 9504 }
  const metadata = { protocol: 'jsonrpc-http', server: 'jsonrpc-http' }
  const beat = { ip: INSTANCE.ip, port: INSTANCE.port, serviceName: 'api@@orders' }

  test.each([false, true])('start an application with ephemeral=%s', async (ephemeral) => {
    await using t = await setUpNacos()
    const missing = await t.nacos('GET /v1/ns/service', SERVICE)
    expect([missing.status, missing.text]).toEqual([404, expect.stringContaining(' not found')])
    const settings = { ...SERVICE, metadata, protectThreshold: 0 }
    expect((await t.nacos('POST /v1/ns/service', settings)).text).toBe('ok')
    expect((await t.enter({ ...INSTANCE, metadata, ephemeral })).text).toBe('ok')
    expect(await t.hosts(SERVICE)).toMatchObject([{ port: 9504, healthy: true, metadata }])

    // The next process finds the service, and registers unless it finds its instance too.
    expect((await t.nacos('GET /v1/ns/service', SERVICE)).status).toBe(200)
    expect((await t.nacos('PUT /v1/ns/service', settings)).text).toBe('ok')
    expect((await t.nacos('GET /v1/ns/instance', INSTANCE)).status).toBe(200)
    expect((await t.nacos('GET /v1/ns/instance', { ...INSTANCE, port: 1 })).status).toBe(404)
    const { body } = await t.nacos('GET /v2/ns/service', SERVICE)
    expect(body['data']).toMatchObject({ namespace: 'shop', groupName: 'api', ephemeral })
  })

  test('register on gRPC, and send heartbeats over HTTP that leave the instance as it is', async () => {
    await using t = await setUpNacos()
    await using grpc = await setUpNacosGrpc(t)
    const client = await grpc.connect({ sendsAbilities: false })
    const instance = { ...beat, weight: 0, clusterName: 'DEFAULT', metadata }
    const named = { ...SERVICE, namespace: 'shop' }
    await client.ask('InstanceRequest', { ...named, type: 'registerInstance', instance })
    const before = await t.hosts(SERVICE)

    for (const text of [{ ...beat, cluster: 'DEFAULT' }, '']) {
      const sent = { ...INSTANCE, ephemeral: 1, beat: text }
      expect((await t.nacos('PUT /v1/ns/instance/beat', sent)).body['code']).toBe(10_200)
    }
    expect(before).toMatchObject([{ metadata }])
    expect(await t.hosts(SERVICE)).toEqual(before)
  })
})

test('a service lists the clusters of its instances, and can be deleted only without any', async () => {
  await using t = await setUpNacos()
  const spots = [{ clusterName: 'east' }, { clusterName: 'west', port: 81, enabled: false }]
  for (const spot of spots) await t.enter(spot)
  const { body } = await t.nacos('GET /v1/ns/service', ORDERS)
  expect(body['clusters']).toMatchObject([{ name: 'east' }, { name: 'west' }])

  const refused = await t.nacos('DELETE /v1/ns/service', ORDERS)
  expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('deregister')])
  for (const spot of spots) await t.nacos('DELETE /v1/ns/instance', { ...ORDERS, ...spot })
  expect((await t.nacos('DELETE /v2/ns/service', ORDERS)).body['data']).toBe('ok')
})

test.each([
  [{ protectThreshold: '0.0', selector: { type: 'none' } }, 200, 'ok'],
  [{ selector: encodeURIComponent('{"type":"none"}') }, 200, 'ok'],
  [{ protectThreshold: 0.5 }, 501, 'protectThreshold'],
  [{ selector: { type: 'label', expression: 'CONSUMER.label.a' } }, 501, 'selector'],
  [{ protectThreshold: 'half' }, 400, 'protectThreshold'],
  [{ selector: '%' }, 400, 'selector'],
  [{ serviceName: '' }, 400, 'serviceName'],
])('the settings %j get %i', async (settings, status, word) => {
  for (const method of ['POST', 'PUT']) {
    const answer = await (
      await open()
    ).nacos(`${method} /v1/ns/service`, { ...SERVICE, ...settings })
    expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(word)])
  }
})
