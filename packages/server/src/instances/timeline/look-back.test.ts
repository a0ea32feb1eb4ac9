import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'

const WEB = { env: 'default', service: 'web' }
const MINUTE_MS = 60_000

test('explains which instances were missing at a time, and why', async () => {
  const it = setUpPlane()
  const ids = it.registerMany(6)
  it.keepAlive(ids, 5 * MINUTE_MS)
  it.plane.cancel(it.ref({ id: 'i0' }), undefined)
  it.plane.set(it.ref({ id: 'i1' }), { statusOverride: 'out_of_service' })
  it.register({ id: 'i2' }, { status: 'down' })
  it.keepAlive(['i1', 'i2', 'i4', 'i5'], 5 * MINUTE_MS)
  const at = it.clock.wallMs()
  it.keepAlive(['i1', 'i2', 'i4', 'i5'], MINUTE_MS + 1_000)
  it.registerMany(4)
  it.plane.set(it.ref({ id: 'i1' }), { statusOverride: null })
  it.keepAlive(ids, 5 * MINUTE_MS)

  const answer = await it.plane.lookBack({ ...WEB, at })

  expect(answer).toMatchObject({ at, instanceCount: 4, upCount: 2, missingCount: 4 })
  expect(answer.peak.upCount).toBe(6)
  expect(answer.sentences.map((text) => text.replaceAll(/20\S+Z/g, 'TIME'))).toEqual([
    'At TIME, service "web" had 4 visible instances in env "default", 2 of them up.',
    'At TIME, 6 were up.',
    '1 of them was cancelled by an operator, or by a client without a session: i0.',
    '1 of them was visible with the status "out_of_service", which an operator had set: i1.',
    '1 of them was visible with the status "down", which the client had set: i2.',
    '1 of them was evicted, because no renewal was accepted within the ttl: i3.',
  ])
  expect(answer.events).toHaveLength(answer.eventCount)
  expect(answer.events.map(({ at }) => at)).toEqual(answer.events.map(({ at }) => at).toSorted())
})

test('uses the singular for a service that had one instance', async () => {
  const it = setUpPlane()
  it.registerMany(1)
  const since = it.clock.wallMs()
  it.run(1_000)
  it.plane.cancel(it.ref({ id: 'i0' }), undefined)
  it.run(1_000)

  const { sentences } = await it.plane.lookBack({ ...WEB, since })

  expect(sentences[1]).toMatch(/, 1 was up\.$/)
})

test('finds the worst moment since a time', async () => {
  const it = setUpPlane()
  it.registerMany(3)
  it.run(MINUTE_MS)
  const worst = it.clock.wallMs()
  for (const id of ['i0', 'i1']) it.plane.cancel(it.ref({ id }), undefined)
  it.run(1_000)
  it.registerMany(3)
  const since = worst - 30_000

  const answer = await it.plane.lookBack({ ...WEB, since })

  expect(answer).toMatchObject({ at: worst, upCount: 1, peak: { at: since, upCount: 3 } })
  expect(answer.missing.map(({ id, event }) => [id, event])).toEqual([
    ['i0', 'cancelled'],
    ['i1', 'cancelled'],
  ])
})

test('finds a loss within the minute of a time without seconds', async () => {
  const it = setUpPlane()
  it.registerMany(3)
  const at = it.clock.wallMs() + 1_000
  it.run(20_000)
  it.plane.cancel(it.ref({ id: 'i0' }), undefined)
  it.run(10_000)
  it.registerMany(1)
  it.run(10_000)
  expect(await it.plane.lookBack({ ...WEB, at })).toMatchObject({ at: at + 19_000, upCount: 2 })
})

test('a service that only grows was never short', async () => {
  const it = setUpPlane()
  it.run(MINUTE_MS)
  it.registerMany(3)
  it.run(MINUTE_MS / 2)
  const { at, upCount, missing } = await it.plane.lookBack(WEB)
  expect([at, upCount, missing]).toEqual([it.clock.wallMs(), 3, []])
  it.plane.cancel(it.ref({ id: 'i0' }), undefined)
  // Before the service existed, it had even fewer.
  const early = await it.plane.lookBack({ ...WEB, at: at - MINUTE_MS / 2 - 1 })
  expect(early).toMatchObject({ upCount: 2, missingCount: 1 })
})

