import type { Socket } from 'node:net'
import { gzipSync } from 'node:zlib'
import { request } from 'undici'
import { describe, expect, test } from 'vitest'
import { dial, setUpApp, soon, type AppHarness, type AppSetUp } from '../testing/index.ts'

const API = '/registry/v1'
const BASE = `${API}/kv`
const BYTES = 'application/octet-stream'
const VARYING = ['date', 'connection', 'keep-alive']

interface Sent {
  readonly method: 'GET' | 'PUT' | 'POST'
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Buffer
}

/** A node with a real socket that counts the requests that the fast path leaves to the server. */
async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp({ fronts: 'all', ...options })
  const { url, port } = await t.listen()
  let left = 0
  const sockets: Socket[] = []
  t.app.server.prependListener('connection', (socket: Socket) => sockets.push(socket))
  t.app.server.prependListener('request', () => {
    left += 1
  })
  const send = async ({ method, path, headers = {}, body }: Sent) => {
    const answer = await request(`${url}${path}`, { method, headers, body: body ?? null })
    return {
      status: answer.statusCode,
      headers: pick(answer.headers),
      text: Buffer.from(await answer.body.arrayBuffer()).toString('latin1'),
    }
  }
  return {
    ...t,
    port,
    send,
    left: () => left,
    /** Bytes that the node has received over the first connection. */
    got: () => sockets[0]?.bytesRead ?? 0,
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

/** Sends the same request to another node, without the fast path. */
async function route(t: AppHarness, { method, path, headers = {}, body }: Sent) {
  const payload = body === undefined ? {} : { payload: body }
  const answer = await t.app.inject({ method, url: path, headers, ...payload })
  return {
    status: answer.statusCode,
    headers: pick(answer.headers),
    text: answer.rawPayload.toString('latin1'),
  }
}

function pick(headers: Readonly<Record<string, unknown>>) {
  const entries = Object.entries(headers).filter(([name]) => !VARYING.includes(name))
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]))
}

const put = (key: string, body: string, headers: Record<string, string> = {}): Sent => ({
  method: 'PUT',
  path: `${BASE}/${key}`,
  headers: { 'content-type': BYTES, ...headers },
  body,
})
const get = (key: string, headers: Record<string, string> = {}): Sent => ({
  method: 'GET',
  path: `${BASE}/${key}`,
  headers,
})

const read = (path: string, headers: Record<string, string> = {}): Sent => ({
  method: 'GET',
  path: `${API}/services/${path}`,
  headers,
})
const post = (path: string, body = '', headers: Record<string, string> = {}): Sent => ({
  method: 'POST',
  path: API + path,
  headers: { ...(body !== '' && { 'content-type': 'application/json' }), ...headers },
  body,
})
const register = (path: string, body: string, headers: Record<string, string> = {}): Sent => ({
  ...post(`/services/${path}`, body, headers),
  method: 'PUT',
})
const FACTS = JSON.stringify({ addresses: ['http://a:80'], metadata: { note: 'ä'.repeat(1_200) } })
const RENEW = '/services/web/instances/w-1/heartbeat'
const GZIP = { 'accept-encoding': 'gzip' }
const PROXY = { 'x-forwarded-for': '10.0.0.1', traceparent: '00-1-2-01', via: '1.1 nginx' }

