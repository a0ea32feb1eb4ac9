import { expect, test } from 'vitest'
import { keyOfId, liveRecord } from '../../testing/instances/replication-harness.ts'
import type { LiveRecord } from '../record/record.ts'
import { summaryOf } from '../record/summary.ts'
import { contentBytes, ENTRY_BYTES } from '../retention/sizes.ts'
import { DiskCache } from './disk-cache.ts'

const STORED = { key: keyOfId('a'), record: liveRecord() as LiveRecord }
const SUMMARY = summaryOf(STORED.key, STORED.record)

test('expands a summary only if both halves of its fingerprint match', () => {
  const cache = new DiskCache()
  cache.add(STORED)
  const [first, second] = SUMMARY.fingerprint
  expect(cache.expand(SUMMARY)).toEqual(STORED)
  expect(cache.expand({ ...SUMMARY, fingerprint: [first, 0] })).toBeUndefined()
  expect(cache.expand({ ...SUMMARY, fingerprint: [0, second] })).toBeUndefined()
})

test('keeps a record without a checksum, but expands no summary from it', () => {
  const cache = new DiskCache()
  cache.add({ ...STORED, doubt: 'unverified' })
  expect(cache.instances).toHaveLength(1)
  expect(cache.expand(SUMMARY)).toBeUndefined()
})

test('releases its records for good when the contents from peers exceed the spare memory', () => {
  const cache = new DiskCache(ENTRY_BYTES + contentBytes(STORED.record.content))
  cache.add(STORED)
  cache.received(STORED.record)
  cache.received({ ...STORED.record, content: null })
  expect(cache.instances).toEqual([STORED])

  cache.received(STORED.record)
  cache.add(STORED)
  expect(cache.instances).toBeUndefined()
  expect(cache.expand(SUMMARY)).toBeUndefined()
})

test('the fingerprint stays the same in later releases', () => {
  expect(SUMMARY.fingerprint).toMatchInlineSnapshot(`
    [
      3623872114,
      1218872352,
    ]
  `)
})
