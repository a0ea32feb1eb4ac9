import { gunzipSync } from 'node:zlib'
import { request } from 'undici'
import { expect, test } from 'vitest'
import { accessText, memoryAudit, recordingLog } from '../../testing/index.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { FORM, formOf, ORDERS, setUpNacos } from './testing/calls.ts'

const TOKEN = 'hush+/=1'
const access = accessText({
  shop: [{ area: 'services', prefix: 'SHOP@@', may: 'write' }],
  viewer: [{ area: 'services', prefix: '', may: 'read' }],
})
const audit = memoryAudit()
const { log, lines } = recordingLog()

const open = setUpOnce(() => setUpNacos({ fronts: 'all' }))
const guarded = setUpOnce(async () => {
  const t = await setUpNacos({ token: TOKEN, access, auditLog: audit, log })
  const { url } = await t.listen()
  let slowCount = 0
  t.app.server.prependListener('request', () => (slowCount += 1))
  /** Over a socket, so that the fast path can take it. */
  const send = async (line: string, { body = '', headers = {} }: Sent = {}) => {
    const [method, path] = line.split(' ') as ['GET', string]
    const before = slowCount
    const sent = { method, body, headers: { ...FORM, ...headers } }
    const answer = await request(`${url}/nacos${path}`, sent)
    const bytes = Buffer.from(await answer.body.arrayBuffer())
    const text = (answer.headers['content-encoding'] ? gunzipSync(bytes) : bytes).toString()
    return { status: answer.statusCode, text, bytes, isFast: slowCount === before }
  }
  return Object.assign(t, { send })
})

interface Sent {
  readonly body?: string
  readonly headers?: Record<string, string>
}

const AT = formOf(ORDERS)
const WAYS: Record<string, (token: string) => [query: string, Sent]> = {
  'accessToken in the query': (accessToken) => [formOf({ accessToken }), { body: AT }],
  'accessToken that is not encoded': (token) => [`${AT}&accessToken=${token}`, {}],
  'accessToken in the form': (accessToken) => ['', { body: `${AT}&${formOf({ accessToken })}` }],
  'accessToken as a header': (accessToken) => [AT, { headers: { accessToken } }],
  'password in the query': (password) => [`${AT}&${formOf({ username: 'a', password })}`, {}],
  'password in the form': (password) => [`${AT}&accessToken=`, { body: formOf({ password }) }],
  'password as a header': (password) => [AT, { headers: { password } }],
  Bearer: (token) => [AT, { headers: { authorization: `Bearer ${token}` } }],
}

test.each(Object.entries(WAYS))('takes %s, and writes it to no log', async (_name, way) => {
  const t = await guarded()
  const send = (line: string, token: string) => t.send(`${line}?${way(token)[0]}`, way(token)[1])

  for (const line of ['POST /v1/ns/instance', 'PUT /v1/ns/instance/beat', 'PUT /v1/ns/instance']) {
    const isFast = line !== 'PUT /v1/ns/instance'
    expect(await send(line, TOKEN)).toMatchObject({ status: 200, isFast })
    expect((await send(line, 'viewer')).text).toContain('principal "viewer" may not')
    const wrong = await send(line, 'hush-2')
    expect([wrong.status, wrong.text]).toEqual([403, expect.stringMatching(/^The password is not/)])
  }
  for (const path of ['/v1/auth/login', '/v1/auth/users/login', '/v3/auth/user/login']) {
    const { text } = await send(`POST ${path}`, TOKEN)
    expect(JSON.parse(text)).toMatchObject({ accessToken: TOKEN, tokenTtl: 18_000 })
    expect((await send(`POST ${path}`, 'hush-2')).status).toBe(403)
  }
  expect(audit.lines).toContainEqual(expect.objectContaining({ result: 'unauthenticated' }))
  expect(JSON.stringify([audit.lines, lines, await t.metrics.text()])).not.toContain('hush')
})

