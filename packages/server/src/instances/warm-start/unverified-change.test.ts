import { expect, test } from 'vitest'
import { endedRecord, liveRecord } from '../../testing/instances/replication-harness.ts'
import { EMPTY_RECORD, type InstanceRecord } from '../record/record.ts'
import { stampAt } from '../record/stamp.ts'
import { unverifiedChange } from './unverified-change.ts'

const key = { env: 'default', service: 'web', zone: 'z1', id: 'a' }
const LIVE = liveRecord()
const life = LIVE.life ?? expect.unreachable()
const content = LIVE.content ?? expect.unreachable()
const CLOCK = life.lifeVersion.at

const doubtOf = (record: InstanceRecord) => unverifiedChange({ key, record }, CLOCK).doubt

test('a change keeps its key and record, and is hidden only if it says so', () => {
  const change = { key, record: LIVE }
  const marked = { ...change, doubt: 'unverified' }
  expect(unverifiedChange(change, CLOCK)).toEqual({ ...marked, hidden: false })
  expect(unverifiedChange({ ...change, hidden: true }, CLOCK)).toEqual({ ...marked, hidden: true })
})

test('a cancel is implausible without its time', () => {
  expect(doubtOf(endedRecord('cancelled'))).toBe('unverified')
  expect(doubtOf(endedRecord('cancelled', {}, 0))).toBe('implausible')
})

test('the content of another life is implausible only in a live record', () => {
  const older = { ...content, lifetime: { ...content.lifetime, at: content.lifetime.at - 1 } }
  expect(doubtOf({ ...LIVE, content: older })).toBe('implausible')
  expect(doubtOf({ ...endedRecord('evicted'), content: older })).toBe('unverified')
})

test.each<[string, (at: number) => InstanceRecord]>([
  ['life', (at) => ({ ...LIVE, life: { ...life, lifeVersion: { at, by: life.home } } })],
  [
    'content',
    (at) => ({ ...LIVE, content: { ...content, contentVersion: { at, by: life.home } } }),
  ],
  [
    'override',
    (at) => ({ ...EMPTY_RECORD, override: { over: { at, by: life.home }, value: 'up' } }),
  ],
])('the stamp of the %s may be at most one second ahead of the clock', (_, recordAt) => {
  const limit = CLOCK + stampAt(1_000)
  expect([limit, limit + 1].map(recordAt).map(doubtOf)).toEqual(['unverified', 'implausible'])
})
