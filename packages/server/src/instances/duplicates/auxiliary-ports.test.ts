import { LIMITS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { agentsAt, type Listening, type Sent } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import type { InstancePlane } from '../plane.ts'
import { PORT_TTL_MS } from './port-records.ts'

const SEVERAL = { 'rollcall.ports': '80,9090,8719' }
const UNNAMED = { ...SEVERAL, 'rollcall.port-role': 'unnamed' }
const NAMED = { ...SEVERAL, 'rollcall.port-role': 'named' }

function port(number: number, metadata: Record<string, string>, more: Listening = {}): Listening {
  return {
    id: `web-1:${number}`,
    addresses: [`tcp://192.0.2.1:${number}`],
    metadata: { bind: '0.0.0.0', ...metadata },
    ages: { processAgeMs: 600_000, listenerAgeMs: 0 },
    ...more,
  }
}

const MANAGEMENT = port(9090, UNNAMED)
const portsAt = (plane: InstancePlane): string[] =>
  [...plane.auxiliaryPorts()].map((one) => `${one?.service} ${one?.id}`)

function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  const beat = (service: string, address: string): void => {
    const ref = { env: 'infra.sentinel', service, id: address }
    it.plane.register({ ref, facts: { addresses: [`http://${address}`] }, protocol: 'sentinel' })
  }
  /** Returns the auxiliary ports after the next sweep. */
  const ports = (): string[] => {
    it.run(250)
    return portsAt(it.plane)
  }
  return { ...it, ...agents, beat, ports }
}

type Evidence = (it: ReturnType<typeof setUp>) => void

function expectInBothOrders(isAuxiliary: boolean, listener: Listening, evidence: Evidence): void {
  const [first, second] = [setUp(), setUp()]
  first.discover(listener)
  evidence(first)
  evidence(second)
  expect(second.discover(listener)).toBe(isAuxiliary ? 'provisional' : 'listed')
  for (const { ports, ids } of [first, second]) {
    expect(ports()).toEqual(isAuxiliary ? [`web ${listener.id}`] : [])
    expect(ids().includes(listener.id ?? '')).toBe(!isAuxiliary)
  }
}

const OWN_PORT: Sent = { service: 'WEB', id: 'b', addresses: ['http://192.0.2.1:9090'] }

test.for<[string, boolean, Listening, Sent[]]>([
  ['beside a registered port', true, MANAGEMENT, [{}]],
  ['beside a port in another spelling', true, MANAGEMENT, [{ service: 'WEB' }]],
  ['of a program that does not register', false, MANAGEMENT, []],
  ['of a program in another service', false, MANAGEMENT, [{ service: 'api' }]],
  ['that is registered in another spelling', false, MANAGEMENT, [OWN_PORT, { service: 'WEB' }]],
  ['of a process that was registered', true, port(9090, { 'rollcall.port-role': 'auxiliary' }), []],
  ['that a rule names', false, port(9090, NAMED), [{}]],
  [
    'with the tag keep-listed',
    false,
    port(9090, UNNAMED, { tags: ['agent', 'keep-listed'] }),
    [{}],
  ],
  ['of an agent that does not say what rules name', false, port(9090, SEVERAL), [{}]],
])('a second port %s is auxiliary: %s', ([, isAuxiliary, listener, registrations]) => {
  expectInBothOrders(isAuxiliary, listener, ({ program }) => registrations.forEach(program))
})

test.for<[string, boolean, Listening, string, string]>([
  ['the only port', true, port(8719, {}), 'WEB', '192.0.2.1:8719'],
  ['a later default port', true, port(8749, {}), 'web', '192.0.2.1:8749'],
  ['one of several ports', true, port(8719, SEVERAL), 'shop', '192.0.2.1:8719'],
  ['a service of its own', false, port(8719, {}), 'shop', '192.0.2.1:8719'],
  ['named by a rule', false, port(8719, NAMED), 'web', '192.0.2.1:8719'],
  ['on another machine', false, port(8719, SEVERAL), 'web', '192.0.2.2:8719'],
  ['beside the listener', false, port(8720, SEVERAL), 'web', '192.0.2.1:8719'],
  ['the port of the application', false, port(80, UNNAMED), 'web', '192.0.2.1:80'],
  ['above the default ports', false, port(8750, {}), 'web', '192.0.2.1:8750'],
])("if Sentinel's port is %s, auxiliary is %s", ([, isAuxiliary, listener, app, address]) => {
  expectInBothOrders(isAuxiliary, listener, ({ beat }) => beat(app, address))
})

test.for<[number, Record<string, string>, string]>([
  [8719, { ...SEVERAL, command: 'java' }, 'provisional'],
  [8719, { ...SEVERAL, command: 'node' }, 'listed'],
  [8719, { command: 'java' }, 'listed'],
  [9090, { ...SEVERAL, command: 'java' }, 'listed'],
])('before any heartbeat, port %i with %j is %s', ([number, metadata, verdict]) => {
  expect(setUp().discover(port(number, metadata))).toBe(verdict)
})

test("the end of Sentinel's heartbeats changes nothing", () => {
  const { plane, beat, discover, ports } = setUp()
  beat('web', '192.0.2.1:8719')
  plane.cancel({ env: 'infra.sentinel', service: 'web', id: '192.0.2.1:8719' })
  expect([discover(port(8719, SEVERAL)), discover(port(80, SEVERAL))]).toEqual([
    'provisional',
    'listed',
  ])
  expect(ports()).toEqual(['web web-1:8719'])
})

