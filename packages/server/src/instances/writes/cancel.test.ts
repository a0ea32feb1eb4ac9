import { expect, test } from 'vitest'
import { recount, setUpPlane } from '../../testing/index.ts'
import { HORIZON_MS } from '../constants.ts'

const failure = (code: string): unknown => expect.objectContaining({ code })
const WEB = { env: 'default', service: 'web' }

function setUp() {
  const harness = setUpPlane()
  return { ...harness, session: harness.clock.wallMs() }
}

test('removes a cancelled instance at once, which is a change, and ignores its deadline', () => {
  const it = setUp()
  it.register()
  it.plane.cancel(it.ref())
  expect(it.ids()).toEqual([])
  expect(it.record()?.life).toMatchObject({ cancelled: true, tombAtMs: it.clock.wallMs() })
  expect(it.plane.stats()).toMatchObject({ live: 0, shown: 0, tombstones: 1, revision: 2 })
  it.run(100_000)
  expect(it.events()).toEqual(['registered', 'cancelled'])
})

test('rejects a cancel of an unknown or cancelled instance', () => {
  const it = setUp()
  expect(() => it.plane.cancel(it.ref())).toThrow(failure('instance_not_found'))
  expect(it.plane.core.table.service(WEB)).toBeUndefined()
  it.register()
  it.plane.cancel(it.ref())
  expect(() => it.plane.cancel(it.ref())).toThrow(failure('instance_not_found'))
})

test('a cancel of an evicted instance rejects its late registration', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.run(92_000)
  it.plane.cancel(it.ref(), it.session)
  expect(it.record()?.life).toMatchObject({ cancelled: true })
  expect(() => it.register({}, {}, it.session)).toThrow(failure('superseded'))
  expect(it.plane.stats().tombstones).toBe(1)
})

test('an old process cannot cancel its successor, and gets no error', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.plane.cancel(it.ref(), it.session - 1)
  expect(it.ids()).toEqual(['a'])
})

test('a cancel of a newer process ends the instance in the lifetime of that process', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.plane.cancel(it.ref(), it.session + 1)
  expect(it.ids()).toEqual([])
  expect(() => it.register({}, {}, it.session + 1)).toThrow(failure('superseded'))
  expect(() => it.register({}, {}, it.session)).toThrow(failure('superseded'))
  it.register({}, {}, it.session + 2)
  expect(it.ids()).toEqual(['a'])
})

test('a process can cancel its instance after the clock of the node went back', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  it.clock.bendWall(-48 * 3_600_000)
  it.plane.cancel(it.ref(), it.session)
  expect(it.ids()).toEqual([])
  const unknown = it.ref({ id: 'b' })
  expect(() => it.plane.cancel(unknown, it.session)).toThrow(failure('invalid_argument'))
})

test('a cancel that overtook its registration leaves a tombstone that rejects it', () => {
  const it = setUp()
  const late = { session: it.session }
  expect(() => it.plane.cancel(it.ref(), late.session)).toThrow(failure('instance_not_found'))
  expect(it.plane.snapshot(WEB)).toMatchObject({ known: true, revision: 0 })
  expect(() => it.register({}, {}, late.session)).toThrow(failure('superseded'))
  expect(() => it.renew({}, late)).toThrow(failure('instance_not_found'))
  expect(it.plane.stats()).toMatchObject({ shown: 0, tombstones: 1, revision: 0 })
  it.register({}, {}, late.session + 1)
  expect(it.ids()).toEqual(['a'])
})

test('no message of a cancelled lifetime brings the instance back', () => {
  const it = setUp()
  it.register({}, {}, it.session)
  const live = it.record()
  it.plane.cancel(it.ref(), it.session)
  const entry = it.entry()
  if (!entry || !live) throw new Error('the instance is unknown')
  it.plane.core.write(entry, live)
  const { core } = it.plane
  const later = live.life && { ...live.life, lifeVersion: core.stamps.next() }
  core.write(entry, { life: later })
  expect(it.ids()).toEqual([])
})

test('drops a tombstone after two hours, and its service with the last record', () => {
  const it = setUp()
  it.register()
  it.plane.cancel(it.ref())
  it.run(HORIZON_MS - 500)
  expect(it.plane.snapshot(WEB).known).toBe(true)
  it.run(2_000)
  expect(it.plane.snapshot(WEB).known).toBe(false)
  expect([...it.plane.core.table.services()]).toEqual([])
  expect(it.plane.stats().records).toBe(0)
})

test('drops the oldest tombstone early when there are too many', () => {
  const it = setUpPlane({ limits: { tombstonesMax: 3 } })
  const ids = it.registerMany(5)
  for (const id of ids) it.plane.cancel(it.ref({ id }))
  expect(ids.map((id) => it.entry({ id }) !== undefined)).toEqual([false, false, true, true, true])
  expect(it.plane.stats().tombstones).toBe(3)
  const { counted, kept } = recount(it.plane)
  expect(kept).toEqual(counted)
})

test('an instance that returns after its tombstone was dropped early is not dropped with it', () => {
  const it = setUpPlane({ limits: { tombstonesMax: 1 } })
  it.register({ id: 'a' })
  it.plane.cancel(it.ref({ id: 'a' }))
  it.register({ id: 'b' })
  it.plane.cancel(it.ref({ id: 'b' }))
  it.register({ id: 'a' })
  it.keepAlive(['a'], HORIZON_MS + 60_000)
  expect(it.ids()).toEqual(['a'])
  const { counted, kept } = recount(it.plane)
  expect(kept).toEqual(counted)
})

test('the limit of tombstones also applies to cancels of unknown instances', () => {
  const it = setUpPlane({ limits: { tombstonesMax: 10 } })
  for (let at = 0; at < 50; at += 1) {
    const unknown = it.ref({ service: `s${at}` })
    expect(() => it.plane.cancel(unknown, it.clock.wallMs())).toThrow('no instance')
  }
  expect([...it.plane.core.table.services()]).toHaveLength(10)
  expect(it.plane.stats().tombstones).toBe(10)
})
