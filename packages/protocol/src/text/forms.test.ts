import { Type } from 'typebox'
import { expect, test } from 'vitest'
import { fieldsOf, formOf, type Shape } from './forms.ts'

test('the example of a record has a plain name', () => {
  const record = Type.Record(Type.String(), Type.String()) as Shape
  expect(formOf(record)).toBe('an object such as {"name":"text"}')
})

test('the example for a pattern of names keeps its prefix', () => {
  const shape = { properties: { tag: {} }, patternProperties: { '^metadata\\..+$': {} } }
  expect(Object.keys(fieldsOf(shape))).toEqual(['tag', 'metadata.name'])
})
