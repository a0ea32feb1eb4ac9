import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'
import { scriptedTargets } from '../../../testing/instances/persistent-harness.ts'
import { formOf, ORDERS, setUpNacos } from '../testing/calls.ts'

const BEAT = 'PUT /v1/ns/instance/beat'
const UPDATE = 'PUT /v1/ns/instance'
const DEREGISTER = 'DELETE /v1/ns/instance'
const SERVICE = { service: 'orders' }

test.each([true, false])(
  'calls without the cluster of a registration mean its instance; ephemeral=%s',
  async (ephemeral) => {
    await using t = await setUpNacos()
    await t.enter({ clusterName: 'None', ephemeral })
    await t.enter({ port: 80 })
    expect((await t.nacos(BEAT, ORDERS)).body).toMatchObject({ code: 10_200 })
    await t.nacos(BEAT, { ...ORDERS, beat: ORDERS })
    expect(t.ids(SERVICE).sort()).toEqual(['10.0.0.5:80', '10.0.0.5:8080/None'])

    await t.nacos(UPDATE, { ...ORDERS, enable: 'False' })
    expect(await t.hosts()).toMatchObject([{ port: 80 }])
    expect((await t.nacos('GET /v1/ns/instance', ORDERS)).body['clusterName']).toBe('None')
    await t.nacos(DEREGISTER, ORDERS)
    expect(t.ids(SERVICE)).toEqual(['10.0.0.5:80'])
    expect((await t.nacos(BEAT, ORDERS)).body).toMatchObject({ code: 20_404 })
  },
)

test.each([
  ['DEFAULT', 'west', '10.0.0.5:8080'],
  ['east', 'west', '10.0.0.5:8080/east'],
  ['东', 'DEFAULT', '10.0.0.5:8080/:_:ffg'],
])('a registration moves an instance from %s to %s, and it keeps its id', async (from, to, id) => {
  await using t = await setUpNacos()
  await t.enter({ clusterName: from })
  await t.enter({ clusterName: to })

  expect(await t.hosts()).toMatchObject([{ clusterName: to }])
  expect(t.ids(SERVICE)).toEqual([id])
})

test('of two stored instances at one address, a call means that of its cluster', async () => {
  await using t = await setUpNacos()
  for (const cluster of ['east', 'west']) {
    const ref = { env: 'default', ...SERVICE, id: `10.0.0.5:8080/${cluster}` }
    t.plane.register({ ref, facts: { addresses: ['http://10.0.0.5:8080'] }, protocol: 'nacos' })
  }
  await t.nacos(DEREGISTER, { ...ORDERS, clusterName: 'west' })
  expect(t.ids(SERVICE)).toEqual(['10.0.0.5:8080/east'])
})

test('the address does not lead to the instance of a connection, of a mirror or of another protocol', async () => {
  await using t = await setUpNacos()
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  const instance = { ...ORDERS, clusterName: 'east' }
  await client.ask('InstanceRequest', { ...ORDERS, type: 'registerInstance', instance })
  await t.enter({ copyId: 'copy', clusterName: 'west' })
  t.register({ ...SERVICE, id: '10.0.0.5:8080/api' }, { addresses: ['http://10.0.0.5:8080'] })

  expect((await t.nacos(BEAT, ORDERS)).body).toMatchObject({ code: 20_404 })
  await t.nacos(DEREGISTER, ORDERS)
  expect(t.ids(SERVICE)).toHaveLength(3)
  await t.nacos(UPDATE, { ...ORDERS, clusterName: 'west', weight: 7 })
  expect((await t.hosts()).filter(({ weight }) => weight === 7)).toMatchObject([
    { clusterName: 'west' },
  ])
})

test.each(['infra.machine', 'infra.consul-node', 'infra.discovery'])(
  'no call changes the service %s',
  async (serviceName) => {
    await using t = await setUpNacos()
    const addresses = ['http://10.0.0.5:8080']
    t.register({ service: 'infra.machine', id: '10.0.0.5:8080' }, { addresses })
    const { revision } = t.plane
    const at = { ...ORDERS, serviceName }
    const statuses = [
      await t.enter(at),
      await t.enter({ ...at, ephemeral: false }),
      await t.nacos(BEAT, { ...at, beat: { ...ORDERS, port: 1 } }),
      await t.nacos(DEREGISTER, at),
    ].map(({ status }) => status)
    await t.nacos(UPDATE, { ...at, enabled: false })

    expect([statuses, t.plane.revision]).toEqual([[403, 403, 403, 403], revision])
  },
)

async function setUpChecked() {
  const prober = scriptedTargets()
  const t = await setUpNacos({ fronts: 'all', persistent: { prober } })
  const near = { ...ORDERS, ip: '127.0.0.1', port: 1, ephemeral: false }
  const turnsTo = (expected: { enabled: boolean; healthy: boolean }) =>
    until(
      JSON.stringify(expected),
      async () => {
        await t.clock.advance(500)
        const { enabled, healthy } = (await t.nacos('GET /v1/ns/instance', near)).body
        return (enabled === expected.enabled && healthy === expected.healthy) || undefined
      },
      { everyMs: 1 },
    )
  return Object.assign(t, { prober, near, turnsTo })
}

test('the port of a persistent instance decides its health, whatever its client has sent', async () => {
  await using t = await setUpChecked()
  await using _ = start(t.persistent)
  await t.enter({ ...t.near, healthy: false })
  expect(await t.hosts()).toMatchObject([{ healthy: false }])
  await t.turnsTo({ enabled: true, healthy: true })
  await t.enter({ ...t.near, healthy: false })
  expect(await t.hosts()).toMatchObject([{ healthy: true }])
})

