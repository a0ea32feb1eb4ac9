import { createHash } from 'node:crypto'
import { until } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import {
  accessText,
  as,
  memoryAudit,
  setUpApp,
  setUpNacosGrpc,
  soon,
  type AppSetUp,
} from '../../../testing/index.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'

const PATH = '/nacos/v1/cs/configs'
const NAME = { dataId: 'orders', group: 'G', tenant: '' }
const KEY = 'nacos/public/G/orders'
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }
const NOTICE = 'ConfigChangeNotifyRequest'
const LISTEN = 'ConfigBatchListenRequest'

const md5 = (text?: string) => (text ? createHash('md5').update(text).digest('hex') : '')
const listenTo = (name = NAME) => ({ listen: true, configListenContexts: [name] })

async function setUp(given: AppSetUp = {}) {
  const t = await setUpApp({ fronts: ['nacos'], ...given })
  const grpc = await setUpNacosGrpc(t)
  const publish = (fields: Record<string, string>) =>
    t.ask(`POST ${PATH}`, {
      body: new URLSearchParams({ ...NAME, ...fields }).toString(),
      headers: FORM,
    })
  const read = async () => {
    const { status, text, headers } = await t.ask(`GET ${PATH}?dataId=orders&group=G`)
    return status === 404 ? [] : [text, headers['config-type']]
  }
  /** Time passes only after an empty answer, so no poll ends by its timeout. */
  let stepMs = 0
  /** Polls as a client does, until an answer names the configuration. */
  const poll = async (content: string | undefined): Promise<void> => {
    const body = `Listening-Configs=orders%02G%02${md5(content)}%01`
    const headers = { ...FORM, 'long-pulling-timeout': '30000' }
    const { text } = await t.ask(`POST ${PATH}/listener`, { body, headers })
    stepMs = text === '' ? 50 : 0
    if (text === '') await poll(content)
    else expect(text).toBe('orders%02G%01')
  }
  /** Returns what clients read after a long poll and a connection were told of the change. */
  const toldOf = async (change: () => Promise<unknown>) => {
    await using client = await grpc.connect()
    await soon('earlier listeners have ended', () => t.waiters.count === 0)
    await client.ask(LISTEN, listenTo())
    const polling = poll((await read())[0])
    await t.untilWaiting(2)
    let isOver = false
    const changing = change().then((answer) => expect(answer ?? {}).not.toHaveProperty('body.code'))
    const told = Promise.all([changing, polling, client.nextPush(NOTICE)]).finally(
      () => (isOver = true),
    )
    const look = async () => {
      await Promise.all([t.clock.advance(stepMs), t.catalog.clock.advance(50)])
      return isOver || undefined
    }
    await Promise.all([told, until('both listeners are told', look, { everyMs: 1 })])
    return await read()
  }
  const dispose = async () => {
    await grpc[Symbol.asyncDispose]()
    await t[Symbol.asyncDispose]()
  }
  return { t, grpc, publish, read, toldOf, [Symbol.asyncDispose]: dispose }
}

test('a restore reaches listeners, and brings back content, type and history', async () => {
  await using s = await setUp()
  const { t } = s
  const empty = (await t.api('GET /backup')).bytes
  for (const content of ['1', '2']) await s.publish({ content, type: 'yaml' })
  const body = (await t.api('GET /backup')).bytes
  await s.publish({ content: '3', type: 'json' })
  expect(await s.toldOf(() => t.api('POST /restore', { body }))).toEqual(['2', 'yaml'])
  expect(t.catalog.catalog.kvHistory.of(KEY).versions).toHaveLength(2)
  expect(await s.toldOf(() => t.api('POST /restore', { body: empty }))).toEqual([])
})

test('a transaction, a delete by prefix and the end of a lease reach listeners', async () => {
  await using s = await setUp()
  const { t } = s
  await s.publish({ content: '1', type: 'yaml' })
  const then = [`${KEY}.bak`, KEY].map((key) => ({ put: { key, valueBase64: btoa('2') } }))
  expect(await s.toldOf(() => t.api('POST /txn', { body: { then } }))).toEqual(['2', 'yaml'])
  expect(await s.toldOf(() => s.t.catalog.catalog.kv.deletePrefix('nacos/'))).toEqual([])
  const { id } = (await t.api('POST /leases', { body: { ttlMs: 60_000 } })).body
  const put = () => t.api(`PUT /kv/${KEY}?lease=${String(id)}`, { body: '3' })
  expect(await s.toldOf(put)).toEqual(['3', 'text'])
  expect(await s.toldOf(() => s.t.catalog.clock.advance(61_000))).toEqual([])
})