/** In this order, on one node. */
const SERVED: readonly Sent[] = [
  register('web/instances/w-1', FACTS),
  register('web/instances/w-1?env=default', FACTS, { ...GZIP, ...PROXY }),
  register('a%2Fb/instances/w-1', FACTS),
  ...['web', 'a%2Fb', 'web?env=default&status=up', 'web?metadata.a+b=%C3%A4'].map((to) => read(to)),
  ...['*/*', 'application/json, text/plain, */*', 'text/html, *; q=.2, */*; q=.2'].map((accept) =>
    read('web', { accept }),
  ),
  ...[GZIP, PROXY, { 'accept-encoding': 'gzip;q=0' }, { 'if-none-match': '*' }].map((headers) =>
    read('web', headers),
  ),
  post(RENEW),
  post(RENEW, '', { 'content-type': 'application/json' }),
  post(RENEW, '', { accept: 'application/problem+json' }),
  post('/services/a%2Fb/instances/w-1/heartbeat?env=default'),
  post(
    '/heartbeats?homes=1',
    '{"instances":[{"service":"web","id":"w-1"},{"service":"a","id":"b"}]}',
  ),
  post('/leases/keepalive', '{"ids":[7]}'),
  ...[
    'a',
    'shop/b.1:x-y_z',
    'shop%2Fb%2F',
    '%2Fa%2F%2Fb',
    'a%3Ab',
    'a%2fb',
    'a%2525',
    'new?ifRevision=0',
  ].map((key) => put(key, 'new')),
  put('a', ''),
  put('a', 'new', { 'content-type': 'text/plain;charset=UTF-8' }),
  put('a', 'new', { 'content-type': 'image/png', 'if-match': '*' }),
  put('a', 'new', { 'idempotency-key': 'k' }),
  ...[
    'a',
    'binary',
    'shop%2Fb%2F',
    'leased',
    'a?consistency=linearizable',
    'leased?consistency=linearizable',
  ].map((key) => get(key)),
  get('a', { 'idempotency-key': 'k', 'x-rollcall-min-revision': '1' }),
  get('binary', { 'if-none-match': '"1"' }),
  get('binary', { accept: 'application/octet-stream, application/problem+json' }),
  get('large', GZIP),
]
const LEFT: readonly Sent[] = [
  ...[
    'web?bogus=1',
    'web?env=a&env=a',
    'web?env=%',
    'web/',
    'a..b',
    '%',
    'nothing',
    'x'.repeat(129),
  ].map((to) => read(to)),
  ...['text/html', '*/*, application/json;q=0'].map((accept) => read('web', { accept })),
  read('web', { origin: 'https://other.example' }),
  post(`${RENEW}?session=x`),
  post('/services/web/instances/w-2/heartbeat'),
  post('/services/web'),
  post('/leases/7/keepalive'),
  ...['', '{', '{}', '{"addresses":["http://a:80"],"metadata":{"__pr\\u006fto__":"a"}}'].map(
    (body) => register('web/instances/w-1', body),
  ),
  register('web/instances/w-1', FACTS, { 'if-none-match': '*' }),
  register('web/instances/w-1', FACTS, { 'content-type': 'text/plain' }),
  ...['a?ifRevision=7', 'a?lease=7', 'a?consistency=linearizable', 'x'.repeat(1_901)].map((key) =>
    put(key, 'other'),
  ),
  put('a', 'other', { 'idempotency-key': 'k k' }),
  put('a', 'other', { accept: 'text/html' }),
  ...[
    'missing',
    'missing?consistency=linearizable',
    '?consistency=linearizable',
    'a?wait=0s&consistency=linearizable',
    'a?consistency=strong',
  ].map((key) => get(key)),
  get('a', { accept: 'text/html' }),
]

