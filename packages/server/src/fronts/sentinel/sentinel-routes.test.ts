import { describe, expect, test } from 'vitest'
import { setUpApp, type AppHarness } from '../../testing/index.ts'

const FORM = { 'content-type': 'application/x-www-form-urlencoded; charset=utf-8' }
const DONE = { success: true, code: 0, msg: 'success', data: null }
const MACHINE = 'app=shop&ip=10.0.0.1&port=8719'

const failed = (msg: string, code = -1) => ({ success: false, code, msg, data: null })

async function get(t: AppHarness, path: string) {
  const { status, body } = await t.ask(`GET ${path}`)
  expect(status).toBe(200)
  return body
}

describe('a heartbeat', () => {
  test('has its fields in the query or in a form, with any method', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    const query = `${MACHINE}&app_type=0&v=1.8.9&version=1&hostname=h&pid=1`
    for (const method of ['GET', 'POST', 'PUT']) {
      const answer = await t.ask(`${method} /registry/machine?${query}`)
      expect([answer.status, answer.text]).toEqual([200, JSON.stringify(DONE)])
      expect(answer.headers['content-length']).toBe(String(answer.text.length))
    }
    const body = 'app=shop&ip=10.0.0.2&port=8720&hostname=a%20b&app_type=1'
    expect((await t.ask('POST /registry/machine', { body, headers: FORM })).body).toEqual(DONE)
    const nowMs = t.clock.wallMs()
    const common = { app: 'shop', heartbeatVersion: nowMs, lastHeartbeat: nowMs, healthy: true }
    expect(await get(t, '/app/shop/machines.json')).toEqual({
      ...DONE,
      data: [
        { ...common, hostname: 'h', ip: '10.0.0.1', port: 8719, version: '1.8.9' },
        { ...common, hostname: 'a b', ip: '10.0.0.2', port: 8720, version: 'unknown' },
      ],
    })
  })

  test('with invalid fields returns 200 and the reason, and changes nothing', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    const rows = [
      ['ip=10.0.0.1&port=8719', 'invalid appName'],
      ['app=%20&ip=10.0.0.1&port=8719', 'invalid appName'],
      [`app=${'x'.repeat(129)}&ip=10.0.0.1&port=8719`, 'invalid appName'],
      ['app=infra.shop&ip=10.0.0.1&port=8719', 'invalid appName'],
      ['app=shop&port=8719', 'invalid ip: null'],
      ['app=shop&ip=&port=8719', 'invalid ip: '],
      ['app=shop&ip=localhost&port=8719', 'invalid ip: localhost'],
      ['app=shop&ip=fe80::1%25eth0&port=8719', 'invalid ip: fe80::1%eth0'],
      ['app=shop&ip=10.0.0.1', 'invalid port'],
      ['app=shop&ip=10.0.0.1&port=-2', 'invalid port'],
      ['app=shop&ip=10.0.0.1&port=65536', 'invalid port'],
      ['app=shop&ip=10.0.0.1&port=1.5', 'invalid port'],
      ['app=shop&ip=10.0.0.1&port=-1', 'your port not set yet'],
      [`${MACHINE}&hostname=${'h'.repeat(257)}`, 'hostname too long'],
      [`${MACHINE}&app_type=x`, 'invalid app_type'],
    ]
    for (const [query = '', msg = ''] of rows) {
      const answer = await t.ask(`GET /registry/machine?${query}`)
      expect([answer.status, answer.body]).toEqual([200, failed(msg)])
    }
    expect(t.plane.stats().records).toBe(0)
  })

  test('with port 0 lists a machine without an address', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    expect(await get(t, '/registry/machine?app=shop&ip=10.0.0.1&port=0')).toEqual(DONE)
    expect(await get(t, '/app/shop/machines.json')).toMatchObject({ data: [{ port: 0 }] })
    const { body } = await t.api('GET /services/shop?env=infra.sentinel')
    expect(body).toMatchObject({ instances: [{ addresses: [] }] })
  })

  test('needs the token of the node', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'], token: 'secret' })
    const line = `POST /registry/machine?${MACHINE}`
    expect((await t.ask(line)).status).toBe(401)
    const headers = { authorization: 'Bearer secret' }
    expect((await t.ask(line, { headers })).body).toEqual(DONE)
  })
})

