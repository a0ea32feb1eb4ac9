import { seededRandom } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { drawIdempotencyKey } from './idempotency-key.ts'

test('keys differ within a millisecond, and are sorted by their time', () => {
  const random = seededRandom(1)
  const times = Array.from({ length: 1_000 }, (_, at) => 1_798_274_783_478 + Math.floor(at / 2))
  const keys = times.map((wallMs) => drawIdempotencyKey(random, wallMs))
  for (const key of keys) expect(key).toMatch(/^[0-9a-f]{32}$/)
  expect(new Set(keys).size).toBe(keys.length)
  expect(keys.toSorted().map((key) => times[keys.indexOf(key)])).toEqual(times)
})
