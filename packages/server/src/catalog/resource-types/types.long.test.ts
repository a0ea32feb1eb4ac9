import { RegistryError } from '@rollcall/protocol/errors'
import { expect, test } from 'vitest'
import { resourceByKey, setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { aLittleLater, endings } from '../../testing/catalog/tree-content.ts'
import { RESOURCE_LIMITS, SCHEMA_LIMITS } from '../limits.ts'

async function setUp() {
  const harness = await setUpCatalog()
  const { namespaces, resources, types } = harness.catalog
  for (const name of ['web', 'db']) await namespaces.create('', { name, kind: 'leaf' })
  const add = (properties: Record<string, string>, ns = 'web', type = 'rack') =>
    resources.add({ type, ns }, { properties })
  return {
    harness,
    namespaces,
    resources,
    types,
    add,
    [Symbol.asyncDispose]: () => harness[Symbol.asyncDispose](),
  }
}

const SIZED = {
  type: 'object',
  required: ['size'],
  properties: { size: { type: 'string', pattern: '^[0-9]+$' } },
}

test('lists the built-in types and those with a description', async () => {
  await using t = await setUp()
  expect(t.types.list().map(({ type, primaryKey }) => [type, primaryKey])).toEqual([
    ['alarm', 'name'],
    ['collect', 'name'],
    ['deploy', 'name'],
    ['machine', 'hostname'],
  ])
  expect(t.types.get('rack')).toBeUndefined()
  const put = await t.types.put('rack', { primaryKey: 'slot', schema: SIZED })
  expect(put).toMatchObject({ created: true, described: { type: 'rack', primaryKey: 'slot' } })
  expect(t.types.get('rack')).toEqual(put.described)
  expect((await t.types.put('rack', { primaryKey: 'slot' })).created).toBe(false)
  expect(t.types.get('rack')?.schema).toBeUndefined()

  await t.types.delete('rack')
  expect(t.types.get('rack')).toBeUndefined()
  await expect(t.types.delete('rack')).rejects.toMatchObject({ code: 'resource_not_found' })
})

test('resources and templates must fit the schema of their type', async () => {
  await using t = await setUp()
  await t.types.put('rack', { schema: SIZED })
  await t.add({ size: '42' })
  await expect(t.add({ size: 'big' })).rejects.toMatchObject({
    code: 'schema_violation',
    details: { path: '/size' },
  })
  await expect(t.add({ other: 'x' })).rejects.toMatchObject({
    code: 'schema_violation',
    details: { path: '/size', reason: 'is required' },
  })
  const template = { type: 'rack', ns: '', template: true }
  await expect(t.resources.add(template, { properties: { a: 'b' } })).rejects.toMatchObject({
    code: 'schema_violation',
  })
})

test('rejects a description that existing resources do not fit, and lists the first ten', async () => {
  await using t = await setUp()
  for (let at = 0; at < 12; at += 1) await t.add({ at: String(at) })
  await t.add({ size: '1' })
  const refused = await t.types.put('rack', { schema: SIZED }).catch((error: unknown) => error)
  expect(refused).toMatchObject({ code: 'schema_violation', details: { path: '/size' } })
  const { resources } = (refused as { details: { resources: unknown[] } }).details
  expect(resources).toHaveLength(10)
  expect(resources[0]).toMatchObject({ ns: 'web', path: '/size' })
  expect(t.types.get('rack')).toBeUndefined()
  // The type was released, so writes continue.
  await t.add({ at: 'after' })
})

test('existing resources get a new primary key, unless two would have the same one', async () => {
  await using t = await setUp()
  await t.add({ slot: 'a', x: '1' })
  await t.add({ slot: 'a', x: '2' }, 'db')
  const first = t.resources.list({ type: 'rack', ns: '', limit: 9 }).resources.map(({ id }) => id)
  await t.types.put('rack', { primaryKey: 'slot' })
  expect(resourceByKey(t.harness.catalog, ['rack', 'db', 'a'])?.properties['x']).toBe('2')
  const ids = t.resources.list({ type: 'rack', ns: '', limit: 9 }).resources.map(({ id }) => id)
  expect(ids).toEqual(first)
  await expect(t.add({ slot: 'a' })).rejects.toMatchObject({ code: 'already_exists' })
  await expect(t.add({ x: '1' })).rejects.toMatchObject({ code: 'invalid_argument' })

  await t.add({ slot: 'b', x: '1' })
  await expect(t.types.put('rack', { primaryKey: 'x' })).rejects.toMatchObject({
    code: 'already_exists',
  })
  await expect(t.types.put('rack', { primaryKey: 'y' })).rejects.toMatchObject({
    code: 'schema_violation',
    details: { path: '/y' },
  })
  await t.types.delete('rack')
  await t.add({ slot: 'a' })
})

test('limits the number of resources whose primary key changes', async () => {
  await using t = await setUp()
  const { rows, rekeyedRows } = RESOURCE_LIMITS
  const all = Array.from({ length: rekeyedRows }, (_, at) => ({ properties: { slot: `s${at}` } }))
  await t.resources.replace({ type: 'rack', ns: 'web' }, all)
  await t.types.put('rack', { primaryKey: 'slot' })
  expect(resourceByKey(t.harness.catalog, ['rack', 'web', 's7'])?.properties['slot']).toBe('s7')
  await expect(t.add({ slot: 's7' })).rejects.toMatchObject({ code: 'already_exists' })
  await t.types.delete('rack')
  await t.types.put('rack', { primaryKey: 'slot' })

  // Templates count too.
  const template = { type: 'rack', ns: '', template: true }
  await t.resources.add(template, { properties: { slot: 'a' } })
  expect(rekeyedRows).toBe(rows / 2)
  const refusal = {
    code: 'limit_exceeded',
    details: { what: 'resources with another primary key', limit: rekeyedRows },
  }
  await expect(t.types.delete('rack')).rejects.toMatchObject(refusal)
  await expect(t.types.put('rack', { schema: {} })).rejects.toMatchObject(refusal)
  // Without another key, there is no limit.
  await t.types.put('rack', { primaryKey: 'slot', schema: { required: ['slot'] } })
  await t.add({ slot: 'b' }, 'db')
})

test('a resource that is added during a change of the description fits it, or is listed as misfit', async () => {
  await using t = await setUp()
  await using other = await t.harness.another('n2')
  for (let round = 0; round < 30; round += 1) {
    const type = `rack-${round}`
    const [described, added] = await endings<unknown>(t.harness.clock, [
      other.catalog.types.put(type, { schema: SIZED }),
      aLittleLater(round, () => t.add({ other: 'x' }, 'web', type)),
    ])
    const isDescribed = !(described instanceof RegistryError)
    const isAdded = !(added instanceof RegistryError)
    expect([isDescribed, isAdded]).toEqual(isAdded ? [false, true] : [true, false])
    expect(t.types.get(type) !== undefined).toBe(isDescribed)
  }
})

const deep = (levels: number): object => (levels === 0 ? {} : { not: deep(levels - 1) })

test.each([
  ['a type other than an object', 'x', 'invalid_argument'],
  ['an array', [], 'invalid_argument'],
  ['an unknown keyword', { requird: ['a'] }, 'invalid_argument'],
  ['an invalid keyword', { required: 'a' }, 'invalid_argument'],
  ['a reference to a URL', { $ref: 'http://localhost/schema' }, 'invalid_argument'],
  ['a reference to a file', { allOf: [{ $ref: 'other.json#/a' }] }, 'invalid_argument'],
  ['an unresolved reference', { $ref: '#/$defs/none' }, 'invalid_argument'],
  ['a cycle of references', { $defs: { a: { not: { $ref: '#/$defs/a' } } } }, 'invalid_argument'],
  ['a reference to itself', { allOf: [{ $ref: '#' }] }, 'invalid_argument'],
  ['another draft', { $schema: 'http://json-schema.org/draft-07/schema#' }, 'invalid_argument'],
  ['an invalid draft', { $schema: 7 }, 'invalid_argument'],
  ['an id of its own', { $id: 'http://localhost/' }, 'invalid_argument'],
  ['asynchronous validation', { $async: true }, 'invalid_argument'],
  ['an invalid pattern', { properties: { a: { pattern: '(' } } }, 'invalid_argument'],
  [
    'a pattern with a back-reference',
    { properties: { a: { pattern: '(a)\\1' } } },
    'invalid_argument',
  ],
  ['too many parts', deep(SCHEMA_LIMITS.parts), 'limit_exceeded'],
  ['too many bytes', { title: 'x'.repeat(SCHEMA_LIMITS.bytes) }, 'limit_exceeded'],
])('rejects a schema with %s', async (_, schema, code) => {
  await using t = await setUp()
  await expect(t.types.put('rack', { schema })).rejects.toMatchObject({ code })
  expect(t.types.get('rack')).toBeUndefined()
})

test('rejects a schema whose references double its size at each line', async () => {
  await using t = await setUp()
  const $defs = Object.fromEntries(
    Array.from({ length: 30 }, (_, at) => {
      const next = { $ref: `#/$defs/d${at + 1}` }
      return [`d${at}`, { allOf: [next, next] }]
    }),
  )
  const schema = { $defs: { ...$defs, d30: {} }, $ref: '#/$defs/d0' }
  await expect(t.types.put('rack', { schema })).rejects.toMatchObject({ code: 'limit_exceeded' })
})

test('a schema may refer to its own parts, and properties may have the names of keywords', async () => {
  await using t = await setUp()
  const schema = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $defs: { number: { type: 'string', pattern: '^[0-9]+$' } },
    type: 'object',
    properties: { $id: { $ref: '#/$defs/number' }, id: true },
  }
  await t.types.put('rack', { schema })
  await t.add({ $id: '1', id: 'x' })
  await expect(t.add({ $id: 'x' })).rejects.toMatchObject({ code: 'schema_violation' })
})

