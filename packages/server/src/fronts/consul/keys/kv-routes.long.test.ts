import { inLine, Slices, start } from '@rollcall/runtime'
import { hostname } from 'node:os'
import { gzipSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { accessText, as, setUpApp, type Answer, type AppHarness } from '../../../testing/index.ts'
import { entriesOf, indexOf, put, session } from '../testing/key-calls.ts'
import { SWEEP_EVERY_MS } from '../../shared/answers/answer-cache.ts'
import { ENDS_PER_TURN } from '../../shared/poll-waits.ts'

const LOCK_FLAGS = '3304740253564472344'
const rule = (prefix: string, may: 'read' | 'write' | 'none') =>
  ({ area: 'keys', prefix, may }) as const

/** Starts a read that blocks at the present index. */
async function blocked(t: AppHarness, path: string, call = {}) {
  const index = indexOf(await t.ask(`GET /v1/${path}`, call))
  const before = t.waiters.count
  const answer = t.ask(`GET /v1/${path}&index=${index}&wait=1m`, call)
  await t.untilWaiting(before + 1)
  return { index, answer }
}

test('keys are the native keys, with any bytes, folders and flags of 64 bits', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const bytes = Buffer.from([0, 255, 10, 128])
  expect(await put(t, 'a/b%20c?flags=18446744073709551615', bytes)).toBe('true')
  await t.ask('PUT /v1/kv/a/dir/')
  await t.api('PUT /kv/a/dir/x', { body: 'native' })
  expect((await t.api('GET /kv/a/b%20c')).bytes).toEqual(bytes)
  const raw = await t.ask('GET /v1/kv/a/b%20c?raw')
  expect([raw.bytes, raw.headers['content-security-policy']]).toEqual([bytes, 'sandbox'])
  const all = await t.ask('GET /v1/kv/a/?recurse')
  expect(all.text).toContain('"Flags":18446744073709551615,')
  expect(entriesOf(all).map(({ Value }) => Value)).toEqual(['AP8KgA==', null, 'bmF0aXZl'])
  expect((await t.ask('GET /v1/kv/a/?keys&separator=/')).body).toEqual(['a/b c', 'a/dir/'])
  expect((await t.ask('DELETE /v1/kv/?recurse')).text).toBe('true')
  expect((await t.ask('GET /v1/kv/?keys')).body).toEqual([])
  const missing = await t.ask('GET /v1/kv/a/?recurse')
  expect([missing.status, missing.text]).toEqual([404, ''])
  expect(indexOf(missing)).toBeGreaterThan(indexOf(all))
})

test('cas writes and deletes only at the given index, and a put of the same content keeps it', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  expect([await put(t, 'k?cas=0'), await put(t, 'k?cas=0')]).toEqual(['true', 'false'])
  const index = indexOf(await t.ask('GET /v1/kv/k'))
  await put(t, 'k')
  expect((await t.ask(`DELETE /v1/kv/k?cas=${index + 1}`)).text).toBe('false')
  expect(await put(t, `k?cas=${index}`, 'w')).toBe('true')
  expect(await put(t, `k?cas=${index}`, 'x')).toBe('false')
  expect((await t.ask('GET /v1/kv/k?raw')).text).toBe('w')
})

test('bad input is refused by name and changes nothing', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.cluster.hidesOthers = true
  const set = { KV: { Verb: 'set', Key: 'k' } }
  const rows: [string, unknown, string][] = [
    ['kv/', 'v', 'Missing key name'],
    ['kv/k?flags=18446744073709551616', 'v', 'flags must be'],
    ['kv/k?cas=-1', 'v', 'cas must be'],
    ['kv/k?cas=1&acquire=s', 'v', 'Conflicting flags'],
    ['txn', {}, 'a list of operations'],
    ['txn', [set, { Service: {} }], '"Service" in a transaction'],
    ['txn', [set, { KV: { Verb: 'constructor', Key: 'k' } }], 'the verb "constructor"'],
    ['txn', [{ KV: { ...set.KV, Value: '!' } }], 'base64'],
    ['session/create', { TTL: '9s' }, 'Invalid Session TTL'],
    ['session/create', { Behavior: 'keep' }, 'Invalid Behavior'],
    ['session/create', { Checks: ['service:web'] }, "Missing check 'service:web'"],
    ['session/create', { ServiceChecks: [{ ID: 'web' }] }, "Missing check 'web'"],
    ['session/create', { Name: 'n'.repeat(5_000) }, 'session description'],
  ]
  const { revision } = t.catalog.catalog.status()
  for (const [path, body, words] of rows) {
    const { status, text } = await t.ask(`PUT /v1/${path}`, { body })
    expect([Math.floor(status / 100), text]).toEqual([4, expect.stringContaining(words)])
  }
  expect(t.catalog.catalog.status().revision).toBe(revision)
})

