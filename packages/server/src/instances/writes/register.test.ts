import { expect, test } from 'vitest'
import { createMetrics } from '../../telemetry/index.ts'
import { recount, setUpPlane, toldOthers } from '../../testing/index.ts'
import { REFRESH_MS } from '../constants.ts'
import { compareStamps, lifetimeOf, processStartOf, wallMsOf } from '../record/stamp.ts'

const failure = (code: string): unknown => expect.objectContaining({ code })
const HORIZON_MS = 7_200_000
const HOUR_MS = 3_600_000

function setUp() {
  const harness = setUpPlane()
  const session = harness.clock.wallMs()
  return { ...harness, session, revision: () => harness.plane.stats().revision }
}

test('a first registration begins a life with this node as its home', () => {
  const it = setUp()
  const { created, instance } = it.register({}, { version: '1', status: 'starting' })
  expect(created).toBe(true)
  expect(instance).toMatchObject({ zone: 'z1', id: 'a', revision: 1, heldSinceMs: 0 })
  expect(instance.record.life).toMatchObject({ cancelled: false, evicted: false, tombAtMs: 0 })
  expect(instance.record.life.home).toBe(it.plane.core.stamps.origin)
  expect(instance.record.life.lifetime).toBe(instance.record.life.lifeVersion)
  expect(instance.record.content).toMatchObject({
    version: '1',
    status: 'starting',
    hostname: '',
    weight: 1,
    tags: [],
    metadata: {},
    ttlMs: 90_000,
    registeredAtMs: it.clock.wallMs(),
    upSinceMs: 0,
  })
  expect(it.events()).toEqual(['registered'])
})

test('an identical registration is a renewal and only moves the deadline', () => {
  const it = setUp()
  it.register({}, { metadata: { x: '1', y: '2' }, tags: ['t'] })
  const before = it.record()
  it.run(60_000)
  const again = it.register({}, { metadata: { y: '2', x: '1' }, tags: ['t'] })
  expect(again.created).toBe(false)
  expect(it.record()).toBe(before)
  expect(it.revision()).toBe(1)
  it.run(60_000)
  expect(it.ids()).toEqual(['a'])
})

test.each([
  { addresses: ['http://10.0.0.2:80'] },
  { hostname: 'h' },
  { version: '2' },
  { weight: 2 },
  { tags: ['t'] },
  { metadata: { x: '1' } },
  { status: 'down' as const },
  { ttlMs: 30_000 },
])('a registration with new content is a change: %j', (facts) => {
  const it = setUp()
  const before = it.register().instance.record
  it.run(1_000)
  const { created, instance } = it.register({}, facts)
  const after = instance.record
  expect(created).toBe(false)
  expect(it.revision()).toBe(2)
  expect(after.life.lifetime).toBe(before.life.lifetime)
  expect(
    compareStamps(after.content.contentVersion, before.content.contentVersion),
  ).toBeGreaterThan(0)
  expect(compareStamps(after.life.lifeVersion, before.life.lifeVersion)).toBeGreaterThan(0)
  expect(after.content).toMatchObject({ ...facts, registeredAtMs: before.content.registeredAtMs })
  expect(it.events()).toEqual(['registered', 'content_set'])
})

test('a client that registers the patched content makes it its own', () => {
  const it = setUp()
  it.register()
  const patched = it.plane.set(it.ref(), { weight: 7 }).record.content
  const { created, instance } = it.register({}, { weight: 7 })
  const { content } = instance.record
  expect(created).toBe(false)
  expect(patched.clientVersion.at).toBeLessThan(patched.contentVersion.at)
  expect(content.contentVersion.at).toBeGreaterThan(patched.contentVersion.at)
  expect(content.clientVersion).toEqual(content.contentVersion)
  expect(it.register({}, { weight: 7 }).instance.record.content).toBe(content)
})

test('a new ttl applies from its registration', () => {
  const it = setUp()
  it.register({}, { ttlMs: 600_000 })
  it.register({}, { ttlMs: 9_000 })
  it.run(11_250)
  expect(it.ids()).toEqual([])
})

test('keeps the time since which the instance is up until its status changes', () => {
  const it = setUp()
  const up = () => it.shown()?.record.content.upSinceMs
  const startMs = it.clock.wallMs()
  it.register()
  it.run(1_000)
  it.register({}, { version: '2' })
  expect(up()).toBe(startMs)
  it.register({}, { status: 'out_of_service' })
  expect(up()).toBe(startMs)
  it.run(1_000)
  it.register()
  expect(up()).toBe(startMs + 2_000)
})

