import { expect, test } from 'vitest'
import { accessText, as, memoryAudit, setUpApp, type AppSetUp } from '../../../testing/index.ts'
import { openEvents } from '../../../testing/connections/watch-reader.ts'

const ACCESS = accessText({
  pay: [{ area: 'keys', prefix: 'pay/', may: 'write' }],
  hr: [{ area: 'keys', prefix: 'hr/', may: 'write' }],
  viewer: [{ area: 'keys', prefix: '', may: 'read' }],
  auditor: [{ area: 'operator', prefix: '', may: 'read' }],
  admin: [{ area: 'operator', prefix: '', may: 'write' }],
})

async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp({ fronts: ['consul'], ...options })
  t.cluster.hidesOthers = true
  /** Creates a session, and locks a key with it. */
  const lock = async (key: string, body: object, call = {}): Promise<string> => {
    const id = String((await t.ask('PUT /v1/session/create', { body, ...call })).body['ID'])
    expect((await t.ask(`PUT /v1/kv/${key}?acquire=${id}`, call)).text).toBe('true')
    return id
  }
  return Object.assign(t, { lock })
}

test("a lock of Consul's client is in the list of holders, at its key and in lists of keys", async () => {
  await using t = await setUp()
  const id = await t.lock('db/leader', { Name: 'patroni', Node: 'db-1', TTL: '15s' })
  await t.api('PUT /kv/db/free', { body: '' })
  const holder = {
    kind: 'session',
    id,
    name: 'patroni',
    protocol: 'consul',
    node: 'db-1',
    ttlMs: 15_000,
    atEnd: 'release',
    holds: [{ kind: 'key', name: 'db/leader' }],
    holdsMore: false,
  }
  expect((await t.api('GET /holders')).body).toEqual({ holders: [holder], next: null })
  const times = { remainingMs: 30_000, lockDelayMs: 15_000 }
  expect((await t.api(`GET /sessions/${id}`)).body).toEqual({ ...holder, ...times })
  const held = { key: 'db/leader', session: { id, name: 'patroni', node: 'db-1' } }
  expect((await t.api('GET /held-keys?prefix=db/')).body['keys']).toEqual([held])
  expect((await t.api('GET /kv')).body['entries']).toEqual([
    expect.not.objectContaining({ session: held.session }),
    expect.objectContaining(held),
  ])
  const header = async (key: string) =>
    (await t.api(`GET /kv/${key}`)).headers['x-rollcall-session']
  expect([await header('db/leader'), await header('db/free')]).toEqual([id, undefined])
})

test('cursors continue after any name, and held keys are selected by prefix and session', async () => {
  await using t = await setUp()
  await t.lock('a', { Name: 'half \ud800 of\na pair' })
  const id = await t.lock('b/1', { Name: '€'.repeat(1_200) })
  await t.lock('b/2', { Name: '😀' })
  await t.api('POST /leases', { body: { ttlMs: 5_000, name: 'lease 1' } })
  const paged = async (path: string, field: string): Promise<Record<string, unknown>[]> => {
    const found: Record<string, unknown>[] = []
    for (let cursor = ''; ;) {
      const { body } = await t.api(`GET ${path}&limit=1${cursor}`)
      found.push(...(body[field] as typeof found))
      if (typeof body['next'] !== 'string') return found
      cursor = `&cursor=${body['next']}`
    }
  }
  const kinds = (await paged('/holders?name=', 'holders')).map(({ kind }) => kind)
  expect(kinds).toEqual(['session', 'lease', 'session', 'session'])
  const keys = async (query: string) =>
    (await paged(`/held-keys?${query}`, 'keys')).map(({ key }) => key)
  expect([await keys('prefix=b/'), await keys(`session=${id}`)]).toEqual([['b/1', 'b/2'], ['b/1']])
})

test('an operator ends a session, whose client loses its lock as after a destroy', async () => {
  const auditLog = memoryAudit()
  await using t = await setUp({ access: ACCESS, auditLog })
  const id = await t.lock('pay/l', { TTL: '15s' }, as('pay'))
  const gone = await t.lock('pay/e', { Behavior: 'delete' }, as('pay'))
  const end = async (who: string, of = id) =>
    (await t.api(`DELETE /sessions/${of}`, as(who))).status
  expect([await end('hr'), await end('auditor'), await end('viewer')]).toEqual([404, 403, 403])
  expect([await end('admin'), await end('admin'), await end('pay', gone)]).toEqual([204, 404, 204])
  const ends = auditLog.lines.filter(({ principal }) => principal === 'admin')
  expect(ends.map((line) => JSON.stringify(line))).toEqual([
    expect.stringMatching(`sessions.destroy.*${id}`),
  ])
  expect((await t.ask(`PUT /v1/session/renew/${id}`, as('pay'))).status).toBe(404)
  const { text } = await t.ask('GET /v1/kv/pay/?recurse', as('pay'))
  expect(text).toContain('pay/l')
  expect(text).not.toMatch(/Session|pay\/e/)
})

test('a principal sees only its own sessions, and no key that it may not read', async () => {
  await using t = await setUp({ access: ACCESS })
  const id = await t.lock('pay/l', { Name: 'of-pay', Node: 'pay-1' }, as('pay'))
  const shown = async (who: string): Promise<string[]> => {
    const paths = ['/holders', `/sessions/${id}`, '/held-keys', '/kv']
    const answers = await Promise.all(paths.map((path) => t.api(`GET ${path}`, as(who))))
    return answers.map(({ text }) => ['of-pay', 'pay/l'].filter((one) => text.includes(one)).join())
  }
  expect(await shown('pay')).toEqual(Array.from({ length: 4 }, () => 'of-pay,pay/l'))
  expect(await shown('hr')).toEqual(['', '', '', ''])
  expect(await shown('viewer')).toEqual(['', '', 'pay/l', 'pay/l'])
  expect(await shown('auditor')).toEqual(['of-pay', 'of-pay', '', ''])
  expect((await t.api(`GET /sessions/${id}`, as('auditor'))).body['owner']).toBe('pay')
})

test('the overview counts sessions, and says when they change', async () => {
  await using t = await setUp()
  await using overview = await openEvents((await t.listen()).port, '/overview')
  expect(await overview.next()).toMatchObject({ event: 'status', data: { sessions: 0 } })
  await overview.next()
  await t.ask('PUT /v1/session/create')
  t.run(1_000)
  expect(await overview.next()).toMatchObject({ event: 'status', data: { sessions: 1 } })
  expect(await overview.next()).toMatchObject({ event: 'catalog', data: { parts: ['leases'] } })
})
