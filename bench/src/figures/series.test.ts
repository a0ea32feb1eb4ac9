import { expect, test } from 'vitest'
import { machineIn, seriesOf, seriesText } from './series.ts'

const SOURCE = { benchmark: 'dns', measure: 'read' } as const
const resultWith = (values: number[], unit = '/s') => ({
  args: 'dns',
  machine: 'one',
  measures: { read: { unit, runs: { Rollcall: values } } },
})

test.each([
  [[9_000, 12_345, 10_049], '/s', '10,000/s (9,000 to 12,300)'],
  [[900, 1_000, 4_750], ' ms', '1 s (0.9 to 4.75)'],
  [[900, 999, 4_750], ' ms', '999 ms (900 to 4,750)'],
  [[130.1, 130.2, 130.3], ' MiB', '130 MiB'],
])('shows %j%s as %s', (values, unit, text) => {
  expect(seriesText(seriesOf({ dns: resultWith(values, unit) }, SOURCE))).toBe(text)
})

test.each([
  ['was never measured', {}],
  ['has two runs', { dns: resultWith([1, 2]) }],
  ['had other arguments', { dns: { ...resultWith([1, 2, 3]), args: 'dns --quick' } }],
])('refuses a figure that %s', (_, results) => {
  expect(() => seriesOf(results, SOURCE)).toThrow('npm run figures -- dns')
})

test('refuses results from two machines', () => {
  const dns = resultWith([])

  expect(machineIn({ dns, consul: dns })).toBe('one')
  expect(() => machineIn({ dns, consul: { ...dns, machine: 'two' } })).toThrow('several machines')
})
