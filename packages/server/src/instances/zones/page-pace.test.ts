import { expect, test } from 'vitest'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { BATCH_BYTES } from '../replication/constants.ts'
import { PagePace } from './page-pace.ts'

/** Sends a full page for each of the times, and returns the size of the page after each. */
function sizesAfter(pace: PagePace, timesMs: readonly number[]): number[] {
  return timesMs.map((tookMs) => {
    pace.sent(pace.maxBytes, 1_000)
    pace.acknowledged(1_000 + tookMs)
    return pace.maxBytes
  })
}

test('pages double while they arrive quickly, and halve when they are slow', () => {
  const pace = new PagePace()
  const growing = [100_000, 200_000, 400_000, BATCH_BYTES, BATCH_BYTES]
  expect(sizesAfter(pace, [1, 100, 1_250, 1, 1])).toEqual(growing)
  const shrinking = [BATCH_BYTES / 2, BATCH_BYTES / 4, BATCH_BYTES / 8, 50_000]
  expect(sizesAfter(pace, [2_501, 3_000, 3_000, 3_000])).toEqual(shrinking)
  expect(sizesAfter(pace, [1, 1_251, 2_500])).toEqual([100_000, 100_000, 100_000])
})

test('a small page does not change the size', () => {
  const pace = new PagePace()
  pace.sent(100, 0)
  pace.acknowledged(1)
  expect(pace.maxBytes).toBe(50_000)
})

test.each([
  [2_000, 100],
  [BATCH_BYTES, 5_000],
])('a page of %i bytes may be on its way for %i ms', (bytes, ms) => {
  const pace = new PagePace()
  pace.sent(bytes, 1_000)
  expect([pace.isInTransit(999 + ms), pace.isInTransit(1_000 + ms)]).toEqual([true, false])
})

test.each([256, 2_000])('a site copies and follows a deployment over %i kbit/s', (bitsPerMs) => {
  const { start, run, throttle } = testNodes()
  throttle('w1', 'e1', bitsPerMs / 8)
  const west = start('w1', [], { zone: 'west' })
  const deploy = (service: string) => {
    for (let n = 0; n < 300; n += 1) {
      const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000 }
      const metadata = { note: 'x'.repeat(3_000) }
      const ref = { env: 'default', service, id: `i${n}` }
      west.plane.register({ ref, facts: { ...facts, metadata } })
    }
  }
  deploy('before')
  const { plane } = start('e1', ['w1'], { zone: 'east' })
  const shown = (service: string) => [...plane.snapshot({ env: 'default', service }).instances]
  // A deployment has 1 MB. It may take half as long again as its bytes need.
  const allowedMs = 5_000 + (1.5 * 8_000_000) / bitsPerMs
  run(allowedMs)
  expect(shown('before')).toHaveLength(300)
  deploy('after')
  run(allowedMs)
  expect(shown('after')).toHaveLength(300)
})
