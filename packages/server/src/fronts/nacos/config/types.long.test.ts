/** The type of a configuration, and writes through Consul's API. */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

const KEY = 'nacos/public/G/orders'
const YAML = '3'

async function setUp(key: string, flags = YAML) {
  const t = await setUpApp({ fronts: ['consul', 'nacos'] })
  for (const id of ['n2', 'n3']) t.cluster.removeMember(id)
  const session = String((await t.ask('PUT /v1/session/create', { body: {} })).body['ID'])
  const found = () => t.catalog.catalog.marked.get(key)
  const put = (query: string, body: string) => t.ask(`PUT /v1/kv/${key}?${query}`, { body })
  const txn = (fields: object, value: string) =>
    t.ask('PUT /v1/txn', { body: [{ KV: { Key: key, Value: btoa(value), ...fields } }] })
  await put(`flags=${flags}&acquire=${session}`, 'a: 0')
  await t.api('PUT /kv-syntax?prefix=nacos/')
  const ways = {
    put: (value: string) => put('', value),
    cas: (value: string) => put(`cas=${found()?.modRevision}`, value),
    acquire: (value: string) => put(`acquire=${session}`, value),
    release: (value: string) => put(`release=${session}`, value),
    'txn set': (value: string) => txn({ Verb: 'set' }, value),
    'txn set of the Go client': (value: string) => txn({ Verb: 'set', Flags: 0 }, value),
    'txn cas': (value: string) => txn({ Verb: 'cas', Index: found()?.modRevision }, value),
    'txn lock': (value: string) => txn({ Verb: 'lock', Session: session }, value),
    'txn unlock': (value: string) => txn({ Verb: 'unlock', Session: session }, value),
  }
  const stored = () => [Buffer.from(found()?.value ?? []).toString(), found()?.flags]
  return Object.assign(t, { ways, put, txn, found, stored })
}

const WAYS = [
  'put',
  'cas',
  'acquire',
  'release',
  'txn set',
  'txn set of the Go client',
  'txn cas',
  'txn lock',
  'txn unlock',
] as const

test.each(WAYS)('%s without flags keeps the type, and is checked by it', async (way) => {
  await using t = await setUp(KEY)
  expect((await t.ways[way]('[')).text).toContain('not valid YAML')
  await t.ways[way]('a: 1')
  expect(t.stored()).toEqual(['a: 1', YAML])
  const { versions } = (await t.api(`GET /kv-history/${KEY}`)).body
  expect(versions).toMatchObject([{ flags: YAML }, { flags: YAML }])
})

test.each(WAYS)('%s without flags clears the flags that are no type', async (way) => {
  for (const [key, flags] of [
    ['app/orders', YAML],
    [KEY, '8'],
  ] as const) {
    await using t = await setUp(key, flags)
    await t.ways[way]('a: 1')
    expect(t.stored()).toEqual(['a: 1', '0'])
  }
})

test('given flags replace the type, and an equal value without flags is no write', async () => {
  await using t = await setUp(KEY, '7')
  const before = t.found()
  await t.ways.put('a: 0')
  expect(t.found()).toEqual(before)
  await t.txn({ Verb: 'set', Flags: 4 }, '{}')
  expect(t.stored()).toEqual(['{}', '4'])
  await t.put('flags=0', '[')
  expect(t.stored()).toEqual(['[', '0'])
})

test('a publish without a type keeps any flags', async () => {
  await using t = await setUp(KEY, '42')
  await t.ask('POST /nacos/v1/cs/configs?dataId=orders&group=G&content=b')
  expect(t.stored()).toEqual(['b', '42'])
})

test('the types of versions survive a restore', async () => {
  await using t = await setUp(KEY)
  await t.put('flags=4', '{}')
  await t.ask(`DELETE /v1/kv/${KEY}`)
  const body = (await t.api('GET /backup')).bytes
  await t.put('flags=6', 'later')
  let status: number | undefined
  void t.api('POST /restore', { body }).then((answer) => (status = answer.status))
  await until('the restore ends', async () => {
    await Promise.all([t.clock.advance(50), t.catalog.clock.advance(50)])
    return status
  })
  const { versions } = t.catalog.catalog.kvHistory.of(KEY)
  expect(versions.map(({ flags }) => flags)).toEqual([undefined, '4', YAML])
})
