import { createHash } from 'node:crypto'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText } from '../../../testing/security/access.ts'
import { setUpApp, type AppSetUp } from '../../../testing/index.ts'
import type { NacosMessage } from '../../../testing/protocols/nacos-client.ts'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'

const PATH = '/nacos/v1/cs/configs'
const NAME = { dataId: 'orders.yaml', group: 'DEFAULT_GROUP' }
const KEY = 'nacos/public/DEFAULT_GROUP/orders.yaml'
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }
const NOTICE = 'ConfigChangeNotifyRequest'

const md5 = (text: string) => createHash('md5').update(text).digest('hex')
const formOf = (fields: object) => new URLSearchParams({ ...NAME, ...fields }).toString()
const listenTo = (...copies: object[]) => ({
  listen: true,
  configListenContexts: copies.map((copy) => ({ ...NAME, tenant: '', md5: null, ...copy })),
})

async function setUp(given: AppSetUp = {}) {
  const t = await setUpApp({ fronts: ['nacos'], ...given })
  return Object.assign(t, {
    put: (value: string | Buffer, key = KEY) => t.catalog.catalog.kv.put(key, Buffer.from(value)),
    read: (fields = {}, path = PATH) => t.ask(`GET ${path}?${formOf(fields)}`),
    publish: (fields: object) => t.ask(`POST ${PATH}`, { body: formOf(fields), headers: FORM }),
    poll: (hash: string) =>
      t.ask(`POST ${PATH}/listener`, {
        body: `Listening-Configs=orders.yaml%02DEFAULT_GROUP%02${hash}%01`,
        headers: { ...FORM, 'long-pulling-timeout': '30000', 'client-appname': 'shop' },
      }),
  })
}

test('a configuration is a key with a history, and keeps its type through native writes', async () => {
  await using t = await setUp()
  expect((await t.read()).status).toBe(404)
  expect((await t.publish({ content: '名: 1', type: 'json' })).text).toBe('true')
  for (const tenant of ['', 'public', 'default'])
    expect((await t.read({ tenant })).text).toBe('名: 1')
  expect((await t.read({ tenant: 'dev' })).status).toBe(404)
  expect((await t.read({}, '/nacos/v2/cs/config')).body).toMatchObject({ code: 0, data: '名: 1' })
  await t.put(Buffer.from([0x61, 0xff]))
  expect((await t.read({}, '/nacos/v3/client/cs/config')).body['data']).toMatchObject({
    content: 'a\uFFFD',
    md5: md5('a\uFFFD'),
    contentType: 'json',
  })
  expect((await t.ask(`DELETE ${PATH}?${formOf({})}`)).text).toBe('true')
  expect((await t.read()).status).toBe(404)
  expect(t.catalog.catalog.kvHistory.of(KEY).versions).toHaveLength(3)
})

test('refuses gray releases, data keys, other charsets and empty content by name', async () => {
  await using t = await setUp()
  const inGbk = { body: `${formOf({})}&content=%D6%D0%CE%C4`, headers: FORM }
  expect((await t.ask(`POST ${PATH}`, inGbk)).text).toContain('not valid UTF-8')
  expect((await t.publish({ content: 'a', tag: 't' })).text).toContain('gray releases')
  expect((await t.publish({ content: 'a', encryptedDataKey: 'k' })).text).toContain('DataKey')
  expect((await t.publish({ content: '' })).text).toContain('content')
  expect((await t.publish({ content: 'a', group: 'a/b' })).status).toBe(400)
  expect(t.catalog.catalog.status().keys).toBe(0)
})

