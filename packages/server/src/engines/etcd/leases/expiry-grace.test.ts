import { expect, test } from 'vitest'
import { ExpiryGrace, SILENCE_MAX_MS } from './expiry-grace.ts'

/** Keeps the contact from `fromMs` on, and returns when a lease with this ttl may first expire. */
function endOfGrace(grace: ExpiryGrace, fromMs: number, ttlMs: number): number {
  for (let nowMs = fromMs; ; nowMs += 500) {
    grace.noteContact(nowMs)
    if (!grace.protects(ttlMs, nowMs)) return nowMs
  }
}

test('protects nothing at the start, or while etcd answers in the same term', () => {
  const grace = new ExpiryGrace(0)
  for (const term of [5, 5, 4]) grace.noteTerm(term, 0)

  expect(endOfGrace(grace, SILENCE_MAX_MS, 7_000)).toBe(SILENCE_MAX_MS)
})

test('protects a lease right after a pause, before the next answer of etcd', () => {
  expect(new ExpiryGrace(0).protects(7_000, SILENCE_MAX_MS + 1)).toBe(true)
})

test.each([
  [7_000, 17_000],
  [3_600_000, 19_000],
])('after a pause from 1 s to 10 s, a lease of %i ms may expire at %i ms', (ttlMs, endMs) => {
  expect(endOfGrace(new ExpiryGrace(1_000), 10_000, ttlMs)).toBe(endMs)
})

test('a second pause does not shorten the grace period of the first', () => {
  const grace = new ExpiryGrace(0)
  for (const nowMs of [9_000, 10_000]) grace.noteContact(nowMs)

  expect(endOfGrace(grace, 13_000, 60_000)).toBe(13_000 + 8_000 + 3_000)
})

test('protects each lease for its ttl after an election', () => {
  const grace = new ExpiryGrace(0)
  grace.noteTerm(5, 0)
  grace.noteTerm(6, 1_000)
  grace.noteTerm(6, 1_500)

  expect(endOfGrace(grace, 1_500, 7_000)).toBe(8_000)
})