test('a read blocks until its own keys change, also by a delete of an older key', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  for (const key of ['a/x', 'a/y']) await put(t, key)
  const [list, one] = [await blocked(t, 'kv/a/?recurse'), await blocked(t, 'kv/a/y?')]
  const missing = await blocked(t, 'kv/b/?recurse')
  await put(t, 'other')
  await t.ask('DELETE /v1/kv/other')
  expect(t.waiters.count).toBe(3)
  await t.api('DELETE /kv/a/x')
  expect(entriesOf(await list.answer)).toHaveLength(1)
  expect(indexOf(await list.answer)).toBeGreaterThan(list.index)
  await put(t, 'a/y2')
  expect(t.waiters.count).toBe(2)
  await put(t, 'a/y', 'new')
  expect(entriesOf(await one.answer)[0]?.['Value']).toBe('bmV3')
  await t.clock.advance(60_000)
  expect((await missing.answer).status).toBe(404)
})

test('an empty list ends its wait at a write nearby, which Spring needs', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'config/application/a')
  const { index, answer } = await blocked(t, 'kv/config/orders/?recurse')
  await put(t, 'config/application/a', 'new')
  expect((await answer).status).toBe(404)
  // Spring goes on with its first index.
  const again = await t.ask(`GET /v1/kv/config/orders/?recurse&wait=55s&index=${index}`)
  expect([again.status, indexOf(again) > index]).toEqual([404, true])
})

// The expected waits are those that Consul 1.7.3 ends.
test.each([
  ['PUT', 'application/a', ['shop/', 'audit/', 'application,prod/']],
  ['PUT', 'orders/a', ['shop/', 'orders,prod/', 'ordinary/', 'orders/z/']],
  ['DELETE', 'orders/a', ['shop/', 'orders,prod/', 'ordinary/', 'orders/z/']],
  ['PUT', 'new/a', ['shop/']],
])(
  '%s config/%s ends the waits for empty lists that start most like it',
  async (method, key, ended) => {
    await using t = await setUpApp({ fronts: ['consul'] })
    for (const one of ['application/a', 'billing/a', 'orders/a', 'orders/b'])
      await put(t, `config/${one}`)
    const found: string[] = []
    const empty = ['shop/', 'audit/', 'application,prod/', 'orders,prod/', 'ordinary/', 'orders/z/']
    for (const prefix of [...empty, 'billing/']) {
      const { answer } = await blocked(t, `kv/config/${prefix}?recurse`)
      void answer.then(() => found.push(prefix))
    }
    await t.ask(`${method} /v1/kv/config/${key}`, { body: 'new' })
    await expect.poll(() => found.toSorted()).toEqual(ended.toSorted())
    expect(t.waiters.count).toBe(7 - ended.length)
  },
)

test('a list in a transaction has the keys of earlier operations in their places', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  for (const key of ['b', 'd', 'f']) await put(t, key)
  const steps = ['set g', 'set a', 'delete d', 'set f', 'set c', 'get-tree ', 'delete-tree ']
  const body = steps.map((step) => ({ KV: { Verb: step.split(' ')[0], Key: step.split(' ')[1] } }))
  const results = (await t.ask('PUT /v1/txn', { body })).body['Results'] as {
    KV: { Key: string }
  }[]
  expect(results.map(({ KV }) => KV.Key).join('')).toBe('gafcabcfg')
  expect((await t.ask('GET /v1/kv/?keys')).body).toEqual([])
})

test('an index of another catalog does not block for long, nor one from before lost changes', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  for (const key of ['a/x', 'a/y']) await put(t, key)
  const future = t.ask('GET /v1/kv/a/y?index=18446744073709551615')
  await t.untilWaiting(1)
  await t.clock.advance(250)
  expect((await future).status).toBe(200)

  const list = await blocked(t, 'kv/a/?keys')
  t.catalog.engine.compact()
  await t.catalog.engine.commit({ compares: [], then: [{ kind: 'delete', key: 'k/a/x' }] })
  await t.catalog.clock.advance(10_000)
  expect((await list.answer).body).toEqual(['a/y'])
})

