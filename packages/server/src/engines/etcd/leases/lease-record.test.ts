import { expect, test } from 'vitest'
import { decodeLeaseRecord, encodeLeaseRecord } from './lease-record.ts'

test.each([
  ['live', '7000'],
  ['expiring', '7000.0'],
  ['expired', '7000.00'],
] as const)(
  'a lease that is %s is stored as %s, which earlier releases read as its ttl',
  (phase, text) => {
    const value = encodeLeaseRecord({ ttlMs: 7_000, phase })

    expect([value.toString(), Number(value)]).toEqual([text, 7_000])
    expect(decodeLeaseRecord({ value, mod_revision: '9' })).toEqual({
      ttlMs: 7_000,
      phase,
      modRevision: 9,
    })
  },
)
