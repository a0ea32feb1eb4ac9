import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { scriptedTargets } from '../../../testing/instances/persistent-harness.ts'
import { FORM, formOf, ORDERS, setUpNacos } from '../testing/calls.ts'

const BEAT = 'PUT /v1/ns/instance/beat'
const UPDATE = 'PUT /v1/ns/instance'
const DEREGISTER = 'DELETE /v1/ns/instance'

const shared = setUpOnce(setUpNacos)

test('heartbeats keep an instance and make it healthy, and it ends without them', async () => {
  await using t = await setUpNacos()
  await using _ = start(t.plane)
  await t.nacos('POST /v3/client/ns/instance', { ...ORDERS, healthy: false })
  await t.enter({ port: 1 })
  for (const line of [BEAT, 'POST /v3/client/ns/instance', 'PUT /v2/ns/instance/beat']) {
    await t.clock.advance(12_000)
    await t.nacos(line, { ...ORDERS, heartBeat: true })
  }

  expect(await t.hosts()).toMatchObject([{ port: 8080, healthy: true }])
})

test('a light beat of an unknown instance asks for a registration, and a full beat is one', async () => {
  const t = await shared()
  const at = { ...ORDERS, serviceName: 'G@@beaten', clusterName: 'east' }
  expect((await t.nacos(BEAT, at)).body).toMatchObject({ code: 20_404 })
  const light = await t.nacos('POST /v3/client/ns/instance', { ...at, heartBeat: true })
  expect([light.status, light.body['code']]).toEqual([200, 21_003])
  expect(await t.hosts(at)).toEqual([])

  const metadata = { 'preserved.heart.beat.interval': '2000', count: 1, none: null }
  const beat = { ip: '10.0.0.5', port: 8080, cluster: 'east', weight: 0.5, metadata }
  const full = await t.ask(`PUT /nacos/v1/ns/instance/beat?serviceName=G@@beaten`, {
    headers: FORM,
    body: `${formOf({ beat })}&`,
  })
  const renewed = { clientBeatInterval: 2_000, code: 10_200, lightBeatEnabled: true }
  expect([full.body, (await t.nacos(BEAT, at)).body]).toEqual([renewed, renewed])
  const [host] = await t.hosts(at)
  expect(host).toMatchObject({ clusterName: 'east', weight: 0.5 })
  expect(host?.metadata).toEqual({ 'preserved.heart.beat.interval': '2000', count: '1' })
})

test("an operator's drain holds through beats, registrations, updates and a restart", async () => {
  const t = await shared()
  const at = { ...ORDERS, serviceName: 'drained' }
  await t.enter(at)
  await t.api('PATCH /services/drained/instances/10.0.0.5:8080', {
    body: { statusOverride: 'out_of_service' },
  })
  await t.nacos(BEAT, { ...at, beat: at })
  await t.nacos(UPDATE, { ...at, weight: 2, enabled: false })
  await t.nacos(DEREGISTER, at)
  await t.enter({ ...at, enabled: true })

  expect(await t.hosts(at)).toEqual([])
  expect((await t.nacos('GET /v1/ns/instance', at)).body).toMatchObject({
    service: 'DEFAULT_GROUP@@drained',
    enabled: false,
    healthy: true,
  })
  await t.nacos(UPDATE, { ...at, enabled: true })
  expect(await t.hosts(at)).toHaveLength(1)
})

test.each([true, false])(
  'an update reverses enabled=%s until the client deregisters, and spares the next process',
  async (enabled) => {
    const t = await shared()
    const at = { ...ORDERS, serviceName: `updated-${enabled}`, enabled }
    const count = async () => (await t.hosts(at)).length
    await t.enter(at)
    await t.nacos(UPDATE, { ...at, enabled: !enabled })
    await t.nacos(BEAT, at)
    expect(await count()).toBe(Number(!enabled))

    await t.nacos(DEREGISTER, at)
    await t.enter(at)
    expect(await count()).toBe(Number(enabled))
  },
)

test.each([true, false])(
  "an operator's drain after an update to enabled=%s holds through a deregistration",
  async (enabled) => {
    const t = await shared()
    const at = { ...ORDERS, serviceName: `redrained-${enabled}` }
    await t.enter({ ...at, enabled: !enabled })
    await t.nacos(UPDATE, { ...at, enabled })
    for (const statusOverride of [null, 'out_of_service']) {
      await t.api(`PATCH /services/${at.serviceName}/instances/10.0.0.5:8080`, {
        body: { statusOverride },
      })
    }
    if (enabled) await t.nacos(UPDATE, { ...at, weight: 2 })
    await t.nacos(DEREGISTER, at)
    await t.enter(at)

    expect(await t.hosts(at)).toEqual([])
  },
)

test.each([
  ['repeats the last update', { weight: 1, metadata: 'b=2' }, 1],
  ['has neither weight nor metadata', {}, 0],
])(
  'on a drained machine, a disabling update that %s (%j) leaves %i listed after the undo',
  async (...row) => {
    const [, fields, listed] = row
    await using t = await setUpNacos()
    await t.enter(ORDERS)
    await t.nacos(UPDATE, { ...ORDERS, metadata: 'b=2' })
    await t.api('POST /machine/drain?host=10.0.0.5')

    await t.nacos(UPDATE, { ...ORDERS, ...fields, enabled: false })
    await t.api('POST /machine/undrain?host=10.0.0.5')

    expect(await t.hosts()).toHaveLength(listed)
  },
)