describe('the fast path gives the same answer as the routes', () => {
  test('for each kind of request, and takes the ordinary ones', async () => {
    await using t = await setUp()
    await using other = await setUpApp({ fronts: 'all' })
    for (const { catalog } of [t.catalog, other.catalog]) {
      await catalog.kv.put('binary', Buffer.from([0, 1, 255, 13, 10]))
      await catalog.kv.put('large', Buffer.alloc(5_000, 'x'))
      const { id } = await catalog.leases.grant({ ttlMs: 60_000 })
      await catalog.kv.put('leased', Buffer.from('v'), { lease: id })
    }
    const valueOf = (harness: AppHarness) => String(harness.catalog.catalog.kv.get('a')?.value)
    for (const sent of [...SERVED, ...LEFT]) {
      const before = t.left()
      const [fast, slow] = [await t.send(sent), await route(other, sent)]
      const lease = 'x-rollcall-lease'
      // Random on each node.
      if (lease in fast.headers) fast.headers[lease] = slow.headers[lease] ?? 'none'
      expect({ sent, ...fast, isFast: t.left() === before, value: valueOf(t) }).toEqual({
        sent,
        ...slow,
        isFast: SERVED.includes(sent),
        value: valueOf(other),
      })
    }
  })

  test('for the keep-alive of a lease', async () => {
    await using t = await setUp()
    const { id } = await t.catalog.catalog.leases.grant({ ttlMs: 60_000 })
    const sent = post(`/leases/${id}/keepalive`)
    const fast = await t.send(sent)
    expect([fast.status, t.left()]).toEqual([200, 0])
    expect(fast).toEqual(await route(t, sent))
  })

  test('after a renewal, after a change, and while the node is not ready', async () => {
    await using t = await setUp()
    await t.send(register('web/instances/w-1', FACTS))
    t.run(80_000)
    await t.send(post(RENEW))
    t.run(80_000)
    expect((await t.send(read('web'))).text).toContain('"w-1"')
    await t.send(register('web/instances/w-9', FACTS))
    const changed = await t.send(read('web'))
    expect(changed.text).toContain('"w-9"')
    expect(changed).toEqual(await route(t, read('web')))
    t.readiness.block('test', 'on purpose')
    const refused = await t.send(read('web'))
    expect(refused.status).toBe(503)
    expect(refused).toEqual(await route(t, read('web')))
  })

  test('a retried put has no effect, with or without the fast path', async () => {
    await using t = await setUp()
    const once = put('a', 'v', { 'idempotency-key': 'k' })
    const first = await t.send(once)
    expect(first.status).toBe(200)
    expect(await t.send(once)).toEqual(first)
    expect(t.left()).toBe(0)
    expect((await route(t, once)).text).toBe(first.text)
    const other = put('a', 'w', { 'idempotency-key': 'k' })
    const conflict = await t.send(other)
    expect(conflict.status).toBe(409)
    expect(conflict).toEqual(await route(t, other))
    const { modRevision } = t.catalog.catalog.kv.get('a') ?? {}
    expect(JSON.parse(first.text)).toMatchObject({ modRevision })
  })

  test('for an error of the engine', async () => {
    await using t = await setUp()
    await using other = await setUpApp({ fronts: 'all' })
    for (const { engine } of [t.catalog, other.catalog]) engine.loseAnswers(1)
    const fast = await t.send(put('a', 'v'))
    expect(fast).toEqual(await route(other, put('a', 'v')))
    // The put has run once, although the framework has sent its error.
    expect([fast.status, t.catalog.catalog.status().revision]).toEqual([
      504,
      other.catalog.catalog.status().revision,
    ])
    for (const { engine } of [t.catalog, other.catalog]) engine.cutOff()
    const refused = await t.send(put('a', 'v'))
    expect(refused.status).toBe(503)
    expect(refused).toEqual(await route(other, put('a', 'v')))
    const latest = get('a?consistency=linearizable')
    const unread = await t.send(latest)
    expect(unread.status).toBe(503)
    expect(unread).toEqual(await route(other, latest))
  })

  test('for a read of a stale view', async () => {
    await using t = await setUp()
    await t.send(put('a', 'v'))
    t.catalog.engine.cutOff()
    await soon('the view is stale', () => t.catalog.catalog.readNow()?.staleMs !== undefined)
    const stale = await t.send(get('a'))
    expect(stale.headers).toHaveProperty('x-rollcall-stale')
    expect(stale).toEqual(await route(t, get('a')))
  })

  test('rejects a value that exceeds the body limit', async () => {
    await using t = await setUp({ limits: { catalogBodyMaxBytes: 1_024 } })
    expect((await t.send(put('a', 'x'.repeat(1_025)))).status).toBe(413)
    expect((await t.send(put('a', 'x'.repeat(1_024)))).status).toBe(200)
  })

  test('requires the token, and counts the answers', async () => {
    await using t = await setUp({ token: 'secret' })
    const authorization = 'Bearer secret'
    expect((await t.send(put('a', 'v'))).status).toBe(401)
    expect(t.catalog.catalog.kv.get('a')).toBeUndefined()
    expect((await t.send(put('a', 'v', { authorization }))).status).toBe(200)
    expect((await t.send(get('a'))).status).toBe(401)
    expect((await t.send(get('a', { authorization }))).text).toBe('v')
    const text = await t.metrics.text()
    for (const method of ['GET', 'PUT']) {
      expect(text).toContain(`{method="${method}",route="${BASE}/*",status="200"} 1`)
    }
  })
})

