/** Rules of syntax, the search in values and the arrival of a change, through all protocols. */

import { createHash } from 'node:crypto'
import type { KeyWatchers, KvList } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, as, setUpApp, setUpNacosGrpc } from '../testing/index.ts'
import { settled } from '../testing/routes/ways-to-write.ts'
import { openEvents } from '../testing/connections/watch-reader.ts'

type App = Awaited<ReturnType<typeof setUpApp>>

const KEY = 'nacos/public/G/a.yaml'
const NAME = { dataId: 'a.yaml', group: 'G', tenant: '' }
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }
const [GOOD, BROKEN] = ['a: 1\n', 'a: 1\na: 2\n']
const TAGGED = 'bucket: !Ref Bucket\n'
const base64 = (text: string) => Buffer.from(text).toString('base64')
const md5 = (text: string) => createHash('md5').update(text).digest('hex')
const put = (key: string, value: string, more = {}) => ({
  put: { key, valueBase64: base64(value), ...more },
})
const stored = (t: App, key = KEY) => {
  const value = t.catalog.catalog.kv.get(key)?.value
  return value && Buffer.from(value).toString()
}
const publish = (t: App, fields: Record<string, string>) =>
  t.ask('POST /nacos/v1/cs/configs', {
    body: new URLSearchParams({ ...NAME, ...fields }).toString(),
    headers: FORM,
  })

const WRITES: Record<string, (t: App, body: string) => Promise<{ text: string }>> = {
  'a put': (t, body) => t.api(`PUT /kv/${KEY}`, { body }),
  'a put with a condition': (t, body) => t.api(`PUT /kv/${KEY}?ifRevision=0`, { body }),
  'a put that can be repeated': (t, body) =>
    t.api(`PUT /kv/${KEY}`, { body, headers: { 'idempotency-key': 'one-key-for-both' } }),
  'a transaction': (t, value) => t.api('POST /txn', { body: { then: [put(KEY, value)] } }),
  'its other branch': (t, value) =>
    t.api('POST /txn', {
      body: { compares: [{ key: KEY, exists: true }], otherwise: [put(KEY, value)] },
    }),
  raftd: (t, body) => t.ask(`PUT /key/${KEY}`, { body }),
  Consul: (t, body) => t.ask(`PUT /v1/kv/${KEY}`, { body }),
  'Consul with a condition': (t, body) => t.ask(`PUT /v1/kv/${KEY}?cas=0`, { body }),
  'a transaction of Consul': (t, value) =>
    t.ask('PUT /v1/txn', { body: [{ KV: { Verb: 'set', Key: KEY, Value: base64(value) } }] }),
  Nacos: (t, content) => publish(t, { content, type: 'text' }),
  'Nacos on gRPC': async (t, content) => {
    await using grpc = await setUpNacosGrpc(t)
    await using client = await grpc.connect()
    return { text: JSON.stringify(await client.call('ConfigPublishRequest', { ...NAME, content })) }
  },
}

test.each(Object.entries(WRITES))('a rule refuses a broken value from %s', async (_, write) => {
  await using t = await setUpApp({ fronts: 'all' })
  await t.api('PUT /kv-syntax?prefix=nacos/public/')
  expect((await write(t, BROKEN)).text).toContain('not valid YAML in line 2, column 1')
  expect(stored(t)).toBeUndefined()
  await write(t, GOOD)
  expect(stored(t)).toBe(GOOD)
})

test.each(Object.entries(WRITES))('only a strict rule refuses a tag from %s', async (_, write) => {
  await using t = await setUpApp({ fronts: 'all' })
  await t.api('PUT /kv-syntax?prefix=nacos/public/')
  await t.api('PUT /kv-syntax?prefix=nacos/&strict=1')
  expect((await write(t, TAGGED)).text).toContain('for Spring Boot in line 1, column 9')
  expect(stored(t)).toBeUndefined()
  await t.api('DELETE /kv-syntax?prefix=nacos/')
  await write(t, TAGGED)
  expect(stored(t)).toBe(TAGGED)
})

