import { expect, test } from 'vitest'
import { dueLeases } from './due-leases.ts'
import { ExpiryGrace } from './expiry-grace.ts'

const NOW_MS = 100_000
const long = { ttlMs: 60_000, checkAtMs: 0 }
const short = { ttlMs: 2_000, checkAtMs: NOW_MS }
const overdue = { ttlMs: 2_000, checkAtMs: NOW_MS - 1 }
const renewed = { ttlMs: 2_000, checkAtMs: NOW_MS + 1 }

test('short leases come first, and of those the one that has waited longest', () => {
  const due = dueLeases([long, short, renewed, overdue], new ExpiryGrace(NOW_MS), NOW_MS)

  expect(due).toEqual([overdue, short, long])
})

test('a lease is not due within its ttl after an election', () => {
  const grace = new ExpiryGrace(NOW_MS)
  grace.noteTerm(1, 0)
  grace.noteTerm(2, NOW_MS - 5_000)

  expect(dueLeases([long, short], grace, NOW_MS)).toEqual([short])
})
