import { MACHINE_SERVICE, type MachineDrain, type MachineView } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { effectiveStatus, overrideProtocol } from '../../../instances/index.ts'
import { evictOrHide, onStall } from '../../../instances/liveness/lapse.ts'
import { setUpApp, type AppSetUp } from '../../../testing/app-harness.ts'
import { accessText, as } from '../../../testing/index.ts'
import { soon } from '../../../testing/soon.ts'
import { settled } from '../../../testing/routes/ways-to-write.ts'
import { drainMachine } from './drain-machine.ts'

const IP = '192.0.2.7'
const OUT = 'out_of_service'
const ref = (id: string, service = 'pay') => ({ env: 'default', service, id })
const AGENT = ref('pay-7', MACHINE_SERVICE)

async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp({ fronts: 'all', ...options })
  t.cluster.hidesOthers = true
  t.plane.register({ ref: AGENT, facts: { addresses: [], metadata: { addresses: IP } } })
  const send = (line: string, body?: object) => settled(t, t.ask(line, { body }))
  const change =
    (kind: string) =>
    async (name = 'pay-7') =>
      (await send(`POST /registry/v1/machine/${kind}?host=${name}`)).body as MachineDrain
  return {
    ...t,
    send,
    drain: change('drain'),
    undrain: change('undrain'),
    register: (id: string, hostname = IP) =>
      t.plane.register({ ref: ref(id), facts: { addresses: [], hostname } }),
    statuses: () =>
      Array.from(t.plane.snapshot(ref('')).instances, ({ record }) => effectiveStatus(record)),
  }
}

test('drains the instances of every protocol, and persistent instances', async () => {
  await using s = await setUp()
  const instance = { app: 'pay', hostName: 'box', ipAddr: IP, dataCenterInfo: { name: 'MyOwn' } }
  s.register('elsewhere', 'pay-8')
  await s.send('POST /eureka/apps/pay', { instance })
  await s.send(`POST /nacos/v1/ns/instance?serviceName=pay&ip=${IP}&port=81`)
  await s.send('PUT /v1/agent/service/register', { Name: 'pay', Address: IP, Port: 82 })
  await s.send(
    `POST /discovery/register?env=default&zone=z1&appid=pay&hostname=b&status=1&addrs=http://${IP}:83`,
  )
  await s.send('PUT /registry/v1/services/pay/instances/p', {
    persistent: true,
    addresses: [`http://${IP}:84`],
  })
  await s.send(`POST /registry/machine?app=pay&ip=${IP}&port=8719`)

  expect((await s.drain()).counts).toEqual({
    changed: 5,
    unchanged: 0,
    kept: 0,
    failed: 0,
    uncertain: 0,
  })
  expect(s.statuses()).toEqual(['up', OUT, OUT, OUT, OUT, OUT])
  await s.undrain()
  expect(new Set(s.statuses())).toEqual(new Set(['up']))
})

test.each(['pay-7', IP])(
  'the undo for %s works before the agent and the programs are back',
  async (name) => {
    await using s = await setUp()
    s.register('early')
    s.register('late', 'pay-7')
    await s.drain(name)
    for (const one of [AGENT, ref('early'), ref('late')]) s.plane.cancel(one)
    s.register('early')
    // A node that is short of memory drops the contents of tombstones.
    while (s.plane.core.table.find({ ...ref('late'), zone: 'z1' })?.record.content)
      s.plane.core.tombstones.release(1)
    expect(s.statuses()).toEqual([OUT])

    expect((await s.undrain(name)).counts.changed).toBe(2)
    s.register('late')
    expect(s.statuses()).toEqual(['up', 'up'])
  },
)

test('the undo keeps other drains, from before and after the drain of the machine', async () => {
  await using s = await setUp()
  for (const id of ['before', 'disabled', 'after', 'plain']) s.register(id)
  s.register('other', 'pay-8')
  s.plane.set(ref('before'), { statusOverride: OUT })
  s.plane.set(ref('disabled'), { statusOverride: OUT, protocol: 'nacos' })
  await s.drain('pay-8')
  await s.drain()
  s.plane.set(ref('after'), { statusOverride: OUT })
  // A program that disables itself while it shuts down ends that by its deregistration.
  s.plane.set(ref('plain'), { statusOverride: OUT, protocol: 'nacos' })
  await s.plane.cancelAnywhere(ref('plain'), undefined, { protocol: 'nacos' })
  s.register('plain')

  expect((await s.undrain()).counts).toMatchObject({ changed: 1, kept: 3 })
  expect((await s.undrain()).counts).toMatchObject({ changed: 0, kept: 3 })
  expect(s.statuses()).toEqual([OUT, OUT, OUT, 'up', OUT])
})

test("the undo restores a replaced override, but a protocol's only until its deregistration", async () => {
  await using s = await setUp()
  for (const id of ['operator', 'running', 'restarted', 'stopped']) {
    s.register(id)
    s.plane.set(ref(id), {
      statusOverride: 'down',
      protocol: id === 'operator' ? undefined : 'eureka',
    })
  }
  await s.drain(IP)
  await s.drain()
  for (const id of ['operator', 'restarted', 'stopped'])
    await s.plane.cancelAnywhere(ref(id), undefined, { protocol: 'eureka' })
  s.register('restarted')
  await s.undrain()
  for (const id of ['operator', 'stopped']) s.register(id)

  expect(s.statuses()).toEqual(['down', 'down', 'up', 'up'])
  expect(overrideProtocol(s.plane.instance(ref('running')).instance.record)).toBe('eureka')
})

