import { Pool, type Dispatcher } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { setUpApp, type AppHarness, type AppSetUp } from '../../testing/index.ts'
import { A, BEARER, PAGE, TOKEN } from './testing/requests.ts'

/** Paths that no route answers: reserved for files, unknown, and not encoded correctly. */
const NOWHERE = ['GET /', 'GET /ui/app.js', 'POST /nothing/here', 'GET /key/%zz']
const FILES = /^(GET|HEAD) \/($|ui\b|registry\/v1\/sign-in$)/
const HEALTH = /^(\w+ \/(healthz|readyz|nacos\/.*\/(liveness|readiness))|OPTIONS \/)$/
const EUREKA = / \/eureka\//
const CONSUL = / \/v1\//
const NACOS = / \/nacos\//
const PROBES = /^GET \/v1\/(status\/leader|catalog\/services)$/

/** Requests of a page of another site, and of a page with DNS rebinding. */
const FOREIGN_PAGES = {
  'a page of another site': { origin: 'http://evil.example', 'sec-fetch-site': 'cross-site' },
  'an image of another site': { 'sec-fetch-site': 'cross-site' },
  'a frame of another site': {
    'sec-fetch-site': 'cross-site',
    'sec-fetch-mode': 'navigate',
    'sec-fetch-dest': 'iframe',
  },
  'a page that reaches the node under its own hostname': {
    host: 'evil.example:7070',
    origin: 'http://evil.example:7070',
  },
  'a page with the origin of the node under its own hostname': {
    host: 'evil.example:7070',
    'sec-fetch-site': 'same-origin',
  },
}

/** An admitted stream never ends, unless it is refused for its query. */
const ending = (line: string) => line.replace(/overview$/, 'overview?unknown')

function stateOf({ plane, catalog }: AppHarness): string {
  return JSON.stringify([plane.stats(), plane.core.writes, catalog.catalog.status()])
}

/** Starts a node with the data that the routes request, so that the fast path could answer some. */
async function setUpWire(setUp: AppSetUp) {
  const t = await setUpApp({ fronts: 'all', ...setUp })
  t.register({ service: 'x', id: 'x' })
  await t.catalog.catalog.kv.put('x', Buffer.from('1'))
  const pool = new Pool((await t.listen()).url, { connections: 8 })
  onTestFinished(() => pool.destroy())
  const send = (lines: readonly string[], headers: Readonly<Record<string, string>> = {}) =>
    Promise.all(
      lines.map(async (line) => {
        const [method, path = ''] = ending(line).split(' ') as [Dispatcher.HttpMethod, string?]
        const answer = await pool.request({ method, path, headers })
        const { statusCode: status, body } = answer
        return { line, status, headers: answer.headers, text: await body.text() }
      }),
    )
  return Object.assign(t, { send })
}

test('requires the token on every route of every protocol', async () => {
  await using t = await setUpWire({ token: TOKEN })
  for (const start of [
    '/registry/v1',
    '/discovery',
    '/api',
    '/api/v1',
    '/key',
    '/lease',
    '/docs',
  ]) {
    expect(t.routes.some((line) => line.includes(` ${start}/`))).toBe(true)
  }
  const before = stateOf(t)
  const lines = t.routes.filter((line) => !HEALTH.test(line) && !FILES.test(line))
  for (const { line, status, headers } of await t.send(lines)) {
    const without401 = [PROBES.test(line) ? 200 : 403, undefined]
    expect([line, status, headers['www-authenticate']]).toEqual([
      line,
      ...(CONSUL.test(line) || NACOS.test(line)
        ? without401
        : [401, `${EUREKA.test(line) ? 'Basic' : 'Bearer'} realm="rollcall"`]),
    ])
  }
  expect(stateOf(t)).toBe(before)
})

for (const [page, headers] of Object.entries(FOREIGN_PAGES)) {
  test(`${page} is rejected on every route of every protocol, with any token`, async () => {
    await using t = await setUpWire({ token: TOKEN, origins: [PAGE] })
    const before = stateOf(t)
    for (const answer of await t.send([...t.routes, ...NOWHERE], { ...headers, ...BEARER })) {
      const { line, status, text } = answer
      expect([line, status]).toEqual([line, 403])
      expect(answer.headers['access-control-allow-origin']).toBeUndefined()
      const words = CONSUL.test(line) ? 'Permission denied' : '"code":"forbidden"'
      if (line.startsWith('HEAD ')) continue
      expect(text).toMatch(EUREKA.test(line) || NACOS.test(line) ? /page|host/i : words)
    }
    expect(stateOf(t)).toBe(before)
  })
}

test('accepts links from other sites to reads, and rejects their forms', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const headers = {
    'sec-fetch-site': 'cross-site',
    'sec-fetch-mode': 'navigate',
    'sec-fetch-dest': 'document',
  }
  for (const line of t.routes) {
    const isLink = line.startsWith('GET ')
    const { status } = await t.ask(ending(line), { headers })
    expect([line, status === 403]).toEqual([line, !isLink])
  }
})

test('accepts requests of the pages of the node itself on every route', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const headers = { host: 'n1.test:9000', origin: 'http://n1.test:9000' }
  for (const line of t.routes) {
    const answer = await t.ask(ending(line), { headers })
    expect(`${line} ${answer.text}`).not.toContain('--origins')
  }
  expect((await t.ask(`PUT ${A}`, { headers, body: { addresses: [] } })).status).toBe(201)
})
