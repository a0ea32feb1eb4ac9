import { afterAll, afterEach, describe, expect, test } from 'vitest'
import { accessText, setUpApp } from '../../testing/index.ts'
import { AS_JSON, instanceAt, linesOf, listAt, register } from './testing/calls.ts'

const t = await setUpApp({ fronts: 'all' })
t.cluster.hidesOthers = true
const ORDERS = { service: 'orders' }
const A = '/eureka/apps/ORDERS/a'
const statusOf = async (line: string) => (await t.ask(line)).status

afterAll(() => t[Symbol.asyncDispose]())
afterEach(async () => {
  for (const { app, instanceId } of (await listAt(t)).instances) {
    const path = `/eureka/apps/${encodeURIComponent(app)}/${encodeURIComponent(instanceId)}`
    await t.ask(`DELETE ${path}/status`)
    await t.ask(`DELETE ${path}`)
  }
})

describe('a registration', () => {
  test('is an instance of the service in lower case', async () => {
    expect((await register(t, { vipAddress: 'ORDERS' })).status).toBe(204)
    expect((await t.api('GET /services/orders')).body['instances']).toMatchObject([
      {
        id: 'a',
        hostname: 'h1',
        addresses: ['http://h1:8080'],
        metadata: { 'management.port': '8080' },
        status: 'up',
        ttlMs: 90_000,
      },
    ])
  })

  test('takes the case of its vip, and stays in its service when the vip changes', async () => {
    await register(t, { app: 'PAY_IN', vipAddress: 'Pay_In' })
    await register(t, { app: 'PAY_IN', vipAddress: 'other' })
    expect([t.ids({ service: 'Pay_In' }), t.ids({ service: 'pay_in' })]).toEqual([['a'], []])
    expect(await statusOf('PUT /eureka/v2/apps/pay_in/a')).toBe(200)
  })

  test('returns the fields of Eureka as they were sent, and no others', async () => {
    const sent = {
      sid: 's1',
      countryId: 7,
      appGroupName: 'SHOP',
      asgName: 'g',
      homePageUrl: 'http://h1/',
      secureHealthCheckUrl: '',
      secureVipAddress: 'a,b',
      securePort: { $: 8443, '@enabled': 'true' },
      isCoordinatingDiscoveryServer: 'true',
      lastDirtyTimestamp: '1700000000000',
      dataCenterInfo: {
        '@class': 'com.netflix.appinfo.AmazonInfo',
        name: 'Amazon',
        metadata: { 'instance-id': 'i-1' },
      },
    }
    await register(t, { ...sent, color: 'red' })
    expect(await instanceAt(t)).toMatchObject(sent)
    expect(await instanceAt(t)).not.toHaveProperty('color')
    expect(t.shown(ORDERS)?.record.content.addresses).toEqual(['https://h1:8443', 'http://h1:8080'])
  })

  test('gets the types that Java expects', async () => {
    await register(t, {
      port: '81',
      status: 'fine',
      vipAddress: 7,
      dataCenterInfo: { '@class': 'no.such.Class', name: 'Moon', more: 1 },
      metadata: { n: 1, none: null, '@class': 'java.util.HashMap' },
    })
    const { port, status, vipAddress, dataCenterInfo, metadata } = await instanceAt(t)
    expect([port, status, vipAddress, dataCenterInfo, metadata]).toEqual([
      { $: 81, '@enabled': 'true' },
      'UNKNOWN',
      '7',
      { '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', name: 'MyOwn' },
      { n: '1' },
    ])
    expect(await statusOf(`PUT ${A}`)).toBe(404)
  })

  test('from Amazon without a public address has no null in its data center', async () => {
    const metadata = { 'instance-id': 'i-1', 'public-ipv4': null }
    await register(t, { instanceId: null, dataCenterInfo: { name: 'Amazon', metadata } })
    const { text } = await t.ask('GET /eureka/apps/ORDERS/i-1')
    expect(text).toContain('<metadata><instance-id>i-1</instance-id></metadata>')
    expect(await statusOf('DELETE /eureka/apps/ORDERS/i-1')).toBe(200)
  })

  test('may be XML', async () => {
    const body = `<?xml version="1.0"?><instance><hostName>h&amp;</hostName><app>orders</app>
      <instanceId>a</instanceId><ipAddr>::1</ipAddr><port enabled="true">81</port>
      <dataCenterInfo class="x"><name>MyOwn</name></dataCenterInfo>
      <metadata><a__b><![CDATA[<]]></a__b></metadata></instance>`
    await t.ask('POST /eureka/apps/orders', { body, headers: { 'content-type': 'text/xml' } })
    expect(await instanceAt(t)).toMatchObject({ hostName: 'h&', metadata: { a_b: '<' } })
    expect(t.shown(ORDERS)?.record.content.addresses).toEqual(['http://[::1]:81'])
  })

  test.each([
    [{ durationInSecs: 1 }, 9_000],
    [{ durationInSecs: 10, renewalIntervalInSecs: 30 }, 60_000],
    [{ durationInSecs: 2 ** 31 - 1 }, 86_400_000],
  ])('with the lease %j has a ttl of %d ms', async (leaseInfo, ttlMs) => {
    await register(t, { leaseInfo })
    expect(t.shown(ORDERS)?.record.content.ttlMs).toBe(ttlMs)
    expect(await instanceAt(t)).toMatchObject({ leaseInfo })
  })

  test.each(['订单 #1', 'a/../b', 'x'.repeat(300)])('keeps the id %j', async (instanceId) => {
    await register(t, { instanceId, app: '订单' })
    const path = `apps/${encodeURIComponent('订单')}/${encodeURIComponent(instanceId)}`
    expect(await instanceAt(t, path)).toMatchObject({ instanceId, app: '订单' })
    expect(await statusOf(`PUT /eureka/${path}`)).toBe(200)
  })

  test.each([0, 99_999])('with the port %d is listed, and has no address', async (port) => {
    await register(t, { port: { $: port } })
    expect(await instanceAt(t)).toMatchObject({ port: { $: port } })
    expect(t.shown(ORDERS)?.record.content.addresses).toEqual([])
  })

  test.each([
    [{ hostName: '' }, 400, 'Missing hostname'],
    [{ ipAddr: null }, 400, 'Missing ip address'],
    [{ dataCenterInfo: null }, 400, 'Missing dataCenterInfo'],
    [{ port: { $: 2 ** 31 } }, 400, '"port" must be at most'],
    [{ countryId: 'de' }, 400, '"countryId" must be a whole number'],
    [{ lastDirtyTimestamp: 1e30 }, 400, 'a time in milliseconds'],
    [{ metadata: { a: {} } }, 400, '"a" must be a string'],
    [{ homePageUrl: 'x'.repeat(7_000) }, 413, 'other fields'],
    [{ app: 'INFRA.MACHINE' }, 403, 'reserved'],
  ])('with %j is refused', async (more, status, words) => {
    const { revision } = t.plane.stats()
    expect(await register(t, more)).toMatchObject({ status, text: expect.stringContaining(words) })
    expect(t.plane.stats().revision).toBe(revision)
  })

  test.each(['', '{', '[]', 'null', '<instance>', '<a>'.repeat(9_000), '<a>&b;</a>'])(
    'with a body that is no instance is refused (%#)',
    async (body) => {
      expect((await t.ask('POST /eureka/apps/ORDERS', { body })).status).toBe(400)
    },
  )
})

