import type { WorkOptions } from '@rollcall/client'
import { SentinelStandIn, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Fetcher } from './fetcher.ts'
import { RemoteStore } from './remote-store.ts'
import type { Checkpoint } from './store.ts'
import { createParts, NEVER, NOW_MS } from './testing/parts.ts'
import { Receiver } from './testing/receiver.ts'

/** A fetcher that owns one machine, which has had a call in each of the last 20 seconds. */
async function setUp({ checkpoint = '', isCallable = true } = {}) {
  const parts = createParts()
  const machine = await SentinelStandIn.open()
  machine.seconds = Array.from({ length: 20 }, (_, at) => ({
    at: NOW_MS + (at - 20) * 1_000,
    resource: 'r',
    passed: 1,
  }))
  const receiver = new Receiver()
  const saves: Checkpoint[] = []
  const save = (text: unknown) =>
    Promise.resolve(void saves.push(JSON.parse(String(text)) as Checkpoint))
  const work = async (_group: string, { run, signal = NEVER }: WorkOptions) => {
    const own = { signal, lost: NEVER, token: 1, isOwned: true, marginMs: 0, save }
    await run(
      { id: `shop/${machine.id}`, payload: '' },
      { ...own, checkpoint: Buffer.from(checkpoint) },
    )
  }
  const facts = { id: machine.id, hostname: '', version: '', healthy: true, lastHeartbeatAt: 0 }
  const shown = isCallable
    ? ({ delivery: 'current', callableFrom: '*' } as const)
    : ({ delivery: 'not_called', reason: 'no' } as const)
  const get = (app: string) =>
    Promise.resolve({ app, rules: [], machines: [{ ...facts, ...shown }] })
  const stop = new AbortController()
  const fetcher = new Fetcher({
    ...parts,
    client: { work, sentinel: { get } },
    store: new RemoteStore(receiver, parts),
    group: 'g',
    work: {},
    hostname: 'here',
    everyMs: 2_000,
    backfillMs: 15_000,
  })
  const untilWrite = async () => {
    await until('it has called the machine', async () => {
      await parts.clock.advance(1)
      return machine.commands.includes('metric') || undefined
    })
    await until('it writes', async () => {
      await parts.clock.advance(10)
      return receiver.requests > 0 || undefined
    })
  }
  return {
    ...parts,
    machine,
    receiver,
    saves,
    untilWrite,
    start: () => fetcher.run(stop.signal),
    stop: () => stop.abort(),
    passed: () => receiver.last(`sentinel_passed_total shop ${machine.id} r`),
    [Symbol.asyncDispose]: () => machine[Symbol.asyncDispose](),
  }
}

test.each([
  { what: 'saves the start of a new machine first', checkpoint: '', passed: 15, firstS: -15 },
  { what: 'continues at a number', checkpoint: String(NOW_MS - 7_000), passed: 7, firstS: -1 },
])('$what, and saves its totals at the stop', async ({ checkpoint, passed, firstS }) => {
  await using t = await setUp({ checkpoint })
  const ended = t.start()
  await t.untilWrite()
  t.stop()
  await t.during(ended)
  expect([t.passed(), t.saves[0]?.position.atMs]).toEqual([passed, NOW_MS + firstS * 1_000])
  expect(t.saves.at(-1)?.totals).toMatchObject({
    resources: [['r', NOW_MS - 1_000, passed, 0, passed, 0, 0]],
  })
})

test('waits five seconds for a store that is away, and then leaves the lines to the next owner', async () => {
  await using t = await setUp()
  t.receiver.script = () => ({ status: 503, text: '' })
  const ended = t.start()
  await t.untilWrite()
  t.stop()
  const stoppedMs = t.clock.monotonicMs()
  await expect(t.during(ended)).rejects.toThrow('aborted')
  expect(t.clock.monotonicMs() - stoppedMs).toBe(5_000)
  expect(t.saves.map(({ position }) => position.atMs)).toEqual([NOW_MS - 15_000])
})

test('fails the shard of a machine that it may not call', async () => {
  await using t = await setUp({ isCallable: false })
  await expect(t.during(t.start())).rejects.toThrow('Its metrics cannot be read: no.')
  expect(t.machine.commands).toEqual([])
})
