import { expect, test } from 'vitest'
import { hashToken } from '../security/index.ts'
import { as, memoryAudit, newKey, openWatch, setUpApp, soon, TestIssuer } from '../testing/index.ts'

const ALICE = { sub: 'u-1', email: 'alice@example.org', groups: ['staff', 'pay'] }
const NAMED = { principal: 'pay', subject: 'u-1@idp', user: 'alice@example.org' }
const SENTENCE = 'principal "pay" (subject "u-1@idp", user "alice@example.org")'
const INSTANCE = '/services/pay-api/instances/i'
const body = { addresses: ['http://10.0.0.1:80'] }

async function setUp() {
  const idp = await TestIssuer.start()
  const access = `issuers: { idp: { url: '${idp.url}', audience: rollcall } }
principals:
  shop: { claims: [{ issuer: idp, groups: shop }], policies: [shop] }
  pay: { claims: [{ issuer: idp, groups: pay }], tokens: ['${hashToken('a.b.c')}'], policies: [pay] }
policies:
  pay:
    - { area: services, prefix: pay-, may: write }
    - { area: keys, prefix: pay/, may: write }
    - { area: keys, prefix: shop/, may: none }
    - { area: coordination, prefix: pay-, may: write }
  shop:
    - { area: keys, prefix: shop, may: write }
`
  const audit = memoryAudit()
  const t = await setUpApp({
    fronts: ['eureka', 'consul', 'nacos', 'lodastack'],
    access,
    token: 'root',
    auditLog: audit,
  })
  return {
    t,
    idp,
    access,
    lines: audit.lines,
    bearer: async (claims: Record<string, unknown>) => as(await idp.sign(claims)),
    async [Symbol.asyncDispose]() {
      await t[Symbol.asyncDispose]()
      await idp[Symbol.asyncDispose]()
    },
  }
}

test('every protocol that carries a token takes a new JWT of 30 KiB, and refuses a wrong one', async () => {
  await using s = await setUp()
  const { url } = await s.t.listen()
  await s.t.api(`PUT ${INSTANCE}`, { body, ...as('root') })
  const pad = 'x'.repeat(23_000)
  const wrongKey = await newKey('first')
  const form = { 'content-type': 'application/x-www-form-urlencoded' }
  const ways: Record<string, (token: string) => [string, RequestInit?]> = {
    fast: (token) => [`/registry/v1${INSTANCE}/heartbeat`, { method: 'POST', ...as(token) }],
    header: (token) => ['/v1/health/service/pay-api', { headers: { 'x-consul-token': token } }],
    query: (token) => [`/v1/health/service/pay-api?token=${token}`],
    password: (token) => [
      '/eureka/apps/PAY-API',
      { headers: { authorization: `Basic ${btoa(`x:${token}`)}` } },
    ],
    nacos: (token) => [
      '/nacos/v1/auth/users/login?username=any',
      { method: 'POST', headers: form, body: `password=${token}` },
    ],
    lodastack: (authtoken) => ['/api/v1/user/signout', { headers: { authtoken } }],
    form: (token) => [
      '/api/v1/user/signin',
      { method: 'POST', headers: form, body: `username=pay&password=${token}` },
    ],
  }
  for (const [way, requestOf] of Object.entries(ways)) {
    const [valid, wrong] = [undefined, wrongKey].map((key) =>
      s.idp.sign({ ...ALICE, way, pad }, key),
    )
    const statuses = []
    for (const token of [valid, valid, wrong]) {
      const [path, init] = requestOf((await token) ?? '')
      const answer = await fetch(url + path, init)
      await answer.arrayBuffer()
      statuses.push(answer.ok || answer.status)
    }
    const refusal = ['header', 'query', 'nacos'].includes(way) ? 403 : 401
    expect([way, ...statuses]).toEqual([way, true, true, refusal])
  }
  expect((await s.t.api('GET /whoami', as('a.b.c'))).body['principal']).toBe('pay')
  expect((await s.t.api('GET /kv/%ff', await s.bearer(ALICE))).status).toBe(400)
})

test('a token has the rights of each principal that it matches', async () => {
  await using s = await setUp()
  const both = await s.bearer({ ...ALICE, groups: ['shop', 'pay'], exp: 4_000_000_000 })
  const put = async (key: string, who = both) => (await s.t.api(`PUT /kv/${key}`, who)).status
  expect([await put('pay/a'), await put('shop/a'), await put('hr/a')]).toEqual([200, 200, 403])
  expect(await put('shop/a', await s.bearer(ALICE))).toBe(403)
  expect((await s.t.api('GET /kv?prefix=', both)).text).toMatch(/"pay\/a".*"shop\/a"/)
  expect((await s.t.api('GET /whoami', both)).body).toMatchObject({
    ...NAMED,
    principals: ['pay', 'shop'],
    expiresAt: 4_000_000_000_000,
    rules: ['pay', 'pay', 'pay', 'pay', 'shop'].map((principal) => ({ principal })),
  })
})

