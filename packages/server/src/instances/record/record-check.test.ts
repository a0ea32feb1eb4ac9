import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { LAST_WALL_MS, RecordCheck } from './record-check.ts'
import { EMPTY_RECORD, POLICY_ID, type InstanceRecord, type LiveRecord } from './record.ts'

const key = { env: 'default', service: 'web', zone: 'z1', id: 'a' }
const LIVE = registered()
const { life, content } = LIVE
const over = life.lifeVersion

function registered(): LiveRecord {
  const { register, record } = setUpPlane()
  register()
  return record() as LiveRecord
}

test.each(['env', 'service', 'zone', 'id'])(
  'rejects an invalid %s each time, also after a valid record',
  (field) => {
    const check = new RecordCheck()
    const invalid = { key: { ...key, [field]: 'not a name' }, record: LIVE }

    expect(check.isValid({ key, record: LIVE })).toBe(true)
    expect(check.isValid(invalid)).toBe(false)
    expect(check.isValid(invalid)).toBe(false)
  },
)

test.each<[string, Partial<InstanceRecord>]>([
  ['a negative stamp', { life: { ...life, lifeVersion: { ...over, at: -1 } } }],
  ['an invalid home', { life: { ...life, home: { node: 'not a name', inc: 1 } } }],
  ['a fractional stamp', { content: { ...content, clientVersion: { ...over, at: 0.5 } } }],
  ['a time beyond all dates', { content: { ...content, upSinceMs: LAST_WALL_MS + 1 } }],
  ['a negative weight', { content: { ...content, weight: -1 } }],
  ['a protection policy', { override: { over, value: 'protection_ended' } }],
])('rejects an instance with %s', (_what, parts) => {
  expect(new RecordCheck().isValid({ key, record: { ...LIVE, ...parts } })).toBe(false)
})

test('a cancelled instance is valid in a message, but not in a file', () => {
  const check = new RecordCheck()
  const cancelled = { key, record: { ...LIVE, life: { ...life, cancelled: true } } }

  expect(check.isValid(cancelled)).toBe(true)
  expect(check.isStorable(cancelled)).toBe(false)
  expect(check.isStorable({ key, record: LIVE })).toBe(true)
})

test('the policy id stores a protection policy and nothing else', () => {
  const isStorable = (record: InstanceRecord) =>
    new RecordCheck().isStorable({ key: { ...key, id: POLICY_ID }, record })
  const override = { over, value: 'protection_ended' } as const

  expect(isStorable({ ...EMPTY_RECORD, override })).toBe(true)
  expect(isStorable({ ...LIVE, override })).toBe(false)
  expect(isStorable({ ...EMPTY_RECORD, override: { over, value: 'down' } })).toBe(false)
  expect(isStorable(EMPTY_RECORD)).toBe(false)
})

test('rejects a first record whose env, service and zone are all empty', () => {
  const empty = { ...key, env: '', service: '', zone: '' }

  expect(new RecordCheck().isValid({ key: empty, record: LIVE })).toBe(false)
})