describe('the pages', () => {
  test('receive all applications', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    expect(await get(t, '/app/names.json')).toEqual({ ...DONE, data: [] })
    expect(await get(t, '/app/briefinfos.json')).toEqual({ ...DONE, data: [] })
    await t.ask(`GET /registry/machine?${MACHINE}`)
    await t.ask('GET /registry/machine?app=gate%2Fway&ip=10.0.0.1&port=8719&app_type=1')
    expect(await get(t, '/app/names.json')).toEqual({ ...DONE, data: ['gate/way', 'shop'] })
    const machine = { ip: '10.0.0.1', port: 8719, healthy: true, dead: false }
    expect(await get(t, '/app/briefinfos.json')).toMatchObject({
      ...DONE,
      data: [
        { app: 'gate/way', appType: 1, machines: [{ ...machine, appType: 1 }], shown: true },
        { app: 'shop', appType: 0, machines: [{ ...machine, appType: 0 }], dead: false },
      ],
    })
    expect(await get(t, '/app/gate%2Fway/machines.json')).toMatchObject({
      data: [machineOf('gate/way')],
    })
  })

  test('receive null for an unknown application', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    expect(await get(t, '/app/none/machines.json')).toEqual(DONE)
  })

  test('remove a machine with a form', async () => {
    await using t = await setUpApp({ fronts: ['sentinel'] })
    await t.ask(`GET /registry/machine?${MACHINE}`)
    const remove = async (body: string, app = 'shop') =>
      (await t.ask(`POST /app/${app}/machine/remove.json`, { body, headers: FORM })).body
    expect(await remove('ip=10.0.0.1&port=8720')).toEqual(failed('remove failed', 1))
    expect(await remove('ip=10.0.0.1')).toEqual(failed('remove failed', 1))
    expect(await remove('ip=10.0.0.1&port=8719', 'none')).toEqual(DONE)
    expect(await remove('ip=10.0.0.1&port=8719')).toEqual(DONE)
    expect(await get(t, '/app/names.json')).toEqual({ ...DONE, data: [] })
  })
})

test('machines are not services of other protocols', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'] })
  await t.ask(`GET /registry/machine?${MACHINE}`)
  const { body } = await t.api('GET /services/shop')
  expect(body).toMatchObject({ code: 'service_not_found', details: { elsewhere: [] } })
  t.register({ service: 'shop' })
  for (const line of ['POST /api/fetchall', 'GET /discovery/fetch/all']) {
    const { status, text } = await t.ask(line)
    expect([status, text]).toEqual([200, expect.stringContaining('http://10.0.0.1:80')])
    expect(text).not.toContain('8719')
  }
})

test('a link or an image on a page of another site changes nothing', async () => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  await t.ask(`GET /registry/machine?${MACHINE}`)
  const link = {
    host: 'n1.test',
    'sec-fetch-site': 'cross-site',
    'sec-fetch-mode': 'navigate',
    'sec-fetch-dest': 'document',
  }
  // Over plain http, browsers do not mark their requests.
  const image = {
    host: 'n1.test',
    connection: 'keep-alive',
    'accept-language': 'en',
    'accept-encoding': 'gzip',
  }
  for (const headers of [link, image]) {
    for (const path of [
      '/registry/machine?app=bad&ip=10.0.0.1&port=1',
      '/app/shop/machine/remove.json?ip=10.0.0.1&port=8719',
    ]) {
      const { body } = await t.ask(`GET ${path}`, { headers })
      expect(body).toEqual(failed('Browsers can change machines only with POST.'))
    }
  }
  expect(await get(t, '/app/names.json')).toEqual({ ...DONE, data: ['shop'] })
})

function machineOf(app: string) {
  return { app, ip: '10.0.0.1', port: 8719 }
}