test('a heartbeat renews, and asks for a registration when the client has a later one', async () => {
  expect(await t.ask(`PUT ${A}`, AS_JSON)).toMatchObject({ status: 404, text: '' })
  await register(t)
  t.run(80_000)
  expect(await t.ask(`PUT ${A}?lastDirtyTimestamp=999`)).toMatchObject({ status: 200, text: '' })
  t.run(80_000)
  expect(await statusOf(`PUT ${A}?status=UP&lastDirtyTimestamp=1000`)).toBe(200)
  expect(await statusOf(`PUT ${A}?lastDirtyTimestamp=1001`)).toBe(404)
})

test('a heartbeat asks for a registration when a node has dropped the fields', async () => {
  t.register(ORDERS)
  expect(await statusOf(`PUT ${A}?lastDirtyTimestamp=1`)).toBe(404)
})

test('a late registration does not replace a later one', async () => {
  await register(t, { status: 'DOWN', lastDirtyTimestamp: 2_000 })
  expect((await register(t)).status).toBe(204)
  expect(await instanceAt(t)).toMatchObject({ status: 'DOWN', lastDirtyTimestamp: '2000' })
})

test('an id in two zones is still renewed', async () => {
  await register(t)
  t.register({ ...ORDERS, zone: 'z2' })
  expect(await statusOf(`PUT ${A}?lastDirtyTimestamp=1000`)).toBe(200)
  t.plane.cancel(t.ref({ ...ORDERS, zone: 'z2' }))
})