test('explains instances that were registered only later, and those that replaced others', async () => {
  const it = setUpPlane()
  it.registerMany(3, 'old')
  it.run(MINUTE_MS)
  it.plane.cancel(it.ref({ id: 'old0' }), undefined)
  it.register({ id: 'new0' })
  const at = it.clock.wallMs()
  it.run(MINUTE_MS / 6)
  it.registerMany(2, 'later')

  const { sentences, missing } = await it.plane.lookBack({ ...WEB, at })

  expect(missing.map(({ id }) => id)).toEqual(['later0', 'later1'])
  expect(sentences[2]).toBe('2 of them were not registered yet: later0, later1.')
})

test('answers from the current state without events, also for an unknown service', async () => {
  const it = setUpPlane()
  it.registerMany(2)
  it.clock.advanceNow(1)
  const quiet = await it.plane.lookBack({ ...WEB, since: it.clock.wallMs() })
  expect(quiet).toMatchObject({ upCount: 2, eventCount: 0, missing: [] })
  expect(quiet.sentences[1]).toBe('It never had more around that time.')
  const unknown = await it.plane.lookBack({ env: 'default', service: 'WEB' })
  expect(unknown.sentences.join(' ')).toContain('there is a service "web"')
  const early = await it.plane.lookBack({ ...WEB, at: 1 })
  expect(early.at).toBe(early.completeSince)
  expect(early.sentences.at(-1)).toMatch(/^This node has recorded changes only since 20/)
  const both = it.plane.lookBack({ ...WEB, at: 1, since: 1 })
  await expect(both).rejects.toMatchObject({ code: 'invalid_argument' })
})

test.each([
  [{}, {}, 'an operator'],
  [{}, { principal: 'ann' }, 'principal "ann"'],
  [{ protocol: 'nacos' }, {}, 'a caller with the protocol "nacos"'],
  [{ protocol: 'eureka' }, { principal: 'ann' }, 'principal "ann" with the protocol "eureka"'],
] as const)(
  'names who drained an instance, also after its restart (%j, %j)',
  async (through, context, who) => {
    const it = setUpPlane()
    const sentence = `1 of them was visible with the status "out_of_service", which ${who} had set: i0.`
    it.registerMany(2)
    it.plane.set(it.ref({ id: 'i0' }), { statusOverride: 'out_of_service', ...through }, context)
    expect((await it.plane.lookBack(WEB)).sentences).toContain(sentence)

    it.plane.cancel(it.ref({ id: 'i0' }), undefined)
    it.run(1_000)
    it.register({ id: 'i0' })
    it.plane.cancel(it.ref({ id: 'i1' }), undefined)
    expect((await it.plane.lookBack(WEB)).sentences).toContain(sentence)
  },
)

test('names the client for the status that remains after an undrain', async () => {
  const it = setUpPlane()
  it.registerMany(2)
  it.plane.set(it.ref({ id: 'i0' }), { statusOverride: 'out_of_service' })
  it.register({ id: 'i0' }, { status: 'down' })
  it.plane.set(it.ref({ id: 'i0' }), { statusOverride: null })
  it.plane.cancel(it.ref({ id: 'i1' }), undefined)
  expect((await it.plane.lookBack(WEB)).sentences).toContain(
    '1 of them was visible with the status "down", which the client had set: i0.',
  )
})

test('does not call an instance unregistered whose status was set before the period', async () => {
  const it = setUpPlane()
  const ids = it.registerMany(2)
  it.plane.set(it.ref({ id: 'i0' }), { statusOverride: 'out_of_service' })
  it.register({ id: 'i1' }, { status: 'down' })
  it.keepAlive(ids, 31 * MINUTE_MS)
  const at = it.clock.wallMs()
  it.run(1_000)
  it.plane.set(it.ref({ id: 'i0' }), { statusOverride: null })
  it.register({ id: 'i1' })
  expect((await it.plane.lookBack({ ...WEB, at })).sentences.slice(2)).toEqual([
    '1 of them was visible with the status "out_of_service", because of an earlier override: i0.',
    '1 of them was visible with the status "down": i1.',
  ])
})
