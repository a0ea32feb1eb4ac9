import { RegistryError, type SentinelMachine } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { Permits } from './permits.ts'
import { shareOf } from './pool.ts'
import { createParts, machine } from './testing/parts.ts'

function setUp() {
  const parts = createParts()
  const node = { shown: {} as Partial<SentinelMachine> | Error, asked: 0 }
  const get = async (app: string) => {
    await Promise.resolve((node.asked += 1))
    if (node.shown instanceof Error) throw node.shown
    const facts = { hostname: '', version: '', healthy: true, lastHeartbeatAt: 0 }
    const one = { id: machine().id, delivery: 'current' as const, ...facts, ...node.shown }
    return { app, rules: [], machines: [one] }
  }
  const permits = new Permits({ sentinel: { get }, hostname: 'here', clock: parts.clock })
  const refusalAfter = async (shown: typeof node.shown, ms = 60_000) => {
    node.shown = shown
    await parts.clock.advance(ms)
    await parts.during(permits.update(machine()))
    await parts.clock.advance(0)
    return permits.refusal(machine())
  }
  return { ...parts, node, permits, refusalAfter }
}

const AWAY = new RegistryError('unavailable', 'No node answers.')

test.each([
  [{ callableFrom: '*' }, undefined],
  [{ callableFrom: 'here' }, undefined],
  [{ callableFrom: 'there' }, 'only a fetcher on the machine there may call its address'],
  [{ delivery: 'not_called', reason: 'not in --call-networks' }, 'not in --call-networks'],
  [
    { delivery: 'unhealthy', reason: 'no heartbeats arrive from it' },
    'no heartbeats arrive from it',
  ],
  [{ delivery: 'pending' }, expect.stringContaining('no node has confirmed')],
  [{ delivery: 'current' }, expect.stringContaining('no node has confirmed')],
  [{ id: 'another', callableFrom: '*' }, 'the nodes do not list it'],
  [AWAY, expect.stringContaining('(No node answers.)')],
] as const)('a machine that the node shows as %o', async (shown, refusal) => {
  const { permits, refusalAfter } = setUp()
  expect(permits.refusal(machine())).toBe('the nodes do not list it')
  expect([await refusalAfter(shown), await refusalAfter(shown)]).toEqual([refusal, refusal])
})

test('keeps a permit while the nodes cannot tell, and drops it within a minute when they refuse', async () => {
  const { refusalAfter } = setUp()
  const refused = { delivery: 'not_called', reason: 'no' } as const
  for (const shown of [{ callableFrom: '*' }, AWAY, { delivery: 'unhealthy' }, {}] as const) {
    expect(await refusalAfter(shown)).toBeUndefined()
  }
  expect(await refusalAfter(refused, 59_000)).toBeUndefined()
  expect(await refusalAfter(refused, 1_000)).toBe('no')
  expect(await refusalAfter({ delivery: 'pending' })).toBeDefined()
})

test('asks once for all machines of an application, and at most once a second', async () => {
  const { permits, node, clock } = setUp()
  for (let step = 0; step < 25; step += 1) {
    for (const port of [1, 2, 3]) void permits.update(machine(port))
    await clock.advance(100)
  }
  expect(node.asked).toBe(3)
})

test.each([
  [0, 1, [1, 1]],
  [4, 1, [4, 4]],
  [1, 3, [1, 1]],
  [5, 2, [2, 3]],
  [5, 4, [2, 1]],
  [7, 4, [1, 2]],
])('%i fetchers on %i machines: the leader and each other run %o', (desired, commands, shares) => {
  expect([true, false].map((isLeading) => shareOf(desired, commands, isLeading))).toEqual(shares)
})
