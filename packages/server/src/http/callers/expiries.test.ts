import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { hashToken } from '../../security/index.ts'
import { as, memoryAudit, setUpApp, TestIssuer } from '../../testing/index.ts'
import { Expiries } from './expiries.ts'

const V1 = '/registry/v1'
const END_MS = Date.parse('2030-01-01')

const fileWith = (expires: string) => `principals:
  pay:
    policies: operator
    tokens: [{ hash: '${hashToken('old')}', name: ci, expires: ${expires} }, '${hashToken('new')}']`

async function setUp(expires: string = '2030-01-01') {
  const auditLog = memoryAudit()
  const t = await setUpApp({ fronts: ['bilibili', 'consul'], access: fileWith(expires), auditLog })
  const { url } = await t.listen()
  t.register()
  return Object.assign(t, {
    auditLog,
    get: (path: string, token: string = 'old') => fetch(url + path, as(token)),
    async expire() {
      t.clock.bendWall(END_MS - t.clock.wallMs())
      await t.clock.advance(1_000)
    },
  })
}

test('the watches and long polls of all protocols end in order with their token', async () => {
  await using t = await setUp()
  const header = async (path: string, name: string) => (await t.get(path)).headers.get(name)
  const { token } = (await t.api('GET /services/web', as('old'))).body
  const index = await header('/v1/health/service/web', 'x-consul-index')
  const paths = [
    `${V1}/watch?service=web`,
    `${V1}/overview`,
    `${V1}/services/web?wait=5m&after=${String(token)}`,
    `/v1/health/service/web?wait=5m&index=${index}`,
    `/discovery/polls?env=default&hostname=h&appid=web&latest_timestamp=${2n ** 62n}`,
  ]
  const ends = paths.map(async (path) => {
    const answer = await t.get(path)
    await answer.text()
    return answer.status
  })
  const other = await t.get(`${V1}/watch?service=web`, 'new')
  await t.untilWaiting(paths.length + 1)

  await t.expire()
  // The streams have ended, and are still subscribed.
  t.register({ id: 'late' })

  expect(await Promise.all(ends)).toEqual([200, 200, 304, 200, 200])
  await t.untilWaiting(1)
  t.waiters.drain()
  expect(await other.text()).toContain('event: bye')
})

test('the fast path refuses an expired token, and the audit log names it', async () => {
  await using t = await setUp()
  expect((await t.api('PUT /kv/a', { ...as('old'), body: '1' })).status).toBeLessThan(300)
  const read = async () => {
    const answer = await t.get(`${V1}/services/web`)
    return `${answer.status} ${await answer.text()}`
  }
  expect(await read()).toMatch(/^200/)
  await t.expire()
  expect(await read()).toMatch(/^401.*expired on 2030-01-01/)
  expect(t.auditLog.lines).toMatchObject([
    { principal: 'pay', token: 'ci', result: 'ok' },
    { principal: 'pay', token: 'ci', result: 'unauthenticated' },
  ])
})

test('a watch ends with the token of an issuer', async () => {
  await using issuer = await TestIssuer.start()
  await using t = await setUp()
  t.accessFile?.write(`issuers: { company: { url: '${issuer.url}', audience: rollcall } }
principals: { pay: { claims: { issuer: company, sub: alice }, policies: reader } }`)
  const token = await issuer.sign({ sub: 'alice', exp: END_MS / 1_000 })
  const watch = await t.get(`${V1}/watch?service=web`, token)
  expect((await t.get(`${V1}/services/web`, token)).status).toBe(200)
  await t.expire()
  expect(await watch.text()).toContain('event: snapshot')
  expect((await t.get(`${V1}/services/web`, token)).status).toBe(401)
})

test.each([
  ['2030-01-01', '2031-01-01', true],
  ['2031-01-01', '2030-01-01', false],
])('an open watch follows a change of the date from %s to %s', async (from, to, stays) => {
  await using t = await setUp(from)
  const watch = await t.get(`${V1}/watch?service=web`)
  t.accessFile?.write(fileWith(to))
  await t.expire()
  await t.untilWaiting(Number(stays))
  t.waiters.drain()
  expect((await watch.text()).includes('event: bye')).toBe(stays)
})

test('many ends of the same time take several turns, and a cancelled one does not run', async () => {
  const clock = new FakeClock()
  const expiries = new Expiries(clock)
  const atMs = clock.wallMs() + 2_500
  let [ended, endedInFirstTurn] = [0, 0]
  const cancels = Array.from({ length: 251 }, () =>
    expiries.add(atMs, () => {
      if (ended === 0) queueMicrotask(() => (endedInFirstTurn = ended))
      ended += 1
    }),
  )
  cancels[7]?.()
  await clock.advance(2_499)
  expect(ended).toBe(0)
  await clock.advance(1)
  expect([endedInFirstTurn, ended]).toEqual([100, 250])
})
