import { expect, test } from 'vitest'
import { setUpApp, soon, type Answer, type AppHarness } from '../../testing/index.ts'

const TEXT = { 'content-type': 'text/plain' }

async function setUp() {
  const t = await setUpApp()
  const put = (value: string, headers: Readonly<Record<string, string>> = {}, query = '') =>
    t.api(`PUT /kv/a${query}`, { body: value, headers: { ...TEXT, ...headers } })
  return Object.assign(t, { put })
}

async function tagOf(t: AppHarness): Promise<string> {
  return String((await t.api('GET /kv/a')).headers['etag'])
}

function failure({ status, body }: Answer) {
  return [status, body['code'], body['details']]
}

test('puts and deletes a key only if If-Match contains its current ETag', async () => {
  await using t = await setUp()
  await t.put('1')
  const old = await tagOf(t)
  expect((await t.put('2', { 'if-match': old })).status).toBe(200)
  const current = await tagOf(t)
  const refused = [412, 'precondition_failed', { header: 'If-Match', current }]
  for (const tags of [old, `W/${current}`, `"x", ${old}`]) {
    const headers = { 'if-match': tags }
    expect(failure(await t.put('3', headers))).toEqual(refused)
    expect(failure(await t.api('DELETE /kv/a', { headers }))).toEqual(refused)
  }
  expect((await t.api('GET /kv/a')).text).toBe('2')
  expect((await t.put('3', { 'if-match': `${old} ,, ${current}` })).status).toBe(200)
  const headers = { 'if-match': await tagOf(t) }
  expect((await t.api('DELETE /kv/a', { headers })).status).toBe(204)
})

test('If-Match: * matches any value', async () => {
  await using t = await setUp()
  expect(failure(await t.put('1', { 'if-match': '*' }))).toEqual([
    412,
    'precondition_failed',
    { header: 'If-Match', current: null },
  ])
  expect((await t.put('1', { 'if-none-match': '*' })).status).toBe(200)
  const current = await tagOf(t)
  const refused = [412, 'precondition_failed', { header: 'If-None-Match', current }]
  const headers = { 'if-none-match': '*' }
  expect(failure(await t.put('2', headers))).toEqual(refused)
  expect(failure(await t.api('DELETE /kv/a', { headers }))).toEqual(refused)
  expect((await t.put('2', { 'if-match': '*' })).status).toBe(200)
})

test('If-None-Match compares weakly', async () => {
  await using t = await setUp()
  await t.put('1')
  const tag = await tagOf(t)
  for (const tags of [tag, `"x", W/${tag}`]) {
    expect((await t.put('2', { 'if-none-match': tags })).status).toBe(412)
  }
  expect((await t.put('2', { 'if-none-match': '"x"' })).status).toBe(200)
})

test('deleting a missing key returns 404 regardless of the condition', async () => {
  await using t = await setUp()
  const headers = { 'if-match': '"7"' }
  expect((await t.api('DELETE /kv/a', { headers })).body['code']).toBe('key_not_found')
})

test.each(['', '7', '"7', '"7" "8"', '*, "7"', 'w/"7"', ','])(
  'rejects the malformed condition %j with 400',
  async (text) => {
    await using t = await setUp()
    for (const name of ['if-match', 'if-none-match']) {
      const headers = { [name]: text }
      const answers = [
        await t.put('1', headers),
        await t.api('DELETE /kv/a', { headers }),
        await t.api('DELETE /services/web/instances/a', { headers }),
      ]
      for (const answer of answers) {
        expect(failure(answer)).toEqual([400, 'invalid_argument', { field: `headers.${name}` }])
      }
    }
  },
)

test('rejects a revision together with a tag', async () => {
  await using t = await setUp()
  expect((await t.put('1', { 'if-none-match': '*' }, '?ifRevision=0')).status).toBe(400)
})

test('only one of two writers with the same ETag succeeds, even if the view is behind', async () => {
  await using t = await setUp()
  await t.put('0')
  const headers = { 'if-match': await tagOf(t) }
  const { engine } = t.catalog
  const before = await engine.revision()
  engine.pauseWatches()
  const answers = Promise.all(['1', '2'].map((value) => t.put(value, headers)))
  let newest = before
  await soon('one has written', () => {
    void engine.revision().then((revision) => (newest = revision))
    return newest > before
  })
  engine.resumeWatches()
  expect((await answers).map(({ status }) => status).sort()).toEqual([200, 412])
})

test('a retry gets the first answer, even if the ETag has changed', async () => {
  await using t = await setUp()
  await t.put('0')
  const headers = { 'if-match': await tagOf(t), 'idempotency-key': 'k' }
  const first = await t.put('1', headers)
  expect(first.status).toBe(200)
  expect((await t.put('1', headers)).body).toEqual(first.body)
})

test('rejects a write with a condition that its route cannot check', async () => {
  await using t = await setUp()
  t.register()
  const lines = t.routes.filter((line) => /^(PUT|PATCH|DELETE) \/registry\/v1\/(?!kv\/)/.test(line))
  for (const line of lines) {
    const plain = await t.ask(line)
    if (plain.status === 405) continue
    const answer = await t.ask(line, { headers: { 'if-match': '"7"' } })
    expect([line, answer.status]).toEqual([line, 412])
  }
  const patch = { body: { status: 'down' }, headers: { 'if-match': '*' } }
  expect((await t.api('PATCH /services/web/instances/a', patch)).status).not.toBe(412)
})