describe('an override', () => {
  const nativeStatus = async () => (await t.api('GET /services/orders/instances/a')).body['status']

  test('is a drain, and outlasts registrations', async () => {
    await register(t)
    expect(await statusOf(`PUT ${A}/status?value=OUT_OF_SERVICE`)).toBe(200)
    await register(t, { lastDirtyTimestamp: 2_000 })
    expect(await nativeStatus()).toBe('out_of_service')
    expect(await statusOf(`DELETE ${A}/status`)).toBe(200)
    expect(await nativeStatus()).toBe('up')
    t.plane.set(t.ref(ORDERS), { statusOverride: 'out_of_service' })
    expect(await instanceAt(t)).toMatchObject({ overriddenStatus: 'OUT_OF_SERVICE' })
  })

  test('ends with a cancel, so that the next deployment gets traffic', async () => {
    await register(t, { overriddenStatus: 'OUT_OF_SERVICE' })
    expect(await nativeStatus()).toBe('out_of_service')
    expect([await statusOf(`DELETE ${A}`), await statusOf(`DELETE ${A}`)]).toEqual([200, 404])
    await register(t)
    expect(await nativeStatus()).toBe('up')
  })

  test('that was set through this API ends with a cancel', async () => {
    await register(t)
    await t.ask(`PUT ${A}/status?value=OUT_OF_SERVICE`)
    await t.ask(`DELETE ${A}`)
    expect(t.plane.explain(t.ref(ORDERS)).sentence).toContain('a client without a session')
    await register(t)
    expect(await nativeStatus()).toBe('up')
  })

  test.each(['alone', 'before', 'after'])(
    'of an operator holds through a cancel: %s',
    async (order) => {
      const byEureka = () => t.ask(`PUT ${A}/status?value=OUT_OF_SERVICE`)
      await register(t)
      if (order === 'after') await byEureka()
      await t.api('PATCH /services/orders/instances/a', {
        body: { statusOverride: 'out_of_service' },
      })
      if (order === 'before') await byEureka()
      await t.ask(`DELETE ${A}`)
      await register(t)
      expect(await nativeStatus()).toBe('out_of_service')
    },
  )

  test.each(['UP', 'STARTING'])('UP of an instance that is %s hides no failure', async (status) => {
    await register(t, { status })
    await t.ask(`PUT ${A}/status?value=OUT_OF_SERVICE`)
    await t.ask(`PUT ${A}/status?value=UP`)
    expect(await nativeStatus()).toBe('up')
    await register(t, { status: 'DOWN' })
    expect(await nativeStatus()).toBe('down')
  })

  test('UP outlasts a repeated OUT_OF_SERVICE, but not a failure', async () => {
    await register(t, { status: 'OUT_OF_SERVICE' })
    await t.ask(`PUT ${A}/status?value=UP`)
    await register(t, { status: 'OUT_OF_SERVICE', lastDirtyTimestamp: 2_000 })
    expect(await instanceAt(t)).toMatchObject({ status: 'UP', overriddenStatus: 'UP' })
    await register(t, { status: 'DOWN', lastDirtyTimestamp: 3_000 })
    expect(await nativeStatus()).toBe('down')
  })

  test('UP ends when the client changes to OUT_OF_SERVICE', async () => {
    await register(t, { status: 'STARTING' })
    await t.ask(`PUT ${A}/status?value=UP`)
    await register(t, { status: 'OUT_OF_SERVICE' })
    expect(await nativeStatus()).toBe('out_of_service')
  })

  test('needs a status and an instance', async () => {
    expect(await statusOf(`PUT ${A}/status?value=UP`)).toBe(404)
    await register(t)
    expect(await statusOf(`PUT ${A}/status?value=off`)).toBe(400)
  })
})

test('metadata from the query is added', async () => {
  await register(t)
  expect(await statusOf(`PUT ${A}/metadata?color=dark+red&color=blue`)).toBe(200)
  expect(await statusOf(`PUT ${A}/metadata?__proto__=x`)).toBe(400)
  expect((await instanceAt(t))['metadata']).toEqual({
    'management.port': '8080',
    color: 'dark red',
  })
  expect(await statusOf(`PUT ${A}?lastDirtyTimestamp=1000`)).toBe(200)
})

test('a client neither replaces nor removes a persistent instance', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  t.cluster.hidesOthers = true
  const body = { addresses: ['tcp://db:5432'], persistent: true }
  await t.api('PUT /services/orders/instances/a', { body })
  const answers = [await t.ask(`PUT ${A}`), await register(t), await t.ask(`DELETE ${A}`)]
  expect(answers.map(({ status }) => status)).toEqual([404, 409, 409])
  expect(linesOf((await listAt(t)).instances)).toEqual(['ORDERS/a UP'])
})

test('replication from a Eureka server is refused by name', async () => {
  const answer = await t.ask('POST /eureka/peerreplication/batch/', { body: {} })
  expect(answer).toMatchObject({ status: 501, text: expect.stringContaining('rollcall mirror') })
})

test('the password is the token, and its rights hold for each spelling', async () => {
  const access = accessText({ shop: [{ area: 'services', prefix: 'Orders', may: 'write' }] })
  await using t = await setUpApp({ fronts: ['eureka'], access })
  const headers = { authorization: `Basic ${btoa('any:shop')}` }
  expect(await t.ask(`PUT ${A}`, AS_JSON)).toMatchObject({
    status: 401,
    text: '',
    headers: { 'www-authenticate': 'Basic realm="rollcall"' },
  })
  expect((await register(t)).text).toContain('as the password')
  t.register(ORDERS)
  expect((await t.ask(`PUT ${A}`, { headers })).status).toBe(404)
  expect((await t.ask(`DELETE ${A}`, { headers })).status).toBe(403)
  expect((await register(t, {}, headers)).status).toBe(403)
  expect((await register(t, { vipAddress: 'Orders' }, headers)).status).toBe(204)
  expect((await t.ask(`DELETE ${A}`, { headers })).status).toBe(200)
  expect(t.ids(ORDERS)).toEqual(['a'])
})
