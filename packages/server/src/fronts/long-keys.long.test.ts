import { LIMITS } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { CatalogCore } from '../catalog/catalog-core.ts'
import { setUpApp } from '../testing/index.ts'

/** Each of its bytes takes three characters in a URL. */
const longest = (end: string) => 'ö'.repeat(LIMITS.kvKeyMaxBytes / 2 - 1) + end
const KEY = longest('ä')
const PATH = encodeURIComponent(KEY)
const LARGEST = Buffer.alloc(LIMITS.kvValueMaxBytes)
const CONSUL_MAX_BYTES = 512 * 1_024

const set = (Key: string, bytes = 0, more = {}) => ({
  KV: { Verb: 'set', Key, Value: Buffer.alloc(bytes).toString('base64'), ...more },
})

test('the longest key has a history, flags and a holder, and survives a restore', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.cluster.hidesOthers = true
  await t.api(`PUT /kv-retention?prefix=${PATH}`, { body: { versions: 5 } })
  const once = { body: 'first', headers: { 'idempotency-key': 'k'.repeat(64) } }
  const first = await t.api(`PUT /kv/${PATH}`, once)
  expect(await t.api(`PUT /kv/${PATH}`, once)).toMatchObject({ status: 200, text: first.text })
  const polled = t.api(`GET /kv?prefix=${PATH}&after=${String(first.body['modRevision'])}&wait=30s`)
  await t.untilWaiting(1)

  const session = String((await t.ask('PUT /v1/session/create')).body['ID'])
  const acquired = await t.ask(`PUT /v1/kv/${PATH}?acquire=${session}&flags=7`, { body: LARGEST })
  expect(acquired.text).toBe('true')
  expect((await polled).body['entries']).toMatchObject([{ key: KEY, session: { id: session } }])
  await t.ask(`PUT /v1/session/destroy/${session}`)
  const released = (await t.ask(`GET /v1/kv/${PATH}`)).body
  expect(released).toEqual([expect.not.objectContaining({ Session: session })])
  expect((await t.api(`GET /kv-history/${PATH}`)).body['versions']).toHaveLength(3)

  const { bytes } = await t.api('GET /backup')
  await t.ask(`DELETE /v1/kv/${PATH}?recurse`)
  let status: number | undefined
  void t.api('POST /restore', { body: bytes }).then((answer) => (status = answer.status))
  const look = () => t.catalog.clock.advance(10).then(() => status)
  expect(await until('the restore is over', look, { everyMs: 1 })).toBe(200)
  expect((await t.ask(`GET /v1/kv/${PATH}`)).body).toMatchObject([{ Key: KEY, Flags: 7 }])
})

test('a list continues after the longest key', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await t.ask('PUT /v1/txn', { body: [set(KEY), set(longest('ü'))] })
  const list = `GET /kv?prefix=${encodeURIComponent(longest(''))}&limit=1`
  const cursor = String((await t.api(list)).body['next'])
  const { body } = await t.api(`${list}&cursor=${cursor}`)
  expect(body).toMatchObject({ entries: [{ key: longest('ü') }], next: null })
})

test('takes the largest value and transaction of Consul, with the longest keys', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.cluster.hidesOthers = true
  await t.api('PUT /kv-retention?prefix=%C3%B6', { body: { versions: 5 } })
  const chunk = await t.ask(`PUT /v1/kv/${PATH}`, { body: Buffer.alloc(CONSUL_MAX_BYTES) })
  expect(chunk.text).toBe('true')
  const lock = {
    Verb: 'lock',
    Flags: 1,
    Session: (await t.ask('PUT /v1/session/create')).body['ID'],
  }
  const body = Array.from({ length: 64 }, (_, at) =>
    set(longest(String(10 + at)), CONSUL_MAX_BYTES / 64, lock),
  )
  expect((await t.ask('PUT /v1/txn', { body })).body['Results']).toHaveLength(64)
})

test('refuses each size with the status of Consul and the words that its clients look for', async () => {
  await using t = await setUpApp({ fronts: ['consul', 'raftd'] })
  const rows: [string, unknown, RegExp][] = [
    ['PUT /v1/kv/k', Buffer.alloc(LARGEST.length + 1), /^Value exceeds.*value bytes/],
    ['PUT /v1/kv/k', Buffer.alloc(3 * LARGEST.length), /^Value exceeds.*request body bytes/],
    [`PUT /v1/kv/${PATH}k`, 'v', /key bytes/],
    [`PUT /v1/kv/${'k'.repeat(50_000)}`, 'v', /URL/],
    [`DELETE /v1/kv/${PATH}k?recurse`, undefined, /prefix bytes/],
    ['PUT /v1/txn', [set('k', LARGEST.length + 1)], /value bytes/],
    ['PUT /v1/txn', [set('k', 1_600_000)], /request body bytes/],
    ['PUT /v1/txn', [set('a', 600_000), set('b', 600_000)], /commit bytes/],
    ['PUT /v1/txn', Array.from({ length: 65 }, () => set('k')), /steps in one write/],
  ]
  const { revision } = t.catalog.catalog.status()
  for (const [line, body, limit] of rows) {
    const { status, text } = await t.ask(line, { body })
    expect([status, text]).toEqual([413, expect.stringContaining('is too large')])
    expect(text).toMatch(limit)
  }
  expect(t.catalog.catalog.status().revision).toBe(revision)
})

test('no new key is longer than a node of an earlier release takes', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  using _ = vi.spyOn(CatalogCore.prototype, 'isShared', 'get').mockReturnValue(true)
  let flags = 0
  const put = async (bytes: number) =>
    (await t.ask(`PUT /v1/kv/${'k'.repeat(bytes)}?flags=${(flags += 1)}`)).status
  const run = (version: string) => t.plane.registerSelf({ addresses: ['http://n1:1'], version })
  expect(await put(600)).toBe(200)
  run('0.3.0')
  expect([await put(512), await put(513), await put(600)]).toEqual([200, 413, 200])
  run('0.4.0')
  expect(await put(513)).toBe(200)
})
