import { expect, test } from 'vitest'
import { agentsAt, type Sent } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { hostKey } from './reported-addresses.ts'

const SERVICE = 'infra.machine'

function setUp() {
  const it = setUpPlane()
  const { program } = agentsAt(it.plane)
  const { agents } = it.plane.core
  const report = (id: string, addresses: string, more: Sent = {}): void => {
    const facts = { hostname: id, addresses: [], tags: ['agent'], metadata: { addresses } }
    program({ service: SERVICE, id, ...facts, ...more })
  }
  const keysAt = (ip: string): string[] => [...agents.at(ip)].map(({ key }) => key)
  return { ...it, agents, report, keysAt }
}

test('finds the agents of a machine in all envs, by its exact name', () => {
  const { agents, report } = setUp()
  report('WEB.east', '192.0.2.1')
  report('web.east', '192.0.2.1', { env: 'test' })
  report('web.east', '192.0.2.9', { service: 'web' })
  expect(agents.named(hostKey('web.east')).map(({ all }) => all)).toEqual([
    ['192.0.2.1'],
    ['192.0.2.1'],
  ])
  expect([agents.named('web'), agents.isShared('192.0.2.1')]).toEqual([[], false])
})

test('an unoffered address identifies its machine, and only its changes are counted', () => {
  const { plane, ref, agents, report, keysAt } = setUp()
  const metadata = { addresses: '10.0.0.1,10.9.0.1', 'rollcall.unoffered': '10.9.0.1' }
  report('b', '10.0.0.2')
  report('a', '', { metadata })
  report('a', '', { metadata: { ...metadata, cores: '2' } })
  expect([keysAt('10.9.0.1'), agents.offersVersion]).toEqual([['a'], 1])
  plane.cancel(ref({ service: SERVICE, id: 'a' }))
  expect(agents.offersVersion).toBe(2)
})

test('follows a change of address, a cancel and an expiry', () => {
  const { plane, ref, run, report, keysAt } = setUp()
  report('a', '192.0.2.1')
  report('a', '192.0.2.2')
  report('b', '192.0.2.2', { ttlMs: 9_000 })
  expect([keysAt('192.0.2.1'), keysAt('192.0.2.2')]).toEqual([[], ['a', 'b']])
  plane.cancel(ref({ service: SERVICE, id: 'a' }))
  expect(keysAt('192.0.2.2')).toEqual(['b'])
  run(20_000)
  expect(keysAt('192.0.2.2')).toEqual([])
})

test("finds only Rollcall's own agent by a name with or without its domain", () => {
  const { agents, report } = setUp()
  report('web.east', '192.0.2.1')
  report('db', '192.0.2.2', { tags: [] })
  const found = ['WEB', 'web.east', 'web.west', 'db'].map((name) => agents.addressesOf(name))
  expect(found).toEqual([['192.0.2.1'], ['192.0.2.1'], [], []])
})

test('an address is shared if it is that of a bridge, or if two machines report it', () => {
  const { agents, report } = setUp()
  const addresses = '192.0.2.1,192.0.2.9,172.17.0.1'
  report('a', '', { metadata: { addresses, 'rollcall.bridges': '172.17.0.1/16' } })
  report('b', '192.0.2.9')
  expect(addresses.split(',').map((ip) => agents.isShared(ip))).toEqual([false, true, true])
  expect(['a', 'b', 'c'].map((name) => agents.bridgesOf(name).length)).toEqual([1, 0, 0])
})

test('a machine is outside a container only if its agent says so', () => {
  const { agents, report } = setUp()
  report('old', '')
  for (const said of ['true', 'false'])
    report(said, '', { metadata: { 'rollcall.container': said } })
  const names = ['old', 'true', 'false', 'none']
  expect(names.filter((name) => agents.isOutsideContainer(name))).toEqual(['false'])
})