test('a persistent instance that is registered as disabled is checked, also when it is enabled', async () => {
  await using t = await setUpChecked()
  await using _ = start(t.persistent)
  const disabled = { ...t.near, enabled: false, healthy: false }
  await t.enter(disabled)
  await t.turnsTo({ enabled: false, healthy: true })
  await t.nacos(UPDATE, { ...t.near, enabled: true })
  await t.enter(disabled)
  expect(await t.hosts()).toMatchObject([{ healthy: true }])
  t.prober.failing.add(1)
  await t.turnsTo({ enabled: true, healthy: false })

  const counts = []
  for (const enabled of [true, false, true]) {
    await t.enter({ ...t.near, enabled })
    counts.push((await t.hosts()).length)
  }
  expect(counts).toEqual([1, 0, 1])
})

test('a registration that the nodes may not check enables what a checked one has disabled', async () => {
  await using t = await setUpChecked()
  await t.enter({ ...t.near, enabled: false })
  await t.ask(`POST /nacos/v1/ns/instance?${formOf(t.near)}`, {
    headers: { 'x-forwarded-for': '10.0.0.9' },
  })

  expect(await t.hosts()).toMatchObject([{ healthy: true }])
})

test('a registration brings checks to an instance that was stored without them and enabled', async () => {
  await using t = await setUpChecked()
  await using _ = start(t.persistent)
  await t.persistent.register({
    ref: { env: 'default', ...SERVICE, id: '127.0.0.1:1' },
    body: {
      addresses: ['http://127.0.0.1:1'],
      hostname: '127.0.0.1',
      persistent: true,
      status: 'out_of_service',
    },
    protocol: 'nacos',
    from: '127.0.0.1',
  })
  await t.nacos(UPDATE, { ...t.near, enabled: true })
  t.prober.failing.add(1)
  await t.enter({ ...t.near, enabled: false })
  await t.turnsTo({ enabled: true, healthy: false })
})

test.each([
  { registered: 'disabled', drainedBy: 'nobody', ephemeral: false, listed: 1 },
  { registered: 'disabled', drainedBy: 'nobody', ephemeral: true, listed: 1 },
  { registered: 'disabled', drainedBy: 'an operator', ephemeral: false, listed: 0 },
  { registered: 'enabled', drainedBy: 'an update', ephemeral: false, listed: 0 },
])(
  'an operator cancels an instance that was registered as $registered and drained by $drainedBy; the next one with ephemeral=$ephemeral is listed $listed times',
  async ({ registered, drainedBy, ephemeral, listed }) => {
    await using t = await setUpChecked()
    const ref = { env: 'default', ...SERVICE, id: '127.0.0.1:1' }
    await t.enter({ ...t.near, enabled: registered === 'enabled' })
    if (drainedBy === 'an operator') t.plane.set(ref, { statusOverride: 'out_of_service' })
    if (drainedBy === 'an update') await t.nacos(UPDATE, { ...t.near, enabled: false })
    await t.plane.cancelAnywhere(ref)
    await t.enter({ ...t.near, ephemeral })

    expect(await t.hosts()).toHaveLength(listed)
  },
)

test.for([
  { overrides: [null] },
  { overrides: ['out_of_service', null] },
  { overrides: ['up', null] },
])('a disabled registration holds after the overrides $overrides', async ({ overrides }) => {
  await using t = await setUpChecked()
  await using _ = start(t.persistent)
  const disabled = { ...t.near, enabled: false }
  await t.enter(disabled)
  await t.turnsTo({ enabled: false, healthy: true })
  for (const statusOverride of overrides)
    await t.api('PATCH /services/orders/instances/127.0.0.1:1', { body: { statusOverride } })
  expect(await t.hosts()).toEqual([])
  await t.enter(disabled)
  expect(await t.hosts()).toEqual([])
  t.prober.failing.add(1)
  await t.turnsTo({ enabled: false, healthy: false })
  t.prober.failing.delete(1)
  await t.enter(t.near)
  await t.turnsTo({ enabled: true, healthy: true })
})

test.for(['an update', 'a registration', 'bilibili', 'Eureka'] as const)(
  '%s enables a disabled registration that an operator has drained',
  async (enabledBy) => {
    await using t = await setUpChecked()
    await using _ = start(t.persistent)
    const ref = { env: 'default', ...SERVICE, id: '127.0.0.1:1' }
    await t.enter({ ...t.near, enabled: false })
    await t.turnsTo({ enabled: false, healthy: true })
    const { zone } = t.plane.set(ref, { statusOverride: 'out_of_service' })
    if (enabledBy === 'an update') await t.nacos(UPDATE, { ...t.near, enabled: true })
    else if (enabledBy === 'bilibili') {
      const place = `env=default&zone=${zone}&appid=orders&hostname=${ref.id}`
      await t.ask(`POST /discovery/set?${place}&status=1`)
    } else if (enabledBy === 'Eureka') {
      await t.ask(`PUT /eureka/apps/ORDERS/${ref.id}/status?value=UP`)
    } else {
      await t.enter(t.near)
      expect(await t.hosts()).toEqual([])
      t.plane.set(ref, { statusOverride: null })
    }

    expect(await t.hosts()).toMatchObject([{ healthy: true }])
  },
)