test('an instance that has moved belongs to the drain of its new machine', async () => {
  await using s = await setUp()
  s.register('a')
  await s.drain()
  s.register('a', 'pay-8')
  await s.drain('pay-8')
  await s.undrain()
  expect(s.statuses()).toEqual([OUT])
  s.register('a')
  await s.undrain()
  expect(s.statuses()).toEqual(['up'])
})

test('drains more instances than an answer lists', async () => {
  await using s = await setUp()
  for (let n = 0; n < 1_201; n += 1) s.register(`i${n}`)

  const { counts, instances } = await s.drain()
  expect([counts.changed, counts.unchanged, instances.length]).toEqual([1_201, 0, 1_000])
  expect(s.statuses()).not.toContain('up')
  const view = (await s.send('GET /registry/v1/machine?host=pay-7')).body as MachineView
  expect([view.instances.length, view.drained.length, view.more]).toEqual([1_000, 1_000, true])
  await s.undrain()
  expect(s.statuses()).not.toContain(OUT)
})

test('refuses an unknown machine and a shared address', async () => {
  await using s = await setUp()
  s.register('a', 'localhost')
  const unknown = { code: 'instance_not_found', details: { machine: 'pay-8' } }
  expect([await s.drain('pay-8'), await s.undrain('pay-8')]).toMatchObject([unknown, unknown])
  expect(await s.drain('localhost')).toMatchObject({ code: 'invalid_argument' })
  expect(await s.undrain('localhost')).toMatchObject({
    code: 'instance_not_found',
    detail: 'Several machines have the address "localhost"; give the hostname.',
  })
  expect(await s.drain()).toMatchObject({ addresses: [IP], counts: { changed: 0, uncertain: 1 } })
  s.plane.set(ref('a'), { statusOverride: OUT })
  expect((await s.drain()).instances).toEqual([])
})

test('without the catalog, drains by the addresses of the agent and reports the gap', async () => {
  await using s = await setUp({
    catalogOf: async ({ engine, another }) => {
      engine.cutOff()
      return (await another('n2')).catalog
    },
  })
  s.register('a')
  expect(await s.drain()).toMatchObject({ gaps: ['catalog'], counts: { changed: 1 } })
  expect(await s.drain('pay-8')).toMatchObject({ gaps: ['catalog'], counts: { changed: 0 } })
})

test('reports a stale inventory, and a node that is starting', async () => {
  await using s = await setUp()
  s.catalog.engine.cutOff()
  await soon('the view is stale', () => s.catalog.catalog.readNow()?.staleMs !== undefined)
  s.plane.core.completeness.startOver(s.plane.core.time.nowMs())
  expect((await s.drain()).gaps).toEqual(['catalog', 'node'])
})

test('a team drains its own instances, and is told which others it could not drain', async () => {
  const rules = [
    { area: 'services', prefix: 'pay', may: 'write' },
    { area: 'services', prefix: 'hr', may: 'read' },
  ] as const
  await using s = await setUp({ access: accessText({ pay: [...rules] }) })
  for (const service of ['hr', 'hidden', 'pay'])
    s.plane.register({ ref: ref('a', service), facts: { addresses: [], hostname: IP } })
  const drain = async (host: string) =>
    (await s.api(`POST /machine/drain?host=${host}`, as('pay'))).body

  expect(await drain(IP)).toMatchObject({
    gaps: ['rights'],
    instances: [
      { service: 'hr', outcome: 'failed', detail: expect.stringContaining('may not') },
      { service: 'pay', outcome: 'changed' },
    ],
  })
  expect(await drain('pay-7')).toMatchObject({
    detail: expect.stringContaining('No machine or instance that you may read'),
  })
})

test('an instance that ends during the drain is no failure', async () => {
  await using s = await setUp()
  s.register('a')
  const draining = drainMachine(s.planes.machineInstances, { name: IP }, s.clock)
  s.plane.cancel(ref('a'))
  expect((await draining).instances).toEqual([])
})

test('instances that have expired or are hidden return drained, until the undo', async () => {
  await using s = await setUp()
  const hostnames = { expired: IP, hidden: IP, cancelled: IP, elsewhere: 'pay-8' }
  const registerAll = () => {
    for (const [id, hostname] of Object.entries(hostnames)) s.register(id, hostname)
  }
  registerAll()
  const { core } = s.plane
  const lapse = (...ids: string[]) => {
    for (const entry of core.table.entries()) if (ids.includes(entry.id)) evictOrHide(core, entry)
  }
  lapse('expired', 'elsewhere')
  // After a long stall, the node is no longer the home, so it hides instead of evicting.
  onStall(core, 6_000)
  lapse('hidden')
  s.plane.cancel(ref('cancelled'))
  expect(s.statuses()).toEqual([])

  expect((await s.drain()).counts).toMatchObject({ changed: 2, failed: 0 })
  registerAll()
  expect(s.statuses()).toEqual([OUT, OUT, 'up', 'up'])
  await s.undrain()
  expect(s.statuses()).not.toContain(OUT)
})

test('a bug in the drain of one instance fails the call, which must not look complete', async () => {
  await using s = await setUp()
  s.register('a')
  const bug = new TypeError('A bug.')
  const fail = () => Promise.reject(bug)
  const machines = {
    survey: (name: string) => s.planes.machineInstances.survey(name),
    drains: { drain: fail, undrain: fail },
    log: s.planes.machineInstances.log,
  }

  await expect(drainMachine(machines, { name: IP }, s.clock)).rejects.toBe(bug)
})
