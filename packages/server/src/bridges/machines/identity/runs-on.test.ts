import { MACHINE_METADATA_KEY, MACHINE_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { Facts, InstancePlane } from '../../../instances/index.ts'
import { DEFAULT_FACTS } from '../../../testing/instances/default-facts.ts'
import { setUpPlane } from '../../../testing/instances/plane-harness.ts'
import { MachineDrainTable } from '../../../catalog/machines/drain-table.ts'
import { liveRecord } from '../../../testing/instances/replication-harness.ts'
import { MachineDirectory } from './machine-directory.ts'
import { cluesOf, runsOn } from './runs-on.ts'

const BRIDGES = { 'rollcall.bridges': '172.17.0.1/16' }

/** Returns the answers for the machines `east` and `west`, which share the address 172.17.0.1. */
function answersFor(
  facts: Partial<Facts>,
  { id = 'a', isEastRelay = false, east = {}, west = {} } = {},
) {
  const { plane, register } = setUpPlane()
  register(
    { service: MACHINE_SERVICE, id: 'east' },
    { metadata: { ip: '10.0.0.1,172.17.0.1', ...BRIDGES, ...east } },
  )
  plane.register({
    ref: { env: 'default', service: MACHINE_SERVICE, id: 'west' },
    facts: { addresses: [], metadata: { ip: '10.0.0.2,172.17.0.1', ...BRIDGES, ...west } },
    protocol: 'native',
    address: isEastRelay ? '10.0.0.1' : '10.0.0.2',
  })
  plane.registerSelf({ addresses: [], metadata: { machine: 'west' } })
  const directory = directoryOf(plane)
  const clues = cluesFor(facts, id)
  return {
    east: runsOn(clues, directory.find('east'), directory),
    west: runsOn(clues, directory.find('west'), directory),
  }
}

/** Returns the answer for a machine without an agent, on which the node runs. */
function answerWithoutAgent(facts: Partial<Facts>, machine = '10.0.0.3') {
  const { plane } = setUpPlane()
  plane.registerSelf({ addresses: [], metadata: { machine } })
  const directory = directoryOf(plane)
  return runsOn(cluesFor(facts), directory.find(machine), directory)
}

function directoryOf(instances: InstancePlane) {
  const catalog = {
    readNow: () => undefined,
    drainedMachines: { records: new MachineDrainTable() },
  }
  return new MachineDirectory({ instances, catalog: catalog as never })
}

function cluesFor(facts: Partial<Facts>, id = 'a') {
  const { content } = liveRecord({ by: { node: 'n1', inc: 1 } })
  const record = {
    ...liveRecord(),
    content: { ...(content ?? expect.unreachable()), ...DEFAULT_FACTS, ...facts },
  }
  return cluesOf({ id, record })
}

test.each<Partial<Facts>>([
  { hostname: 'EAST' },
  { hostname: 'container', addresses: ['http://10.0.0.1:80'] },
  { hostname: 'container', metadata: { [MACHINE_METADATA_KEY]: 'east' } },
  { hostname: 'east', addresses: ['http://172.17.0.1:80'] },
  { hostname: 'west.example.com', addresses: ['http://10.0.0.1:80'] },
])('an instance with %j runs on exactly one machine', (facts) => {
  expect(answersFor(facts)).toEqual({ east: true, west: false })
})

test("the hostname wins over another machine's address", () => {
  expect(answersFor({ hostname: 'east', addresses: ['http://10.0.0.2:80'] })).toEqual({
    east: true,
    west: 'other_machine',
  })
})

test.each(['172.17.0.1', '127.0.0.1'])('the shared address %s identifies no machine', (ip) => {
  expect(answersFor({ addresses: [`http://${ip}:80`] })).toEqual({
    east: 'shared_address',
    west: 'shared_address',
  })
})

test('a name that only adds a domain is uncertain, and a longer name does not match', () => {
  expect(answersFor({ hostname: 'east.example.com' }).east).toBe('similar_name')
  expect(answersFor({ hostname: 'eastern' }).east).toBe(false)
})

const from = (source: string, ip: string) => ({
  hostname: '3f9c01d2e4b7',
  addresses: [`http://${ip}:80`],
  registrant: `native  ${source}`,
})
const SENT = 'sent_from_machine'
const PERSISTENT = { persistence: { revision: 1, checker: 'none' } } as const

test.each<[string, Partial<Facts>, boolean | string, boolean | string]>([
  ['a container', from('10.0.0.1', '172.17.0.2'), SENT, false],
  ['a container beside the node', from('172.17.0.2', '172.17.0.2'), false, SENT],
  ['a persistent container', { ...from('10.0.0.1', '172.17.0.2'), ...PERSISTENT }, SENT, false],
  ['a named container', { ...from('10.0.0.1', '172.17.0.2'), hostname: 'west' }, false, true],
  [
    'a container that names its host by address',
    { ...from('10.0.0.1', '172.17.0.2'), metadata: { [MACHINE_METADATA_KEY]: '10.0.0.2' } },
    false,
    true,
  ],
  ['an unknown address', from('10.0.0.1', '10.9.0.2'), SENT, false],
  ['a tool’s registration', { ...from('10.0.0.1', '10.9.0.2'), ...PERSISTENT }, false, false],
  ['a proxy’s registration', from('10.0.0.1', '10.0.0.2'), false, true],
  ['an unknown sender', from('10.9.0.1', '172.17.0.2'), false, false],
  ['a sender on loopback', from('127.0.0.1', '172.17.0.2'), false, false],
])('the sender raises a doubt at most: %s', (...[, facts, east, west]) => {
  expect(answersFor(facts)).toEqual({ east, west })
})

test('the machine of a mirror does not run the programs that it copies', () => {
  const id = 'a-mirror-3f9c01d2e4b7'
  expect(answersFor(from('10.0.0.1', '172.17.0.2'), { id }).east).toBe(false)
})

test("a machine that relays another machine's agent raises a doubt only for containers", () => {
  const relayed = (ip: string) => answersFor(from('10.0.0.1', ip), { isEastRelay: true }).east
  expect([relayed('10.9.0.2'), relayed('172.17.0.2')]).toEqual([false, SENT])
})

test("a bridge's address does not identify its machine if another machine has registered it", () => {
  const west = { ip: '10.0.0.2', 'rollcall.bridges': '' }
  const eastFor = (source: string) => answersFor(from(source, '172.17.0.1'), { west }).east
  expect(['10.0.0.1', '10.9.0.1', '10.0.0.2'].map(eastFor)).toEqual([true, true, 'shared_address'])
})

test("a container with an agent has only the registrations that come with its agent's", () => {
  const west = { ip: '172.17.0.2', 'rollcall.bridges': '' }
  const facts = from('10.0.0.1', '172.17.0.2')
  expect(answersFor(facts, { west, isEastRelay: true }).west).toBe(true)
  expect(answersFor(facts, { west }).west).toBe('shared_address')
})

test.each<[Partial<Facts>, boolean | string]>([
  [{ ...from('10.0.0.3', '172.17.0.2'), ...PERSISTENT }, SENT],
  [{ ...from('10.0.0.3', '10.9.0.2'), ...PERSISTENT }, false],
  [from('172.17.0.2', '172.17.0.2'), SENT],
  [from('10.9.0.2', '10.9.0.2'), false],
])('without an agent, the usual addresses of containers raise a doubt: %j', (facts, expected) => {
  expect(answerWithoutAgent(facts)).toBe(expected)
})

test.each([
  ['172.17.0.3', false],
  ['172.17.0.1', SENT],
  ['10.88.0.10', SENT],
  ['172.17.5.3', SENT],
])('for a machine at %s, a sender in that network gives %s', (machine, expected) => {
  expect(answerWithoutAgent(from('172.17.0.2', '172.17.0.2'), machine)).toBe(expected)
})

test("a virtual machine has the registrations that come through its host's bridge", () => {
  const east = { 'rollcall.bridges': '192.168.122.1/24' }
  const west = { ip: '192.168.122.10', 'rollcall.bridges': '' }
  expect(answersFor(from('10.0.0.1', '192.168.122.10'), { east, west }).west).toBe(true)
})

test('a container is uncertain about its address on the Compose network of another host', () => {
  const east = { 'rollcall.bridges': '172.18.0.1/16' }
  const west = { ip: '172.18.0.2', 'rollcall.bridges': '' }
  expect(answersFor(from('10.0.0.1', '172.18.0.2'), { east, west }).west).toBe('shared_address')
})
