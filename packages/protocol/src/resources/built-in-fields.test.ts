import { expect, test } from 'vitest'
import { BUILT_IN_FIELDS, incompleteOf, withDerived } from './built-in-fields.ts'
import { addedFaults, faultsText } from './field-faults.ts'

const textOf = (type: string, properties: Record<string, string>) =>
  faultsText(incompleteOf(type, properties) ?? [])

test('an alarm with only a name lacks all that its evaluation needs', () => {
  expect(textOf('alarm', { name: 'cpu' })).toBe(
    'measurement, period, every, trigger, level, alert, func, value, expression are missing',
  )
  expect(textOf('alarm', { name: 'cpu', trigger: 'deadman' })).not.toContain('value')
  expect(textOf('alarm', { name: 'cpu', trigger: 'never' })).toMatch(
    /expression are missing; trigger must be one of threshold, relative, deadman$/,
  )
  expect(incompleteOf('deploy', { name: 'cpu' })).toBeUndefined()
})

test.each([
  ['cpu.idle', 'CPU', '', 'cpu.idle', ''],
  ['python2.7', 'PROC', '', 'PROC.python2-7', ''],
  ['PROC.a_b', 'PROC', '', 'PROC.a_b', ''],
  ['my_app', 'PROC', '', 'PROC.my_app', ''],
  ['web', 'PORT', '80', 'PORT.web.80', ''],
  ['web', 'PORT', '', 'web', 'port is missing'],
  [
    'a.b',
    'API',
    '',
    'a.b',
    'name may contain only letters, digits, dashes and underscores in a collect of type API',
  ],
])('the collect %s of the type %s with the port "%s" is %s', (...row) => {
  const [name, type, port, full, text] = row
  const collect = { name, measurement_type: type, port }
  const derived = withDerived('collect', collect)
  expect([derived['name'], textOf('collect', collect)]).toEqual([full, text])
  expect(withDerived('collect', derived)).toEqual(derived)
  expect(textOf('collect', derived)).toBe(text)
})

test.each([
  [{ comment: 'c' }, ''],
  [{ measurement_type: 'CPU' }, ''],
  [{ measurement_type: 'PORT' }, 'port is missing'],
  [{ interval: '2m' }, 'interval must be a number of seconds'],
])('a change of an incomplete resource answers only for its own faults: %o', (change, text) => {
  const before = { name: 'a', interval: '1m' }
  const fields = BUILT_IN_FIELDS.get('collect') ?? []
  expect(faultsText(addedFaults(fields, { ...before, ...change }, before))).toBe(text)
})
