import { MACHINE_SERVICE, type MachineView } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { FactsRequest } from '../../../instances/index.ts'
import { evictOrHide } from '../../../instances/liveness/lapse.ts'
import { accessText, as, setUpApp } from '../../../testing/index.ts'
import { testNodes } from '../../../testing/instances/replication-harness.ts'
import { drainMachine, undrainMachine } from './drain-machine.ts'
import { MachineInstances } from './machine-instances.ts'

const IP = '192.0.2.7'
const BRIDGE = '172.17.0.1'
const at = (...hosts: string[]) => ({ addresses: hosts.map((host) => `http://${host}:80`) })
const request = (service: string, id: string, facts: Partial<FactsRequest>) => ({
  ref: { env: 'default', service, id },
  facts: { addresses: [], ...facts },
})

async function setUp(options: { access?: string } = {}) {
  const t = await setUpApp(options)
  const register = (...args: Parameters<typeof request>) => t.plane.register(request(...args))
  const { machines } = t.catalog.catalog
  await machines.register('pay-7', { ip: `${IP},192.0.2.100` })
  await machines.register('db.example.org', { ip: '192.0.2.8,192.0.2.100' })
  register(MACHINE_SERVICE, 'pay-7', {
    hostname: 'pay-7',
    metadata: { addresses: `2001:db8::7,${BRIDGE},127.0.0.1` },
  })
  register(MACHINE_SERVICE, 'pay-9', { metadata: { addresses: `192.0.2.9,${BRIDGE}` } })
  const get = async (name: string, call = {}) =>
    (await t.api(`GET /machine?host=${name}`, call)).body as MachineView
  return { ...t, register, machines, get }
}

const verdictsOf = ({ instances, uncertain }: MachineView) =>
  [...instances.map(() => 'on'), ...uncertain.map(({ doubt }) => doubt)].join()

test.each<[Partial<FactsRequest>, verdict: string, machine: string | undefined]>([
  [{ hostname: 'PAY_7.' }, 'on', 'pay-7'],
  [{ hostname: 'pay-7', ...at('192.0.2.8') }, 'on', 'pay-7'],
  [{ hostname: 'pay-9', metadata: { 'rollcall.machine': 'pay-7' } }, 'on', 'pay-7'],
  [at('Pay-7'), 'on', 'pay-7'],
  [{ hostname: IP }, 'on', 'pay-7'],
  [{ hostname: 'container', ...at(BRIDGE, IP) }, 'on', 'pay-7'],
  [at('[2001:DB8:0::7]'), 'on', 'pay-7'],
  [at(BRIDGE), 'shared_address', undefined],
  [{ hostname: 'container', ...at('192.0.2.100') }, 'shared_address', 'container'],
  [{ hostname: 'localhost', ...at('127.0.0.1', '0.0.0.0', '[::]') }, 'shared_address', undefined],
  [{ hostname: 'pay-7.example.org', ...at('10.0.0.1') }, 'similar_name', 'pay-7.example.org'],
  [{ hostname: 'pay-9', ...at(IP) }, 'other_machine', 'pay-9'],
  [at(IP, '192.0.2.8'), 'other_machine', undefined],
  [{ hostname: 'pay-9', ...at(BRIDGE) }, '', 'pay-9'],
  [{ hostname: 'pay-7.example.org', ...at('192.0.2.9') }, '', 'pay-9'],
  [{ hostname: 'pay-70', ...at('127.0.0.1') }, '', 'pay-70'],
  [{ hostname: 'web-1.example.org' }, '', 'web-1.example.org'],
  [at('192.0.2.70'), '', '192.0.2.70'],
  [{}, '', undefined],
])(
  'an instance with %j has the verdict "%s" on pay-7, and the machine %s',
  async (facts, verdict, name) => {
    await using s = await setUp()
    s.register('web', 'a', facts)
    expect(verdictsOf(await s.get('pay-7'))).toBe(verdict)
    expect((await s.api('GET /services/web/instances/a/machine')).body).toEqual({ name })
    const machines = name === 'pay-7' || name === 'pay-9' ? [{ name, instances: 1, up: 1 }] : []
    expect((await s.api('GET /machine/counts')).body).toEqual({ gaps: [], machines })
  },
)

