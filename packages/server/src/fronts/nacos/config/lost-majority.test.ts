/**
 * Listeners at a node that cannot confirm that its view is current.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { expect, test, vi } from 'vitest'
import { CatalogCore } from '../../../catalog/catalog-core.ts'
import { setUpApp, setUpNacosGrpc } from '../../../testing/index.ts'

const NAME = { dataId: 'orders', group: 'G', tenant: '' }
const KEY = 'nacos/public/G/orders'
const NOTICE = 'ConfigChangeNotifyRequest'
const POLL_HEADERS = {
  'content-type': 'application/x-www-form-urlencoded',
  'long-pulling-timeout': '30000',
}

const md5 = (text: string) => createHash('md5').update(text).digest('hex')

/** The node has the content `present` and no history, and has lost its majority. */
async function setUp() {
  const shared = vi.spyOn(CatalogCore.prototype, 'isShared', 'get').mockReturnValue(true)
  const t = await setUpApp({ fronts: ['nacos'] })
  const grpc = await setUpNacosGrpc(t)
  await t.catalog.catalog.kv.put(KEY, Buffer.from('present'))
  t.catalog.engine.cutOff()
  await t.catalog.clock.advance(3_000)
  const listen = async (content: string) => {
    const client = await grpc.connect()
    const configListenContexts = [{ ...NAME, md5: md5(content) }]
    const answer = await client.ask('ConfigBatchListenRequest', {
      listen: true,
      configListenContexts,
    })
    expect(answer).toMatchObject({ changedConfigs: [] })
    return client
  }
  const regainMajority = async () => {
    t.catalog.engine.mend()
    await t.catalog.clock.advance(10_000)
  }
  const dispose = async () => {
    await grpc[Symbol.asyncDispose]()
    await t[Symbol.asyncDispose]()
    shared.mockRestore()
  }
  return { t, listen, regainMajority, [Symbol.asyncDispose]: dispose }
}

test('a connection with an unknown MD5 is notified when the majority returns, and no other connection is', async () => {
  await using s = await setUp()
  const [stale, current] = [await s.listen('forgotten'), await s.listen('present')]
  await s.t.catalog.clock.advance(10_000)
  await stale.ask('HealthCheckRequest')
  expect(stale.pushes).toEqual([])

  await s.regainMajority()
  expect(await stale.nextPush(NOTICE)).toMatchObject({ body: NAME })
  await current.ask('HealthCheckRequest')
  expect(current.pushes).toEqual([])
})

test('a watcher with an unknown MD5 does not count as current until it has fetched the content', async () => {
  await using s = await setUp()
  const watchers = async () => (await s.t.api(`GET /kv-watchers/${KEY}`)).body['watchers']
  const client = await s.listen('forgotten')
  expect(await watchers()).toMatchObject([{ current: false }])

  await s.regainMajority()
  expect(await watchers()).toMatchObject([{ current: false }])
  await client.ask('ConfigQueryRequest', NAME)
  expect(await watchers()).toMatchObject([{ current: true }])
})

test.for([
  ['has stopped listening', { listen: false, configListenContexts: [NAME] }],
  [
    'has the present MD5',
    { listen: true, configListenContexts: [{ ...NAME, md5: md5('present') }] },
  ],
] as const)('a client that meanwhile %s gets no notice', async ([, request]) => {
  await using s = await setUp()
  const client = await s.listen('forgotten')
  await client.ask('ConfigBatchListenRequest', request)

  await s.regainMajority()
  await client.ask('HealthCheckRequest')
  expect(client.pushes).toEqual([])
})

test('a long poll with an unknown MD5 ends when the majority returns, and the next poll names the configuration', async () => {
  await using s = await setUp()
  const body = `Listening-Configs=orders%02G%02${md5('forgotten')}%01`
  const poll = () => s.t.ask('POST /nacos/v1/cs/configs/listener', { body, headers: POLL_HEADERS })
  const first = poll()
  await s.t.untilWaiting(1)

  await s.regainMajority()
  expect((await first).text).toBe('')
  const second = poll()
  await s.t.untilWaiting(1)
  await s.t.clock.advance(1_000)
  expect((await second).text).toBe('orders%02G%01')
})