test('an update changes only what it names, also in an instance of another protocol', async () => {
  const t = await shared()
  const at = { ...ORDERS, serviceName: 'patched' }
  t.register({ service: 'patched', id: 'a' }, { addresses: ['http://10.0.0.5:8080'], weight: 4 })
  await t.nacos(UPDATE, { ...at, metadata: 'a=1,b=x=y' })
  expect(await t.hosts(at)).toMatchObject([{ weight: 4 }])
  await t.nacos('PATCH /v2/ns/instance', { ...at, weight: 0.25 })
  expect((await t.hosts(at)).map(({ weight, metadata }) => [weight, metadata])).toEqual([
    [0.25, { a: '1', b: 'x=y' }],
  ])

  await t.api('PATCH /services/patched/instances/a', { body: { weight: 3 } })
  // A client deregisters only what Nacos' protocol has registered.
  expect((await t.nacos(DEREGISTER, at)).text).toBe('ok')
  expect(await t.hosts(at)).toMatchObject([{ weight: 3 }])
  const missing = await t.nacos('PUT /v2/ns/instance', { ...at, port: 1, weight: 1 })
  expect([missing.status, missing.body['code']]).toEqual([404, 20_004])
})

test('the nodes check a persistent instance where they may, until a call sets its health', async () => {
  const prober = scriptedTargets()
  await using t = await setUpNacos({ persistent: { prober } })
  await using _ = start(t.persistent)
  const near = { ...ORDERS, ip: '127.0.0.1', port: 1, ephemeral: false }
  const health = async () => (await t.hosts()).map(({ healthy }) => healthy).join()
  const turnsTo = (expected: string) =>
    until(
      expected,
      async () => {
        await t.clock.advance(500)
        return (await health()) === expected || undefined
      },
      { everyMs: 1 },
    )
  await t.enter(near)
  await t.enter({ ephemeral: false })
  await turnsTo('true,true')
  prober.failing.add(1)
  await turnsTo('false,true')
  expect(new Set(prober.called)).toEqual(new Set([1]))
  expect((await t.hosts()).map(({ metadata }) => metadata)).toEqual([{}, {}])

  await t.nacos('PUT /v1/ns/health/instance', { ...near, healthy: true })
  await t.nacos('PUT /v2/ns/health/instance', { ...ORDERS, healthy: false })
  await t.nacos(BEAT, ORDERS)
  await t.clock.advance(30_000)
  expect(await health()).toBe('true,false')
  await t.nacos(DEREGISTER, near)
  expect([await health(), t.persistent.counts().defined]).toEqual(['false', 1])
})

test.each([
  [{ serviceName: '' }, 400, 'serviceName is missing'],
  [{ serviceName: 'G@@' }, 400, 'serviceName is missing'],
  [{ serviceName: 'a@@b@@c' }, 400, 'serviceName must contain'],
  [{ serviceName: 'a'.repeat(513) }, 400, 'at most 512'],
  [{ serviceName: 'a\uFFFD' }, 400, 'UTF-8'],
  [{ serviceName: 'infra.machine' }, 403, 'reserved'],
  [{ groupName: 'a@' }, 400, 'groupName must'],
  [{ namespaceId: '订'.repeat(42) }, 400, 'namespace is too long'],
  [{ ip: '' }, 400, 'ip must'],
  [{ ip: 'a/b' }, 400, 'ip must'],
  [{ ip: 'fe80::1%eth0' }, 400, 'ip must'],
  [{ port: '' }, 400, 'port must'],
  [{ port: 65_536 }, 400, 'port must'],
  [{ port: 1.5 }, 400, 'port must'],
  [{ clusterName: 'a,b' }, 400, 'comma'],
  [{ weight: -1 }, 400, 'weight must'],
  [{ weight: 'NaN' }, 400, 'weight must'],
  [{ enabled: 'perhaps' }, 400, 'enabled must'],
  [{ metadata: '{"a"' }, 400, 'metadata must'],
  [{ metadata: '[1]' }, 400, 'metadata must'],
  [{ metadata: { a: {} } }, 400, 'metadata must'],
  [{ metadata: '{"__proto__":"a"}' }, 400, '__proto__'],
  [{ metadata: { ...(Array.from({ length: 129 }, String) as object) } }, 413, 'metadata pairs'],
])('refuses the registration %#, and changes nothing', async (fields, status, reason) => {
  const t = await shared()
  const { revision } = t.plane
  for (const ephemeral of [true, false]) {
    const answer = await t.enter({ ...fields, ephemeral })
    expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(reason)])
  }
  expect(t.plane.revision).toBe(revision)
})

test.each(['null', '[]', '{', '{"ip":1,"port":1}', '{"ip":"a","port":1,"metadata":7}'])(
  'refuses the beat %s',
  async (beat) => {
    expect((await (await shared()).nacos(BEAT, { serviceName: 'bad', beat })).status).toBe(400)
  },
)
