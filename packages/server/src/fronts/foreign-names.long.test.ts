import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../testing/index.ts'
import { A, bodyOf, callsOf, encoded } from './bilibili/testing/calls.ts'

const NAMES = ['订单'.repeat(20), ' a+b@c "d\\', 'G@@n#1$%[x]/../y', 'a:_:00w']

test.each(NAMES)('bilibili answers with the name %j', async (name) => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const { post, get } = callsOf(t)
  const key = { env: name, zone: name, appid: name, hostname: name }
  const app = { instances: { [name]: [key] } }
  const dataOf = async (path: string, more = {}) =>
    bodyOf(await get(path, { ...key, status: '1', latest_timestamp: '0', ...more })).data
  expect(bodyOf(await get('poll', key)).message).toBe(`${name} not found`)

  await post('register', { ...A, ...key })

  expect(bodyOf(await post('renew', key)).data).toMatchObject(key)
  expect(bodyOf(await post('set', { ...key, metadata: '{"a":"1"}' })).code).toBe(0)
  for (const path of ['fetch', 'poll']) expect(await dataOf(path)).toMatchObject(app)
  for (const path of ['fetchs', 'polls']) expect(await dataOf(path)).toMatchObject({ [name]: app })
  expect(await dataOf('fetch/all')).toMatchObject({ [name]: [key] })
  const both = { ...key, appid: [name, '无, 有'], latest_timestamp: ['0', '0'] }
  expect(bodyOf(await get('polls', both)).error).toEqual({ '-404': ['无, 有'] })
  expect((await t.api('GET /services?env=*')).body).toMatchObject({
    services: [{ service: escapeName(name), env: escapeName(name) }],
  })
  expect(bodyOf(await post('cancel', key)).code).toBe(0)
})

test.each(NAMES)('the protocol of the article answers with the name %j', async (name) => {
  await using t = await setUpApp({ fronts: ['article'] })
  const key = { env: name, appid: name, hostname: name }
  const post = async (path: string) =>
    (await t.ask(`POST /api/${path}`, { body: { ...key, status: 1 } })).body
  await post('register')
  expect(await post('fetch')).toMatchObject({ data: { instances: [key] } })
  expect(await post('fetchall')).toMatchObject({ data: { [name]: [key] } })
  expect(await post('renew')).toMatchObject({ code: 200 })
  expect(await post('cancel')).toMatchObject({ code: 200 })
})

test.each(NAMES)('Sentinel answers with the name %j', async (app) => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  const dataOf = async (path: string) => (await t.ask(`GET ${path}`)).body['data']
  const machine = encoded({ app, ip: '10.0.0.1', port: '8719' })
  const path = `/app/${encodeURIComponent(app)}`
  await t.ask(`GET /registry/machine?${machine}`)
  expect(await dataOf('/app/names.json')).toEqual([app])
  expect(await dataOf('/app/briefinfos.json')).toMatchObject([{ app, machines: [{ app }] }])
  expect(await dataOf(`${path}/machines.json`)).toMatchObject([{ app }])
  await t.ask(`POST ${path}/machine/remove.json?${machine}`)
  expect(await dataOf('/app/names.json')).toEqual([])
})

test('a rule names a prefix and an env as the clients write them', async () => {
  const rules = [
    { area: 'services', prefix: '订单', env: '生产', may: 'write' },
    { area: 'services', prefix: '订单 secret', may: 'none' },
    { area: 'services', prefix: 'pay-', may: 'write' },
  ] as const
  await using t = await setUpApp({ fronts: ['bilibili'], access: accessText({ pay: rules }) })
  const register = (appid: string, env = '生产') =>
    t.ask(`POST /discovery/register?${encoded({ ...A, appid, env })}`, as('pay'))
  for (const appid of ['订单', '订单服务', '订单-v2', 'pay-订单'])
    expect([appid, (await register(appid)).status]).toEqual([appid, 200])
  for (const appid of ['订', '订阅', '订单 secrets'])
    expect([appid, (await register(appid)).status]).toEqual([appid, 403])
  expect((await register('订单', '测试')).body['message']).toContain('"订单" in env "测试"')
})
