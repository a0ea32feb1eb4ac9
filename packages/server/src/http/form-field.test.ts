import { expect, test } from 'vitest'
import { formField, queryOf } from './form-field.ts'

test.each([
  'env=prod&env=test',
  'myenv=test&env=prod',
  'envs=test&env=prod',
  'note=env=test',
  'env=&zone=east',
  'env=a+b',
  'env=a%2Bb%26c',
  'env=%FF',
  'env=100%',
  'zone=east',
])('reads a field of %j as URLSearchParams does', (form) => {
  expect(formField(form, 'env')).toBe(new URLSearchParams(form).get('env') ?? undefined)
})

test('the query starts after the first question mark', () => {
  expect(queryOf('/a?b=c?d')).toBe('b=c?d')
  expect(queryOf('/a')).toBe('')
})
