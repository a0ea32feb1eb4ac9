import { Pool, type Dispatcher } from 'undici'
import { silentLog, type LogFields } from '@rollcall/runtime'
import { describe, expect, onTestFinished, test } from 'vitest'
import { dial, openWatch, setUpApp, type AppHarness, type AppSetUp } from '../../testing/index.ts'
import { A, BEARER, PAGE, TOKEN } from './testing/requests.ts'

function collectWarnings() {
  const warnings: LogFields[] = []
  return { warnings, log: { ...silentLog, warn: (fields: LogFields) => warnings.push(fields) } }
}

describe('a configured origin', () => {
  const headers = { origin: PAGE, 'sec-fetch-site': 'cross-site' }

  test('gets a positive preflight without a token', async () => {
    await using t = await setUpApp({ fronts: 'all', token: TOKEN, origins: [PAGE] })
    const question = {
      ...headers,
      'access-control-request-method': 'PUT',
      'access-control-request-headers': 'authorization,if-match,x-rollcall-client',
    }
    const paths = new Set(t.routes.map((line) => line.split(' ')[1]))
    for (const path of [...paths, '/nothing/here', '/key/%zz']) {
      const answer = await t.ask(`OPTIONS ${path}`, { headers: question })
      expect([path, answer.status, answer.headers]).toMatchObject([
        path,
        204,
        {
          'access-control-allow-origin': PAGE,
          'access-control-allow-methods': expect.stringContaining('PATCH'),
          'access-control-allow-headers': 'authorization,if-match,x-rollcall-client',
          vary: 'origin',
        },
      ])
    }
    const stranger = await t.ask(`OPTIONS ${A}`, {
      headers: { ...question, origin: 'http://evil.example' },
    })
    expect(stranger.status).toBe(403)
  })

  test('can read answers, errors, cached bodies and watches, with their headers', async () => {
    await using t = await setUpApp({ fronts: 'all', token: TOKEN, origins: [PAGE] })
    t.register()
    const ask = async (line: string, more = {}) => {
      const answer = await t.ask(line, { headers: { ...headers, ...more } })
      expect([line, answer.headers['access-control-allow-origin']]).toEqual([line, PAGE])
      expect(answer.headers['vary']).toMatch(/\borigin\b/)
      expect(answer.headers['access-control-expose-headers']).toBe('*')
      return answer.status
    }
    expect(await ask(`GET ${A}`)).toBe(401)
    expect(await ask(`GET ${A}`, BEARER)).toBe(200)
    expect(await ask('GET /registry/v1/services/web', BEARER)).toBe(200)
    expect(await ask('GET /openapi.json', { ...BEARER, 'accept-encoding': 'gzip' })).toBe(200)
    expect(await ask('GET /nothing/here', BEARER)).toBe(404)
    expect(await ask('GET /key/%zz')).toBe(401)
    expect(await ask('GET /key/%zz', BEARER)).toBe(400)
    const { port } = await t.listen()
    await using watch = await openWatch(port, 'service=web', { ...headers, ...BEARER })
    expect([watch.status, watch.headers['access-control-allow-origin']]).toEqual([200, PAGE])
  })
})

test('no spelling of a path bypasses the token through the public files', async () => {
  await using t = await setUpApp({ fronts: 'all', token: TOKEN })
  const { port } = await t.listen()
  const before = ['/', '/ui/', '/ui/..', '/ui/../', '/ui/%2e%2e/', '/ui/..%2f', '/%75i/../', '//']
  const between = ['', '?', '#', ';', '%3f', '%23', '\\', '%00', 'http://localhost/']
  const targets = ['metrics', '/metrics', 'registry/v1/services', '/key/a', '/../../metrics']
  const paths = before.flatMap((a) => between.flatMap((b) => targets.map((c) => a + b + c)))
  for (const path of [...paths, 'http://localhost/metrics', 'http://x/ui/../metrics', '*']) {
    const wire = await dial(port)
    wire.send(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`)
    await wire.ended
    expect([path, wire.text()]).toEqual([path, expect.stringMatching(/^HTTP\/1\.1 40[014] /)])
  }
})

test('logs rejected tokens and pages with the sender, never with the token', async () => {
  const { warnings, log } = collectWarnings()
  await using t = await setUpApp({ fronts: 'all', token: TOKEN, log })
  t.register()
  const { url } = await t.listen()
  // The fast path leaves these to the routes.
  for (let request = 0; request < 5; request += 1) {
    const headers = { authorization: 'Bearer wrong-horse', 'user-agent': 'agent/1' }
    const answer = await fetch(`${url}/registry/v1/services/web`, { headers })
    expect([answer.status, await answer.text()]).toEqual([401, expect.any(String)])
  }
  await t.ask('GET /metrics', { headers: { origin: 'http://evil.example' } })
  expect(warnings).toEqual([
    {
      code: 'unauthenticated',
      from: '127.0.0.1',
      client: 'agent/1',
      reason: expect.stringContaining('"Authorization"'),
    },
    expect.objectContaining({ reason: expect.stringContaining('http://evil.example') }),
  ])
  expect(JSON.stringify(warnings)).not.toContain('horse')
})

/** Paths that no route answers: reserved for files, unknown, and not encoded correctly. */
const NOWHERE = ['GET /', 'GET /ui/app.js', 'POST /nothing/here', 'GET /key/%zz']
const FILES = /^(GET|HEAD) \/($|ui\b|registry\/v1\/sign-in$|nacos(\/|\/index\.html)?$)/
const HEALTH =
  /^(\w+ \/(healthz|readyz|nacos\/(actuator\/health|.*\/(liveness|readiness)))|OPTIONS \/)$/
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
