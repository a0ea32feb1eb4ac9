import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { SHIP_WAIT_MS } from '../constants.ts'
import { overrideProtocol } from '../record/override-origin.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { statusOverride } from '../record/record.ts'
import { MachineDrains } from './machine-drains.ts'

const KEY = { env: 'default', zone: 'z1', service: 'web', id: 'a' }
const DRAINED = { status: 'out_of_service', machine: 'aa' }

function setUp() {
  const harness = setUpPlane()
  harness.register()
  const override = () => {
    const record = harness.record()
    if (!record) throw new Error('The instance has no record.')
    return {
      status: statusOverride(record),
      protocol: overrideProtocol(record),
      machine: reasonsOf(record).drain?.machine,
    }
  }
  return { ...harness, override, drains: new MachineDrains(harness.plane) }
}

test('a repeated drain changes nothing, but another machine takes the drain over', async () => {
  const { drains, override } = setUp()

  expect(await drains.drain(KEY, 'aa')).toBe('changed')
  expect(await drains.drain(KEY, 'aa')).toBe('unchanged')
  expect(override()).toEqual(DRAINED)
  expect(await drains.drain(KEY, 'bb')).toBe('changed')
  expect(override()).toEqual({ ...DRAINED, machine: 'bb' })
  expect(await drains.undrain(KEY)).toBe('changed')
  expect(override()).toEqual({})
})

test.each(['before', 'after'])(
  'an operator’s drain of the instance %s that of the machine stays',
  async (when) => {
    const { drains, plane, override } = setUp()
    if (when === 'after') await drains.drain(KEY, 'aa')
    await plane.setAnywhere(KEY, { statusOverride: 'out_of_service' })

    expect(await drains.drain(KEY, 'aa')).toBe('kept')
    expect(await drains.undrain(KEY)).toBe('kept')
    expect(override()).toEqual({ status: 'out_of_service' })
  },
)

test.each(['out_of_service', 'down', 'up', null] as const)(
  'a protocol that asks for %s does not end the drain, and the undo does not end its request',
  async (statusOverride) => {
    const { drains, plane, override } = setUp()
    await drains.drain(KEY, 'aa')

    await plane.setAnywhere(KEY, { statusOverride, protocol: 'eureka' })
    expect(override()).toEqual(DRAINED)

    await drains.undrain(KEY)
    expect(override()).toEqual(statusOverride ? { status: statusOverride, protocol: 'eureka' } : {})
  },
)

test('the principal of an own drain outlasts the drain of the machine', async () => {
  const { drains, plane, record } = setUp()
  plane.set(KEY, { statusOverride: 'out_of_service' }, { principal: 'ann' })
  plane.set(KEY, { statusOverride: 'out_of_service', protocol: 'nacos' }, { principal: 'app' })
  await drains.drain(KEY, 'aa', { principal: 'ops' })
  plane.set(KEY, { statusOverride: null, protocol: 'nacos' }, { principal: 'app' })
  await drains.undrain(KEY, { principal: 'ops' })

  expect(record()?.override).toMatchObject({ value: 'out_of_service', principal: 'ann' })
})

test.each([
  { version: '0.7.0', restored: {} },
  { version: '0.8.0', restored: { status: 'down', protocol: 'eureka' } },
])(
  'a cancel at a node of $version leaves $restored below the drain',
  async ({ version, restored }) => {
    const nodes = testNodes()
    const first = nodes.start('n1', ['n2']).plane
    const second = nodes.start('n2', ['n1']).plane
    const drains = new MachineDrains(first, {
      hasHolds: false,
      decide: () => {},
      describe: () => {},
    } as never)
    nodes.run(5_000)
    second.registerSelf({ addresses: [], version })
    first.register({ ref: KEY, facts: { addresses: [] }, protocol: 'eureka' })
    first.set(KEY, { statusOverride: 'down', protocol: 'eureka' })
    first.set(KEY, { machineDrain: { machine: 'aa' } })
    nodes.run(500)
    second.cancel(KEY)
    nodes.run(500)

    await drains.undrain(KEY)
    nodes.run(500)

    const { record } = second.register({ ref: KEY, facts: { addresses: [] } }).instance
    expect({ status: statusOverride(record), protocol: overrideProtocol(record) }).toEqual(restored)
  },
)

