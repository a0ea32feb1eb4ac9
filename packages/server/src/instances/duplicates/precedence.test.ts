import { expect, test } from 'vitest'
import { agentsAt } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { DRAINED_PORT_WAIT_MS } from './precedence.ts'

function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  return { ...it, ...agents }
}

const ID = { id: 'web-1:80' }
const DRAIN = { statusOverride: 'out_of_service' } as const
const runningFor = (processAgeMs: number, listenerAgeMs = 0) => ({
  ages: { processAgeMs, listenerAgeMs },
})

test.each(['up', 'down', 'out_of_service'] as const)(
  'a registration that is %s decides for its program only',
  (status) => {
    const { program, discover, ids } = setUp()
    program({ status })
    expect([discover(), discover({ machine: 'web-2' })]).toEqual(['final', 'listed'])
    expect(ids()).toEqual(['a', 'web-2:80'])
  },
)

test('the guessed address of a starting program does not decide for good', () => {
  const { program, discover } = setUp()
  program({ status: 'starting' })
  expect(discover()).toBe('provisional')
})

test.each(['a', ID.id])('after the cancel of %s, only a later process is listed', (id) => {
  const { plane, ref, run, program, discover } = setUp()
  program({ id })
  run(5_000)
  plane.cancel(ref({ id }))
  run(1_000)
  expect([discover(runningFor(1_000)), discover(runningFor(999))]).toEqual(['final', 'listed'])
})

test('a frozen program stays unlisted after its eviction', () => {
  const { run, program, discover, ids } = setUp()
  program({ ttlMs: 9_000 })
  run(20_000)
  expect([discover(runningFor(21_000)), ids()]).toEqual(['final', []])
})

test('the successor of a killed program is listed when the registration has expired', () => {
  const { run, program, discover } = setUp()
  program({ ttlMs: 9_000 })
  run(2_000)
  expect(discover(runningFor(1_000))).toBe('provisional')
  run(10_000)
  expect(discover(runningFor(11_000))).toBe('listed')
})

test('a renewal shows that an older registration describes the process', () => {
  const { run, renew, program, discover } = setUp()
  program()
  run(2_000)
  renew()
  expect(discover(runningFor(1_000))).toBe('final')
})

test('a drained program that restarts has a minute to register, and is listed if it does not', () => {
  const { plane, ref, run, program, discover, ids } = setUp()
  program()
  plane.set(ref(), DRAIN)
  plane.cancel(ref())
  run(300_000)
  expect(discover({ ages: null })).toBe('provisional')
  expect(discover(runningFor(290_000, DRAINED_PORT_WAIT_MS - 1))).toBe('provisional')
  expect(discover(runningFor(290_000, DRAINED_PORT_WAIT_MS))).toBe('listed')
  run(1_000)
  // Neither a new agent nor a later process waits again.
  expect([ids(), discover()]).toEqual([[ID.id], 'listed'])
})

test('an agent without ages is refused only while the registration is listed', () => {
  const { plane, ref, program, discover } = setUp()
  program()
  expect(discover({ ages: null })).toBe('provisional')
  plane.cancel(ref())
  expect(discover({ ages: null })).toBe('listed')
})

test('a process stays unlisted when its id moves to a process at another port', () => {
  const { run, program, discover } = setUp()
  discover()
  program()
  program({ addresses: ['http://192.0.2.1:81'] })
  run(1_000)
  expect([discover(runningFor(1_000)), discover(runningFor(999))]).toEqual(['final', 'listed'])
})

test('a newer agent does not take the id of a registration, whatever its address', () => {
  const { clock, program, discover, shown } = setUp()
  program({ ...ID, addresses: ['http://shop.example:443'], session: clock.wallMs() })
  expect(discover({ session: clock.wallMs() + 1 })).toBe('final')
  expect(shown(ID)?.record.content.tags).toEqual([])
})

test('an agent cannot cancel a client without a session that has taken its id', () => {
  const { clock, plane, ref, program, discover, shown } = setUp()
  discover({ session: clock.wallMs() })
  program(ID)
  plane.cancel(ref(ID), clock.wallMs())
  expect(shown(ID)?.record.content.tags).toEqual([])
})

test('the tag keep-listed lists a program twice, until it is removed', () => {
  const { run, program, discover, ids } = setUp()
  program()
  discover({ tags: ['agent', 'keep-listed'] })
  run(1_000)
  expect(ids()).toEqual(['a', ID.id])
  expect([discover(runningFor(1_000)), ids()]).toEqual(['final', ['a']])
})

test('a listener with the tag keep-listed waits while a registration has its id', () => {
  const { plane, ref, program, discover } = setUp()
  const kept = { tags: ['agent', 'keep-listed'] }
  program(ID)
  expect(discover(kept)).toBe('provisional')
  plane.cancel(ref(ID))
  expect([discover(kept), discover(kept)]).toEqual(['listed', 'listed'])
})

test("an agent's own instance is no registration, with the tag keep-listed or after a patch", () => {
  const { plane, ref, discover } = setUp()
  discover({ tags: ['agent', 'keep-listed'] })
  expect(discover()).toBe('listed')
  plane.set(ref(ID), { metadata: null })
  expect(discover()).toBe('listed')
})

test.each([
  ['another spelling', { service: 'WEB' }],
  ['an alias', { service: 'shop', foreign: 'eureka {"vipAddress":"web"}' }],
])('a registration under %s displaces the listener only while it is not up', (_, sent) => {
  const { plane, ref, run, program, discover, ids } = setUp()
  const registration = ref({ service: sent.service })
  const old = runningFor(60_000)
  program(sent)
  expect(discover(old)).toBe('listed')
  plane.set(registration, DRAIN)
  run(250)
  expect([ids(), discover(old)]).toEqual([[], 'provisional'])
  plane.set(registration, { statusOverride: null })
  expect(discover(old)).toBe('listed')
  run(250)
  plane.cancel(registration)
  run(250)
  expect([ids(), discover(old)]).toEqual([[], 'provisional'])
})

test.each([
  ['0.0.0.0', '192.0.2.1'],
  ['127.0.0.1', '192.0.2.1'],
  ['192.0.2.1', '127.0.0.1'],
])('a second port on %s is listed only while the registration at %s is up', (bind, host) => {
  const { plane, ref, run, program, discover, ids } = setUp()
  const second = { ...runningFor(60_000), bind, metadata: { bind, 'rollcall.ports': '80,8080' } }
  program({ addresses: [`http://${host}:8080`], hostname: 'web-1' })
  expect(discover(second)).toBe('listed')
  plane.set(ref(), DRAIN)
  run(250)
  expect([ids(), discover(second)]).toEqual([['a'], 'provisional'])
  expect(plane.explain(ref(ID)).sentence).toContain('is registered as "a"')
  plane.set(ref(), { statusOverride: null })
  expect(discover(second)).toBe('listed')
})

test('a second port leaves when the registration of its frozen program expires', () => {
  const { run, program, discover, ids } = setUp()
  const second = { ...runningFor(60_000), metadata: { bind: '::', 'rollcall.ports': '80,8080' } }
  program({ addresses: ['http://192.0.2.1:8080'], ttlMs: 9_000 })
  run(1_000)
  expect(discover(second)).toBe('listed')
  run(11_000)
  expect([ids(), discover(second)]).toEqual([[], 'provisional'])
})

test('a persistent registration describes a later process too, without a renewal at this node', () => {
  const { run, program, discover } = setUp()
  program({ persistence: { revision: 1, checker: 'none' } })
  run(2_000)
  expect(discover(runningFor(1_000))).toBe('final')
})
