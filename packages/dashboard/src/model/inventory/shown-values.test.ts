import { expect, test } from 'vitest'
import { machine } from '../testing/rows.ts'
import { shownProperties } from './shown-values.ts'

test('shows the time of a death as a date, and other numbers as they are', () => {
  const row = machine('a', 'pool', { deadSince: '1799083682', serial: '1799083682' })
  expect(shownProperties(row)).toEqual({
    ...row.properties,
    deadSince: new Date('2027-01-04T17:28:02Z').toLocaleString(),
  })
})