test('refuses a request without a token, whether it has a body or not', async () => {
  const t = await guarded()
  for (const line of ['POST /v1/ns/instance', 'DELETE /v1/ns/instance', 'POST /v1/auth/login']) {
    for (const body of ['', AT]) {
      const { status, text } = await t.send(`${line}?${AT}`, { body })
      expect([status, text]).toEqual([403, expect.stringContaining('the token as password')])
    }
  }
  expect((await t.nacos('GET /v2/ns/instance/list', ORDERS)).body).toMatchObject({ code: 10_001 })
})

test('a prefix covers a group, and a cached list needs the right too', async () => {
  const t = await guarded()
  const as = (accessToken: string, groupName: string) => ({ accessToken, groupName })
  expect((await t.enter(as('shop', 'SHOP'))).status).toBe(200)
  expect((await t.enter(as('shop', 'SHOP2'))).status).toBe(403)
  await t.enter(as(TOKEN, 'PAY'))

  expect(await t.hosts(as('viewer', 'PAY'))).toHaveLength(1)
  const refused = await t.nacos('GET /v1/ns/instance/list', { ...ORDERS, ...as('shop', 'PAY') })
  expect([refused.status, refused.text]).toEqual([403, expect.stringContaining('PAY@@orders')])
  expect((await t.nacos('GET /v1/ns/service/list', as('shop', 'SHOP'))).body['count']).toBe(1)
  expect((await t.nacos('GET /v1/ns/service/list', as('viewer', 'PAY'))).body['count']).toBe(1)
  expect((await t.nacos('GET /v1/ns/service/list', as('shop', 'PAY'))).text).not.toContain(
    'orders"',
  )
})

test('the fast path compresses a list for the clients that accept it, and shows each change', async () => {
  const t = await guarded()
  const line = 'GET /v1/ns/instance/list?serviceName=long&accessToken=viewer'
  for (const id of ['a', 'b']) {
    t.register({ service: 'long', id }, { metadata: { note: id.repeat(2_000) } })
    const plain = await t.send(line)
    const packed = await t.send(line, { headers: { 'accept-encoding': 'gzip,deflate,sdch' } })
    expect(plain).toMatchObject({ isFast: true, text: expect.stringContaining(id.repeat(2_000)) })
    expect(packed).toMatchObject({ isFast: true, text: plain.text })
    expect(packed.bytes.length).toBeLessThan(1_000)
  }
})

test('a node that allows everything accepts every login', async () => {
  for (const fields of [{ username: 'nacos', password: 'nacos' }, {}]) {
    const { body } = await (await open()).nacos('POST /v1/auth/users/login', fields)
    expect(body['accessToken']).toMatch(/./)
  }
})

test('a node that may lack instances sends no list', async () => {
  await using t = await setUpNacos()
  t.plane.core.completeness.startOver(t.plane.core.time.nowMs())

  for (const path of ['/v1/ns/instance/list', '/v2/ns/service/list', '/prometheus']) {
    expect((await t.nacos(`GET ${path}`, ORDERS)).status).toBe(503)
  }
  expect((await t.enter()).status).toBe(200)
})

test.each([
  ['GET /v1/console/namespaces', 501, 'console'],
  ['PUT /v1/ns/cluster', 501, 'console'],
  ['GET /v1/ns/catalog/services', 501, 'console'],
  ['GET /v3/admin/cs/config/beta', 501, 'gray releases'],
  ['GET /v3/admin/ai/mcp/list', 501, 'AI registry'],
  ['GET /nacos/v1/ns/instance', 404, 'only the host and the port'],
  ['GET /v1/ns/instance/beat', 405, 'use PUT'],
])('answers %s with %i', async (line, status, reason) => {
  const answer = await (await open()).nacos(line)
  expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(reason)])
  expect(answer.headers['content-type']).toContain(line.includes('/v3/') ? 'json' : 'text/plain')
})