test('a rule stays strict until a call says otherwise, and a backup has the setting', async () => {
  await using t = await setUpApp()
  const rules = async () => (await t.api('GET /kv-syntax')).body
  for (const query of ['a/&strict=1', 'a/', 'b/']) await t.api(`PUT /kv-syntax?prefix=${query}`)
  const body = (await t.api('GET /backup')).bytes
  await t.api('PUT /kv-syntax?prefix=a/&strict=0')
  expect(await rules()).toEqual({ prefixes: ['a/', 'b/'] })
  await settled(t, t.api('POST /restore', { body }))
  expect(await rules()).toEqual({ prefixes: ['a/', 'b/'], strictPrefixes: ['a/'] })
})

test('the type that a configuration has after the write decides', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  await t.api('PUT /kv-syntax?prefix=nacos/')
  const [key, dataId] = ['nacos/public/G/orders', 'orders']
  await publish(t, { dataId, content: BROKEN })
  expect((await publish(t, { dataId, content: BROKEN, type: 'yaml' })).status).toBe(400)
  await publish(t, { dataId, content: GOOD, type: 'yaml' })
  expect((await t.api(`PUT /kv/${key}`, { body: BROKEN })).body).toMatchObject({
    code: 'invalid_argument',
    details: { key, format: 'yaml', line: 2, column: 1 },
  })
  await t.api('POST /txn', { body: { then: [put(key, BROKEN, { flags: '0' })] } })
  expect(stored(t, key)).toBe(BROKEN)
})

test('only the branch that runs is refused, and none of its operations happens', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  await t.api('PUT /kv-syntax?prefix=c/')
  const txn = (exists: boolean) => ({
    compares: [{ key: 'missing', exists }],
    then: [put('first', '1'), put('c/a.yaml', BROKEN)],
    otherwise: [put('d/a.yaml', BROKEN), put('c/a.txt', BROKEN)],
  })
  expect((await t.api('POST /txn', { body: txn(false) })).status).toBe(400)
  expect([stored(t, 'first'), stored(t, 'c/a.txt')]).toEqual([undefined, undefined])
  expect((await t.api('POST /txn', { body: txn(true) })).body).toMatchObject({ succeeded: false })
  expect([stored(t, 'd/a.yaml'), stored(t, 'c/a.txt')]).toEqual([BROKEN, BROKEN])
})

test('rules are limited, and a restore brings them back with the values as they were', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { kvSyntax } = t.catalog.catalog
  await t.api(`PUT /kv/${KEY}`, { body: BROKEN })
  await t.api('PUT /kv-syntax?prefix=')
  const body = (await t.api('GET /backup')).bytes
  for (let at = 0; at < 255; at += 1) await kvSyntax.set(`p${at}`)
  expect((await t.api('PUT /kv-syntax?prefix=more')).body['code']).toBe('limit_exceeded')
  expect((await t.api('PUT /kv-syntax?prefix=p1')).status).toBe(204)
  expect((await t.api('DELETE /kv-syntax?prefix=')).body).toEqual({ deleted: 1 })
  expect((await t.api('DELETE /kv-syntax?prefix=')).body).toEqual({ deleted: 0 })
  await settled(t, t.api('POST /restore', { body }))
  expect([kvSyntax.prefixes(), stored(t)]).toEqual([[''], BROKEN])
  expect((await t.api(`PUT /kv/${KEY}`, { body: BROKEN })).status).toBe(400)
})

