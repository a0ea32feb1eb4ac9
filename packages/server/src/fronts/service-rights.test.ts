import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  accessText,
  as,
  openEvents,
  openWatch,
  setUpApp,
  soon,
  type AppHarness,
  type WatchReader,
} from '../testing/index.ts'

const SENTINEL = 'infra.sentinel'
const rule = (prefix: string, may: 'none' | 'read' | 'write', env = 'default') =>
  ({ area: 'services', prefix, may, env }) as const
const RULES = [
  rule('pay-', 'write'),
  rule('pay-apis', 'none'),
  rule('pay-api', 'read', 'test'),
  rule('pay-', 'read', SENTINEL),
]
const access = accessText({
  pay: RULES,
  twin: RULES,
  shop: [rule('shop', 'write')],
  keys: [{ area: 'keys', prefix: '', may: 'read' }],
  anonymous: [rule('public', 'read')],
})

type Place = readonly [env: string, service: string]

const SHOWN: readonly Place[] = [
  ['default', 'pay-api'],
  ['default', 'pay-web'],
  ['test', 'pay-api'],
  [SENTINEL, 'pay-api'],
]
/** They sort before, between and after the shown ones, or resemble the names of the reads. */
const HIDDEN: readonly Place[] = [
  ['default', 'a'],
  ['default', 'pay-apis'],
  ['default', 'Pay-db'],
  ['default', 'pay_db'],
  ['default', 'shop'],
  ['prod', 'pay-api'],
  ['prod', 'pay-db'],
  ['test', 'pay-web'],
  [SENTINEL, 'shop'],
]
const ID = '10.0.0.1:80'
const NAMES = ['pay-api', 'pay-web', 'pay-db', 'pay-apis', 'shop']

const READS: readonly (readonly [line: string, body?: unknown])[] = [
  ...[
    ...['', 'env=*', 'env=prod', 'env=*&prefix=pay', 'prefix=pay-api', 'prefix=s'].flatMap(
      (query) => [1, 2, 4].map((limit) => `/services?${query}&limit=${limit}`),
    ),
    '/instances?q=10.0',
    '/prometheus/targets?env=*',
    ...NAMES.flatMap((name) => [
      `/services/${name}`,
      `/services/${name}?wait=0s`,
      `/services/${name}/timeline`,
      `/services/${name}/instances/other`,
      ...['', `&id=${ID}`, '&id=other', '&id=othre'].map((id) => `/explain?service=${name}${id}`),
    ]),
  ].map((path) => [`GET /registry/v1${path}`] as const),
  ['GET /discovery/fetch/all'],
  ['GET /discovery/fetchs?env=default&status=3&appid=pay-api,pay-db'],
  ['GET /app/names.json'],
  ['GET /app/briefinfos.json'],
  ['POST /api/fetchall', {}],
  ...NAMES.flatMap((appid) => [
    [`GET /discovery/fetch?env=default&status=3&appid=${appid}`] as const,
    [`GET /app/${appid}/machines.json`] as const,
    ['POST /api/fetch', { env: 'default', appid }] as const,
  ]),
]

/** Revisions count the changes of the whole node. */
function withoutRevisions(text: string): string {
  return text.replaceAll(/"revision":\d+|"token":"[^"]*"|^id: .*$/gm, '')
}

async function untilSent(t: AppHarness, stream: WatchReader, text: string): Promise<string> {
  await t.clock.advance(100)
  await soon(`the stream has ${text}`, () => stream.text().includes(text))
  return withoutRevisions(stream.text())
}

async function seenWith(hidden: readonly (readonly [Place, string])[]): Promise<string[]> {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  const { port } = await t.listen()
  const hide = (suffix: string) => {
    for (const [[env, service], id] of hidden) t.register({ env, service, id: id + suffix })
  }
  hide('')
  // Versions count the writes of one millisecond.
  await t.clock.advance(1)
  for (const [env, service] of SHOWN) t.register({ env, service, id: ID })
  const seen: string[] = []
  for (const [line, body] of READS) {
    // Fills the caches with the answers for another caller.
    await t.ask(line, { body, ...as('shop') })
    const { status, text } = await t.ask(line, { body, ...as('pay') })
    seen.push(`${line} ${status} ${withoutRevisions(text)}`)
  }
  await using _other = await openEvents(port, '/overview', as('shop').headers)
  await using overview = await openEvents(port, '/overview', as('pay').headers)
  await using watch = await openWatch(port, 'service=pay-api&service=pay-db', as('pay').headers)
  hide('1')
  if (hidden.length > 0) await t.catalog.catalog.kv.put('hidden', Buffer.from('v'))
  await t.clock.advance(100)
  t.register({ service: 'pay-api', id: 'last' })
  return [...seen, await untilSent(t, overview, 'last'), await untilSent(t, watch, 'last')]
}

test('services that a principal may not read change none of its answers', async () => {
  const alone = await seenWith([])
  expect(alone.filter((answer) => / (400|500) /.test(answer))).toEqual([])
  expect(alone.join()).toContain('{"env":"test","zone":"z1"')
  const instance = fc.tuple(fc.constantFrom(...HIDDEN), fc.constantFrom(ID, 'other'))
  const everywhere = HIDDEN.toReversed().flatMap((place) => [ID, 'other'].map((id) => [place, id]))
  await fc.assert(
    fc.asyncProperty(fc.array(instance, { minLength: 1 }), async (hidden) => {
      expect(await seenWith(hidden)).toEqual(alone)
    }),
    { numRuns: rounds(1, 3), examples: [[everywhere as [Place, string][]]], endOnFailure: true },
  )
})