test('reads bodies in gzip within the limits', async () => {
  await using t = await setUp({ limits: { catalogBodyMaxBytes: 1_024 } })
  const send = (sent: Sent, body = gzipSync(sent.body ?? '')) =>
    t.send({ ...sent, body, headers: { ...sent.headers, 'content-encoding': 'gzip' } })
  expect((await send(register('web/instances/w-1', FACTS))).status).toBe(201)
  expect((await send(put('a', 'x'.repeat(1_024)))).status).toBe(200)
  expect((await send(put('a', 'y'.repeat(1_025)))).status).toBe(413)
  expect((await send(put('a', ''), Buffer.alloc(1_025))).status).toBe(413)
  expect((await send(put('a', ''), gzipSync('cut off').subarray(0, -4))).status).toBe(400)
  expect((await t.send(get('a'))).text).toBe('x'.repeat(1_024))
})

describe('a connection', () => {
  const raw = (method: string, key: string, body = '') =>
    `${method} ${BASE}/${key} HTTP/1.1\r\nHost: x\r\nContent-Type: ${BYTES}\r\nContent-Length: ${body.length}\r\n\r\n${body}`
  const bodiesIn = (text: string) =>
    text
      .split('HTTP/1.1 200 OK')
      .slice(1)
      .map((one) => one.slice(one.indexOf('\r\n\r\n') + 4))

  test('gets its answers in the order of its requests', async () => {
    await using t = await setUp()
    await using wire = await dial(t.port)
    t.catalog.engine.pauseWatches()
    wire.send(raw('PUT', 'a', 'one'))
    await soon('the put is under way', () => t.catalog.catalog.status().revision === 1)
    wire.send(raw('GET', 'a'))
    const sent = raw('PUT', 'a', 'one').length + raw('GET', 'a').length
    await soon('the node has both', () => t.got() === sent)
    t.catalog.engine.resumeWatches()
    await soon('both are answered', () => bodiesIn(wire.text()).length === 2)
    const [written, value] = bodiesIn(wire.text())
    expect([JSON.parse(written ?? ''), value]).toEqual([
      { key: 'a', modRevision: 1, createRevision: 1, created: true },
      'one',
    ])
    expect(t.left()).toBe(0)
  })

  test('gets a write that the view has not received yet from a linearizable read', async () => {
    await using t = await setUp()
    await using wire = await dial(t.port)
    t.catalog.engine.pauseWatches()
    const written = t.catalog.catalog.kv.put('a', Buffer.from('one'))
    await soon('the put is committed', () => t.catalog.catalog.status().revision === 1)
    const latest = raw('GET', 'a?consistency=linearizable')
    wire.send(latest)
    await soon('the node has the read', () => t.got() === latest.length)
    t.catalog.engine.resumeWatches()
    await soon('it is answered', () => bodiesIn(wire.text()).length === 1)
    expect(bodiesIn(wire.text())).toEqual(['one'])
    expect(t.left()).toBe(0)
    await written
  })

  test('may send a value in pieces', async () => {
    await using t = await setUp()
    await using wire = await dial(t.port)
    const whole = raw('PUT', 'a', 'value')
    wire.send(whole.slice(0, -2))
    await soon('the node has it', () => t.got() === whole.length - 2)
    wire.send(whole.slice(-2))
    await soon('it is answered', () => bodiesIn(wire.text()).length === 1)
    const found = t.catalog.catalog.kv.get('a')
    expect(Buffer.from(found?.value ?? []).toString()).toBe('value')
    expect(t.left()).toBe(0)
  })

  test('leaves a slow body to the parser, which has the time limits', async () => {
    await using t = await setUp()
    await using wire = await dial(t.port)
    const whole = raw('PUT', 'a', 'value')
    wire.send(whole.slice(0, -2))
    await soon('the node has it', () => t.got() === whole.length - 2)
    await t.clock.advance(1_000)
    expect(t.left()).toBe(1)
    wire.send(whole.slice(-2))
    await soon('it is answered', () => bodiesIn(wire.text()).length === 1)
  })

  test('returns to the fast path after each rare request, and checks each token', async () => {
    await using t = await setUp({ token: 'secret' })
    await using wire = await dial(t.port)
    const ask = async (text: string, token = 'secret') => {
      const before = wire.text().length
      wire.send(text.replace('Host', `Authorization: Bearer ${token}\r\nHost`))
      await soon('it is answered', () => wire.text().length > before)
      return wire.text().slice(before + 9, before + 12)
    }
    const rare = [
      'GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n',
      'GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n',
      `PUT ${BASE}/a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nv\r\n0\r\n\r\n`,
      raw('PUT', 'a?ifRevision=0', 'v'),
    ]
    for (const text of rare) {
      await ask(text)
      expect(await ask(raw('PUT', 'a', 'v'))).toBe('200')
    }
    expect(t.left()).toBe(rare.length)
    // After an unusual head with a body, the parser also gets the next request.
    await ask(raw('PUT', 'a', 'v').replace('Host', 'X-Name: ä\r\nHost'))
    for (const value of ['1', '2', '3']) expect(await ask(raw('PUT', 'a', value))).toBe('200')
    expect(t.left()).toBe(rare.length + 2)
    expect(await ask(raw('GET', 'a'), 'secreT')).toBe('401')
  })

  test.each(['HTTP/1.0', 'HTTP/1.1\r\nHost: x\r\nConnection: close'])(
    'closes after the answer to %j',
    async (version) => {
      await using t = await setUp()
      await using wire = await dial(t.port)
      wire.send(`PUT ${BASE}/a ${version}\r\nContent-Length: 1\r\n\r\nv`)
      await wire.ended
      expect(wire.text()).toMatch(/^HTTP\/1.1 200 [^]*Connection: close/)
      expect(t.left()).toBe(0)
    },
  )

  test('gets 400 for two hosts, and the readiness for OPTIONS / without a token', async () => {
    await using t = await setUp({ token: 'secret' })
    const statusOf = async (text: string) => {
      await using wire = await dial(t.port)
      wire.send(text)
      await wire.ended
      return wire.text().slice(9, 12)
    }
    expect(await statusOf('GET /healthz HTTP/1.1\r\nHost: x\r\nhost: x\r\n\r\n')).toBe('400')
    expect(await statusOf('GET /healthz HTTP/1.1\r\n\r\n')).toBe('400')
    expect(await statusOf('OPTIONS / HTTP/1.0\r\n\r\n')).toBe('200')
    t.readiness.block('test', 'on purpose')
    expect(await statusOf('OPTIONS / HTTP/1.0\r\n\r\n')).toBe('503')
  })

  test.each(['', 'GET /none HTTP/1.1\r\nHost: x\r\n\r\n'])(
    'gets the answer to a put when the server closes it after %j',
    async (first) => {
      await using t = await setUp()
      await using wire = await dial(t.port)
      wire.send(first)
      await soon('it is answered', () => first === '' || wire.text() !== '')
      t.catalog.engine.pauseWatches()
      wire.send(raw('PUT', 'a', 'one'))
      await soon('the put is under way', () => t.catalog.catalog.status().revision === 1)
      const closed = t.app.close()
      await soon('it closes', () => !t.app.server.listening)
      expect(bodiesIn(wire.text())).toEqual([])
      t.catalog.engine.resumeWatches()
      await wire.ended
      expect(bodiesIn(wire.text())).toHaveLength(1)
      await closed
    },
  )

  test('may close during a put without effect on others', async () => {
    await using t = await setUp()
    t.catalog.engine.pauseWatches()
    const wire = await dial(t.port)
    wire.send(raw('PUT', 'a', 'one'))
    await soon('the put is under way', () => t.catalog.catalog.status().revision === 1)
    await wire[Symbol.asyncDispose]()
    t.catalog.engine.resumeWatches()
    expect((await t.send(get('a'))).status).toBe(200)
  })
})