test('the session of the client is the lifetime of the life', () => {
  const it = setUp()
  const { instance } = it.register({}, {}, it.session)
  expect(instance.record.life.lifetime).toEqual(lifetimeOf(it.session))
})

test('a newer process replaces its predecessor, even with the same content, and begins a new life', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.run(5_000)
  const { created, instance } = it.register({}, {}, it.session + 5_000)
  expect(created).toBe(false)
  expect(it.revision()).toBe(2)
  expect(instance.record.life.lifetime).toEqual(lifetimeOf(it.session + 5_000))
  expect(instance.record.content.registeredAtMs).toBe(it.clock.wallMs())
  expect(instance.record.content.upSinceMs).toBe(it.clock.wallMs())
  expect(it.events()).toEqual(['registered', 'replaced'])
})

test('rejects an older process with the current session, and changes nothing', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  const before = it.record()
  const refused = expect.objectContaining({ code: 'superseded', details: { session: it.session } })
  expect(() => it.register({}, { version: '0' }, it.session - 1)).toThrow(refused)
  expect(it.record()).toBe(before)
})

test('rejects a registration of a cancelled session, but accepts a later session', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.plane.cancel(it.ref(), it.session)
  expect(() => it.register({}, {}, it.session)).toThrow(failure('superseded'))
  expect(() => it.register({}, {}, it.session - 5)).toThrow(failure('superseded'))
  expect(it.ids()).toEqual([])
  expect(it.register({}, {}, it.session + 1).created).toBe(true)
})

test('accepts a registration of an evicted session in the same lifetime', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.run(92_000)
  expect(it.ids()).toEqual([])
  const { created, instance } = it.register({}, {}, it.session)
  expect(created).toBe(true)
  expect(instance.record.life.lifetime).toEqual(lifetimeOf(it.session))
})

test('a registration without a session after the end of a life begins a newer lifetime', () => {
  const it = setUp()
  const first = it.register({}, {}, it.session + 50_000).instance.record.life.lifetime
  it.plane.cancel(it.ref())
  const { created, instance } = it.register()
  expect(created).toBe(true)
  expect(compareStamps(instance.record.life.lifetime, first)).toBeGreaterThan(0)
})

test('a client that got `superseded` can register with the returned session plus one', () => {
  const it = setUp()
  it.register()
  const standing = it.clock.wallMs()
  expect(() => it.register({}, {}, standing - 60_000)).toThrow(failure('superseded'))
  expect(it.register({}, {}, standing + 1).created).toBe(false)
})

test.each([0, 1_599_999_999_999, Number.NaN])('rejects %d as a session', (session) => {
  const it = setUp()
  expect(() => it.register({}, {}, session)).toThrow(failure('invalid_argument'))
  expect(() => it.renew({}, { session })).toThrow(failure('invalid_argument'))
  expect(() => it.plane.cancel(it.ref(), session)).toThrow(failure('invalid_argument'))
})

test('accepts a session up to 23 hours ahead of the node', () => {
  const it = setUp()
  const lastMs = it.session + 23 * HOUR_MS
  expect(() => it.register({}, {}, lastMs + 1)).toThrow(failure('invalid_argument'))
  it.register({}, {}, lastMs)
  expect(it.ids()).toEqual(['a'])
})

test('a client can register again in its session after the clock of the node went back', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.clock.bendWall(-48 * HOUR_MS)
  it.register({}, { version: '2' }, it.session)
  expect(it.shown()?.record.content.version).toBe('2')
  it.run(92_000)
  expect(it.register({}, {}, it.session).created).toBe(true)
})

test('versions stay near the clock of the node when a session is hours ahead', () => {
  const it = setUp()
  const aheadMs = it.session + 20 * HOUR_MS
  const isNear = () => {
    const { life, content } = it.record() ?? {}
    const stamps = [life?.lifeVersion, content?.contentVersion]
    return stamps.every((stamp) => stamp && wallMsOf(stamp) <= it.clock.wallMs() + 1)
  }
  it.register({}, {}, aheadMs)
  expect(isNear()).toBe(true)
  it.register({}, { version: '2' }, aheadMs)
  expect(isNear()).toBe(true)
  it.plane.cancel(it.ref())
  const { created, instance } = it.register()
  expect(created).toBe(true)
  expect(processStartOf(instance.record.life.lifetime)).toBe(aheadMs)
  expect(isNear()).toBe(true)
})