test('cached answers, 304 and long polls need the right of their own caller', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  t.register({ service: 'pay-api' })
  const { headers } = await t.api('GET /services/pay-api', as('pay'))
  const seen = { 'if-none-match': headers['etag'] ?? '' }
  const poll = 'env=default&hostname=h&status=1&appid=pay-api&latest_timestamp=0'
  for (const [line, more, status] of [
    ['GET /registry/v1/services/pay-api', {}, 200],
    ['GET /registry/v1/services/pay-api', seen, 304],
    ['GET /registry/v1/services/pay-api?wait=1s', {}, 200],
    ...['fetch', 'fetchs', 'poll', 'polls'].map(
      (call) => [`GET /discovery/${call}?${poll}`, {}, 200] as const,
    ),
  ] as const) {
    const statusFor = async (name: string) =>
      (await t.ask(line, { headers: { ...as(name).headers, ...more } })).status
    expect([line, await statusFor('pay'), await statusFor('shop')]).toEqual([line, status, 403])
  }
})

test('a watch is refused before its stream, also if equal rights share its topics', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  const { port } = await t.listen()
  await using first = await openWatch(port, 'service=pay-api', as('pay').headers)
  const { id = '' } = await first.next()
  t.readiness.block('test', 'on purpose')
  const browser = { accept: 'text/event-stream', 'sec-fetch-site': 'same-origin' }
  await using early = await openWatch(port, 'service=shop', { ...as('twin').headers, ...browser })
  expect(early.status).toBe(403)
  t.readiness.allow('test')
  for (const query of [
    'service=pay-api&service=shop',
    `service=shop&after=${id}`,
    'service=pay-api&env=prod',
    'service=pay-api&kv=a',
    'kv=a&from=1',
    'ns=pool&from=1',
  ]) {
    const { status, body } = await t.api(`GET /watch?${query}`, as('twin'))
    expect([query, status, body['details']]).toMatchObject([query, 403, { principal: 'twin' }])
  }
  expect(t.waiters.count).toBe(1)
})

test('a request with several services is allowed whole or refused whole', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  const instances = ['pay-api', 'shop'].map((service) => ({ service, id: 'a' }))
  const registrations = instances.map((one) => ({ ...one, addresses: ['http://a:80'] }))
  for (const [line, body] of [
    ['PUT /instances', { instances: registrations }],
    ['POST /heartbeats', { instances }],
  ] as const) {
    const answer = await t.api(line, { body, ...as('pay') })
    expect([answer.status, answer.body['details']]).toMatchObject([403, { name: 'shop' }])
  }
  expect(t.plane.stats().records).toBe(0)
})

test('a principal that may read a service learns the addresses of the nodes', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  const app = 'env=prod&appid=infra.discovery&status=1&hostname=h&latest_timestamp=0'
  for (const [line, body] of [
    ['GET /discovery/nodes'],
    [`GET /discovery/fetch?${app}`],
    [`GET /discovery/polls?${app}`],
    ['POST /api/nodes', { env: 'prod' }],
    ['POST /api/fetch', { env: 'prod', appid: 'Kavin.discovery' }],
    ['GET /registry/v1/services/infra.discovery'],
  ] as const) {
    expect((await t.ask(line, { body, ...as('shop') })).text).toContain('10.0.0.9:7070')
    expect((await t.ask(line, { body, ...as('keys') })).status).toBe(403)
  }
})

test('each protocol answers a refusal in its own format, with an HTTP status', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  for (const [call, status, principal] of [
    [as('shop'), 403, 'shop'],
    [{}, 401, 'anonymous'],
  ] as const) {
    const message = expect.stringContaining(`"${principal}" may not read the service "web"`)
    for (const [line, body, expected] of [
      ['GET /discovery/fetch?env=a&appid=web&status=1', undefined, { code: -status, message }],
      ['POST /api/fetch', { env: 'a', appid: 'web' }, { code: status, message }],
      ['GET /app/web/machines.json', undefined, { success: false, msg: message }],
    ] as const) {
      const answer = await t.ask(line, { body, ...call })
      expect([answer.status, answer.body]).toMatchObject([status, expected])
    }
  }
})

test('the overview counts keys only for a principal that may read them all', async () => {
  await using t = await setUpApp({ fronts: ['bilibili', 'article', 'sentinel'], access })
  const { port } = await t.listen()
  t.register()
  await t.catalog.catalog.kv.put('a', Buffer.from('v'))
  await t.catalog.catalog.leases.grant({ ttlMs: 5_000 })
  await using keys = await openEvents(port, '/overview', as('keys').headers)
  expect((await keys.next()).data).toMatchObject({ members: 3, alive: 2, keys: 1, leases: 0 })
  expect((await keys.next()).data).toEqual({ services: [], more: false })
  await using pay = await openEvents(port, '/overview', as('pay').headers)
  expect((await pay.next()).data).toMatchObject({ keys: 0, leases: 0 })
})