test('the audit log and the history name the writer, and no line has the content', async () => {
  const auditLog = memoryAudit()
  const access = accessText({ shop: [{ area: 'keys', prefix: KEY, may: 'write' }] })
  await using s = await setUp({ access, auditLog })
  const client = await s.grpc.connect({ token: 'shop' })
  const publish = (fields: object) => client.call('ConfigPublishRequest', { ...NAME, ...fields })
  await s.publish({ content: 'hunter1', accessToken: 'shop' })
  await publish({ content: 'hunter2' })
  await publish({ content: 'hunter2' })
  await publish({ content: 'hunter3', casMd5: md5('hunter1') })
  await publish({ content: 'hunter4', dataId: 'other' })
  await client.ask('ConfigRemoveRequest', NAME)
  const of = (operation: string, name = KEY, result = 'ok') =>
    ({ principal: 'shop', address: '127.0.0.1', operation, name, result }) as const
  expect(auditLog.lines).toMatchObject([
    of('catalog.keyTexts.put'),
    of('catalog.keyTexts.put'),
    of('catalog.keyTexts.put', 'nacos/public/G/other', 'forbidden'),
    of('catalog.kv.delete'),
  ])
  expect(JSON.stringify(auditLog.lines)).not.toContain('hunter')
  const { versions } = (await s.t.api(`GET /kv-history/${KEY}`, as('shop'))).body
  expect(versions).toMatchObject(Array.from({ length: 3 }, () => ({ principal: 'shop' })))
})

test('a node with a separate catalog warns once, and a single node never', async () => {
  const { log, lines } = recordingLog()
  await using s = await setUp({ log })
  const warnings = () => lines.filter((line) => line.startsWith('warn: a configuration'))
  s.t.cluster.hidesOthers = true
  await s.publish({ content: '1' })
  expect(warnings()).toEqual([])
  s.t.cluster.hidesOthers = false
  for (const content of ['2', '3']) {
    expect((await s.publish({ content })).text).toBe('true')
    await s.t.clock.advance(61_000)
  }
  expect(warnings()).toEqual([expect.stringMatching(/--raft.*"nacos\/public\/G\/orders"/)])
})

test('listeners on gRPC are listed by their application, in the env of their namespace', async () => {
  await using s = await setUp()
  const name = { ...NAME, tenant: 'dev' }
  const labelled = await s.grpc.connect({ labels: { module: 'config', AppName: 'shop' } })
  await labelled.ask(LISTEN, listenTo(name))
  const nameless = await s.grpc.connect({ labels: { module: 'config', AppName: 'unknown' } })
  await nameless.ask(LISTEN, listenTo(name), { 'Client-AppName': 'pay' })
  const watchers = async () =>
    (await s.t.api('GET /kv-watchers/nacos/dev/G/orders')).body['watchers'] as object[]
  const of = (service: string): unknown =>
    expect.objectContaining({
      protocol: 'nacos',
      watching: true,
      services: [expect.objectContaining({ service, env: 'dev' })],
    })
  expect(await watchers()).toEqual(expect.arrayContaining([of('shop'), of('pay')]))
  await labelled.close()
  await soon('the listener has ended', () => s.t.waiters.count === 1)
  expect(await watchers()).not.toContainEqual(of('shop'))
})

test('the notices of one key go out in slices, and each connection gets one', async () => {
  await using s = await setUp()
  const clients = await Promise.all(Array.from({ length: 40 }, () => s.grpc.connect()))
  await Promise.all(clients.map((client) => client.ask(LISTEN, listenTo())))
  const told = () => clients.filter(({ pushes }) => pushes.length > 0).length
  // Each look at the clock finds a slice used up.
  let nowMs = s.t.clock.monotonicMs()
  const slow = vi.spyOn(s.t.clock, 'monotonicMs').mockImplementation(() => (nowMs += 10))
  await s.t.catalog.catalog.kv.put(KEY, Buffer.from('1'))
  await Promise.all(clients.map((client) => client.ask('HealthCheckRequest')))
  expect(told()).toBeGreaterThan(0)
  expect(told()).toBeLessThan(clients.length)
  slow.mockRestore()
  await s.t.clock.advance(0)
  await Promise.all(clients.map((client) => client.nextPush(NOTICE)))
  expect(clients.map(({ pushes }) => pushes.length)).toEqual(clients.map(() => 1))
})

test('a rule replaces the default history, and the list of rules says which applies', async () => {
  await using s = await setUp()
  const { t } = s
  const shown = async () => [
    (await t.api('GET /kv-retention')).body['defaults'],
    t.catalog.catalog.kvHistory.of(KEY).keeps,
  ]
  await t.api('PUT /kv-retention?prefix=nacos/dev/', { body: { versions: 3 } })
  expect(await shown()).toEqual([[{ prefix: 'nacos/', versions: 20 }], 20])
  await t.api('PUT /kv-retention?prefix=', { body: { versions: 0 } })
  expect(await shown()).toEqual([[], 0])
})
