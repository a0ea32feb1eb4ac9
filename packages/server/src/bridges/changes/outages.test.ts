import { finished, rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { eventsOfInstance, type ChangeEvent } from './events.ts'
import { Journal } from './journal.ts'

const LIMITS = { keepMs: 86_400_000, maxBytes: 1_000_000 }
const WEB = { env: 'e', name: 'web', instance: 'a', total: 1 }
const FAILURE = { ...WEB, kind: 'instance', action: 'failed', upBefore: 1, up: 0 } as const
const ARRIVAL = { ...WEB, kind: 'deployment', action: 'registered', upBefore: 0, up: 1 } as const

function endsOutage(journal: Journal, event: ChangeEvent = ARRIVAL, atMs = 3_600_000): boolean {
  journal.add(event, atMs)
  return [...journal.records.values()].at(-1)?.endedOutage === true
}

function afterFailure(action: ChangeEvent['action'] = 'failed'): Journal {
  const journal = new Journal(LIMITS, 0)
  journal.add({ ...FAILURE, action }, 0)
  return journal
}

test('only the first instance that is up ends an outage, and only that of its own service', () => {
  const journal = afterFailure()

  expect(endsOutage(journal, { ...ARRIVAL, name: 'new' })).toBe(false)
  expect(endsOutage(journal, { ...ARRIVAL, env: 'other' })).toBe(false)
  expect(endsOutage(journal, { ...ARRIVAL, version: '1', up: 0 })).toBe(false)
  expect(endsOutage(journal, { ...ARRIVAL, version: '2', upBefore: 1, up: 2 })).toBe(false)
  expect(endsOutage(journal)).toBe(true)
})

test.for(['silent', 'unreachable', 'drained'] as const)('an outage may begin as %s', (action) => {
  expect(endsOutage(afterFailure(action))).toBe(true)
})

test.for<[number, object]>([
  [99, { up: 1, total: 4 }],
  [100, { up: 0, total: 1, hadOutage: true }],
])('an outage of %i ms leaves its records as %o', ([atMs, fields]) => {
  const journal = afterFailure()
  journal.add({ ...FAILURE, action: 'silent' }, 0)
  journal.unsaved.clear()
  const isEnded = endsOutage(journal, { ...ARRIVAL, total: 4 }, atMs)

  for (const id of ['1', '2']) {
    const { up, total, hadOutage } = journal.records.get(id) ?? {}
    expect({ up, total, hadOutage }).toEqual(fields)
  }
  expect([isEnded, journal.unsaved.size]).toEqual(atMs < 100 ? [false, 3] : [true, 1])
})

test('a short outage leaves the earlier ones of its record', () => {
  const journal = afterFailure()
  journal.add(FAILURE, 1_000)
  endsOutage(journal, ARRIVAL, 1_001)

  expect(journal.records.get('1')).toMatchObject({ hadOutage: true })
  expect(journal.records.get('1')).not.toHaveProperty('outages')
})

test('an outage costs memory until it ends', () => {
  const journal = afterFailure()
  journal.add({ ...ARRIVAL, up: 0 }, 1_000)
  const before = journal.openBytes
  endsOutage(journal, ARRIVAL, 1_000)

  expect(before - journal.openBytes).toBe(300)
})

test.for<[number, boolean]>([
  [LIMITS.keepMs, true],
  [LIMITS.keepMs + 1, false],
])('an outage is known as long as its record: %i ms', ([atMs, isEnded]) => {
  const journal = afterFailure()
  finished(journal.trim(atMs))

  expect(endsOutage(journal, ARRIVAL, atMs)).toBe(isEnded)
})

test('a record counts the outages that its events begin', () => {
  const journal = afterFailure()
  const outagesAfter = (event: ChangeEvent) => {
    journal.add(event, 1)
    return journal.records.get('1')?.outages
  }

  expect(outagesAfter({ ...FAILURE, instance: 'b', upBefore: 0 })).toBeUndefined()
  expect([outagesAfter(FAILURE), outagesAfter(FAILURE)]).toEqual([2, 3])
})

const step = fc.record({
  id: fc.constantFrom('a', 'b', 'c'),
  version: fc.constantFrom('1', '2'),
  status: fc.constantFrom('up', 'starting', 'down', undefined),
  isRestart: fc.boolean(),
  afterMs: fc.constantFrom(100, 100, 100, 130_000),
})

test('the rows show the beginning and the end of each outage, and of no other', () => {
  fc.assert(
    fc.property(fc.array(step, { size: 'medium' }), (steps) => {
      const it = setUpPlane()
      const journal = new Journal(LIMITS, 0)
      const known = new Map<string, { isUp: boolean; session: number }>()
      const isUp = () => [...known.values()].some((one) => one.isUp)
      const ends = () => [...journal.records.values()].filter((one) => one.endedOutage).length
      let [nowMs, hadOutage] = [0, false]
      it.plane.onTransition((transition) => {
        for (const event of eventsOfInstance(transition)) journal.add(event, nowMs)
      })
      for (const { id, version, status, isRestart, afterMs } of steps) {
        const [wasUp, endsBefore] = [isUp(), ends()]
        const ref = it.ref({ id })
        nowMs += afterMs
        it.run(1)
        if (status !== undefined) {
          const session = (isRestart ? undefined : known.get(id)?.session) ?? it.clock.wallMs()
          it.plane.register({ ref, facts: { addresses: [], version, status }, session })
          known.set(id, { isUp: status === 'up', session })
        } else if (known.delete(id)) it.plane.cancel(ref)

        const touched = [...journal.records.values()].filter(({ at }) => at === nowMs)
        if (wasUp && !isUp()) {
          hadOutage = true
          expect(touched).toContainEqual(expect.objectContaining({ hadOutage: true, up: 0 }))
        }
        if (wasUp || !isUp()) expect(ends()).toBe(endsBefore)
        else if (hadOutage)
          expect(touched).toContainEqual(expect.objectContaining({ endedOutage: true, up: 1 }))
      }
    }),
    { numRuns: rounds(50, 1_000) },
  )
})