test('applies each of several patterns to its own property', async () => {
  await using t = await setUp()
  const properties = { name: { pattern: '^[a-z]+$' }, ip: { pattern: '^[0-9.]+$' } }
  const patternProperties = { '^x-': { pattern: '^(?:on|off)$' } }
  await t.types.put('rack', { schema: { properties, patternProperties } })
  await t.add({ name: 'web', ip: '10.0.0.1', 'x-a': 'on', other: 'A' })
  for (const [misfit, path] of [
    [{ name: '10' }, '/name'],
    [{ name: 'web', ip: 'none' }, '/ip'],
    [{ name: 'web', 'x-a': 'web' }, '/x-a'],
  ] as const) {
    await expect(t.add(misfit)).rejects.toMatchObject({
      code: 'schema_violation',
      details: { path },
    })
  }
})

test('inherited names of objects are not properties', async () => {
  await using t = await setUp()
  await t.types.put('rack', { schema: { required: ['toString'] } })
  await expect(t.add({ a: 'x' })).rejects.toMatchObject({ details: { path: '/toString' } })
  await t.add({ toString: 'x' })
  await t.types.put('shelf', { schema: { dependentRequired: { constructor: ['b'] } } })
  await t.add({ a: 'x' }, 'web', 'shelf')
})

test('evaluates a pattern quickly that would keep a backtracking engine busy for years', async () => {
  await using t = await setUp()
  await t.types.put('rack', {
    schema: { properties: { a: { type: 'string', pattern: '^(a+)+$' } } },
  })
  await expect(t.add({ a: `${'a'.repeat(50)}b` })).rejects.toMatchObject({
    code: 'schema_violation',
  })
})

test('built-in types keep their primary key, and may have a schema', async () => {
  await using t = await setUp()
  await expect(t.types.put('machine', { primaryKey: 'sn' })).rejects.toMatchObject({
    code: 'invalid_argument',
  })
  await t.types.put('machine', { schema: { required: ['sn'], properties: { sn: true } } })
  expect(t.types.get('machine')?.primaryKey).toBe('hostname')
  await expect(t.add({ hostname: 'a' }, 'web', 'machine')).rejects.toMatchObject({
    code: 'schema_violation',
  })
  await t.types.delete('machine')
  await t.add({ hostname: 'a' }, 'web', 'machine')
  expect(t.types.get('machine')?.primaryKey).toBe('hostname')
})
