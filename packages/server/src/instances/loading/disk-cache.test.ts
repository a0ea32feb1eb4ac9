import { expect, test } from 'vitest'
import { keyOfId, liveRecord } from '../../testing/instances/replication-harness.ts'
import type { LiveRecord } from '../record/record.ts'
import { summaryOf } from '../record/summary.ts'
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

test('the fingerprint stays the same in later releases', () => {
  expect(SUMMARY.fingerprint).toMatchInlineSnapshot(`
    [
      3623872114,
      1218872352,
    ]
  `)
})