test('a long poll ends with a change of its own key, and its application is listed', async () => {
  await using t = await setUp()
  const changed = 'orders.yaml%02DEFAULT_GROUP%01'
  const polling = t.poll('')
  await t.untilWaiting(1)
  expect((await t.api(`GET /kv-watchers/${KEY}`)).body['watchers']).toMatchObject([
    { protocol: 'nacos', watching: true, services: [{ service: 'shop' }] },
  ])
  await t.put('other', `${KEY}.bak`)
  expect(t.waiters.count).toBe(1)
  await t.put('1')
  expect((await polling).text).toBe(changed)
  await t.put('2')
  expect((await t.poll(md5('1'))).text).toBe(changed)
  for (const [hash, waitMs, answer] of [
    [md5('2'), 29_500, ''],
    ['of-other-bytes', 1_000, changed],
  ] as const) {
    const waiting = t.poll(hash)
    await t.untilWaiting(1)
    await t.clock.advance(waitMs)
    expect((await waiting).text).toBe(answer)
  }
})

test('of concurrent publishes with one casMd5, exactly one succeeds', async () => {
  await using t = await setUp()
  await using grpc = await setUpNacosGrpc(t)
  await using client = await grpc.connect()
  const query = async () => (await client.call('ConfigQueryRequest', NAME)).body
  expect(await query()).toMatchObject({ errorCode: 300 })
  for (const round of ['a', 'b']) {
    const casMd5 = (await query())['md5'] ?? '0'
    const sent = { ...NAME, casMd5, additionMap: { tag: null } }
    let answers: NacosMessage[] | undefined
    void Promise.all(
      [1, 2, 3].map((at) => client.call('ConfigPublishRequest', { ...sent, content: round + at })),
    ).then((all) => (answers = all))
    // The catalog gathers concurrent reads for a moment.
    const look = () => t.catalog.clock.advance(10).then(() => answers)
    expect(
      (await until('all have their answer', look, { everyMs: 1 })).map(
        ({ body }) => body['errorCode'],
      ),
    ).toEqual([0, 500, 500])
  }
  expect(await query()).toMatchObject({ content: 'b1', md5: md5('b1'), contentType: 'yaml' })
})

test('listeners are told in their own spelling, and only of keys that they may read', async () => {
  const access = accessText({ shop: [{ area: 'keys', prefix: KEY, may: 'read' }] })
  await using t = await setUp({ access })
  await t.put('secret', 'nacos/public/DEFAULT_GROUP/other')
  await using grpc = await setUpNacosGrpc(t)
  await using client = await grpc.connect({ token: 'shop' })
  const listen = async (...copies: object[]) =>
    (await client.call('ConfigBatchListenRequest', listenTo(...copies))).body
  expect(await listen({ dataId: 'other' })).toMatchObject({ errorCode: 403 })
  expect(await listen({ tenant: 'public' }, { dataId: 'other' })).toMatchObject({
    changedConfigs: [],
  })
  await t.put('1')
  expect((await client.nextPush(NOTICE)).body).toMatchObject({ ...NAME, tenant: 'public' })
  expect(await listen({})).toMatchObject({ changedConfigs: [{ ...NAME, tenant: '' }] })
})

test('listeners learn of a view that is replaced, and count as watchers until they end', async () => {
  await using t = await setUp()
  await using grpc = await setUpNacosGrpc(t)
  await using client = await grpc.connect()
  const many = (count: number) =>
    listenTo(...Array.from({ length: count }, (_, at) => ({ dataId: `d${at}` })))
  const tooMany = await client.call('ConfigBatchListenRequest', many(5_001))
  expect(tooMany.body).toMatchObject({ errorCode: 400 })
  await client.ask('ConfigBatchListenRequest', many(3_000))
  expect(t.waiters.count).toBe(300)
  t.catalog.engine.compact()
  const put = {
    kind: 'put',
    key: 'k/nacos/public/DEFAULT_GROUP/d7',
    value: Buffer.from('1'),
  } as const
  await t.catalog.engine.commit({ compares: [], then: [put] })
  await t.catalog.clock.advance(10_000)
  expect((await client.nextPush(NOTICE)).body).toMatchObject({ dataId: 'd7' })
  await client.ask('ConfigBatchListenRequest', { ...many(3_000), listen: false })
  expect(t.waiters.count).toBe(0)
  expect(client.pushes).toHaveLength(1)
})
