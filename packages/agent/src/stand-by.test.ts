import { RollcallClient } from '@rollcall/client'
import { silentLog, start, type Logger } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { READ_EVERY_MS } from './name-wait.ts'
import type { Survey } from './registrations.ts'
import { standBy } from './stand-by.ts'
import { RegistryStandIn } from './testing/registry-stand-in.ts'

async function setUp(isCancelled: boolean, survey: () => Promise<Survey>) {
  const registry = await RegistryStandIn.open()
  const client = new RollcallClient({ servers: [registry.url] })
  const clock = new FakeClock()
  const lines: unknown[] = []
  const log: Logger = { ...silentLog, warn: (_, message) => lines.push(message) }
  const machine = { service: 'infra.machine', id: 'db-1' }
  const loss = { isCancelled, machine, addresses: '10.0.0.1', displaced: undefined }
  const parts = { client, loss, survey, startedAtMs: 0, clock, random: () => 0.5, log }
  const print = (line: string) => void lines.push(line)
  const running = start({ run: (signal) => standBy({ ...parts, print, signal }) })
  return {
    registry,
    clock,
    lines,
    running,
    waiting: () => until('the agent is listed', () => [...registry.instances.values()][0]),
    async [Symbol.asyncDispose]() {
      for (const part of [running, client, registry]) await part[Symbol.asyncDispose]()
    },
  }
}

const moved = () => Promise.resolve({ machine: { addresses: ['10.0.0.9'] } } as unknown as Survey)
const failing = () =>
  Promise.reject(
    Object.assign(new Error('EMFILE'), { code: 'EMFILE', errno: -24, syscall: 'open' }),
  )

test('an agent whose machine was cancelled says so, and registers nothing', async () => {
  await using t = await setUp(true, moved)
  await t.clock.advance(60_000)
  expect([t.lines, t.registry.instances.size]).toEqual([['this machine was cancelled'], 0])
})

test.each([
  ['its present addresses', moved, '10.0.0.9'],
  ['its last addresses if the survey fails', failing, '10.0.0.1'],
])('a waiting agent is listed with %s, until it stops', async (_, survey, addresses) => {
  await using t = await setUp(false, survey)
  expect((await t.waiting()).metadata).toMatchObject({ machine: 'db-1', addresses })
  await t.running[Symbol.asyncDispose]()
  expect(t.registry.instances.size).toBe(0)
  expect(t.lines).not.toContainEqual(expect.stringContaining('is free'))
})

test('a waiting agent says when it returns, and leaves the queue', async () => {
  await using t = await setUp(false, moved)
  await t.waiting()
  await until(
    'it returns',
    async () => {
      await t.clock.advance(READ_EVERY_MS)
      return t.lines.includes('The name "db-1" is free again.') || undefined
    },
    { everyMs: 5 },
  )
  expect(t.registry.instances.size).toBe(0)
})
