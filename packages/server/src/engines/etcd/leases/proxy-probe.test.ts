import { EventEmitter } from 'node:events'
import { silentLog, start, systemClock } from '@rollcall/runtime'
import { FakeClock, freePort } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { EtcdClient } from '../client/etcd-client.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import { ProxyProbe } from './proxy-probe.ts'

test('an unanswered probe neither reports a proxy nor changes the endpoint', async () => {
  const endpoints = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`)
  const client = new EtcdClient({ endpoints, clock: systemClock, log: silentLog })
  onTestFinished(() => client.close())
  const moved = vi.fn<() => void>()
  client.onMoved(moved)
  const probe = new ProxyProbe({ client, clock: systemClock })

  await probe.untilProbed()

  expect(probe.isGrpcProxy).toBe(false)
  expect(moved).not.toHaveBeenCalled()
})

/** Each probe gets the next ttl, or fails if that is null. */
function setUp(ttls: (number | null)[]) {
  const clock = new FakeClock()
  const stream = () => {
    const ttl = ttls.shift()
    if (ttl === null) return Promise.reject(new EtcdFailure('no_answer', 'lost'))
    const events = new EventEmitter()
    const write = ({ ID }: { ID: string }) => events.emit('data', { ID, TTL: String(ttl) })
    return Promise.resolve({ stream: Object.assign(events, { write, cancel() {} }) })
  }
  return { clock, probe: new ProxyProbe({ client: { stream } as unknown as EtcdClient, clock }) }
}

test.for([
  [[0, -1], false],
  [[-1, 0], true],
  [[null, null, -1], true],
  [[null, null, null, -1], false],
] as const)('the first answer of three attempts decides: %j', async ([ttls, isGrpcProxy]) => {
  const { probe } = setUp([...ttls])
  await probe.untilProbed()
  await probe.untilProbed()
  expect(probe.isGrpcProxy).toBe(isGrpcProxy)
})

test('follows a replaced endpoint, and keeps its result during an outage', async () => {
  const { clock, probe } = setUp([0, -1, null, null, null, 0])
  await using _ = start(probe)
  await probe.untilProbed()
  for (const isGrpcProxy of [true, true, false]) {
    await clock.advance(2_000)
    expect(probe.isGrpcProxy).toBe(isGrpcProxy)
  }
})