test.each([
  { protocol: undefined, program: 'runs', restored: { status: 'down' } },
  { protocol: undefined, program: 'has stopped', restored: { status: 'down' } },
  { protocol: undefined, program: 'has restarted', restored: { status: 'down' } },
  { protocol: 'eureka', program: 'runs', restored: { status: 'down', protocol: 'eureka' } },
  { protocol: 'eureka', program: 'has stopped', restored: {} },
  { protocol: 'eureka', program: 'has restarted', restored: {} },
] as const)(
  'an override with the protocol $protocol becomes $restored if the program $program',
  async ({ protocol, program, restored }) => {
    const { drains, plane, override, register, run } = setUp()
    await plane.setAnywhere(KEY, { statusOverride: 'down', protocol })
    await drains.drain(KEY, 'aa')
    run(1_000)
    if (program !== 'runs') await plane.cancelAnywhere(KEY, undefined, { protocol: 'eureka' })
    if (program === 'has restarted') register()
    expect(override()).toEqual(DRAINED)

    expect(await drains.undrain(KEY)).toBe('changed')

    expect(override()).toEqual(restored)
  },
)

test('an unknown instance cannot be drained, and has no drain to undo', async () => {
  const { drains } = setUp()
  const unknown = { ...KEY, id: 'b' }

  await expect(drains.drain(unknown, 'aa')).rejects.toMatchObject({ code: 'instance_not_found' })
  expect(await drains.undrain(unknown)).toBe('kept')
})

test('the records of a service include those of ended instances', () => {
  const { drains, plane } = setUp()
  plane.cancel(KEY)

  expect([...drains.recordsOf(KEY)].map(({ id }) => id)).toEqual(['a'])
  expect([...drains.recordsOf({ ...KEY, service: 'other' })]).toEqual([])
})

test('an instance that has expired is drained when it registers again, but a cancelled one is not', async () => {
  const { drains, override, plane, register, run } = setUp()
  const cancelled = { ...KEY, id: 'b' }
  register(cancelled)
  plane.cancel(cancelled)
  run(100_000)

  expect(await drains.drain(KEY, 'aa')).toBe('changed')
  expect(await drains.drain(KEY, 'aa')).toBe('unchanged')
  await expect(drains.drain(cancelled, 'aa')).rejects.toMatchObject({ code: 'instance_not_found' })

  register()
  expect(override()).toEqual(DRAINED)
})

test('the drain of an expired instance reaches the peer at which it registers again', async () => {
  const nodes = testNodes()
  const first = nodes.start('n1', ['n2']).plane
  const second = nodes.start('n2', ['n1']).plane
  const registration = { ref: KEY, facts: { addresses: [], ttlMs: 9_000 } }
  nodes.run(5_000)
  second.register(registration)
  nodes.run(12_000)

  const draining = new MachineDrains(first).drain(KEY, 'aa')
  nodes.run(500)
  await draining

  expect(statusOverride(second.register(registration).instance.record)).toBe('out_of_service')
})

test.each([
  { state: 'listed', ageMs: 1_000 },
  { state: 'expired', ageMs: 12_000 },
])('the drain of a $state instance returns only when a peer has it', async ({ ageMs }) => {
  const nodes = testNodes()
  const first = nodes.start('n1', ['n2']).plane
  const second = nodes.start('n2', ['n1']).plane
  nodes.run(5_000)
  first.register({ ref: KEY, facts: { addresses: [], ttlMs: 9_000 } })
  nodes.run(ageMs)

  const overrideAtReturn = new MachineDrains(first).drain(KEY, 'aa').then(() => {
    const entry = second.core.table.find(KEY)
    return entry && statusOverride(entry.record)
  })
  for (let passedMs = 0; passedMs < SHIP_WAIT_MS; passedMs += 10) {
    await setImmediate()
    nodes.run(10)
  }

  expect(await overrideAtReturn).toBe('out_of_service')
})
