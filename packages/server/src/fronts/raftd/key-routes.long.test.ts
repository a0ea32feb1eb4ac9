import { describe, expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'

/** The start of an image, which is not valid text. */
const PNG = Buffer.from('89504e470d0a1a0a0000000d49484452ff00fe', 'hex')

test('stores the bytes of curl -T, which sends no content type', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  const put = await t.app.inject({ method: 'PUT', url: '/key/test', payload: PNG })
  expect([put.statusCode, put.payload]).toEqual([200, ''])
  expect((await t.ask('GET /key/test')).bytes).toEqual(PNG)
})

test.each<[string, Record<string, string>]>([
  ['curl --data-binary', { 'content-type': 'application/x-www-form-urlencoded' }],
  ['a browser', { 'content-type': 'image/png' }],
  ['a client with a wrong content type', { 'content-type': 'application/json' }],
])('stores the bytes of %s', async (_who, headers) => {
  await using t = await setUpApp({ fronts: ['raftd'] })

  const put = await t.ask('PUT /key/test', { body: PNG, headers })
  expect([put.status, put.text]).toEqual([200, ''])

  const got = await t.ask('GET /key/test')
  expect([got.status, got.bytes]).toEqual([200, PNG])
})

test('returns 404 without a body for a missing key', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  const { status, text } = await t.ask('GET /key/none')
  expect([status, text]).toEqual([404, ''])
})

test('distinguishes an empty value from a missing key', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  await t.ask('PUT /key/empty')
  const { status, text } = await t.ask('GET /key/empty')
  expect([status, text]).toEqual([200, ''])
})

test('accepts a repeated delete', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  await t.ask('PUT /key/a', { body: 'x' })
  for (const _ of ['once', 'twice']) {
    const { status, text } = await t.ask('DELETE /key/a', {
      headers: { 'content-type': 'application/json' },
    })
    expect([status, text]).toEqual([200, ''])
  }
  expect((await t.ask('GET /key/a')).status).toBe(404)
})

test.each([
  ['/key/a/b/c', 'a/b/c'],
  ['/key/a%2Fb', 'a/b'],
  ['/key//a', '/a'],
  ['/key/%E2%82%AC%20x', '€ x'],
  ['/key/50%25', '50%'],
  ['/key/a?level=stale', 'a'],
])('%s is the key %j, also in the native API', async (url, key) => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  await t.ask(`PUT ${url}`, { body: PNG })

  const native = `/registry/v1/kv/${encodeURIComponent(key)}`
  expect((await t.ask(`GET ${native}`)).bytes).toEqual(PNG)

  await t.ask(`PUT ${native}`, { body: 'native', headers: { 'content-type': 'text/plain' } })
  expect((await t.ask(`GET ${url}`)).text).toBe('native')
})

describe('errors', () => {
  test.each([
    { what: 'an empty key', line: 'GET /key/', status: 400 },
    {
      what: 'a key that is too long',
      line: `PUT /key/${'a'.repeat(1_901)}`,
      body: 'x',
      status: 413,
    },
    {
      what: 'a value that is too long',
      line: 'PUT /key/a',
      body: 'x'.repeat(2 ** 20 + 1),
      status: 413,
    },
    {
      what: 'a body that is too long',
      line: 'PUT /key/a',
      body: 'x'.repeat(3_000_000),
      status: 413,
    },
    { what: 'an unsupported method', line: 'POST /key/a', body: 'x', status: 405 },
  ])('rejects $what with $status', async ({ line, body, status }) => {
    await using t = await setUpApp({
      fronts: ['raftd'],
      limits: { catalogBodyMaxBytes: 2_000_000 },
    })
    const answer = await t.ask(line, { ...(body !== undefined && { body }) })
    expect(answer.status).toBe(status)
    const message: unknown = JSON.parse(answer.text)
    expect(message).toEqual(status === 400 ? null : expect.any(String))
  })

  test('returns 503 with Retry-After while the node is not ready', async () => {
    await using t = await setUpApp({ fronts: ['raftd'] })
    t.readiness.block('test', 'it boots')
    const { status, text, headers } = await t.ask('GET /key/a')
    expect([status, headers['retry-after']]).toEqual([503, '1'])
    expect(JSON.parse(text)).toContain('it boots')
  })
})

describe('levels', () => {
  async function setUpBroken() {
    const t = await setUpApp({ fronts: ['raftd'] })
    await t.ask('PUT /key/a', { body: 'x' })
    t.catalog.engine.cutOff()
    return t
  }

  test.each([
    ['stale', 200],
    [' STALE ', 200],
    ['default', 503],
    ['consistent', 503],
    ['whatever', 503],
  ])('without the engine, %j returns %i', async (level, status) => {
    await using t = await setUpBroken()
    const answer = await t.ask(`GET /key/a?level=${encodeURIComponent(level)}`)
    expect(answer.status).toBe(status)
    if (status === 200) expect(answer.text).toBe('x')
  })

  test('the level defaults to default', async () => {
    await using t = await setUpBroken()
    expect((await t.ask('GET /key/a')).status).toBe(503)
  })
})
