import { describe, expect, test } from 'vitest'
import type { NacosHost } from './naming/host.ts'
import { FORM, formOf, ORDERS, setUpNacos, type NacosHarness } from './testing/calls.ts'

type Fields = Parameters<typeof formOf>[0]

const CONFIG = { namespaceId: 'dev', groupName: 'SHOP', dataId: 'a/b.conf' }

/** Makes a call of the admin API that must succeed, and returns its `data`. */
async function admin(t: NacosHarness, line: string, fields: Fields = {}): Promise<unknown> {
  const { status, body } = await t.nacos(line.replace(' ', ' /v3/admin/'), fields)
  expect({ status, ...body }).toMatchObject({ status: 200, code: 0, message: 'success' })
  return body['data']
}

test('a configuration is published with a form, read in every version, and removed', async () => {
  await using t = await setUpNacos({ token: 'root' })
  const name = { ...CONFIG, accessToken: 'root' }
  const body = formOf({ ...name, content: 'limit: 1', type: 'yaml', desc: 'not stored' })

  const published = await t.ask('POST /nacos/v3/admin/cs/config', { headers: FORM, body })

  expect(published.body).toEqual({ code: 0, message: 'success', data: true })
  expect((await t.nacos('GET /v1/cs/configs', name)).text).toBe('limit: 1')
  expect(await admin(t, 'GET cs/config', name)).toEqual({
    ...CONFIG,
    content: 'limit: 1',
    md5: expect.stringMatching(/^[0-9a-f]{32}$/),
    type: 'yaml',
    modifyTime: t.clock.wallMs(),
    encryptedDataKey: '',
  })
  expect(await admin(t, 'DELETE cs/config', name)).toBe(true)
  expect((await t.nacos('GET /v3/admin/cs/config', name)).status).toBe(404)
})

describe('an instance', () => {
  const ips = async (t: NacosHarness, fields: Fields = {}): Promise<string[]> => {
    const hosts = await admin(t, 'GET ns/instance/list', { serviceName: 'orders', ...fields })
    return (hosts as NacosHost[]).map(({ ip }) => ip)
  }

  test('that is disabled is hidden from clients, and still listed for operators', async () => {
    await using t = await setUpNacos()
    expect(await admin(t, 'POST ns/instance', ORDERS)).toBe('ok')
    expect(await t.hosts()).toHaveLength(1)

    expect(await admin(t, 'PUT ns/instance', { ...ORDERS, enabled: false })).toBe('ok')

    expect(await t.hosts()).toEqual([])
    expect((await t.nacos('GET /v3/client/ns/instance/list', ORDERS)).body['data']).toEqual([])
    expect(await ips(t, { healthyOnly: true })).toEqual([ORDERS.ip])
    expect(await admin(t, 'GET ns/instance', ORDERS)).toMatchObject({ enabled: false })
    await admin(t, 'DELETE ns/instance', ORDERS)
    expect((await t.nacos('GET /v3/admin/ns/instance/list', ORDERS)).status).toBe(404)
  })

  test('keeps the metadata of an update through a partial update only', async () => {
    await using t = await setUpNacos()
    await t.enter()
    await admin(t, 'PUT ns/instance', { ...ORDERS, metadata: 'a=1' })

    await admin(t, 'PUT ns/instance/partial', { ...ORDERS, weight: 3 })
    expect(await t.hosts()).toMatchObject([{ weight: 3, metadata: { a: '1' } }])

    await admin(t, 'PUT ns/instance', { ...ORDERS, weight: 4 })
    expect((await t.hosts())[0]?.metadata).toEqual({})
  })

  test('is listed in its cluster, which is DEFAULT unless the call names one', async () => {
    await using t = await setUpNacos()
    await t.enter()
    const east = { ...ORDERS, ip: '10.0.0.6', clusterName: 'east', ephemeral: false }
    await admin(t, 'POST ns/instance', east)
    await admin(t, 'PUT ns/health/instance', { ...east, healthy: false })

    expect(await ips(t)).toEqual([ORDERS.ip])
    expect(await ips(t, { clusterName: 'east' })).toEqual([east.ip])
    expect(await ips(t, { clusterName: 'east', healthyOnly: true })).toEqual([])
  })
})

test('a service names its namespace in the field of version 3', async () => {
  await using t = await setUpNacos()
  await t.enter({ namespaceId: 'dev' })
  expect(await admin(t, 'GET ns/service', { ...ORDERS, namespaceId: 'dev' })).toMatchObject({
    namespaceId: 'dev',
    serviceName: 'orders',
    clusterMap: { DEFAULT: { clusterName: 'DEFAULT' } },
  })
  expect(await admin(t, 'GET ns/ops/metrics')).toEqual({ status: 'UP' })
})

test('the nodes are filtered by their state and the start of their address', async () => {
  await using t = await setUpNacos()
  const nodes = (fields?: Fields): Promise<unknown> =>
    admin(t, 'GET core/cluster/node/list', fields)
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  const all = [{ ip: '10.0.0.9', port: 7070, address: '10.0.0.9:7070', state: 'UP' }]

  expect(await nodes()).toEqual(all)
  expect(await nodes({ state: 'up', address: '10.0' })).toEqual(all)
  expect(await nodes({ state: 'DOWN' })).toEqual([])
  expect(await nodes({ address: 7070 })).toEqual([])
  expect((await t.nacos('GET /v1/ns/operator/servers')).body).toEqual({
    servers: [{ ...all[0], servePort: 7070, key: '10.0.0.9:7070', alive: true }],
  })
})
