import { expect, test } from 'vitest'
import { DEFAULT_FACTS } from '../../testing/instances/default-facts.ts'
import { setUpPlane, type PlaneSetUp } from '../../testing/instances/plane-harness.ts'
import { STEP_ENTRIES } from '../constants.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { auxiliaryPorts, PORT_TTL_MS, writePendingPorts } from './port-records.ts'

const FACTS = { ...DEFAULT_FACTS, addresses: ['tcp://192.0.2.1:9090'], metadata: { team: 'pay' } }

function setUp(options?: PlaneSetUp) {
  const s = setUpPlane(options)
  const { core } = s.plane
  const { pendingPorts } = core.duplicates
  return {
    ...s,
    core,
    pendingPorts,
    /** Returns how often the writer has yielded. */
    write: (...places: readonly Partial<InstanceRef>[]): number => {
      for (const place of places)
        pendingPorts.set(JSON.stringify(place), { ref: s.ref(place), facts: FACTS })
      return [...writePendingPorts(core)].length
    },
    listed: () => Array.from(auxiliaryPorts(core), (port) => port?.id),
  }
}

test('a port is read back with the name and metadata of its listener, and is no instance of its service', () => {
  const { core, write, ids } = setUp()
  write({})
  const ports = [...auxiliaryPorts(core)]
  expect(ports).toMatchObject([
    { env: 'default', zone: 'z1', service: 'web', id: 'a', status: 'up', isRemote: false },
  ])
  expect(ports[0]?.facts).toMatchObject({ addresses: FACTS.addresses, ttlMs: PORT_TTL_MS })
  expect([ports[0]?.facts.metadata, ids()]).toEqual([FACTS.metadata, []])
})

test('a record expires unless it is written again', () => {
  const { write, run, listed } = setUp()
  write({ id: 'a' }, { id: 'b' })
  run(PORT_TTL_MS - 1_000)
  expect(listed()).toEqual(['a', 'b'])
  write({ id: 'a' })
  run(3_000)
  expect(listed()).toEqual(['a'])
})

test('a full node drops the pending ports for which it has no room', () => {
  const { write, listed, pendingPorts } = setUp({ limits: { instancesMax: 1 } })
  write({ id: 'a' }, { id: 'b' }, { id: 'c' })
  expect([listed(), pendingPorts.size]).toEqual([['a'], 0])
})

test.each([
  [STEP_ENTRIES - 1, 0],
  [STEP_ENTRIES, 1],
])('the writer of %i ports yields %i times', (length, yields) => {
  const { write, listed } = setUp()
  expect(write(...Array.from({ length }, (_, at) => ({ id: `p${at}` })))).toBe(yields)
  expect(listed()).toHaveLength(length)
})

test("a caller's rights apply to the env and service of the listener", () => {
  const { core, write } = setUp()
  write({ id: 'a' }, { id: 'b', service: 'api' }, { id: 'c', env: 'test' })
  const ports = auxiliaryPorts(core, ({ env, service }) => env === 'default' && service === 'web')
  expect(Array.from(ports, (port) => port?.id)).toEqual(['a', undefined, undefined])
})

test('a port has the status of its listener', () => {
  const { core, ref, pendingPorts, write } = setUp()
  pendingPorts.set('a', { ref: ref(), facts: { ...FACTS, status: 'down' } })
  write()
  expect([...auxiliaryPorts(core)]).toMatchObject([{ status: 'down' }])
})