test('an override survives eviction, cancel and registration, and is dropped with the record', () => {
  const it = setUp()
  const status = () => it.plane.explain(it.ref()).verdict
  it.register()
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  it.run(92_000)
  it.register()
  expect(status()).toBe('held_by_status')
  it.plane.cancel(it.ref())
  it.register({}, { version: '2' })
  expect(status()).toBe('held_by_status')
  it.plane.cancel(it.ref())
  it.run(HORIZON_MS + 1_250)
  it.register()
  expect(status()).toBe('visible')
})

test('rejects names under infra., except for machines', () => {
  const it = setUp()
  for (const service of ['infra.discovery', 'infra.x', 'infra.']) {
    expect(() => it.register({ service })).toThrow(failure('forbidden'))
    expect(() => it.plane.cancel(it.ref({ service }))).toThrow(failure('forbidden'))
    expect(() => it.plane.set(it.ref({ service }), {})).toThrow(failure('forbidden'))
  }
  it.register({ service: 'infra.machine' })
  it.register({ service: 'infrastructure' })
  expect(it.plane.stats().shown).toBe(2)
})

test('a request without a zone means the only zone with the live instance, or else the zone of the node', () => {
  const it = setUp()
  expect(it.register().instance.zone).toBe('z1')
  it.register({ id: 'b', zone: 'z2' })
  expect(it.register({ id: 'b' }, { version: '2' }).instance.zone).toBe('z2')
  it.plane.cancel(it.ref({ id: 'b' }))
  expect(it.register({ id: 'b' }).instance.zone).toBe('z1')
})

test('a request without a zone is ambiguous when the instance is live in several zones, and changes nothing', () => {
  const it = setUp()
  it.register({ zone: 'z2' })
  it.register({ zone: 'z1' })
  const ambiguous = expect.objectContaining({
    code: 'ambiguous_zone',
    details: expect.objectContaining({ zones: ['z1', 'z2'] }),
  })
  expect(() => it.register({}, { version: '2' })).toThrow(ambiguous)
  expect(() => it.renew()).toThrow(ambiguous)
  expect(() => it.plane.cancel(it.ref())).toThrow(ambiguous)
  expect(() => it.plane.set(it.ref(), { weight: 2 })).toThrow(ambiguous)
  expect(it.revision()).toBe(2)
  it.plane.cancel(it.ref({ zone: 'z2' }))
  expect(it.renew()).toEqual({ home: 'n1' })
})

test('the node registers itself, and never lapses', () => {
  const it = setUp()
  const own = { service: 'infra.discovery', id: 'n1' }
  it.plane.registerSelf({ addresses: ['http://10.0.0.1:7070'] })
  expect(it.plane.registerSelf({ addresses: ['http://10.0.0.1:7070'] })).toBeUndefined()
  it.run(200_000)
  it.stall(20_000)
  it.run(200_000)
  expect(it.ids(own)).toEqual(['n1'])
  expect(it.entry(own)?.record.life?.home).toBe(it.plane.core.stamps.origin)
  expect(it.plane.stats().revision).toBe(1)
  const { counted, kept } = recount(it.plane)
  expect(kept).toEqual(counted)
})

test('does not replicate a local registration, but replicates the refresh that it causes', () => {
  const it = setUpPlane()
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 4 * REFRESH_MS }
  const register = () => it.plane.register({ ref: it.ref(), facts, local: true })
  const told = toldOthers(it)
  register()
  expect(told).toEqual([])
  it.clock.advanceNow(REFRESH_MS + 1)
  register()
  expect(told).toEqual(['a'])
})

test('a heartbeat that makes an instance up counts as a changed registration', async () => {
  const metrics = createMetrics({ ofProcess: false })
  const { plane, ref } = setUpPlane({ metrics })
  plane.register({ ref: ref(), facts: { addresses: [], status: 'down' }, protocol: 'nacos' })

  plane.beat(ref(), 'nacos')
  plane.beat(ref(), 'nacos')

  expect(await metrics.text()).toContain('rollcall_registrations_total{outcome="changed"} 1\n')
})