test('a node that is cut off ends the consistent reads that wait, and keeps the stale ones', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const strict = await blocked(t, 'kv/l?consistent')
  await blocked(t, 'kv/l?stale')
  t.catalog.engine.cutOff()
  await t.catalog.clock.advance(0)
  await t.clock.advance(2_000)
  expect([(await strict.answer).status, t.waiters.count]).toEqual([500, 1])
})

test('a node that stops or starts answers with the status that clients retry', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const id = await session(t)
  const { answer } = await blocked(t, 'kv/l?consistent')
  t.waiters.drain()
  t.readiness.block('node', 'stopping')
  const calls = [`PUT /v1/session/renew/${id}`, `PUT /v1/kv/l?acquire=${id}`, 'GET /v1/kv/l']
  const answers = await Promise.all([answer, ...calls.map((line) => t.ask(line))])
  expect(answers.map(({ status }) => status)).toEqual([500, 500, 500, 500])
})

test('a transaction applies all operations in order, or none', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 't/old')
  const kv = (Verb: string, Key: string, more = {}) => ({ KV: { Verb, Key, ...more } })
  const steps = [kv('delete-tree', 't/'), kv('set', 't/new', { Value: 'aGk=', Flags: 7 })]
  const failed = await t.ask('PUT /v1/txn', { body: [...steps, kv('get', 't/old')] })
  expect([failed.status, failed.body]).toEqual([
    409,
    { Results: null, Errors: [{ OpIndex: 2, What: 'key "t/old" doesn\'t exist' }] },
  ])
  const body = JSON.stringify([...steps, kv('get-tree', 't/')]).replace(':7', `:${LOCK_FLAGS}`)
  const done = await t.ask('PUT /v1/txn', { body })
  const stored = await t.ask('GET /v1/kv/t/?recurse')
  expect(stored.text).toContain(`"Key":"t/new","Flags":${LOCK_FLAGS},"Value":"aGk="`)
  const [entry] = entriesOf(stored)
  expect(done.body['Results']).toEqual([{ KV: { ...entry, Value: null } }, { KV: entry }])
})

test('a key that one transaction creates and deletes has an index that clients can read', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'other')
  const index = indexOf(await t.ask('GET /v1/kv/other'))
  const body = ['set', 'delete'].map((Verb) => ({ KV: { Verb, Key: 'brief' } }))
  expect((await t.ask('PUT /v1/txn', { body })).body['Results']).toMatchObject([
    { KV: { Key: 'brief', CreateIndex: index, ModifyIndex: index } },
  ])
})

test('a waiter wakes when the session of the holder expires, and acquires after the lock delay', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const [a, b] = [await session(t, { ttl: '10s', lockdelay: '5s' }), await session(t)]
  expect([await put(t, `l?acquire=${a}`), await put(t, `l?acquire=${b}`)]).toEqual([
    'true',
    'false',
  ])
  const [waiter, sessions] = [await blocked(t, 'kv/l?'), await blocked(t, 'session/list?')]
  await t.catalog.clock.advance(19_000)
  const renewed = await t.ask(`PUT /v1/session/renew/${a}`)
  expect(entriesOf(renewed)).toMatchObject([
    { ID: a, TTL: '10s', LockDelay: 5e9, Node: hostname() },
  ])
  await t.catalog.clock.advance(19_999)
  expect(t.waiters.count).toBe(2)
  await t.catalog.clock.advance(1_000)
  expect(entriesOf(await waiter.answer)[0]).not.toHaveProperty('Session')
  expect(entriesOf(await sessions.answer)).toMatchObject([{ ID: b }])
  expect((await t.ask(`PUT /v1/session/renew/${a}`)).status).toBe(404)
  expect(await put(t, `l?acquire=${b}`)).toBe('false')
  await t.catalog.clock.advance(5_000)
  expect(await put(t, `l?acquire=${a}`)).toBe(`invalid session "${a}"`)
  expect(await put(t, `l?acquire=${b}`)).toBe('true')
  expect(entriesOf(await t.ask('GET /v1/kv/l'))).toMatchObject([{ LockIndex: 2, Session: b }])
  expect([await put(t, `l?release=${a}`), await put(t, `l?release=${b}`)]).toEqual([
    'false',
    'true',
  ])
})

