import { expect, test } from 'vitest'
import { compileSchema } from './schema.ts'

test.each<[object, string[], string[], string]>([
  [{ type: 'number' }, ['07', '1.10', '-2e3'], ['', ' 1', '0x1f', '1,5', '1e999'], 'a number'],
  [{ type: ['integer', 'null'] }, ['07', '1.0'], ['1.5', 'true', ''], 'a whole number'],
  [{ type: 'boolean' }, ['true', 'FALSE'], ['1', 'yes'], 'true or false'],
  [{ type: 'integer', minimum: 8 }, ['8', '10'], ['7'], 'at least 8'],
  [{ allOf: [{ maximum: 8 }, { type: 'number' }] }, ['8'], ['10'], 'at most 8'],
  [{ type: 'number', exclusiveMinimum: 0 }, ['0.1'], ['0'], 'greater than 0'],
  [{ type: 'number', multipleOf: 0.1 }, ['0.3'], ['0.35'], 'a multiple of 0.1'],
  [{ enum: [1, 'auto', '07'] }, ['1', '01', 'auto', '07'], ['7'], 'one of 1, "auto", "07"'],
  [{ const: true }, ['true'], ['false'], 'true'],
  [
    { anyOf: [{ const: 'auto' }, { type: 'integer', minimum: 1 }] },
    ['auto', '2'],
    ['0'],
    'at least 1',
  ],
])('checks the value that a text spells for %j', (size, ...expected) => {
  const [valid, invalid, reason] = expected
  const check = compileSchema({ properties: { 'a/b': size }, additionalProperties: { const: 1 } })
  const of = (text: string) => check(Object.freeze({ 'a/b': text, c: '1', d: '1' }))
  expect(valid.filter(of)).toEqual([])
  for (const text of invalid) expect(of(text)?.reason).toContain(`must be ${reason}`)
})

test.each([
  { minimum: 8 },
  { type: ['string', 'number'], minimum: 8 },
  { oneOf: [{ type: 'string' }, { type: 'number' }] },
  { not: { type: 'number' } },
  { type: 'string', pattern: '^0' },
])('accepts a text that fits %j as it is', (size) => {
  const check = compileSchema({ properties: { ram: { type: 'integer' }, size } })
  expect(check({ ram: '64', size: '07' })).toBeUndefined()
})

test('applies a condition on a converted value', () => {
  const check = compileSchema({
    properties: { virtual: { type: 'boolean' } },
    if: { properties: { virtual: { const: true } } },
    then: { required: ['host'] },
  })
  expect(check({ virtual: 'false' })).toBeUndefined()
  expect(check({ virtual: 'true' })).toEqual({ path: '/host', reason: 'is required' })
})
