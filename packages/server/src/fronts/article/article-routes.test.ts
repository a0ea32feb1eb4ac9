import { describe, expect, test } from 'vitest'
import { ackOnDemand, setUpApp, soon, toldOthers, type Answer } from '../../testing/index.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'

const NS = '1700000000000000000'
const A = { env: 'dev', appid: 'testapp', hostname: 'host1' }
const REGISTER = { ...A, addrs: ['rpc:aaa', 'rpc:bbb'], status: 1, version: '1' }
const DONE = '{"code":200,"message":"","data":""}'
const INSTANCE =
  `{"env":"dev","appid":"testapp","hostname":"host1","addrs":["rpc:aaa","rpc:bbb"],"version":"1","status":1,` +
  `"reg_timestamp":${NS},"up_timestamp":${NS},"renew_timestamp":${NS},"dirty_timestamp":${NS},"latest_timestamp":${NS}}`

async function setUp() {
  const t = await setUpApp({ fronts: ['article'] })
  const post = (path: string, body?: unknown, headers = {}) =>
    t.ask(`POST /api/${path}`, { ...(body !== undefined && { body }), headers })
  return { t, post, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

const unchanged = setUpOnce(setUp)

function codeOf(answer: Answer): unknown {
  expect(answer.status).toBe(200)
  return answer.body['code']
}

test('registers, fetches, renews and cancels an instance', async () => {
  await using s = await setUp()
  expect((await s.post('register', REGISTER)).text).toBe(DONE)
  expect(s.t.ids({ env: 'dev', service: 'testapp' })).toEqual(['host1'])
  const fetched = await s.post('fetch', { ...A, status: 1 })
  expect(fetched.text).toBe(
    `{"code":200,"message":"","data":{"instances":[${INSTANCE}],"latest_timestamp":${NS}}}`,
  )
  s.t.run(60_000)
  expect((await s.post('renew', A)).text).toBe(DONE)
  s.t.run(60_000)
  expect((await s.post('fetch', A)).text).toContain(`"renew_timestamp":1700000060000000000`)
  expect((await s.post('cancel', A)).text).toBe(DONE)
  expect(codeOf(await s.post('fetch', A))).toBe(404)
})

test('returns 404 for a renewal or cancellation of a missing instance', async () => {
  await using s = await setUp()
  for (const path of ['renew', 'cancel']) {
    const answer = await s.post(path, A)
    expect(answer.body).toEqual({ code: 404, message: expect.any(String), data: '' })
    expect(codeOf(answer)).toBe(404)
  }
})

test('a cancel waits for another node, but not with replication=true', async () => {
  await using s = await setUp()
  const acks = ackOnDemand(s.t)
  await s.post('register', REGISTER)
  let isAnswered = false
  const answer = s.post('cancel', A).finally(() => (isAnswered = true))
  await soon('it waits', () => acks.length === 1)
  await s.t.clock.advance(199)
  expect(isAnswered).toBe(false)
  acks[0]?.()
  expect((await answer).text).toBe(DONE)
  await s.post('register', REGISTER)
  expect((await s.post('cancel', { ...A, replication: true })).text).toBe(DONE)
  expect(acks).toHaveLength(1)
})

test('does not replicate a request with replication=true', async () => {
  await using s = await setUp()
  const replicated = toldOthers(s.t)
  const renew = { ...A, dirty_timestamp: 1 }
  const cancel = { ...A, latest_timestamp: 1 }
  for (const [replication, expected] of [
    [true, []],
    [false, ['host1', 'host1']],
    [undefined, ['host1', 'host1']],
  ] as const) {
    expect(codeOf(await s.post('register', { ...REGISTER, replication }))).toBe(200)
    expect(s.t.ids({ env: 'dev', service: 'testapp' })).toEqual(['host1'])
    expect(codeOf(await s.post('renew', { ...renew, replication }))).toBe(200)
    expect(codeOf(await s.post('cancel', { ...cancel, replication }))).toBe(200)
    expect(s.t.ids({ env: 'dev', service: 'testapp' })).toEqual([])
    expect(replicated.splice(0)).toEqual(expected)
  }
})

describe('fetch', () => {
  test('returns all zones, filtered by the bits of status, which defaults to up', async () => {
    await using s = await setUp()
    s.t.register({ env: 'dev', service: 'testapp', id: 'up' })
    s.t.register({ env: 'dev', service: 'testapp', id: 'far', zone: 'z2' }, { status: 'down' })
    const fetch = async (more: object) => {
      const { data } = (await s.post('fetch', { ...A, ...more })).body
      return data === ''
        ? []
        : (data as { instances: { hostname: string; status: number }[] }).instances.map(
            ({ hostname, status }) => `${hostname} ${status}`,
          )
    }
    expect(await fetch({})).toEqual(['up 1'])
    expect(await fetch({ status: 2 })).toEqual(['far 2'])
    expect(await fetch({ status: 3 })).toEqual(['up 1', 'far 2'])
    expect(await fetch({ status: 0 })).toEqual([])
  })
})

test('fetchall returns every app, also without a body', async () => {
  await using s = await setUp()
  expect((await s.post('fetchall')).text).toBe('{"code":200,"message":"","data":{}}')
  await s.post('register', REGISTER)
  const expected = `{"code":200,"message":"","data":{"testapp":[${INSTANCE}]}}`
  expect((await s.post('fetchall')).text).toBe(expected)
  expect((await s.post('fetchall', '')).text).toBe(expected)
})

test('finds the registry nodes in every env, under the name of the original', async () => {
  await using s = await setUp()
  s.t.plane.registerSelf({ addresses: ['http://10.0.0.1:7070'] })
  const nodes = await s.post('nodes', { env: 'dev' })
  expect(nodes.body).toMatchObject({
    code: 200,
    data: {
      instances: [
        { env: 'dev', appid: 'Kavin.discovery', hostname: 'n1', addrs: ['http://10.0.0.1:7070'] },
      ],
    },
  })
  const fetched = await s.post('fetch', { env: 'dev', appid: 'Kavin.discovery', status: 1 })
  expect(fetched.text).toBe(nodes.text)
  expect(codeOf(await s.post('register', { ...REGISTER, appid: 'Kavin.discovery' }))).toBe(400)
})

describe('errors', () => {
  test.each<[string, string, unknown]>([
    ['a status of 3', 'register', { ...REGISTER, status: 3 }],
    ['a missing status', 'register', { ...REGISTER, status: undefined }],
    ['addrs that are not a list', 'register', { ...REGISTER, addrs: 'a' }],
    ['addrs of numbers', 'register', { ...REGISTER, addrs: [1] }],
    ['too many addrs', 'register', { ...REGISTER, addrs: Array(17).fill('a') }],
    ['a missing appid', 'register', { ...REGISTER, appid: undefined }],
    ['an invalid hostname', 'renew', { ...A, hostname: 'h'.repeat(129) }],
    ['port 99999', 'register', { ...REGISTER, addrs: ['http://h:99999'] }],
    ['a version that is a number', 'register', { ...REGISTER, version: 1 }],
    ['a status that is text', 'fetch', { ...A, status: 'up' }],
    ['replication that is text', 'register', { ...REGISTER, replication: 'true' }],
    ['a missing env', 'nodes', {}],
    ['an empty body', 'cancel', undefined],
    ['a list as body', 'cancel', []],
    ['invalid JSON', 'cancel', '{'],
    ['a poisoned prototype', 'cancel', '{"__proto__":{}}'],
  ])('rejects %s with 400, without changes', async (_what, path, body) => {
    const s = await unchanged()
    const before = s.t.plane.core.writes
    expect(codeOf(await s.post(path, body))).toBe(400)
    expect(s.t.plane.core.writes).toBe(before)
  })

  test('returns 500 while the node is not ready', async () => {
    await using s = await setUp()
    s.t.readiness.block('instances', 'loading')
    expect(codeOf(await s.post('register', REGISTER))).toBe(500)
  })
})

test('ignores the case of field names and the content type', async () => {
  await using s = await setUp()
  const body = JSON.stringify({
    Env: 'dev',
    AppId: 'testapp',
    HOSTNAME: 'host1',
    Addrs: [],
    Status: 2,
  })
  for (const type of ['application/x-www-form-urlencoded', 'text/plain']) {
    expect(codeOf(await s.post('register', body, { 'content-type': type }))).toBe(200)
  }
  expect(s.t.ids({ env: 'dev', service: 'testapp' })).toEqual(['host1'])
})

test('rejects a missing token with HTTP 401', async () => {
  await using t = await setUpApp({ fronts: ['article'], token: 'secret' })
  const answer = await t.ask('POST /api/fetchall')
  expect([answer.status, answer.body['code']]).toEqual([401, 'unauthenticated'])
})
