import { expect, test } from 'vitest'
import { advantagesOver, weakestText } from './ratios.ts'

/** Our values are about twice those of the peer. */
function advantagesIn(unit: string) {
  const measures = { row: { unit, runs: { Rollcall: [10, 20, 40], peer: [20, 5, 10] } } }
  return advantagesOver(
    { dns: { args: 'dns', machine: '', measures } },
    { server: 'peer', title: '', rows: [['read', 'dns', 'row']] },
  )
}

test('a higher rate is better, and a higher time or size is worse', () => {
  expect(advantagesIn('/s')).toMatchObject([{ median: 2, min: 0.5, max: 8 }])
  expect(advantagesIn(' ms')).toMatchObject([{ median: 0.5, min: 0.125, max: 2 }])
})

test.each([
  [['/s'], 'read: 2.0 times as fast'],
  [['/s', ' ms'], 'read: 2.0 times as long'],
  [[' MiB', '/s'], 'read: 2.0 times as much'],
])('describes the weakest of %j', (units, text) => {
  expect(weakestText(units.flatMap(advantagesIn))).toBe(text)
})