test('the refusal of a token without a principal, or of an expired one, names its subject', async () => {
  await using s = await setUp()
  const { status, text } = await s.t.api(
    'GET /whoami',
    await s.bearer({ ...ALICE, groups: ['hr'] }),
  )
  expect(status).toBe(403)
  expect(text).toMatch(/u-1@idp.*alice@example.org.*groups \\"hr\\"/)
  await s.t.api('GET /whoami', await s.bearer({ ...ALICE, exp: 1 }))
  await s.t.api('GET /whoami', as(await s.idp.sign(ALICE, await newKey('first'))))
  const refused = { principal: 'anonymous', by: 'token' }
  expect(s.lines).toMatchObject([
    { ...NAMED, ...refused, result: 'forbidden' },
    { ...NAMED, ...refused, result: 'unauthenticated' },
    refused,
  ])
  expect(s.lines[2]?.subject).toBeUndefined()
})

test('the audit log, the history and explain name the subject', async () => {
  await using s = await setUp()
  const { t } = s
  const alice = await s.bearer(ALICE)
  await t.catalog.catalog.kvHistory.keep('pay/', 5)
  await t.api('PUT /kv/pay/a', alice)
  expect((await t.api('GET /kv-history/pay/a', alice)).body).toMatchObject({
    changed: NAMED,
    versions: [NAMED],
  })
  await t.api(`PUT ${INSTANCE}`, { body, ...alice })
  const explain = async () => (await t.api('GET /explain?service=pay-api&id=i', alice)).body
  expect(await explain()).toMatchObject({
    instance: { registeredBy: NAMED },
    sentence: expect.stringContaining(`registered by ${SENTENCE}`),
  })
  await t.api(`DELETE ${INSTANCE}`, alice)
  expect((await explain())['sentence']).toContain(SENTENCE)
  expect(s.lines).toMatchObject([NAMED, NAMED, NAMED])
})

test('leases and sessions belong to the subject, whatever its token and its groups are', async () => {
  await using s = await setUp()
  const { t } = s
  t.cluster.hidesOthers = true
  const first = await s.bearer(ALICE)
  const grant = async (who: typeof first) => {
    const headers = { ...who.headers, 'idempotency-key': 'k' }
    return String((await t.api('POST /leases', { body: { ttlMs: 60_000 }, headers })).body['id'])
  }
  const lease = await grant(first)
  const wanted = { body: { TTL: '60s', NodeChecks: [] }, ...first }
  const session = String((await t.ask('PUT /v1/session/create', wanted)).body['ID'])
  const renew = async (who: typeof first) => [
    (await t.api(`POST /leases/${lease}/keepalive`, who)).status,
    (await t.ask(`PUT /v1/session/renew/${session}`, who)).status,
  ]
  const colleague = await s.bearer({ ...ALICE, sub: 'u-2' })
  expect(await renew(await s.bearer({ sub: 'u-1', groups: 'shop' }))).toEqual([200, 200])
  expect(await renew(colleague)).toEqual([404, 404])
  expect(await renew(as('a.b.c'))).toEqual([404, 404])
  expect(await grant(colleague)).not.toBe(lease)
})

test('a change of the claims or a withdrawn key ends the watches that it concerns', async () => {
  await using s = await setUp()
  const { t, idp } = s
  const { port } = await t.listen()
  await using _pay = await openWatch(port, 'kv=pay/', (await s.bearer(ALICE)).headers)
  const shop = await s.bearer({ sub: 'u-2', groups: 'shop' })
  await using _shop = await openWatch(port, 'kv=shop/', shop.headers)
  t.accessFile?.write(s.access.replace('groups: pay', 'groups: payments'))
  await soon('one watch is left', () => t.waiters.count === 1)
  expect((await t.api('GET /whoami', await s.bearer(ALICE))).status).toBe(403)
  idp.keys = [await newKey('second')]
  await t.api('GET /whoami', await s.bearer(ALICE))
  await soon('no watch is left', () => t.waiters.count === 0)
  expect((await t.api('GET /whoami', shop)).status).toBe(401)
})
