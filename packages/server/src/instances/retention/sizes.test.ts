import { expect, test } from 'vitest'
import { endedRecord, liveRecord, looseEntry } from '../../testing/instances/replication-harness.ts'
import { signed, type Content, type LiveRecord } from '../record/record.ts'
import { bareBytes, contentBytes, historyBytes } from './sizes.ts'

const TEXT = 'x'.repeat(1_000)
const { content, life } = liveRecord() as LiveRecord

test.for<[string, Partial<Content>, number]>([
  ['a value of the metadata', { metadata: { key: TEXT } }, 1_000],
  ['a key of the metadata', { metadata: { [TEXT]: '' } }, 1_000],
  ['text that is not ASCII', { metadata: { key: `${TEXT}ж` } }, 2_000],
  ['a tag', { tags: [TEXT] }, 1_000],
  ['the fields of another protocol', { foreign: TEXT }, 1_000],
  ['the values that an operator has replaced', { clientValues: TEXT }, 1_000],
  ['checks', { persistence: { revision: 1, checker: 'second', second: TEXT } }, 2_000],
  ['the facts of a newer release', { unknownFacts: [TEXT] }, 2_000],
])('the size of a content includes %s', ([, more, bytes]) => {
  const growth = contentBytes({ ...content, ...more }) - contentBytes(content)
  expect(growth).toBeGreaterThan(bytes)
  expect(growth).toBeLessThan(bytes + 200)
})

test('the size of a bare tombstone includes its texts, and its part of the service', () => {
  const entry = looseEntry('a', endedRecord('cancelled'))
  const alone = bareBytes(entry)
  entry.service.records = 1_000
  const shared = bareBytes(entry)
  expect(alone - shared).toBeGreaterThan(2_000)

  const override = { over: life.lifetime, value: null, principal: TEXT }
  entry.record = { life: signed(life, TEXT), content, override }
  entry.history = Array.from({ length: 3 }, () => ({ atMs: 1, event: 'held', detail: TEXT }))
  expect(Math.floor((bareBytes(entry) - shared) / 1_000)).toBe(4)
  expect(historyBytes(entry.history)).toBeGreaterThan(3_200)
})
