import { expect, onTestFinished, test, vi } from 'vitest'
import { detailsOf, editIn, localTime, queryOf, universalTime } from './audit.ts'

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

const LINE = { time: '', node: 'n1', principal: 'ann', by: 'token', result: 'ok', type: 'machine' }

test.each([
  [
    { operation: 'catalog.resources.batch', action: 'delete', key: 'web-4' },
    'deleted machine web-4',
  ],
  [{ operation: 'catalog.resources.merge', id: 'm-1' }, 'changed machine m-1'],
  [{ operation: 'catalog.resources.copy', key: 'web-4' }, 'copied machine web-4'],
  [{ operation: 'catalog.resources.delete', id: 'm-1', result: 'forbidden' }, undefined],
  [{ operation: 'catalog.resources.batch', action: 'add' }, undefined],
  [{ operation: 'catalog.leases.delete', id: '7' }, undefined],
])('the line %j reads as %s, and otherwise keeps its type', (fields, expected) => {
  const line = { ...LINE, ...fields }

  expect(editIn(line)).toBe(expected)
  expect(detailsOf(line).some(([field]) => field === 'type')).toBe(expected === undefined)
})
