import { expect, test } from 'vitest'
import { hashToken, parseAccessFile } from '../security/index.ts'
import {
  accessText,
  as,
  memoryAudit,
  openWatch,
  recordingLog,
  setUpApp,
  withLimits,
  type Answer,
  type AppSetUp,
} from '../testing/index.ts'
import { TestIssuer } from '../testing/security/issuer.ts'
import {
  ADDRESS,
  base64,
  native,
  PUTS,
  settled,
  WAYS,
  type Line,
} from '../testing/routes/ways-to-write.ts'

const RULES = [
  { area: 'services', prefix: 'pay', may: 'write' },
  { area: 'services', prefix: 'infra.', may: 'write' },
  { area: 'keys', prefix: 'pay', may: 'write' },
  { area: 'coordination', prefix: 'pay', may: 'write' },
  { area: 'namespaces', prefix: '', may: 'write' },
] as const
const HR = [{ area: 'keys', prefix: 'hr', may: 'write' }] as const

const fileWith = (limits: object) => withLimits(accessText({ pay: RULES, hr: HR }), { pay: limits })

async function setUp(limits: object, more: AppSetUp = {}) {
  const t = await setUpApp({ fronts: 'all', access: fileWith(limits), token: 'root', ...more })
  t.cluster.hidesOthers = true
  const ask = (line: string, body?: unknown, who = 'pay') =>
    settled(t, t.ask(line.replace(' ~', ' /registry/v1'), { ...as(who), body }))
  const used = async () => {
    const { limits: all } = (await ask('GET ~/whoami')).body as { limits: { used: number }[] }
    return all.map((one) => one.used)
  }
  return Object.assign(t, {
    call: ask,
    status: async (...args: Parameters<typeof ask>) => (await ask(...args)).status,
    used,
    limit: (next: object) => t.accessFile?.write(fileWith(next)),
  })
}

function expectRefusal(answer: Answer, status: number, limit: string): void {
  expect(answer.text.replaceAll('\\', '')).toContain(`principal "pay" over its limit "${limit}"`)
  expect(answer.status).toBe(status)
}

test.for(Object.entries(WAYS))(
  '%s: the limits refuse a new instance, and nothing else',
  async ([, { register, renew = register, cancel, later }]) => {
    await using t = await setUp({ instances: 1 })
    expect(await t.status(...register('1'))).toBeLessThan(300)
    expectRefusal(await t.call(...register('2')), 413, 'instances: 1')
    expect(await t.used()).toEqual([1])

    t.limit({ writesPerSecond: 1 })
    expect(await t.status(...register('2'))).toBeLessThan(300)
    const refused = await t.call(...register('3'))
    expectRefusal(refused, later, 'writesPerSecond: 1')
    expect(refused.headers['retry-after']).toBe('1')

    t.limit({ instances: 0, writesPerSecond: 1 })
    expect((await t.used())[0]).toBe(2)
    for (const line of [register('1'), renew('1'), cancel('1'), cancel('2')])
      expect([line, await t.status(...line)]).toEqual([line, expect.toBeOneOf([200, 204])])
    expect((await t.used())[0]).toBe(cancel('1')[0].includes('catalog') ? 1 : 0)
  },
)

test.for([false, true])(
  'a batch fills the room, and no more (persistent: %s)',
  async (persistent) => {
    await using t = await setUp({ instances: 3, writesPerSecond: 1 })
    const instances = ['a', 'b', 'c', 'd', 'e'].map((id) => ({
      service: 'pay',
      id,
      ...ADDRESS,
      ...(persistent && { persistent }),
    }))
    const statuses = async () => {
      const { results } = (await t.call('PUT ~/instances', { instances })).body
      return (results as { status: number }[]).map(({ status }) => status)
    }
    expect(await statuses()).toEqual([201, 201, 201, 413, 413])
    t.limit({ instances: 5, writesPerSecond: 1 })
    expect(await statuses()).toEqual([200, 200, 200, 429, 429])
    t.run(3_000)
    expect(await statuses()).toEqual([200, 200, 200, 201, 201])
  },
)