test('a record lasts for as long as the agent repeats its registration', () => {
  const { run, program, discover, ports } = setUp()
  program({ ttlMs: 600_000 })
  for (let round = 0; round < 3; round += 1) {
    discover({ ...MANAGEMENT, ttlMs: round === 0 ? 9_000 : 600_000 })
    run(PORT_TTL_MS - 5_000)
    expect(ports()).toHaveLength(1)
  }
  run(15_000)
  expect(ports()).toEqual([])
})

test('a record leaves and returns with the registration of its program', () => {
  const { plane, ref, run, program, discover, ports } = setUp()
  const again = () => [discover(MANAGEMENT), ports().length]
  program()
  expect(again()).toEqual(['provisional', 1])
  expect(plane.explain(ref({ id: 'web-1:9090' })).sentence).toContain('target for Prometheus')
  plane.set(ref(), { statusOverride: 'out_of_service' })
  expect([ports(), again()]).toEqual([[], ['provisional', 0]])
  expect(plane.explain(ref({ id: 'web-1:9090' })).sentence).not.toContain('Prometheus')
  plane.set(ref(), { statusOverride: null })
  expect(again()).toEqual(['provisional', 1])
  run(1_000)
  plane.cancel(ref())
  expect([ports(), again()]).toEqual([[], ['provisional', 0]])
})

test('a new rule lists the port again, and ends its record', () => {
  const { program, discover, ports } = setUp()
  program()
  discover(MANAGEMENT)
  expect(ports()).toHaveLength(1)
  discover(MANAGEMENT)
  expect([discover(port(9090, NAMED)), ports()]).toEqual(['listed', []])
})

test('a port whose record would exceed a limit is only unlisted', () => {
  const { program, discover, ports } = setUp()
  const pairs = Array.from(
    { length: LIMITS.metadataMaxPairs - 3 },
    (_, at) => [`k${at}`, ''] as const,
  )
  program()
  const full = port(9090, { ...UNNAMED, ...Object.fromEntries(pairs) })
  expect([discover(full), ports()]).toEqual(['provisional', []])
})

test('all nodes have the record, also after the agent has changed its node', () => {
  const { start, run } = testNodes()
  const [a, b] = [start('a', ['b']), start('b', ['a'])]
  run(8_000)
  agentsAt(a.plane).discover(MANAGEMENT)
  agentsAt(b.plane).program({ ttlMs: 600_000 })
  for (const { plane } of [a, b, b, b, b]) {
    run(15_000)
    expect([a.ids(), b.ids()]).toEqual([['a'], ['a']])
    expect([a.plane, b.plane].flatMap(portsAt)).toEqual(['web web-1:9090', 'web web-1:9090'])
    agentsAt(plane).discover(MANAGEMENT)
  }
})

test('each port of each service has its own record', () => {
  const { program, discover, ports } = setUp()
  for (const service of ['web', 'api']) {
    program({ service })
    for (const number of [9090, 8719]) discover(port(number, UNNAMED, { service }))
  }
  expect(ports()).toEqual(['web web-1:9090', 'web web-1:8719', 'api web-1:9090', 'api web-1:8719'])
})

test('expiring records start no protection, and are not held by it', () => {
  const { plane, ref, run, program, discover, ports } = setUp()
  for (let n = 0; n < 30; n += 1) {
    program({ service: `app-${n}`, ttlMs: 600_000 })
    discover({ ...MANAGEMENT, service: `app-${n}` })
  }
  program({ service: 'victim', ttlMs: 60_000 })
  expect(ports()).toHaveLength(30)

  run(PORT_TTL_MS + 2_000)
  expect(ports()).toEqual([])
  run(20_000)
  expect(plane.explain(ref({ service: 'victim' })).verdict).toBe('evicted')
})

test.for([
  ['cart', 1_000, 'listed'],
  ['cart', 600_000, 'provisional'],
  ['web', 1_000, 'provisional'],
] as const)(
  'after the last heartbeat of %s, the port of a process that is %i ms old is %s',
  ([app, processAgeMs, verdict]) => {
    const { plane, run, beat, discover, ids } = setUp()
    beat(app, '192.0.2.1:8720')
    plane.cancel({ env: 'infra.sentinel', service: app, id: '192.0.2.1:8720' })
    run(10_000)
    const ages = { processAgeMs, listenerAgeMs: 0 }

    expect(discover(port(8720, { 'rollcall.ports': '8720,8721' }, { ages }))).toBe(verdict)
    run(1_000)
    expect(ids().includes('web-1:8720')).toBe(verdict === 'listed')
  },
)

test.for([
  ['0.7.0', true],
  ['0.8.0', false],
] as const)('a port that a node of %s has accepted stays listed: %s', ([version, isListed]) => {
  const { start, run } = testNodes()
  const [a, b] = [start('a', ['b']), start('b', ['a'])]
  run(8_000)
  for (const { plane } of [a, b]) plane.registerSelf({ addresses: [], version })
  run(1_000)
  agentsAt(a.plane).discover(MANAGEMENT)
  agentsAt(b.plane).program()
  run(2_000)

  expect(b.ids().includes('web-1:9090')).toBe(isListed)
})
