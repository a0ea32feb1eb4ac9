import { expect, test } from 'vitest'
import { byteCountOf, durationMsOf, tokenDateMsOf, tokenDateText } from './times.ts'

test('parses durations in every unit', () => {
  expect(['2', '2ms', '2s', '2m', '2h', '2d', '2w'].map(durationMsOf)).toEqual([
    2, 2, 2_000, 120_000, 7_200_000, 172_800_000, 1_209_600_000,
  ])
})

test.each(['', '-1s', '1.5s', '1h30m'])('rejects the duration %j', (text) => {
  expect(durationMsOf(text)).toBeUndefined()
})

test('parses sizes in binary units', () => {
  expect(['0', '1KiB', '1 MiB', '1GiB'].map(byteCountOf)).toEqual([0, 2 ** 10, 2 ** 20, 2 ** 30])
})

test.each(['', '1MB', '9999999999GiB'])('rejects the size %j', (text) => {
  expect(byteCountOf(text)).toBeUndefined()
})

test("a token's date is in UTC, unless it has an offset", () => {
  expect(tokenDateMsOf('2028-02-29')).toBe(Date.UTC(2028, 1, 29))
  expect(tokenDateMsOf('2028-03-01T01:00+02:00')).toBe(Date.UTC(2028, 1, 29, 23))
})

test.each(['2027-02-29', '2027-13-01', '2027-01-01T12:00', '1/2/2027'])(
  'rejects the impossible or ambiguous date %s',
  (text) => {
    expect(tokenDateMsOf(text)).toBeUndefined()
  },
)

test('prints a date to the second, and omits midnight', () => {
  expect(tokenDateText(Date.UTC(2027, 0, 31))).toBe('2027-01-31')
  expect(tokenDateText(Date.UTC(2027, 0, 31) + 1_500)).toBe('2027-01-31T00:00:01Z')
})