test('the instances of other writers count, and free their room when they lapse', async () => {
  await using t = await setUp({ instances: 1 })
  t.register({ service: 'pay-old', env: 'prod' }, { ttlMs: 10_000 })
  t.register({ service: 'web' })
  expect(await t.status(native('PUT', 'a'), ADDRESS)).toBe(413)
  expect((await t.call('GET ~/principals', undefined, 'root')).body['principals']).toMatchObject([
    { name: 'hr' },
    { limits: [{ principal: 'pay', limit: 'instances', max: 1, used: 1 }] },
  ])
  expect(await t.status('PUT ~/services/web/instances/b', ADDRESS)).toBe(403)
  t.run(15_000)
  expect(await t.status(native('PUT', 'a'), ADDRESS)).toBe(201)
})

test.for(Object.entries(PUTS))('%s: the limits refuse keys that grow', async ([, [put, later]]) => {
  await using t = await setUp({ keyBytes: 10 })
  expect(await t.status(...put('pay1', '123456'))).toBeLessThan(300)
  const refused = await t.call(...put('pay2', '1'))
  expectRefusal(refused, 413, 'keyBytes: 10')
  // OpenTofu would split its state after these words.
  expect(refused.text).not.toContain('too large')
  expect(await t.used()).toEqual([10])

  t.limit({ keyBytes: 1, writesPerSecond: 1 })
  expect(await t.status(...put('pay1', '12'))).toBe(200)
  expectRefusal(await t.call(...put('pay1', '1')), later, 'writesPerSecond: 1')
  expect(await t.status('PUT ~/kv/hr', 'of another principal', 'hr')).toBe(200)
  expect(await t.status('DELETE /v1/kv/pay1')).toBe(200)
  expect((await t.used())[0]).toBe(0)
})

test('a transaction counts by its costlier branch, less what it deletes', async () => {
  await using t = await setUp({ keyBytes: 10 })
  const put = (key: string) => ({ put: { key, valueBase64: base64('123456') } })
  const gone = { delete: { key: 'pay1' } }
  expect(await t.status('POST ~/txn', { then: [put('pay1')], otherwise: [put('pay2')] })).toBe(200)
  expect(await t.status('POST ~/txn', { then: [gone], otherwise: [put('pay2')] })).toBe(413)
  expect(await t.status('POST ~/txn', { then: [gone, put('pay2')] })).toBe(200)
})

test('writes at the same time share the room, and a failed one gives it back', async () => {
  await using t = await setUp({ keyBytes: 10 })
  expect(await t.status('PUT ~/kv/pay0?ifRevision=9', '123456')).toBe(409)
  const puts = [1, 2, 3].map((n) => t.status(`PUT ~/kv/pay${n}`, '1'))
  expect(await Promise.all(puts)).toEqual([200, 200, 413])
})

test('at its limits, a principal keeps and ends its leases, sessions and locks', async () => {
  await using t = await setUp({ keyBytes: 30 })
  const { id: lease } = (await t.call('POST ~/leases', { ttlMs: 60_000 })).body as { id: number }
  const { ID } = (await t.call('PUT /v1/session/create', { TTL: '60s' })).body as { ID: string }
  const raftd = (await t.call('POST /lease/grant?ttl=60&name=pay')).text.replaceAll(/\D/g, '')
  const lock: Line = ['POST ~/locks/pay/acquire', { owner: 'a', lease }]
  const kept: Line[] = [
    lock,
    [`PUT /v1/kv/pay?acquire=${ID}`, 'a'],
    [`POST /lease/keepalive/${raftd}?key=k&data=v`],
  ]
  for (const line of kept) expect([line, await t.status(...line)]).toEqual([line, 200])
  expect(await t.used()).toEqual([6])
  const { token } = (await t.call(...lock)).body
  const long = `POST /lease/keepalive/${raftd}?key=new&data=${'x'.repeat(30)}`
  expectRefusal(await t.call(long), 413, 'keyBytes: 30')

  t.limit({ keyBytes: 0, writesPerSecond: 1 })
  expect(await t.status('POST ~/namespaces', { name: 'pay', kind: 'leaf' })).toBe(201)
  expect(await t.status('POST ~/leases', { ttlMs: 60_000 })).toBe(429)
  expect(await t.status('PUT /v1/session/create', {})).toBe(500)
  const free: Line[] = [
    ...kept,
    [`POST ~/leases/${lease}/keepalive`],
    [`PUT /v1/session/renew/${ID}`],
    [`PUT /v1/kv/pay?release=${ID}`, 'longer'],
    ['POST ~/locks/pay/release', { owner: 'a', token }],
    ['POST ~/txn', { then: [{ delete: { key: 'pay' } }] }],
    ['DELETE ~/namespaces/pay'],
    [`PUT /v1/session/destroy/${ID}`],
    [`POST /lease/revoke/${raftd}`],
    [`DELETE ~/leases/${lease}`],
  ]
  for (const line of free)
    expect([line, await t.status(...line)]).toEqual([line, expect.toBeOneOf([200, 204])])
  expect((await t.used())[0]).toBe(0)
})

