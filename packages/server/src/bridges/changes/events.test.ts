import { DISCOVERY_SERVICE, MACHINE_SERVICE, signatureOf } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { Transition } from '../../instances/index.ts'
import { bytesOf } from '../../operations/testing/set-up.ts'
import { testNodes, WALL_MS } from '../../testing/instances/replication-harness.ts'
import { drainMachine, undrainMachine } from '../machines/drains/drain-machine.ts'
import { eventsOfInstance } from './events.ts'
import { setUpRecording } from './testing/set-up.ts'

test('the last row of an instance that flaps has its present state', async () => {
  await using t = await setUpRecording()
  t.register({}, { status: 'starting' })
  for (const status of ['up', 'down', 'up', 'down'] as const) {
    t.run(1_000)
    t.register({}, { status, ...(status === 'down' && { statusReason: '503' }) })
    t.renew()
  }

  expect(await t.told()).toEqual([
    'web a registered',
    'web a up again; this ended an outage',
    'web a went down: 503; 2 times; 2 outages; no instance is up',
  ])
})

test('what an operator sets has its author', async () => {
  await using t = await setUpRecording()
  const ann = { principal: signatureOf({ principal: 'ops', subject: '7@idp', user: 'ann' }) }
  t.register()
  t.plane.set(t.ref(), { weight: 3 }, ann)
  t.plane.set(t.ref(), { metadata: { lane: 'b' } }, { principal: 'bob' })
  t.plane.set(t.ref(), { statusOverride: 'out_of_service' }, ann)
  t.run(100)
  t.plane.set(t.ref(), { statusOverride: null }, { principal: 'bob' })

  expect(await t.told({ kind: 'instance' })).toEqual([
    'web weight of a set to 3 by ann (ops)',
    'web metadata or tags of a changed by bob',
    'web a drained by ann (ops); no instance is up',
    'web drain of a ended by bob; this ended an outage',
  ])
})

test('a machine that stops is one row with its services, unless they fail elsewhere too', async () => {
  await using t = await setUpRecording()
  const healthy = t.registerMany(40)
  const onMachine = { hostname: 'DB-9', ttlMs: 30_000 }
  t.register({ service: MACHINE_SERVICE, id: 'db-9' }, { ...onMachine, addresses: [] })
  t.register({ service: 'ledger' }, onMachine)
  t.register({ id: 'x' }, onMachine)
  t.register({ id: 'y' }, { hostname: 'db-8', ttlMs: 30_000 })
  t.run(1_000)
  const since = t.clock.wallMs()
  t.keepAlive(healthy, 60_000)

  expect((await t.told({ since })).sort()).toEqual([
    'db-9 stopped its heartbeats; ledger lost its last instance',
    'web 2 instances stopped their heartbeats',
  ])
  expect(await t.told({ since, machine: 'db-8' })).toEqual([
    'web 2 instances stopped their heartbeats',
  ])
  expect(await t.told({ since, service: 'ledger' })).toHaveLength(1)
  expect(await t.told({ since, machine: 'db-7' })).toEqual([])
})

test('keys with a lease are listed only on request, and a write of the same value never', async () => {
  await using t = await setUpRecording()
  const { kv, leases } = t.planes.catalog
  const { id: lease } = await leases.grant({ ttlMs: 60_000 })
  await kv.put('owner', bytesOf('me'), { lease })
  for (const value of ['1', '1', '2']) await kv.put('limit', bytesOf(value))
  await kv.delete('limit')
  await leases.revoke(lease)

  expect(await t.told()).toEqual(['limit created', 'limit changed', 'limit deleted'])
  expect(await t.told({ kind: 'lease' })).toEqual(['owner created', 'owner deleted'])
})

test('a machine with two holds is no longer drained only after the end of both', async () => {
  await using t = await setUpRecording()
  t.register({}, { hostname: 'pay-7' })
  const [machines, name] = [t.planes.machineInstances, 'pay-7']
  for (const reason of ['bad disk', 'reboot'])
    await t.settled(drainMachine(machines, { name, holdMs: 3_600_000, reason }, t.clock))
  for (const reason of ['reboot', 'bad disk'])
    await t.settled(undrainMachine(machines, { name, reason }, t.clock))

  expect(await t.told({ kind: 'machine' })).toEqual([
    'pay-7 drained for 1 h: bad disk',
    'pay-7 drained for 1 h: reboot',
    'pay-7 still drained, but one of 2 drains ended: reboot',
    'pay-7 no longer drained; 1 instance of web undrained',
  ])
})

test('a registration with another address, or with other tags, has a row', async () => {
  await using t = await setUpRecording()
  t.register({}, { hostname: 'web-1' })
  t.register({}, { hostname: 'web-2' })
  t.register({}, { hostname: 'web-2', tags: ['blue'] })
  t.register({}, { hostname: 'web-2', tags: ['blue'], addresses: ['tcp://10.9.9.9:1'] })
  const moved = 'web address or hostname of a changed; 2 times'

  expect((await t.told({ kind: 'instance' })).sort()).toEqual([
    moved,
    'web metadata or tags of a changed',
  ])
  expect(await t.told({ kind: 'instance', machine: 'web-1' })).toEqual([moved])
})

test('a new session is a restart, unless only the agent of the same process has restarted', async () => {
  await using t = await setUpRecording()
  const session = t.clock.wallMs()
  for (const [at, pid] of ['7', '7', '8'].entries()) {
    const listener = { tags: ['agent'], metadata: { bind: '::', pid } }
    t.register({ service: 'found' }, listener, session + at)
    t.register({}, at === 2 ? { tags: ['blue'] } : {}, session + at)
  }

  expect((await t.told()).sort()).toEqual([
    'found a registered',
    'found a restarted',
    'web a registered',
    'web a restarted; 2 times',
    'web metadata or tags of a changed',
  ])
})

test('another site names a restart only if the client proves it, or is a node', () => {
  const { start, run } = testNodes()
  const [east, west] = [start('e1', ['w1'], { zone: 'east' }), start('w1', [], { zone: 'west' })]
  const transitions: Transition[] = []
  east.plane.onTransition((transition) => transitions.push(transition))
  const restartsOf = (service: string) =>
    transitions
      .filter((transition) => transition.service === 'web')
      .flatMap((transition) => eventsOfInstance({ ...transition, service }))
      .flatMap(({ action, instance }) => (action === 'restarted' ? [instance] : []))
  const refOf = (id: string) => ({ env: 'default', service: 'web', id })
  const registerBoth = (session: number) => {
    const facts = { addresses: [], ttlMs: 3_600_000 }
    west.plane.register({ ref: refOf('with-session'), facts, session })
    west.plane.register({ ref: refOf('without'), facts })
    run(5_000)
  }
  run(100_000)
  registerBoth(WALL_MS)
  west.plane.cancel(refOf('without'))
  registerBoth(WALL_MS + 1)

  expect(restartsOf('web')).toEqual(['with-session'])
  expect(restartsOf(DISCOVERY_SERVICE).sort()).toEqual(['with-session', 'without'])
})

test('a new process that is down has restarted and failed', async () => {
  await using t = await setUpRecording()
  const session = t.clock.wallMs()
  t.plane.register({ ref: t.ref(), facts: { addresses: [] }, session: session - 1 })
  t.plane.register({ ref: t.ref(), facts: { addresses: [], status: 'down' }, session })

  expect((await t.told()).slice(1)).toEqual([
    'web a restarted; no instance is up',
    'web a went down; no instance is up',
  ])
})
