import { BRIDGES_METADATA_KEY, MACHINE_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { drainMachine, undrainMachine } from '../machines/drains/drain-machine.ts'
import { setUpRecording } from './testing/set-up.ts'

/** A recording in which enough instances keep their heartbeats, so that the others are evicted. */
async function setUp() {
  const t = await setUpRecording()
  const healthy = t.registerMany(40)
  const machines = t.planes.machineInstances
  return Object.assign(t, {
    agent: (ttlMs: number, metadata = {}) =>
      t.register(
        { service: MACHINE_SERVICE, id: 'm' },
        { hostname: 'm', ttlMs, addresses: [], metadata },
      ),
    ledger: (more = {}, id = 'a') =>
      t.register({ service: 'ledger', id }, { hostname: 'm', ttlMs: 900_000, ...more }),
    override: (statusOverride: 'out_of_service' | null) =>
      t.plane.set(t.ref({ service: 'ledger' }), { statusOverride }),
    drain: (name = 'm', more = {}) => t.settled(drainMachine(machines, { name, ...more }, t.clock)),
    undrain: (name = 'm', more = {}) =>
      t.settled(undrainMachine(machines, { name, ...more }, t.clock)),
    wait: (ms: number) => t.keepAlive(healthy, ms),
    rows: async () => (await t.told()).filter((row) => !row.includes('registered')),
  })
}

test.for([{}, { holdMs: 3_600_000 }])('a drain with %o and its end have effects', async (hold) => {
  await using t = await setUp()
  t.agent(900_000)
  t.ledger()
  await t.drain('m', hold)
  t.run(1_000)
  await t.undrain()

  expect(await t.rows()).toEqual([
    expect.stringMatching(/^m drained.*; ledger lost its last instance$/),
    'm no longer drained; 1 instance of ledger undrained',
  ])
})

test.for([
  ['drained', 'ledger a drained; no instance is up'],
  ['down', 'ledger a went down; no instance is up'],
])('a drain takes nothing from a service whose instance is already %s', async ([state, row]) => {
  await using t = await setUp()
  t.ledger()
  if (state === 'down') t.ledger({ status: 'down' })
  else t.override('out_of_service')
  t.run(1_000)
  await t.drain()

  expect(await t.rows()).toEqual(expect.arrayContaining([row, 'm drained']))
})

test('a drained machine that stops takes nothing from its services', async () => {
  await using t = await setUp()
  t.agent(30_000)
  t.ledger({ ttlMs: 30_000 })
  t.ledger({ hostname: 'n' }, 'b')
  await t.drain()
  t.wait(60_000)

  expect((await t.rows()).sort()).toEqual([
    'ledger a stopped its heartbeats',
    'm drained; ledger lost 1 instance',
    'm stopped its heartbeats',
  ])
})

test('a row with one instance that was not up is no effect', async () => {
  await using t = await setUp()
  t.ledger()
  t.ledger({ status: 'starting' }, 'b')
  await t.drain()

  expect(await t.rows()).toContain('m drained')
})

test('a machine takes no instance that self-preservation keeps in traffic', async () => {
  await using t = await setUp()
  t.agent(100_000)
  t.ledger({ ttlMs: 100_000 })
  t.run(150_000)

  expect((await t.rows()).filter((row) => /^(?:m|ledger) /.test(row)).sort()).toEqual([
    'ledger a stopped its heartbeats',
    'm stopped its heartbeats',
  ])
})

const APART = ['ledger a stopped its heartbeats; no instance is up', 'm stopped its heartbeats']

test.for([
  [30_000, 90_000, ['m stopped its heartbeats; ledger lost its last instance 60 s later']],
  [90_000, 30_000, ['m stopped its heartbeats; ledger lost its last instance 60 s earlier']],
  [30_000, 200_000, APART],
] as const)('a crash with the ttls %i of the agent and %i', async ([agentMs, ttlMs, rows]) => {
  await using t = await setUp()
  t.agent(agentMs)
  t.ledger({ ttlMs })
  t.wait(240_000)

  expect((await t.rows()).sort()).toEqual(rows)
})

test.for([
  ['the agent', ['agent', 'ledger']],
  ['the instance', ['ledger', 'agent']],
] as const)('a silence of %s that is over causes no later one', async ([, order]) => {
  await using t = await setUp()
  for (const one of order) {
    if (one === 'agent') t.agent(30_000)
    else t.ledger({ ttlMs: 30_000 })
    t.wait(60_000)
  }

  expect((await t.rows()).sort()).toEqual(APART)
})

test('the shortest ttl of a row decides', async () => {
  await using t = await setUp()
  t.agent(30_000)
  t.ledger({ ttlMs: 90_000 })
  t.wait(70_000)
  t.ledger({ ttlMs: 30_000 }, 'b')
  t.wait(60_000)

  expect(await t.rows()).toContain('m stopped its heartbeats')
})

test("the end of one of two holds does not claim an instance's own return", async () => {
  await using t = await setUp()
  t.ledger()
  for (const reason of ['disk', 'kernel']) await t.drain('m', { holdMs: 3_600_000, reason })
  await t.undrain('m', { reason: 'disk' })
  t.run(1_000)
  t.override(null)

  expect((await t.rows()).slice(-2)).toEqual([
    'm still drained, but one of 2 drains ended: disk',
    'ledger drain of a ended; this ended an outage',
  ])
})

test("the end of a machine's drain does not claim an earlier return", async () => {
  await using t = await setUp()
  t.ledger()
  await t.drain('m', { holdMs: 3_600_000 })
  t.override(null)
  t.run(1_000)
  await t.undrain()

  expect(await t.rows()).toContain('m no longer drained')
})

test("the end of a machine's drain does not claim the end of an instance's own drain", async () => {
  await using t = await setUp()
  t.ledger()
  t.override('out_of_service')
  await t.drain()
  await t.undrain()
  t.run(1_000)
  t.override(null)

  expect((await t.rows()).slice(-2)).toEqual([
    'm no longer drained',
    'ledger drain of a ended; this ended an outage',
  ])
})

test.for([
  ['10.0.0.5', 'm stopped its heartbeats; ledger lost its last instance'],
  ['172.17.0.1', 'm stopped its heartbeats'],
])('a machine with a bridge stops together with an instance at %s', async ([ip, row]) => {
  await using t = await setUp()
  const metadata = { addresses: '10.0.0.5,172.17.0.1', [BRIDGES_METADATA_KEY]: '172.17.0.1/16' }
  t.agent(30_000, metadata)
  t.ledger({ ttlMs: 30_000, hostname: ip })
  t.wait(60_000)

  expect(await t.rows()).toContain(row)
})

test('a machine does not take an instance that has its address, but another hostname', async () => {
  await using t = await setUp()
  t.agent(30_000, { addresses: '10.0.2.15' })
  t.ledger({ ttlMs: 30_000, hostname: 'n', addresses: ['http://10.0.2.15:80'] })
  t.ledger({ ttlMs: 30_000 }, 'b')
  t.wait(60_000)

  expect(await t.rows()).toContain('m stopped its heartbeats')
})

test("the end of a machine's drain does not claim an instance that moves there", async () => {
  await using t = await setUp()
  t.agent(900_000)
  t.ledger({ hostname: 'n' })
  for (const name of ['m', 'n']) await t.drain(name, { holdMs: 3_600_000 })
  await t.undrain('m')
  t.run(1_000)
  t.ledger()

  expect(await t.rows()).toEqual(
    expect.arrayContaining(['m no longer drained', expect.stringContaining('drain of a ended')]),
  )
})