test('a crashed machine names its agent and its instances, to those who may read them', async () => {
  const read = (prefix: string) => [{ area: 'services', prefix, may: 'read' } as const]
  await using s = await setUp({ access: accessText({ ops: read(''), pay: read('pay') }) })
  for (const service of ['pay', 'hr', 'job']) s.register(service, 'a', { hostname: 'pay-7' })
  s.register('pay', 'elsewhere', { hostname: 'pay-9' })
  s.plane.cancel(request('job', 'a', {}).ref)
  expect(await s.get('pay-7', as('ops'))).not.toHaveProperty('ended')

  const { core } = s.plane
  s.clock.bendWall(1_000)
  for (const entry of core.table.entries()) if (entry.isShown()) evictOrHide(core, entry)
  const all = await s.get('PAY-7', as('ops'))
  expect(all.endedAgent).toMatchObject({ id: 'pay-7', reason: 'evicted', at: s.clock.wallMs() })
  const names = all.ended?.map(({ service, reason }) => `${service} ${reason}`)
  expect(names).toEqual(['pay evicted', 'hr evicted', 'job cancelled'])
  const own = await s.get('pay-7', as('pay'))
  expect([own.endedAgent, own.ended]).toMatchObject([undefined, [{ service: 'pay', id: 'a' }]])

  s.register(MACHINE_SERVICE, 'pay-7', {})
  s.register('pay', 'a', { hostname: 'pay-7' })
  const back = await s.get('pay-7', as('ops'))
  expect([back.endedAgent, back.ended]).toMatchObject([undefined, [{ service: 'hr' }]])
})

test('finds a machine by any spelling, and by any address of its own', async () => {
  await using s = await setUp()
  for (const name of ['PAY_7', IP, '2001:db8:0::7']) {
    expect(await s.get(name)).toMatchObject({
      name: 'pay-7',
      addresses: [IP, '2001:db8::7'],
      agent: { id: 'pay-7' },
      gaps: [],
      more: false,
    })
  }
  expect(await s.get('192.0.2.8')).toMatchObject({ name: 'db.example.org' })
  await s.machines.register('dotted.', { ip: '192.0.2.10' })
  expect(await s.get('dotted')).toMatchObject({ addresses: ['192.0.2.10'] })
  expect(await s.get(BRIDGE)).toMatchObject({ name: BRIDGE, addresses: [] })
  s.register('web', 'a', { hostname: 'db' })
  expect(verdictsOf(await s.get('db.example.org'))).toBe('similar_name')
})

test('an address in very many rows does not belong to the only agent that reports it', async () => {
  await using s = await setUp()
  for (let n = 0; n < 65; n += 1) await s.machines.register(`m${n}`, { ip: '192.0.2.9' })
  expect((await s.get('pay-9')).addresses).toEqual([])
})

test('a team learns nothing about hidden machines and services, but that its answer may be partial', async () => {
  const read = (area: 'services' | 'namespaces', prefix: string) =>
    ({ area, prefix, may: 'read' }) as const
  await using s = await setUp({
    access: accessText({
      blind: [read('services', 'p')],
      pay: [read('services', 'pay'), read('namespaces', '')],
      services: [read('services', '')],
      all: [read('services', ''), read('namespaces', '')],
      agent: [{ ...read('services', ''), may: 'write' }],
    }),
  })
  s.register('pay', 'a', at(IP))
  s.register('hr', 'b', at(IP))
  const seenBy = async (who: string) => {
    const { name, addresses, gaps, instances } = await s.get(IP, as(who))
    return [name, addresses.length, ...instances.map(({ id }) => id), ...gaps].join(' ')
  }

  expect(await seenBy('blind')).toBe(`${IP} 1 a rights`)
  expect(await s.get('pay-7', as('blind'))).toEqual({
    ...(await s.get('none', as('blind'))),
    name: 'pay-7',
  })
  expect((await s.api('GET /services/pay/instances/a/machine', as('blind'))).body).toEqual({
    name: IP,
  })
  expect(await seenBy('pay')).toBe('pay-7 1 a rights')
  expect(await seenBy('services')).toBe(`${IP} 1 a b rights`)
  expect(await seenBy('all')).toBe('pay-7 2 a b')
  expect(await seenBy('agent')).toBe('pay-7 2 a b')
})

