import { expect, test } from 'vitest'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { setUpNacos, type formOf, type NacosHarness } from '../testing/calls.ts'

type Fields = Parameters<typeof formOf>[0]

interface Page {
  readonly pageNumber: number
  readonly pagesAvailable: number
  readonly totalCount: number
  readonly pageItems: readonly { readonly name?: string; readonly serviceName?: string }[]
}

const LIST = 'GET /v3/admin/ns/service/list'

const open = setUpOnce(async () => {
  const t = await setUpNacos()
  await t.enter()
  await t.enter({ ip: '10.0.0.6', enabled: false })
  await t.enter({ ip: '10.0.0.7', healthy: false, clusterName: 'east' })
  await t.enter({ serviceName: 'old-orders', groupName: 'SHOP' })
  await t.enter({ serviceName: 'other', namespaceId: 'dev' })
  t.register({ service: 'worker' }, { addresses: [] })
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  return t
})

async function pageOf(t: NacosHarness, fields: Fields): Promise<Page> {
  return (await t.nacos(LIST, fields)).body['data'] as Page
}

test.each<[Fields, string[], string]>([
  [{}, ['old-orders', 'orders', 'worker'], '3 on 1'],
  [{ namespaceId: 'dev' }, ['other'], '1 on 1'],
  [{ serviceNameParam: 'rder' }, ['old-orders', 'orders'], '2 on 1'],
  [{ serviceNameParam: 'rder', groupNameParam: 'HO' }, ['old-orders'], '1 on 1'],
  [{ serviceNameParam: 'none' }, [], '0 on 0'],
  [{ ignoreEmptyService: true }, ['old-orders', 'orders'], '2 on 1'],
  [{ pageSize: 2 }, ['old-orders', 'orders'], '3 on 2'],
  [{ pageSize: 1, pageNo: 2 }, ['orders'], '3 on 3'],
  [{ pageSize: 2, pageNo: 3 }, [], '3 on 2'],
  [{ pageSize: 2, pageNo: 2, withInstances: true, ignoreEmptyService: true }, ['worker'], '3 on 2'],
])('%j lists %j, of %s pages', async (fields, names, total) => {
  const page = await pageOf(await open(), fields)
  expect(page.pageItems.map(({ name, serviceName }) => name ?? serviceName)).toEqual(names)
  expect(`${page.totalCount} on ${page.pagesAvailable}`).toBe(total)
  expect(page.pageNumber).toBe(fields['pageNo'] ?? 1)
})

test('counts and lists disabled and unhealthy instances', async () => {
  const t = await open()
  const only = { groupNameParam: 'DEFAULT', serviceNameParam: 'orders' }
  const counts = { clusterCount: 2, ipCount: 3, healthyInstanceCount: 2 }
  expect((await pageOf(t, only)).pageItems).toEqual([
    { name: 'orders', groupName: 'DEFAULT_GROUP', triggerFlag: 'false', ...counts },
  ])
  const clusterMap = {
    DEFAULT: { hosts: [{ rollcallId: '10.0.0.5:8080' }, { enabled: false }] },
    east: { hosts: [{ healthy: false }] },
  }
  const { pageItems } = await pageOf(t, { ...only, withInstances: true })
  expect(pageItems).toMatchObject([{ serviceName: 'orders', clusterMap }])
})

test('a page has 100 services by default, and all of them with their instances', async () => {
  await using t = await setUpNacos()
  for (let at = 0; at <= 100; at += 1) t.register({ service: `s${at}` })
  expect((await pageOf(t, {})).pageItems).toHaveLength(100)
  expect((await pageOf(t, { withInstances: true })).pageItems).toHaveLength(101)
})

test('a node that is starting sends neither form of the list', async () => {
  await using t = await setUpNacos()
  t.plane.core.completeness.startOver(t.plane.core.time.nowMs())
  for (const withInstances of [true, false]) {
    expect((await t.nacos(LIST, { withInstances })).status).toBe(503)
  }
})
