import { expect, test } from 'vitest'
import { agentsAt } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { HORIZON_MS, STEP_ENTRIES } from '../constants.ts'
import { displacementOf } from '../record/displacement.ts'
import { sweepDuplicates } from './displace.ts'

function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  return { ...it, ...agents }
}

const WEB = { env: 'default', service: 'web' }

function twoNodes() {
  const { start, run } = testNodes()
  const [a, b] = [start('a', ['b']), start('b', ['a'])]
  run(8_000)
  return { run, a: { ...a, ...agentsAt(a.plane) }, b: { ...b, ...agentsAt(b.plane) } }
}

test('two nodes that accept the listener and the registration at once keep only the registration', () => {
  const { run, a, b } = twoNodes()
  expect(a.discover()).toBe('listed')
  b.program()
  run(2_000)
  expect([a.ids(), b.ids()]).toEqual([['a'], ['a']])
  for (const { plane } of [a, b]) expect(plane.roll(WEB).gone).toEqual([])
})

test('requests from loopback at two nodes come from two machines', () => {
  const { run, a, b } = twoNodes()
  a.discover({ from: '127.0.0.1' })
  b.program({ from: '127.0.0.1', addresses: ['http://127.0.0.1:80'] })
  run(2_000)
  expect(a.ids()).toEqual(['a', 'web-1:80'])
})

test('a duplicate from the disk of an earlier release is displaced', () => {
  const [withListener, withProgram, { plane, run, ids }] = [setUp(), setUp(), setUp()]
  withListener.discover()
  withProgram.program()
  for (const entry of [withProgram.entry(), withListener.entry({ id: 'web-1:80' })]) {
    if (entry) plane.load([{ key: { ...WEB, zone: 'z1', id: entry.id }, record: entry.record }])
    run(250)
  }
  expect([ids(), plane.stats().tombstones]).toEqual([['a'], 1])
})

test('the agent may take a new session after a displacement, but not after the cancel of an operator', () => {
  const { clock, plane, ref, run, program, discover } = setUp()
  const session = clock.wallMs()
  for (const machine of ['web-1', 'web-2'] as const) discover({ machine, session })
  program()
  for (const id of ['a', 'web-2:80']) plane.cancel(ref({ id }))
  run(1_000)
  expect(() => discover({ session })).toThrow(
    expect.objectContaining({ details: { session, displaced: true } }),
  )
  expect(() => discover({ machine: 'web-2', session })).toThrow(
    expect.objectContaining({ details: { session } }),
  )
  expect(discover({ session: session + 1 })).toBe('listed')
})

test('nothing is indexed before the first agent, and a large registry is then indexed in steps', () => {
  const { plane, ids } = setUpPlane()
  const { program, discover } = agentsAt(plane)
  const { index, unexamined } = plane.core.duplicates
  for (let at = 1; at <= 3_000; at += 1)
    program({ service: 'api', id: `i${at}`, addresses: [`http://10.0.0.1:${at}`] })
  program()
  expect([index.size, unexamined.size]).toEqual([0, 0])
  discover()
  let before = unexamined.size
  expect(before).toBe(2_001)
  for (const _ of sweepDuplicates(plane.core)) {
    expect(Math.abs(unexamined.size - before)).toBeLessThanOrEqual(STEP_ENTRIES)
    before = unexamined.size
  }
  expect(before).toBeLessThan(STEP_ENTRIES)
  expect(ids()).toEqual(['a'])
})

test('the first listener is refused even if its machine is not registered', () => {
  const { program, discover } = agentsAt(setUpPlane().plane)
  program()
  expect(discover()).toBe('final')
})

test('the index forgets old addresses, dropped contents and dropped tombstones', () => {
  const { plane, ref, run, program, discover } = setUp()
  const { duplicates, tombstones } = plane.core
  const { size } = duplicates.index
  for (const id of ['a', 'b', 'c']) program({ id })
  for (const id of ['a', 'b']) program({ id, addresses: ['http://192.0.2.9:80'] })
  expect([duplicates.index.size, discover()]).toEqual([size + 2, 'final'])
  plane.cancel(ref({ id: 'c' }))
  tombstones.release(1)
  expect([duplicates.index.size, discover()]).toEqual([size + 1, 'listed'])
  run(2 * HORIZON_MS)
  expect([duplicates.index.size, duplicates.unexamined.size]).toEqual([0, 0])
})

test('the same address at another site is another program', async () => {
  const { start, run } = testNodes()
  const [east, west] = [start('e', ['w'], { zone: 'east' }), start('w', [], { zone: 'west' })]
  run(100_000)
  agentsAt(west.plane).program()
  run(2_000)
  agentsAt(east.plane).discover()
  run(2_000)
  expect(east.ids()).toEqual(['a', 'web-1:80'])
  expect(await east.plane.duplicatesOf({ ...WEB, id: 'a' })).toEqual([])
})

test('a registration that arrives after its end displaces a listener only until the agent asks again', () => {
  const [other, { plane, run, ids, record, discover }] = [setUp(), setUp()]
  discover()
  other.program()
  other.run(1_000)
  other.plane.cancel(other.ref())
  const ended = other.record()

  if (ended) plane.load([{ key: { ...WEB, zone: 'z1', id: 'a' }, record: ended }])
  run(2_000)

  expect(ids()).toEqual([])
  expect(displacementOf(record({ id: 'web-1:80' })?.life ?? null)).toBe('provisional')
})
