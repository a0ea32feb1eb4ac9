import type { Registration } from '@rollcall/client'
import { RegistryError, type ErrorCode, type Instance, type ServiceView } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { SILENCE_MS } from './name-claim.ts'
import { NameWait, READ_EVERY_MS, RETRY_REFUSED_MS } from './name-wait.ts'

const MACHINE = { service: 'infra.machine', id: 'db-1', env: 'prod', zone: 'z1' }
const CLONE = instanceOf({ ...MACHINE, metadata: { addresses: '10.0.0.2' } })

interface Node {
  holder: Instance | ErrorCode
  renewal: ErrorCode
  waiting: Instance[] | ErrorCode
}

function setUp(given: Partial<Node> = {}) {
  const clock = new FakeClock()
  const node: Node = { holder: CLONE, renewal: 'superseded', waiting: [], ...given }
  const state = { isFree: false, addresses: '10.0.0.1' }
  const puts: Registration[] = []
  const reasons: unknown[] = []
  const answer = <T extends object>(value: T | ErrorCode): Promise<T> =>
    typeof value === 'string'
      ? Promise.reject(new RegistryError(value, 'No.'))
      : Promise.resolve(value)
  const wait = new NameWait({
    client: {
      instance: () => answer(node.holder),
      renew: () => answer<{ home: string }>(node.renewal),
      service: async () => ({ instances: await answer(node.waiting) }) as ServiceView,
    },
    registrar: { put: (registration) => puts.push(registration) },
    machine: MACHINE,
    addresses: () => Promise.resolve(state.addresses),
    startedAtMs: Date.parse('2026-05-01T00:00:00Z'),
    pid: 7,
    clock,
    random: () => 0.5,
    log: { ...silentLog, warn: ({ reason }) => reasons.push(reason) },
  })
  const running = start(wait)
  void running.ended.then(() => (state.isFree = true))
  return { ...running, clock, node, state, puts, reasons, wait }
}

function waiting(startedAt: string, more: Partial<Instance> = {}, machine = 'db-1'): Instance[] {
  return [instanceOf({ id: 'db-1:x', metadata: { machine, 'started-at': startedAt }, ...more })]
}

const GONE = { holder: 'instance_not_found' } as const

test.each<[string, Partial<Node>, 'soon' | 'late' | 'never']>([
  ['the clone runs', {}, 'never'],
  ['the clone has ended', GONE, 'soon'],
  ['the node has no record', { ...GONE, renewal: 'instance_not_found' }, 'late'],
  ['protection keeps the clone', { holder: { ...CLONE, heldSince: 1 } }, 'late'],
  ['another site has the name', { holder: { ...CLONE, homeZone: 'far' } }, 'soon'],
  ["lodastack's agent reports", { holder: { ...CLONE, protocol: 'lodastack' } }, 'soon'],
  ['no node answers', { holder: 'unavailable' }, 'never'],
  ['the renewal fails', { ...GONE, renewal: 'unavailable' }, 'never'],
  ['the list fails', { ...GONE, waiting: 'unavailable' }, 'never'],
  ['the list is forbidden', { ...GONE, waiting: 'forbidden' }, 'soon'],
  ['the list is unknown', { ...GONE, waiting: 'service_not_found' }, 'soon'],
  ['an earlier agent waits', { ...GONE, waiting: waiting('2025') }, 'never'],
  ['a later agent waits', { ...GONE, waiting: waiting('2027') }, 'soon'],
  ['an agent waits for another name', { ...GONE, waiting: waiting('2025', {}, 'db-2') }, 'soon'],
  ['an agent waits in another zone', { ...GONE, waiting: waiting('2025', { zone: 'z2' }) }, 'soon'],
  ['an earlier agent is silent', { ...GONE, waiting: waiting('2025', { heldSince: 1 }) }, 'soon'],
])('decides when to return if %s', async (_, node, expected) => {
  await using t = setUp(node)
  await t.clock.advance(0)
  await t.clock.advance(READ_EVERY_MS)
  expect(t.state.isFree).toBe(expected === 'soon')
  await t.clock.advance(SILENCE_MS)
  expect(t.state.isFree).toBe(expected !== 'never')
})

test('returns late after an outage, in which the other agent may have been cut off too', async () => {
  await using t = setUp({ holder: 'unavailable' })
  await t.clock.advance(0)
  Object.assign(t.node, GONE)
  await t.clock.advance(SILENCE_MS)
  expect(t.state.isFree).toBe(false)
  await t.clock.advance(2 * READ_EVERY_MS)
  expect(t.state.isFree).toBe(true)
})

test('does not queue behind its own instance', async () => {
  await using t = setUp()
  await t.clock.advance(0)
  const own = t.puts.map(({ id, body }) => instanceOf({ id, metadata: { ...body.metadata } }))
  Object.assign(t.node, { ...GONE, waiting: own })
  await t.clock.advance(2 * READ_EVERY_MS)
  expect(t.state.isFree).toBe(true)
})

test('announces its present addresses, and rarely after a refusal', async () => {
  await using t = setUp()
  await t.clock.advance(0)
  expect(t.puts.splice(0)).toMatchObject([
    {
      service: 'infra.machine-waiting',
      id: 'db-1:i0000',
      env: 'prod',
      zone: 'z1',
      body: { metadata: { machine: 'db-1', addresses: '10.0.0.1', pid: '7' } },
    },
  ])
  t.wait.refused()
  t.state.addresses = '10.0.0.9'
  await t.clock.advance(RETRY_REFUSED_MS - 1)
  expect(t.puts).toEqual([])
  await t.clock.advance(1)
  expect(t.puts).toMatchObject([{ body: { metadata: { addresses: '10.0.0.9' } } }])
})

test('logs each cause once, with the addresses that it knows', async () => {
  await using t = setUp({ holder: 'unavailable' })
  const same = { ...CLONE, metadata: { addresses: '10.0.0.1' } }
  for (const holder of [CLONE, 'unavailable', CLONE, same, same] as const) {
    await t.clock.advance(3 * READ_EVERY_MS)
    t.node.holder = holder
  }
  expect(t.reasons).toEqual([
    expect.stringMatching(/^A newer agent has registered as "db-1".* returns by itself\.$/),
    expect.stringMatching(/at 10\.0\.0\.2 .* this agent is at 10\.0\.0\.1\. .*another hostname/),
    expect.stringContaining('If both agents run on this machine, stop one.'),
  ])
})
