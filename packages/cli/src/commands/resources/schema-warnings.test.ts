import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'
import { schemaWarnings } from './schema-warnings.ts'

test('"resource describe" accepts a schema whose keywords check nothing, and warns', async () => {
  await using r = await openRegistry()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-schema-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'rack.json')
  const properties = { units: { minimum: 1 }, ip: { format: 'ipv4' } }
  writeFileSync(file, JSON.stringify({ properties }))

  const described = await r.run(['resource', 'describe', 'rack', '--schema', file])

  expect(described).toMatchObject({
    code: 0,
    err: [
      expect.stringContaining('"minimum" of the property "units" checks nothing'),
      expect.stringContaining('"format" of the property "ip" is not checked'),
    ],
  })
  expect((await r.run('resource add rack units=0 ip=x --ns pool'.split(' '))).code).toBe(0)
})

test.each(['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'])(
  'warns of %s if the type allows a string',
  (keyword) => {
    const properties = { a: { type: ['integer', 'string'], [keyword]: 1 } }

    expect(schemaWarnings({ properties })).toEqual([expect.stringContaining(`"${keyword}" of`)])
  },
)

test.each([
  {},
  { properties: { a: true, format: { type: 'string' } } },
  { properties: { a: { type: 'integer', minimum: 1 } } },
  { properties: { a: { format: 'ipv4', pattern: '^10' } } },
  { properties: { a: { type: 'integer', format: 'int32' } } },
])('does not warn of %j', (schema) => {
  expect(schemaWarnings(schema)).toEqual([])
})

test.each('$ref allOf anyOf oneOf if enum const patternProperties dependentSchemas'.split(' '))(
  'does not warn if %s may ask for a number',
  (keyword) => {
    expect(schemaWarnings({ properties: { a: { minimum: 1, [keyword]: {} } } })).toEqual([])
    expect(schemaWarnings({ properties: { a: { minimum: 1 } }, [keyword]: {} })).toEqual([])
  },
)

test.each(['pattern', 'minLength', 'maxLength', 'not'])(
  'does not warn if %s may reject a number as text',
  (keyword) => {
    const a = { type: ['integer', 'string'], minimum: 1, [keyword]: {} }

    expect(schemaWarnings({ properties: { a } })).toEqual([])
    expect(schemaWarnings({ properties: { a: { ...a, type: 'string' } } })).toHaveLength(1)
  },
)

test('warns of a format whatever the rest of the schema asks for', () => {
  const schema = { properties: { ip: { format: 'ipv4' } }, anyOf: [{ required: ['ip'] }] }

  expect(schemaWarnings(schema)).toEqual([expect.stringContaining('"format" of')])
})
