/** The weight of one instance decides whether the others of its service have the key `weight`. */

import { expect, test } from 'vitest'
import { setUpApp } from '../testing/index.ts'
import { AS_JSON, Copy, listAt, register } from './eureka/testing/calls.ts'

const HEALTH = '/v1/health/service/orders'
const LISTS = [HEALTH, '/eureka/apps', '/eureka/apps/ORDERS', '/eureka/vips/orders']

function keysIn(text: string): string {
  const keys = Array.from(text.matchAll(/"weight":"(.*?)"/g), ([, key = '']) => key)
  return keys.sort().join(' ')
}

async function setUp() {
  const t = await setUpApp({ fronts: ['eureka', 'consul'] })
  t.cluster.hidesOthers = true
  const put = (service: string, id: string, facts: object = {}) =>
    t.api(`PUT /services/${service}/instances/${id}`, {
      body: { addresses: [`http://${id}:80`], ...facts },
    })
  const keysAt = async (path: string, headers: object = {}) => {
    const answer = await t.ask(`GET ${path}`, { headers: { ...AS_JSON.headers, ...headers } })
    expect(answer.status).toBe(200)
    return keysIn(answer.text)
  }
  await register(t)
  await put('orders', 'b', { tags: ['blue'] })
  await put('mail', 'm')
  return Object.assign(t, {
    put,
    keysAt,
    patch: (body: object) => t.api('PATCH /services/orders/instances/a', { body }),
    async expectKeys(keys: string, headers: object = {}) {
      for (const path of LISTS) expect([path, await keysAt(path, headers)]).toEqual([path, keys])
    },
  })
}

test('a service has the key on all instances while one has a weight, and otherwise on none', async () => {
  await using t = await setUp()
  await t.expectKeys('')
  await t.patch({ weight: 2 })
  await t.expectKeys('1 2')
  expect(await t.keysAt('/eureka/apps/ORDERS/b')).toBe('1')
  await t.patch({ exactWeight: 0.5 })
  await t.expectKeys('1 1')
  await t.patch({ resetWeight: true })
  await t.expectKeys('')
  await t.put('Orders', 'c', { weight: 10 })
  await t.expectKeys('1 1 10')
  await t.api('DELETE /services/Orders/instances/c')
  await t.expectKeys('')
})

test("beside an application's own key, the other instances keep the default of their clients", async () => {
  await using t = await setUp()
  await t.put('orders', 'canary', { metadata: { weight: '10' } })
  await t.expectKeys('10')
  await t.patch({ weight: 50 })
  await t.expectKeys('10 50')
  await t.api('DELETE /services/orders/instances/canary')
  await t.expectKeys('1 50')
})

test("mirrors and Consul's catalog get no key because of another instance", async () => {
  await using t = await setUp()
  await t.patch({ weight: 2 })
  await t.expectKeys('1 2')
  await t.expectKeys('2', { via: '1.1 rollcall-mirror' })
  expect(await t.keysAt('/v1/catalog/service/orders')).toBe('2')
})

test("Eureka's delta has the instances that gain or lose the key, and no others", async () => {
  await using t = await setUp()
  await t.api('DELETE /services/orders/instances/a')
  for (const id of ['a', 'b']) await t.put('orders', id, { ttlMs: 3_000_000 })
  await t.put('mail', 'm', { ttlMs: 3_000_000 })
  const copy = new Copy()
  await copy.refresh(t)
  for (const [patch, ids, keys] of [
    [{ weight: 2 }, ['a', 'b'], '1 2'],
    [{ weight: 3 }, ['a'], '1 3'],
    [{ resetWeight: true }, ['a', 'b'], ''],
  ] as const) {
    await t.clock.advance(181_000)
    await t.patch(patch)
    const { instances } = await listAt(t, 'apps/delta')
    expect(instances.map(({ instanceId }) => instanceId).sort()).toEqual(ids)
    await copy.refresh(t)
    expect(keysIn(JSON.stringify([...copy.instances.values()]))).toBe(keys)
  }
  expect(copy.fullFetches).toBe(1)
})

test('a blocking query follows the weight of an instance that its filter omits', async () => {
  await using t = await setUp()
  const afterChange = async (change: () => Promise<unknown>) => {
    const { headers } = await t.ask(`GET ${HEALTH}?tag=blue`)
    const waiting = t.keysAt(`${HEALTH}?tag=blue&index=${String(headers['x-consul-index'])}`)
    await t.clock.advance(1_000)
    await change()
    await t.clock.advance(1_000)
    return waiting
  }
  const alias = { instanceId: 'c', app: 'SHOP', vipAddress: 'shop,orders' }
  await register(t, alias)
  const path = '/services/shop/instances/c'
  expect(await afterChange(() => t.api(`PATCH ${path}`, { body: { weight: 2 } }))).toBe('1')
  expect(await afterChange(() => t.api(`DELETE ${path}`))).toBe('')
})
