import { expect, onTestFinished, test, vi } from 'vitest'
import { changesFor, changeText, marksOf, stepText, ticksOf, type Change } from './time-axis.ts'

const HOUR_MS = 3_600_000
const AXIS = { from: 1_000, to: 2_000, stepMs: 10, widthPx: 1_000 }

function inZone(zone: string): void {
  vi.stubEnv('TZ', zone)
  onTestFinished(() => void vi.unstubAllEnvs())
}

/** Each tick with its hours since `start`. */
function ticks(start: string, hours: number, widthPx: number): string {
  const from = Date.parse(start)
  return ticksOf({ from, to: from + hours * HOUR_MS, stepMs: 10_000, widthPx })
    .map(({ place, text }) => `${text} @${Number((place * hours).toFixed(2))}`)
    .join(', ')
}

function change(at: number, resources: string[] = []): Change {
  return { at, kind: 'flow', revision: at, resources }
}

test('ticks are at round local times, also in a zone with an odd offset', () => {
  inZone('Asia/Kathmandu')
  expect(ticks('2026-12-28T20:00+05:45', 24, 240)).toBe(
    'Tue 29 @4, 06:00 @10, 12:00 @16, 18:00 @22',
  )
  expect(ticks('2026-12-28T20:00+05:45', 1, 200)).toBe('20:00 @0, 20:30 @0.5')
  expect(ticks('2026-12-28T20:03+05:45', 0.2, 200)).toBe('20:05 @0.03, 20:10 @0.12')
})

test('a week has days, and fewer of them on a phone', () => {
  inZone('Asia/Shanghai')
  expect(ticks('2026-12-22T12:00+08:00', 168, 600)).toBe(
    'Wed 23 @12, Thu 24 @36, Fri 25 @60, Sat 26 @84, Sun 27 @108, Mon 28 @132, Tue 29 @156',
  )
  expect(ticks('2026-12-22T12:00+08:00', 168, 290)).toBe(
    'Wed 23 @12, Fri 25 @60, Sun 27 @108, Tue 29 @156',
  )
})

test('ticks follow the changes of daylight saving time, and keep their distance', () => {
  inZone('Europe/Berlin')
  expect(ticks('2026-10-24T00:00+02:00', 72, 200)).toBe('Sat 24 @0, Sun 25 @24, Mon 26 @49')
  expect(ticks('2026-10-25T02:30+02:00', 1, 240)).toBe(
    '02:30 @0, 02:45 @0.25, 02:00 @0.5, 02:15 @0.75',
  )
  expect(ticks('2026-03-29T00:00+01:00', 6, 180)).toBe('Sun 29 @0, 03:00 @2, 06:00 @5')
})

test('a day without a midnight has its tick', () => {
  inZone('America/Santiago')
  expect(ticks('2026-09-05T00:00-04:00', 48, 120)).toBe('Sat 5 @0, Sun 6 @24, Mon 7 @47')
})

test('a step and a change say their local time', () => {
  inZone('America/New_York')
  const at = Date.parse('2026-12-28T23:55:00-05:00')
  expect(stepText(at, 10_000)).toBe('23:55:00')
  expect(stepText(at, 300_000)).toBe('Mon 28, 23:55–00:00')
  expect(changeText(change(at))).toBe('Mon 28, 23:55:00: flow rules changed')
  expect(changeText({ ...change(at), kind: 'degrade', principal: 'ana' })).toBe(
    'Mon 28, 23:55:00: circuit breakers changed by \u2068ana\u2069',
  )
})

test('a resource has its own changes and those of the application', () => {
  const changes = [change(999), change(1_000), change(1_100, ['a', 'b']), change(1_200, ['c'])]
  const times = (resource?: string) => changesFor(changes, AXIS, resource).map(({ at }) => at)
  expect(times()).toEqual([1_000, 1_100, 1_200])
  expect(times('b')).toEqual([1_000, 1_100])
})

test('close changes share a mark, and one in the running step is at the end', () => {
  const changes = [1_500, 1_510, 1_525, 1_530, 2_100].map((at) => change(at))
  const marks = (widthPx: number) =>
    marksOf(changes, { ...AXIS, widthPx }).map(
      (mark) => `${mark.changes.length} @${mark.place}-${mark.end}`,
    )
  expect(marks(1_000)).toEqual(['3 @0.5-0.525', '1 @0.53-0.53', '1 @1-1'])
  expect(marks(300)).toEqual(['4 @0.5-0.53', '1 @1-1'])
})