test('a drain stays at its site, although another site has the same names and addresses', async () => {
  await using s = await setUp()
  const sites = testNodes()
  const east = sites.start('e1', ['w1'], { zone: 'east' }).plane
  const west = sites.start('w1', [], { zone: 'west' }).plane
  sites.run(100_000)
  east.register(request('web', 'own', at(IP)))
  west.register(request(MACHINE_SERVICE, 'far', { metadata: { addresses: IP } }))
  west.register(request('web', 'by-ip', { hostname: IP }))
  west.register(request('web', 'by-name', { hostname: 'pay-7' }))
  west.register(request('web', 'far', { hostname: 'far', ...at(IP) }))
  west.register(request('web', 'unlisted', { hostname: '10.0.0.1' }))
  sites.run(1_000)
  const machines = new MachineInstances({
    instances: east,
    catalog: s.catalog.catalog,
    clock: s.clock,
  })

  expect((await drainMachine(machines, { name: 'pay-7' }, s.clock)).instances).toMatchObject([
    { id: 'by-name', outcome: 'uncertain', detail: expect.stringContaining('another site') },
    { id: 'own', outcome: 'changed' },
  ])
  expect((await undrainMachine(machines, { name: 'pay-7' }, s.clock)).instances).toMatchObject([
    { id: 'own' },
  ])
  expect(await machines.survey('far')).toMatchObject({ instances: [{ id: 'far' }], gaps: ['site'] })
  expect((await machines.survey('10.0.0.1')).instances).toEqual([])
  expect((await machines.counts()).machines).toEqual([{ name: 'pay-7', instances: 1, up: 1 }])
  const machineOf = (id: string) => machines.machineOf({ env: 'default', service: 'web', id })
  expect([machineOf('far'), machineOf('by-ip')]).toEqual(['far', undefined])
})

test.each([
  {
    source: IP,
    agentSource: '2001:db8::7',
    verdict: 'unconfirmed_address',
    unconfirmed: [IP, '192.0.2.100'],
  },
  {
    source: '2001:db8::7',
    agentSource: '2001:db8::7',
    verdict: 'on',
    unconfirmed: [IP, '192.0.2.100'],
  },
  { source: IP, agentSource: IP, verdict: 'on', unconfirmed: ['192.0.2.100'] },
])(
  'an address that only the inventory has gives "$verdict" for a registration from $source, if the agent calls from $agentSource',
  async ({ source, agentSource, verdict, unconfirmed }) => {
    await using s = await setUp()
    const agent = request(MACHINE_SERVICE, 'pay-7', { metadata: { addresses: '2001:db8::7' } })
    s.plane.register({ ...agent, protocol: 'native', address: agentSource })
    s.plane.register({ ...request('web', 'a', at(IP)), protocol: 'native', address: source })

    const view = await s.get('pay-7')

    expect([verdictsOf(view), view.unconfirmed]).toEqual([verdict, unconfirmed])
  },
)

test('an address that came from an agent belongs to the machine that reports it now', async () => {
  await using s = await setUp()
  const report = { id: 'old', hostname: 'old', ip: '10.0.0.1', atMs: 1, isReachable: true }
  await s.machines.register(
    'old',
    { ip: report.ip },
    { report: { ...report, isListedIn: () => true } },
  )
  const addressesOf = async (name: string) => (await s.get(name)).addresses
  expect(await addressesOf('old')).toEqual(['10.0.0.1'])

  s.register(MACHINE_SERVICE, 'new', { metadata: { addresses: '10.0.0.1' } })
  expect([await addressesOf('old'), await addressesOf('new')]).toEqual([[], ['10.0.0.1']])

  s.plane.cancel(request(MACHINE_SERVICE, 'new', {}).ref)
  s.register(MACHINE_SERVICE, 'old', { metadata: { addresses: '10.0.0.2' } })
  expect(await addressesOf('old')).toEqual(['10.0.0.2'])
})
