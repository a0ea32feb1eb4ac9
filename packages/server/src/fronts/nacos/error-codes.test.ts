import { expect, test } from 'vitest'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { FORM, formOf, ORDERS, setUpNacos } from './testing/calls.ts'

const SENT = { ...ORDERS, groupName: 'SHOP', dataId: 'a', content: '1', healthy: true }

const open = setUpOnce(async () => {
  const t = await setUpNacos()
  await t.enter(SENT)
  await t.nacos('POST /v1/cs/configs', SENT)
  return t
})

test.each<[string, Record<string, string | number>, string]>([
  ['POST /v3/admin/cs/config', { groupName: '' }, '400 10000 parameter missing'],
  ['POST /v3/admin/cs/config', { groupName: 'a/b' }, '400 20002 parameter validate error'],
  ['POST /v3/admin/cs/config', { content: '' }, '400 10000 parameter missing'],
  ['POST /v3/admin/cs/config', { casMd5: 'other' }, '409 20005 resource conflict'],
  ['POST /v3/admin/cs/config', { tag: 'gray' }, '501 30000 server error'],
  ['GET /v3/admin/cs/config', { dataId: ' ' }, '400 10000 parameter missing'],
  ['GET /v3/admin/cs/config', { dataId: 'b' }, '404 20004 resource not found'],
  ['POST /v3/admin/ns/instance', { ip: '' }, '400 10000 parameter missing'],
  ['POST /v3/admin/ns/instance', { port: 70_000 }, '400 20002 parameter validate error'],
  ['POST /v3/admin/ns/instance', { metadata: 'a' }, '400 21002 instance metadata error'],
  ['POST /v3/client/ns/instance', { port: '' }, '400 10000 parameter missing'],
  ['POST /v2/ns/instance', { port: '' }, '400 20002 parameter validate error'],
  ['PUT /v3/admin/ns/instance', { weight: -1 }, '400 21001 weight error'],
  ['PUT /v3/admin/ns/instance', { port: 1 }, '400 21004 instance error'],
  ['PUT /v3/admin/ns/instance/partial', { port: 1 }, '404 20004 resource not found'],
  ['GET /v3/admin/ns/instance', { port: 1 }, '404 20004 resource not found'],
  ['PUT /v3/admin/ns/health/instance', { healthy: '' }, '400 10000 parameter missing'],
  ['GET /v3/admin/ns/instance/list', { clusterName: 'west' }, '404 30000 server error'],
  ['GET /v3/admin/ns/service', { serviceName: 'none' }, '400 21008 service not exist'],
  ['GET /v2/ns/service', { serviceName: 'none' }, '404 21008 service not exist'],
  ['DELETE /v3/admin/ns/service', {}, '400 21009 service delete failure'],
  ['DELETE /v3/admin/ns/service', { serviceName: '' }, '400 10000 parameter missing'],
  ['GET /v3/admin/ns/service/list', { pageNo: 0 }, '400 20002 parameter validate error'],
  ['GET /v3/admin/ns/service/list', { pageSize: 1.5 }, '400 20002 parameter validate error'],
  ['GET /v3/admin/core/cluster/node/list', { state: 'well' }, '400 23000 illegal state'],
])('%s with %j gets %s', async (line, fields, expected) => {
  const { status, body } = await (await open()).nacos(line, { ...SENT, ...fields })
  expect([status, body['code'], body['message']].join(' ')).toBe(expected)
  expect(Object.keys(body)).toEqual(['code', 'message', 'data'])
})

test('an invalid parameter in a form is not called missing', async () => {
  const sent = { headers: FORM, body: formOf({ ...ORDERS, port: 'http' }) }
  const { body } = await (await open()).ask('POST /nacos/v3/admin/ns/instance', sent)
  expect(body['code']).toBe(20_002)
})