test('a search reads only what the caller may read, and about 256 KiB for each page', async () => {
  const access = accessText({ shop: [{ area: 'keys', prefix: 'shop/', may: 'write' }] })
  await using t = await setUpApp({ fronts: 'all', token: 'root', access })
  const { kv, kvHistory } = t.catalog.catalog
  await kvHistory.keep('shop/', 1)
  for (const key of ['hr/a', 'shop/d'])
    await t.api(`PUT /kv/${key}`, { body: 'a\nDB-7', ...as('root') })
  for (const key of ['shop/a', 'shop/b', 'shop/c']) await kv.put(key, Buffer.alloc(150_000))
  const page = async (query: string) =>
    (await t.api(`GET /kv?keysOnly=1&${query}`, as('shop'))).body as KvList
  const first = await page('valueContains=db-7')
  expect(first.entries).toEqual([])
  expect(await page(`valueContains=db-7&details=1&cursor=${first.next}`)).toMatchObject({
    entries: [
      {
        key: 'shop/d',
        lines: [{ line: 2, text: 'DB-7' }],
        bytes: 6,
        changed: { source: 'history', principal: 'root' },
      },
    ],
    next: null,
  })
  expect((await page('prefix=shop/d&valueContains=db-8')).entries).toEqual([])
  expect((await page('prefix=shop/d&valueContains=db-7&contains=e')).entries).toEqual([])
  expect((await page('prefix=shop/d')).entries[0]).not.toHaveProperty('changed')
  expect((await page('prefix=shop/d&details=1')).entries[0]).toHaveProperty('changed')
})

const named = (service: string) => ({ headers: { 'x-rollcall-consumer': service } })

async function behind(t: App): Promise<string[]> {
  const { watchers } = (await t.api(`GET /kv-watchers/${KEY}`)).body as KeyWatchers
  return watchers.flatMap((one) => (one.current ? [] : (one.services[0]?.service ?? ''))).sort()
}

test('a poll has the version of its last answer, until it asks again', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  for (const body of ['0', '1']) await t.api(`PUT /kv/${KEY}`, { body })
  const pollNacos = (content: string) =>
    t.ask('POST /nacos/v1/cs/configs/listener', {
      body: `Listening-Configs=a.yaml%02G%02${md5(content)}%01`,
      headers: { ...FORM, ...named('nacos').headers },
    })
  await t.api(`GET /kv/${KEY}?after=0`, named('native'))
  await t.ask('GET /v1/kv/nacos/?recurse&index=1', named('consul'))
  await pollNacos('1')
  await t.api('PUT /kv/other', { body: '1' })
  expect(await behind(t)).toEqual([])
  const { modRevision } = t.catalog.catalog.kv.get(KEY) ?? {}
  const waiting = t.api(`GET /kv/${KEY}?after=${modRevision}&wait=1m`, named('waiting'))
  await t.untilWaiting(1)
  expect(await behind(t)).toEqual([])

  await t.api(`PUT /kv/${KEY}`, { body: '2' })
  await waiting
  // The answer of Nacos names the configuration, and has no content.
  await pollNacos('1')
  expect(await behind(t)).toEqual(['consul', 'nacos', 'native'])
  await pollNacos('2')
  expect(await behind(t)).toEqual(['consul', 'native'])
  await t.api(`DELETE /kv/${KEY}`)
  expect(await behind(t)).toEqual(['consul', 'nacos', 'native', 'waiting'])
})

test('a listener on gRPC has a version when it has asked for it, or names its MD5', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  await using grpc = await setUpNacosGrpc(t)
  await using client = await grpc.connect({ labels: { module: 'config', AppName: 'shop' } })
  const listen = (content: string) =>
    client.ask('ConfigBatchListenRequest', {
      listen: true,
      configListenContexts: [{ ...NAME, md5: md5(content) }],
    })
  await publish(t, { content: '1' })
  await listen('1')
  expect(await behind(t)).toEqual([])
  await publish(t, { content: '2' })
  expect(await behind(t)).toEqual(['shop'])
  await client.ask('ConfigQueryRequest', NAME)
  expect(await behind(t)).toEqual([])
  await publish(t, { content: '3' })
  expect(await behind(t)).toEqual(['shop'])
  await listen('3')
  expect(await behind(t)).toEqual([])
})

test('a stream is current while it is open, and behind after it has ended', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  const events = await openEvents(port, '/watch?kv=nacos/', named('stream').headers)
  await t.api(`PUT /kv/${KEY}`, { body: '1' })
  await until('it is current', async () => (await behind(t)).length === 0 || undefined)
  await events[Symbol.asyncDispose]()
  await until('it has ended', () => t.waiters.count === 0 || undefined)
  expect(await behind(t)).toEqual([])
  await t.api(`PUT /kv/${KEY}`, { body: '2' })
  expect(await behind(t)).toEqual(['stream'])
})
