import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../../testing/index.ts'
import { memoryAudit } from '../../testing/security/memory-audit.ts'
import { AS_JSON, listAt, register } from './testing/calls.ts'

const rule = (prefix: string, may: 'read' | 'write' | 'none' = 'write') =>
  ({ area: 'services', prefix, may }) as const
const SHOP = [rule('', 'read'), rule('orders')]
const { headers } = as('shop')

async function setUp() {
  const auditLog = memoryAudit()
  const t = await setUpApp({
    fronts: ['eureka', 'consul'],
    access: accessText({ shop: SHOP }),
    auditLog,
  })
  const vips = async () => {
    const { instances } = await listAt(t, 'apps', headers)
    return instances.map((one) => [one['vipAddress'], one['secureVipAddress']])
  }
  const explained = async () =>
    (await t.api('GET /explain?service=orders', { headers })).body['sentence']
  return { ...t, lines: auditLog.lines, vips, explained }
}

test("registers Netflix's default without its alias, and says so", async () => {
  await using t = await setUp()
  const post = () => register(t, { vipAddress: 'web-1:8080' }, headers)
  expect([(await post()).status, (await post()).status]).toEqual([204, 204])
  expect(
    (await t.ask('PUT /eureka/apps/ORDERS/a?lastDirtyTimestamp=1000', { headers })).status,
  ).toBe(200)
  expect(await t.vips()).toEqual([['', undefined]])
  expect(await t.explained()).toContain('The alias "web-1:8080" of "a" is omitted')
  expect(t.lines).toMatchObject([
    { principal: 'shop', name: 'orders', id: 'a', result: 'ok' },
    { principal: 'shop', name: 'orders', id: 'a', action: 'omit_alias', to: 'web-1:8080' },
  ])
})

test('keeps the aliases that the principal may write, and no client finds the others', async () => {
  await using t = await setUp()
  const sent = { vipAddress: 'orders, HR ,ORDERS-v2', secureVipAddress: '人事,orders-tls' }
  const dataCenterInfo = { name: 'Amazon', metadata: { vipAddress: 'hr' } }
  await register(t, { ...sent, dataCenterInfo }, headers)
  expect(await t.vips()).toEqual([['orders,ORDERS-v2', 'orders-tls']])
  const read = (path: string) =>
    t.ask(`GET ${path}`, { headers: { ...AS_JSON.headers, ...headers } })
  expect((await read('/v1/health/service/orders-v2')).body).toHaveLength(1)
  expect((await read('/v1/health/service/hr')).body).toEqual([])
  expect((await listAt(t, `svips/${encodeURIComponent('人事')}`, headers)).instances).toEqual([])
})

test('has the alias after the next registration with the right for it', async () => {
  await using t = await setUp()
  await register(t, { vipAddress: 'shop' }, headers)
  t.accessFile?.write(accessText({ shop: [...SHOP, rule('shop')] }))
  await register(t, { vipAddress: 'shop' }, headers)
  expect(await t.vips()).toEqual([['shop', undefined]])
  expect(await t.explained()).not.toContain('omitted')
})

test('advises another name if only the spelling keeps a service from a rule', async () => {
  await using t = await setUpApp({
    fronts: ['eureka'],
    access: accessText({ shop: [rule(''), rule('hr-', 'none')] }),
  })
  const refusalOf = async (app: string) => (await register(t, { app }, headers)).text
  expect(await refusalOf('HR_LEAVE')).toContain('the rule for "hr-" also applies to this spelling')
  expect(await refusalOf('HR-LEAVE')).toContain('ask an operator for a rule')
})