test('nodes with separate catalogs refuse sessions', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const id = await session(t)
  t.cluster.hidesOthers = false
  const body = [{ KV: { Verb: 'lock', Key: 'l', Session: id } }]
  for (const path of ['session/create', `kv/l?acquire=${id}`, 'txn']) {
    const { status, text } = await t.ask(`PUT /v1/${path}`, { body })
    expect([status >= 400, text]).toEqual([true, expect.stringContaining('its own catalog')])
  }
})

test('a session belongs to its principal, and lists hide the keys that it may not read', async () => {
  const access = accessText({
    ann: [rule('', 'write')],
    bob: [rule('a/', 'write'), rule('a/secret', 'none')],
  })
  await using t = await setUpApp({ fronts: ['consul'], access })
  const [ann, bob] = [as('ann'), as('bob')]
  const id = await session(t, {}, ann)
  await t.ask(`PUT /v1/kv/a/lock?acquire=${id}`, ann)
  expect((await t.ask(`PUT /v1/kv/a/mine?acquire=${id}`, bob)).text).toContain('invalid session')
  expect((await t.ask(`PUT /v1/kv/a/lock?release=${id}`, bob)).text).toBe('false')
  expect((await t.ask(`PUT /v1/session/renew/${id}`, bob)).status).toBe(404)
  await t.ask(`PUT /v1/session/destroy/${id}`, bob)
  expect((await t.ask('GET /v1/session/list', bob)).body).toEqual([])
  expect((await t.ask(`GET /v1/session/info/${id}`, ann)).body).toMatchObject([{ ID: id }])

  const list = await blocked(t, 'kv/a/?keys', bob)
  for (const method of ['PUT', 'DELETE', 'PUT']) await t.ask(`${method} /v1/kv/a/secret`, ann)
  expect((await t.ask('GET /v1/kv/a/?keys', ann)).body).toEqual(['a/lock', 'a/secret'])
  await t.clock.advance(60_000)
  expect([(await list.answer).body, indexOf(await list.answer)]).toEqual([['a/lock'], list.index])
  const txn = (Verb: string, Key: string) =>
    t.ask('PUT /v1/txn', { body: [{ KV: { Verb, Key } }], ...bob })
  expect((await txn('get-tree', '')).body['Results']).toMatchObject([{ KV: { Key: 'a/lock' } }])
  expect((await txn('check-not-exists', 'a/secret')).status).toBe(403)
  expect((await txn('delete-tree', 'a/')).status).toBe(403)
  expect((await t.ask('DELETE /v1/kv/a/?recurse', bob)).status).toBe(403)
})

test('?pretty indents JSON as Consul does, and leaves values and errors alone', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const { url } = await t.listen()
  const read = async (path: string) => (await t.withTurns(fetch(`${url}/v1/${path}`))).text()
  const key = encodeURIComponent('a"{,:}\\é')
  expect(await put(t, `${key}?pretty&flags=${LOCK_FLAGS}`, `{"a":[${'1,'.repeat(999)}1]}`)).toBe(
    'true\n',
  )
  for (const path of ['kv/?recurse', 'kv/?keys', 'agent/self?', 'agent/checks?']) {
    const plain = await read(path)
    const indented = JSON.stringify(JSON.parse(plain.replace(LOCK_FLAGS, '123')), undefined, 4)
    const expected = `${indented.replace('"Flags": 123', `"Flags": ${LOCK_FLAGS}`)}\n`
    expect(await read(`${path}&pretty=true`)).toBe(expected)
    expect(plain).not.toContain('\n')
  }
  for (const path of [`kv/${key}?raw`, 'kv/none?', 'kv/?index=x']) {
    expect(await read(`${path}&pretty`)).toBe(await read(path))
  }
  expect(await read('kv/?keys&separator=pretty&prettyish')).not.toContain('\n')
})