test('a large request passes whole, and delays the next one by at most six seconds', async () => {
  await using t = await setUp({ writesPerSecond: 2 })
  const then = Array.from({ length: 100 }, (_, n) => ({ put: { key: `pay${n}`, valueBase64: '' } }))
  expect(await t.status('POST ~/txn', { then })).toBe(200)
  const { headers, body } = await t.call('PUT ~/kv/pay', 'x')
  expect([headers['retry-after'], body['code'], body['details']]).toEqual([
    '6',
    'rate_limited',
    { principal: 'pay', what: 'writesPerSecond', limit: 2, retryAfterMs: 6_000 },
  ])
  t.run(1_000)
  expect(await t.used()).toEqual([100])
  t.run(5_000)
  expect(await t.used()).toEqual([0])
  expect(await t.status('PUT ~/kv/pay', 'x')).toBe(200)
})

test('watches and long polls of all protocols share one limit, also one set later', async () => {
  await using t = await setUp({})
  t.register({ service: 'pay' })
  await t.call('PUT ~/kv/pay', 'x')
  const index = async (path: string) => (await t.call(`GET ${path}`)).headers['x-consul-index']
  const blocking = async (path: string) => `GET ${path}?index=${await index(path)}`
  const polls = [
    ['GET ~/watch?service=pay', 429],
    ['GET ~/overview', 429],
    ['GET ~/services/pay-new?wait=10s', 429],
    [
      'GET /discovery/polls?hostname=h&env=default&appid=pay&latest_timestamp=9000000000000000000',
      429,
    ],
    [await blocking('/v1/health/service/pay'), 500],
    [await blocking('/v1/kv/pay'), 500],
  ] as const
  const { port } = await t.listen()
  {
    await using _watch = await openWatch(port, 'service=pay', as('pay').headers)
    t.limit({ watchers: 1 })
    expect(await t.used()).toEqual([1])
    for (const [line, status] of polls) {
      const refused = await t.call(line)
      expectRefusal(refused, status, 'watchers: 1')
      expect(refused.headers['retry-after']).toBe('5')
    }
    expect(await t.status('GET ~/services/pay')).toBe(200)
  }
  await t.untilWaiting(0)
  expect(await t.used()).toEqual([0])
})

test('a flood of refusals is one line of the log, is counted, and is slowed down', async () => {
  const { log, lines } = recordingLog()
  const auditLog = memoryAudit()
  await using t = await setUp({ instances: 0 }, { log, auditLog })
  const instances = Array.from({ length: 150 }, (_, n) => ({
    service: 'pay',
    id: `i${n}`,
    ...ADDRESS,
  }))
  const answered: number[] = []
  const flood = [
    t.api('PUT /instances', { ...as('pay'), body: { instances } }),
    t.api('PUT /services/pay/instances/a', { ...as('pay'), body: ADDRESS }),
  ].map(async (call) => answered.push((await call).status))
  await expect.poll(() => auditLog.lines.length).toBe(151)
  expect(
    (await t.call('GET /metrics', undefined, 'root')).text.match(/^rollcall_principal.*/gm),
  ).toEqual([
    'rollcall_principal_limit{principal="pay",limit="instances"} 0',
    'rollcall_principal_use{principal="pay",limit="instances"} 0',
    'rollcall_principal_refusals_total{principal="pay",limit="instances"} 151',
  ])
  expect(answered).toEqual([])
  await t.clock.advance(1_000)
  await Promise.all(flood)
  expect(lines.filter((line) => line.includes('refused a request'))).toHaveLength(1)
  // The audit log counts the repetitions of every result that is no change.
  expect(auditLog.lines[0]).toMatchObject({ principal: 'pay', result: 'limit_exceeded' })
})

