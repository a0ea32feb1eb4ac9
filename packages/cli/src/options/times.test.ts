import { expect, test } from 'vitest'
import { localTime, parseTime, withLocalTimes } from './times.ts'

/** Local times, so that the tests do not depend on the time zone. */
const NOW_MS = new Date(2026, 0, 31, 14, 30).getTime()

test.each([
  ['14:03', new Date(2026, 0, 31, 14, 3)],
  ['9:03:07', new Date(2026, 0, 31, 9, 3, 7)],
  ['14:31', new Date(2026, 0, 30, 14, 31)],
  ['90m', new Date(2026, 0, 31, 13)],
  ['1d', new Date(2026, 0, 30, 14, 30)],
  ['2026-01-02T03:04', new Date(2026, 0, 2, 3, 4)],
  ['2026-01-02 03:04:05', new Date(2026, 0, 2, 3, 4, 5)],
  ['2026-01-02T03:04:05Z', new Date(Date.UTC(2026, 0, 2, 3, 4, 5))],
  ['2026-01-02T03:04+01:00', new Date(Date.UTC(2026, 0, 2, 2, 4))],
])('parses %s', (text, time) => {
  expect(parseTime(text, '--at', NOW_MS)).toBe(time.getTime())
})

test.each(['', '14', '24:00', '14:60', '14:03pm', '2026-13-01T00:00', '2026-01-02', 'now'])(
  'rejects %j and names the option',
  (text) => {
    const message = `--at must be a time such as 14:03, 2h (ago) or 2026-01-31T14:03, not "${text}".`
    const expected = expect.objectContaining({ code: 'invalid_argument', message })
    expect(() => parseTime(text, '--at', NOW_MS)).toThrow(expected)
  },
)

test('shows the times of the registry in the time zone of the terminal', () => {
  const iso = new Date(NOW_MS).toISOString()
  expect(localTime(NOW_MS)).toBe('2026-01-31 14:30:00')
  expect(withLocalTimes(`At ${iso}, 2 of them.`)).toBe('At 2026-01-31 14:30:00, 2 of them.')
})
