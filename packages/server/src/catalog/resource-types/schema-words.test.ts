import { expect, test } from 'vitest'
import { compileSchema } from './schema.ts'
import { violationSentence } from './schema-words.ts'

const SIZE = { pattern: '^[0-9]+U$', description: 'The height in rack units.', examples: ['42U'] }
const of = (size: unknown) => ({ properties: { size } })

test.each<[object, string]>([
  [
    of(SIZE),
    'the property "size" does not have the form that the schema of the type requires (The height in rack units, such as "42U")',
  ],
  [
    { $defs: { size: SIZE }, ...of({ $ref: '#/$defs/size' }) },
    'the property "size" does not have the form that the schema of the type requires (The height in rack units, such as "42U")',
  ],
  [
    { required: ['a/b'], properties: { 'a/b': { examples: ['x'] } } },
    'the property "a/b" is required (such as "x")',
  ],
  [{ dependentRequired: { size: ['row'] } }, 'the property "row" is required together with "size"'],
  [of({ enum: ['S', 'L'] }), 'the property "size" must be one of "S", "L"'],
  [of({ const: 'S' }), 'the property "size" must be "S"'],
  [of({ minLength: 4 }), 'the property "size" must have at least 4 characters'],
  [of({ maxLength: 2 }), 'the property "size" must have at most 2 characters'],
  [of(false), 'the property "size" is not allowed'],
  [
    of({ not: { const: 'big' } }),
    'the property "size" has a value that the schema of the type excludes',
  ],
  [
    of({ type: 'array' }),
    'the property "size" cannot be valid: the schema requires the type array, but a resource is an object whose values are texts',
  ],
  [
    { title: 'Rack', properties: { row: {}, slot: {} }, additionalProperties: false },
    'the property "size" is not allowed; the schema lists row, slot',
  ],
  [
    { propertyNames: { maxLength: 3 } },
    'the property "size" has a name that must have at most 3 characters',
  ],
  [{ minProperties: 2 }, 'the resource must have at least 2 properties'],
  [
    { anyOf: [{ required: ['row'] }, { required: ['slot'] }] },
    'the resource fits no alternative of the schema: the property "row" is required, or the property "slot" is required',
  ],
  [
    of({ oneOf: [{ const: 'S' }, { maxLength: 2 }] }),
    'the property "size" fits no alternative of the schema: it must be "S", or it must have at most 2 characters',
  ],
  [
    of({ oneOf: [{ minLength: 1 }, { maxLength: 5 }] }),
    'the property "size" fits several alternatives of the schema, but must fit exactly one',
  ],
])('explains why a resource does not fit %j', (schema, sentence) => {
  const misfit = compileSchema(schema)({ size: 'big' })
  expect(misfit && violationSentence(misfit)).toBe(sentence)
})

test.each<[object, string]>([
  [{ required: 'a' }, '"required" must be a list'],
  [of({ minLength: -1 }), '"properties.size.minLength" must be at least 0'],
  [of({ type: 'text' }), '"properties.size.type" must be one of "array", "boolean", '],
  [of('string'), '"properties.size" must be an object or true or false'],
  [{ requird: ['a'] }, 'unknown keyword: "requird"'],
])('explains why %j is not a schema', (schema, reason) => {
  expect(() => compileSchema(schema)).toThrow(`The schema is not valid: ${reason}`)
})