test('a restore is not limited, and is counted', async () => {
  await using t = await setUp({ keyBytes: 5 })
  await t.call('PUT ~/kv/pay', '1234567', 'root')
  const { bytes } = await t.call('GET ~/backup', undefined, 'root')
  await t.call('DELETE ~/kv/pay')
  expect(await t.used()).toEqual([0])
  const headers = { ...as('root').headers, 'content-type': 'application/x-ndjson' }
  expect((await settled(t, t.api('POST /restore', { headers, body: bytes }))).status).toBe(200)
  expect(await t.used()).toEqual([10])
  await t.call('DELETE ~/kv/pay')
  expect(await t.used()).toEqual([0])
})

test('of the principals of a JWT, each one limits the names that it may write', async () => {
  await using issuer = await TestIssuer.start()
  const limits = { pay: { keyBytes: 4, watchers: 0 }, hr: { keyBytes: 100 } }
  const access = withLimits(accessText({ pay: RULES, hr: HR }, issuer), limits)
  await using t = await setUp({}, { access })
  const jwt = await issuer.sign({ sub: 'ann', groups: ['hr', 'pay'] })
  const txn = (values: Readonly<Record<string, number>>) => {
    const then = Object.entries(values).map(([key, bytes]) => ({
      put: { key, valueBase64: base64('x'.repeat(bytes)) },
    }))
    return t.call('POST ~/txn', { then }, jwt)
  }
  expect((await txn({ hr: 50, pay: 1 })).status).toBe(200)
  expectRefusal(await txn({ hr: 0, pay: 2 }), 413, 'keyBytes: 4')
  expect((await txn({ hr: 99 })).body['details']).toMatchObject({ principal: 'hr' })
  expectRefusal(await t.call('GET ~/watch?kv=hr', undefined, jwt), 429, 'watchers: 0')
  expect((await t.call('GET ~/whoami', undefined, jwt)).body['limits']).toMatchObject(
    [52, 4, 0].map((used) => ({ used })),
  )
})

test('a principal with all rights has its limits too', async () => {
  const admin = { tokens: [hashToken('admin')], policies: ['operator'], limits: { keyBytes: 1 } }
  await using t = await setUpApp({
    fronts: 'all',
    access: JSON.stringify({ principals: { admin } }),
  })
  expect((await t.api('PUT /kv/a', { ...as('admin'), body: 'x' })).status).toBe(413)
})

test('the file has limits with units, and reports each wrong one', () => {
  const parse = (limits: string) => parseAccessFile('f', `principals: { a: { ${limits} } }`)
  expect(parse('limits: { keyBytes: 100MiB, watchers: 0 }').principals.get('a')?.limits).toEqual({
    keyBytes: 104_857_600,
    watchers: 0,
  })
  // Nodes of earlier releases compare the digest.
  expect(parse('limits: {}').digest).toBe(parse('').digest)
  expect(parse('limits: { instances: 1 }').digest).not.toBe(parse('').digest)
  const wrong = [
    'instances: -1',
    'instances: 1.5',
    'instances: ',
    'keyBytes: 1MB',
    'writesPerSecond: 0',
    'keyBytes: 9999999999GiB',
  ]
  for (const entry of wrong)
    expect(() => parse(`limits: { ${entry} }`)).toThrow(
      `"${entry.split(':')[0]}" must be a whole number`,
    )
  expect(() => parse('limits: { keys: 1 }')).toThrow('use instances, keyBytes')
  expect(() => parse('limits: 5')).toThrow('"limits" must have the form')
})
