import { expect, onTestFinished, test, vi } from 'vitest'
import { localTime, queryOf, universalTime } from './audit.ts'

test('a time is local in the form, and universal in the address', () => {
  vi.stubEnv('TZ', 'Asia/Kolkata')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(universalTime('2026-03-01T05:00')).toBe('2026-02-28T23:30:00Z')
  expect(localTime('2026-02-28T23:30:00Z')).toBe('2026-03-01T05:00:00')
  expect([universalTime(''), localTime(''), localTime('noon')]).toEqual(['', '', ''])
})

test('a search includes its last second, and omits empty filters', () => {
  const time = '1970-01-01T00:00:07Z'
  expect(queryOf({ since: time, until: time, person: '', area: 'x' })).toEqual({
    since: 7_000,
    until: 7_999,
  })
})

test('rejects times that would find nothing', () => {
  expect(() => queryOf({ since: 'noon 1' })).toThrow('invalid')
  expect(() => queryOf({ since: '2026-02-01', until: '2026-01-01' })).toThrow('is after')
})