test('paths and bodies of shell scripts are treated as in Consul', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { url } = await t.listen()
  const send = async (path: string, init?: RequestInit) => {
    const answer = await t.withTurns(fetch(url + path, init))
    return `${answer.status} ${await answer.text()}`
  }
  await put(t, 'a/b')
  await put(t, '%2Fa%2F%2Fb', 'other')
  for (const path of ['/v1/kv//a/b', '/v1/kv/a///b', '/v1//kv/a/b', '//v1/kv/a/b']) {
    expect([path, await send(`${path}?raw&x=//`)]).toEqual([path, '200 v'])
  }
  expect(await send('/v1/kv/%2Fa%2F%2Fb?raw')).toBe('200 other')
  for (const path of ['/v1/kv//?recurse', '/v1/kv?recurse']) {
    expect(await send(path, { method: 'DELETE' })).toMatch(/^400 .*use \/v1\/kv\/\./)
  }
  expect(await send('/v1/kv/c//d', { method: 'PUT' })).toMatch(/^400 .*%2F/)
  expect(await send('/v1/kv?keys')).toBe('200 ["/a//b","a/b"]')
  expect(await send('//eureka/apps')).toMatch(/^200 <applications>/)
  expect(await send('/v1/agent/service/deregister/web')).toMatch(/^405 .*use PUT/)

  const body = gzipSync('v')
  await send('/v1/kv/z', { method: 'PUT', headers: { 'content-encoding': 'gzip' }, body })
  expect(entriesOf(await t.ask('GET /v1/kv/z'))).toMatchObject([{ Value: body.toString('base64') }])
})

test('refuses a transaction whose lists are too large together, by the name of the limit', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const value = Buffer.alloc(1_024 * 1_024)
  for (let at = 0; at < 7; at += 1) await t.catalog.catalog.kv.put(`a/${at}`, value)
  const body = Array.from({ length: 64 }, () => ({ KV: { Verb: 'get-tree', Key: 'a/' } }))
  const { status, text } = await t.ask('PUT /v1/txn', { body })
  expect(`${status} ${text.slice(0, 300)}`).toMatch(/^413 .*bytes in the lists of a transaction/)
})

test('a write that ends many waits answers a limited number in each turn', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'a/x')
  const path = `GET /v1/kv/a/?recurse&index=${indexOf(await t.ask('GET /v1/kv/a/?recurse'))}`
  const answers = Array.from({ length: 2 * ENDS_PER_TURN + 1 }, () => t.ask(path))
  await t.untilWaiting(answers.length)
  await put(t, 'a/x', 'new')
  const left = [t.waiters.count]
  for (const _ of [1, 2]) {
    await new Promise<void>((resolve) => {
      inLine(t.clock, () => resolve(void left.push(t.waiters.count)))
      t.clock.advanceNow(0)
    })
  }
  expect(left).toEqual([ENDS_PER_TURN + 1, 1, 0])
  for (const answer of await Promise.all(answers)) expect(answer.text).toContain('"bmV3"')
})

test('a long list is encoded in slices, and shows the state at its start', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const { kv, marked, sessions } = t.catalog.catalog
  const value = Buffer.alloc(500, 'v')
  const keys = Array.from({ length: 1_100 }, (_, at) => `a/${1_000 + at}`)
  await Promise.all(keys.map((key) => marked.put(key, { value, flags: '7' })))
  const ids = await Promise.all(keys.map(() => session(t, { Node: 'n' })))
  const reads = () => [
    ...['kv/a/?recurse', 'kv/a/?keys', 'session/list', 'session/node/n'].map((path) =>
      t.ask(`GET /v1/${path}`),
    ),
    t.ask('PUT /v1/txn', { body: [{ KV: { Verb: 'get-tree', Key: 'a/' } }] }),
  ]
  const before = await Promise.all(reads())
  expect(entriesOf(before[0] as Answer)).toHaveLength(keys.length)
  await using _ = start(t.options.answers)
  await t.clock.advance(2 * SWEEP_EVERY_MS)

  // Each slice is over at once, and the next one waits for the clock.
  let looks = 0
  vi.spyOn(t.clock, 'monotonicMs').mockImplementation(() => (looks += 1) * 10)
  const pause = vi.spyOn(Slices.prototype, 'pause')
  const sliced = reads()
  await expect.poll(() => pause.mock.calls.length).toBe(5)
  pause.mockRestore()
  await marked.put('a/2099', { value: Buffer.from('new'), flags: '8' })
  await kv.delete('a/2098')
  await sessions.destroy(ids.toSorted().at(-1) ?? '')
  const after = await t.withTurns(Promise.all(sliced))
  expect(after.map(({ text }) => text)).toEqual(before.map(({ text }) => text))
  expect(after.map(indexOf)).toEqual(before.map(indexOf))
})
