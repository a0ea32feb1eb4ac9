import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { TestConnection } from '../../../bridges/connected/testing/connection.ts'
import { ConnectedInstances } from '../../../bridges/index.ts'
import { CALLERS } from '../../../security/index.ts'
import { setUpApp, type AppHarness } from '../../../testing/index.ts'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'
import { setUpPlane } from '../../../testing/instances/plane-harness.ts'
import { WorkMeter } from '../../../testing/observers/work-meter.ts'
import type { Connection, GrpcRequest } from '../grpc/calls.ts'
import type { Push } from '../grpc/messages.ts'
import { serviceIn } from '../names.ts'
import { NacosLists } from './lists.ts'
import { Subscriptions } from './subscriptions.ts'

/** As in `bounded-work.long.test.ts`. */
const TURN_MAX_STEPS = 15_000
const FILL_MAX_MS = 120_000

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at)

/** `sent` has the pushes to all subscribers, in their order. */
function subscribersOf(t: AppHarness) {
  const subscriptions = new Subscriptions({ ...t, lists: new NacosLists(t.options) })
  const operations = t.operationsOf(CALLERS.root)
  const sent: { serviceName: string; push: Push; to: Connection }[] = []
  const subscribe = (serviceName: string) => {
    const connection = {
      isOpen: true,
      labels: {},
      onClose() {},
      push: (_subject: string, push: Push) => sent.push({ serviceName, push, to: connection }),
    } as unknown as Connection
    const request: GrpcRequest = { body: {}, headers: {}, operations, connection }
    const service = serviceIn('default', { serviceName })
    subscriptions.add(request, { service, clusters: '', healthyOnly: false, form: 'grpc' })
  }
  return { sent, subscribe }
}

test(
  'a connection has at most 10,000 subscriptions, and can replace one',
  async () => {
    await using t = await setUpApp({ fronts: ['nacos'] })
    await using grpc = await setUpNacosGrpc(t)
    const client = await grpc.connect()
    const ask = (at: number, subscribe = true) =>
      client.ask('SubscribeServiceRequest', { serviceName: `s${at}`, subscribe })
    for (const hundred of upTo(100))
      await Promise.all(upTo(100).map((at) => ask(100 * hundred + at)))
    expect(t.waiters.count).toBe(40)
    await expect(ask(10_000)).rejects.toThrow('subscriptions of one connection')
    await ask(0)
    await ask(0, false)
    await ask(10_000)
  },
  FILL_MAX_MS,
)

test(
  'a long list is encoded in slices and once for all subscribers, and delays no other',
  async () => {
    await using t = await setUpApp({ fronts: ['nacos'] })
    for (const at of upTo(20_000)) t.register({ id: `i${at}` })
    const { sent, subscribe } = subscribersOf(t)
    for (const _ of upTo(500)) subscribe('web')
    subscribe('db')
    using meter = new WorkMeter([t.clock])
    systemClock.after(0, () => t.clock.advanceNow(600))
    expect(await meter.longestTurn(() => sent.length === 501)).toBeLessThan(TURN_MAX_STEPS)
    expect(sent[0]?.serviceName).toBe('db')
    expect(new Set(sent.map(({ push }) => push)).size).toBe(2)
  },
  FILL_MAX_MS,
)

test('the last change reaches every subscriber, also during a round', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
  const { sent, subscribe } = subscribersOf(t)
  for (const _ of upTo(900)) subscribe('web')
  await t.clock.advance(600)
  const greetings = sent.length
  let port = 0
  using meter = new WorkMeter([t.clock])
  // Each push takes a millisecond, and each turn has a change.
  const push = sent.push.bind(sent)
  sent.push = (one) => (t.clock.stall(1), push(one))
  await meter.longestTurn((idleTurns) => {
    if (sent.length < greetings + 500)
      t.register({}, { addresses: [`http://10.0.0.1:${(port += 1)}`] })
    t.clock.advanceNow(1)
    return idleTurns > 200
  })
  const last = new Map(sent.map(({ to, push: { bytes } }) => [to, bytes]))
  const current = [...last.values()].filter((bytes) => bytes.includes(`"port":${port},`))
  expect([port > 2, current.length]).toEqual([true, 900])
})

test(
  '100,000 instances are renewed in slices, and so cancelled when all connections close at once',
  async () => {
    const it = setUpPlane({ limits: { instancesMax: 100_000, tombstonesMax: 100_000 } })
    const connected = new ConnectedInstances({ instances: it.plane, clock: it.clock })
    const ids = upTo(50).map((at) => `i${at}`)
    const connections = upTo(2_000).map((at) =>
      new TestConnection(connected).register(ids, {}, `s${at}`),
    )
    it.run(4_999)
    using meter = new WorkMeter([it.clock])
    const last = it.entry({ service: 's1999', id: 'i49' })
    systemClock.after(0, () => it.clock.advanceNow(1))
    expect(await meter.longestTurn(() => last?.renewalGapMs !== 0)).toBeLessThan(TURN_MAX_STEPS)
    systemClock.after(0, () => {
      for (const connection of connections) connection.close()
    })
    expect(await meter.longestTurn(() => it.plane.core.liveCount === 0)).toBeLessThan(
      TURN_MAX_STEPS,
    )
  },
  FILL_MAX_MS,
)
