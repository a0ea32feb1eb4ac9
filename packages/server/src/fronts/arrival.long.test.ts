/** Which watchers of a key count as running, through each protocol. */

import { createHash } from 'node:crypto'
import type { KeyWatchers } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpApp, setUpNacosGrpc } from '../testing/index.ts'
import { openEvents } from '../testing/connections/watch-reader.ts'

const KEY = 'nacos/public/G/a'
const MD5 = createHash('md5').update('1').digest('hex')
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }
const named = (service: string) => ({ headers: { 'x-rollcall-consumer': service } })

async function setUp() {
  const t = await setUpApp({ fronts: ['consul', 'nacos'] })
  for (const body of ['0', '1']) await t.api(`PUT /kv/${KEY}`, { body })
  const watchers = async (query = '') =>
    (await t.api(`GET /kv-watchers/${KEY}${query}`)).body as KeyWatchers
  return Object.assign(t, {
    watchers,
    running: async () => (await watchers()).arrival?.running,
    pass: (seconds: number) => t.clock.advance(seconds * 1_000),
    poll: {
      native: (name = 'shop') => t.api(`GET /kv/${KEY}?after=0`, named(name)),
      consul: () => t.ask('GET /v1/kv/nacos/?recurse&index=1'),
      nacos: () =>
        t.ask('POST /nacos/v1/cs/configs/listener', {
          body: `Listening-Configs=a%02G%02${MD5}%01`,
          headers: FORM,
        }),
    },
  })
}

const PROTOCOLS = ['native', 'consul', 'nacos'] as const

test('after a deployment, the change has arrived although ended processes lack it', async () => {
  await using t = await setUp()
  await t.poll.native('old')
  await t.api(`PUT /kv/${KEY}`, { body: '2' })
  await t.poll.native('new')
  await t.pass(30)
  expect((await t.watchers()).arrival).toEqual({ running: 2, current: 1, unknown: 0 })
  await t.poll.native('new')
  await t.pass(1)
  expect(await t.watchers()).toMatchObject({
    arrival: { running: 1, current: 1, unknown: 0 },
    total: 2,
    watchers: [
      { services: [{ service: 'new' }], running: true, current: true },
      { services: [{ service: 'old' }], running: false, current: false },
    ],
  })
})

test.each(PROTOCOLS)(
  'a %s client that polls at intervals counts until it misses two',
  async (way) => {
    await using t = await setUp()
    await t.poll[way]()
    await t.pass(120)
    // After a change, a client polls again at once.
    for (let count = 0; count < 3; count += 1) await t.poll[way]()
    await t.api(`PUT /kv/${KEY}`, { body: '2' })
    await t.pass(270)
    expect((await t.watchers()).arrival).toEqual({ running: 1, current: 0, unknown: 0 })
    await t.pass(1)
    expect(await t.running()).toBe(0)
  },
)

test('one outage of a client does not pass for its interval', async () => {
  await using t = await setUp()
  for (const pauseS of [600, ...Array.from({ length: 10 }, () => 1)]) {
    await t.poll.native()
    await t.pass(pauseS)
  }
  await t.poll.native()
  await t.pass(33)
  expect(await t.running()).toBe(0)
})

test.each([
  [3_600, 1],
  [3_601, 0],
])('a pause of %i s leaves %i client running a minute later', async (pauseS, running) => {
  await using t = await setUp()
  await t.poll.native()
  await t.pass(pauseS)
  await t.poll.native()
  await t.pass(60)
  expect(await t.running()).toBe(running)
})

test('a client that polls its prefixes in turn runs while it polls another one', async () => {
  await using t = await setUp()
  const pollOther = (name: string) => t.ask('GET /v1/kv/other/?recurse&index=1', named(name))
  for (const name of ['shop', 'ended'])
    await t.ask('GET /v1/kv/nacos/?recurse&index=1', named(name))
  await t.pass(100)
  await pollOther('shop')
  await t.pass(30)
  expect((await t.watchers()).watchers).toMatchObject([
    { services: [{ service: 'shop' }], running: true },
    { services: [{ service: 'ended' }], running: false },
  ])
  await t.pass(1)
  expect(await t.running()).toBe(0)
  await t.pass(469)
  await pollOther('shop')
  expect(await t.running()).toBe(1)
  await t.pass(1)
  expect(await t.running()).toBe(0)
})

test.each(['a stream', 'a gRPC listener'])('the restart of %s is no interval', async (kind) => {
  await using t = await setUp()
  await using grpc = await setUpNacosGrpc(t)
  const { port } = await t.listen()
  const watch = () => t.withTurns(openEvents(port, '/watch?kv=nacos/'))
  const listen = async () => {
    const client = await grpc.connect()
    const configListenContexts = [{ dataId: 'a', group: 'G', tenant: '', md5: MD5 }]
    await client.ask('ConfigBatchListenRequest', { listen: true, configListenContexts })
    return client
  }
  for (const pauseS of [300, 31]) {
    const client = await (kind === 'a stream' ? watch() : listen())
    expect(await t.running()).toBe(1)
    await client[Symbol.asyncDispose]()
    await until(
      'it has ended',
      async () => !(await t.watchers()).watchers[0]?.watching || undefined,
    )
    expect(await t.running()).toBe(1)
    await t.pass(pauseS)
    expect(await t.running()).toBe(0)
  }
})

test('the counts include the clients beyond the limit, and running clients come first', async () => {
  await using t = await setUp()
  for (const name of ['a', 'b']) await t.poll.native(name)
  await t.pass(100)
  for (const name of ['a', 'b']) await t.poll.native(name)
  await t.pass(1)
  await t.poll.native('ended')
  await t.pass(60)
  expect(await t.watchers('?limit=1')).toMatchObject({
    watchers: [{ running: true }],
    total: 3,
    arrival: { running: 2, current: 2 },
  })
})
