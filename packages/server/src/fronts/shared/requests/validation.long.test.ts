import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { exampleOf, fieldsOf, FORMS, mismatchOf, type Shape } from '@rollcall/protocol'
import { Ajv } from 'ajv'
import type { FastifyInstance } from 'fastify'
import { afterAll, expect, test } from 'vitest'
import { setUpApp } from '../../../testing/app-harness.ts'
import { invalidRequest } from './validation.ts'

/** The keywords of `Shape`, and those that validate nothing. */
const KEYWORDS = [
  ...'type const enum anyOf pattern minLength maxLength minimum maximum items'.split(' '),
  ...'minItems maxItems required properties patternProperties additionalProperties'.split(' '),
  ...'content description default examples title'.split(' '),
]
const ODD_VALUES = [
  null,
  true,
  -1,
  0,
  1.5,
  2 ** 53,
  '',
  'a b',
  '7',
  'x'.repeat(9_000),
  [],
  [[]],
  {},
]

/** The schemas of the requests of all routes, with whether each describes a query. */
const schemas = new Map<Shape, boolean>()
const collect = (message: unknown): void => {
  ;(message as { fastify: FastifyInstance }).fastify.addHook('onRoute', ({ schema = {} }) => {
    for (const part of ['body', 'querystring', 'params', 'headers'] as const) {
      if (schema[part] !== undefined) schemas.set(schema[part] as Shape, part === 'querystring')
    }
  })
}
subscribe('fastify.initialization', collect)
const t = await setUpApp()
unsubscribe('fastify.initialization', collect)
afterAll(() => t[Symbol.asyncDispose]())

function partsOf(shape: Shape): Shape[] {
  const { anyOf = [], items, properties = {}, patternProperties = {} } = shape
  const inner = [...anyOf, ...Object.values(properties), ...Object.values(patternProperties)]
  return [shape, ...[...inner, ...(items ? [items] : [])].flatMap(partsOf)]
}

/** Returns values that differ from a valid one in one place. */
function variantsOf(shape: Shape): unknown[] {
  const example = exampleOf(shape)
  const { anyOf = [], items } = shape
  const fields = Object.entries(fieldsOf(shape))
  return [
    ...ODD_VALUES,
    example,
    ...anyOf.flatMap(variantsOf),
    ...(items ? variantsOf(items).map((item) => [item]) : []),
    ...(shape.type === 'object' ? [{ ...(example as object), other: 'x' }] : []),
    ...fields.flatMap(([name, field]) =>
      variantsOf(field).map((value) => ({ ...(example as object), [name]: value })),
    ),
  ]
}

test('every keyword and every pattern of every route has words and an example', () => {
  const parts = [...schemas.keys()].flatMap(partsOf)
  expect(parts.length).toBeGreaterThan(300)
  const keywords = new Set(parts.flatMap((part) => Object.keys(part)))
  expect([...keywords].filter((keyword) => !KEYWORDS.includes(keyword))).toEqual([])
  const patterns = new Set(parts.flatMap(({ pattern }) => pattern ?? []))
  expect([...patterns].toSorted()).toEqual(Object.keys(FORMS).toSorted())
  expect(parts.filter((part) => mismatchOf(part, exampleOf(part)))).toEqual([])
})

test('every value that the validator rejects gets a reason, which quotes no schema', () => {
  const ofBodies = new Ajv({ strict: false, validateSchema: false })
  const ofQueries = new Ajv({ strict: false, validateSchema: false, coerceTypes: true })
  const wrong: unknown[] = []
  for (const [shape, isQuery] of schemas) {
    const isValid = (isQuery ? ofQueries : ofBodies).compile(shape)
    for (const variant of variantsOf(shape)) {
      const value = isQuery ? asQuery(variant) : variant
      const mismatch = mismatchOf(shape, value, { isQuery })
      if (isValid(value) !== (mismatch === undefined)) wrong.push({ value, mismatch })
      if (!mismatch) continue
      const { message } = invalidRequest(isQuery ? 'query' : 'body', shape, value)
      if (/pattern|anyOf|undefined|\^[^5]|.{500}/.test(message)) wrong.push(message)
    }
  }
  expect(wrong).toEqual([])
})

function asQuery(variant: unknown): object {
  const fields = typeof variant === 'object' && variant !== null ? Object.entries(variant) : []
  const textOf = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value))
  return Object.fromEntries(
    fields.map(([name, value]) => [name, Array.isArray(value) ? value.map(textOf) : textOf(value)]),
  )
}

const PUT = 'PUT /services/web/instances/a'
const addresses = ['http://a:1']

test.each<[string, unknown, string, object]>([
  [
    PUT,
    { addresses: ['localhost:80'] },
    'The field "addresses[0]" must be an address of the form scheme://host:port, such as "http://10.0.0.5:8080", not "localhost:80".',
    { field: 'body.addresses.0' },
  ],
  [
    PUT,
    { addresses, ttlMs: 30 },
    'The field "ttlMs" must be a whole number from 9000 to 86400000, not 30.',
    {
      field: 'body.ttlMs',
      reason: 'must be a whole number from 9000 to 86400000, not 30',
      expected: 'a whole number from 9000 to 86400000',
      minimum: 9_000,
      maximum: 86_400_000,
    },
  ],
  [
    PUT,
    {},
    'The body needs the field "addresses", which must be a list such as ["http://10.0.0.5:8080"].',
    { field: 'body', missing: 'addresses' },
  ],
  [
    PUT,
    { addresses, metadata: { 'a/pin': 1_234 } },
    'The field "metadata.a/pin" must be a text, not a number.',
    { field: 'body.metadata.a~1pin' },
  ],
  [
    PUT,
    { addresses, metadata: { 'two\nlines': {} } },
    'The field "metadata.two\nlines" must be a text, not an object.',
    { field: 'body.metadata.two\nlines' },
  ],
  [
    PUT,
    { addresses, tags: [''] },
    'The field "tags[0]" must not be empty.',
    { field: 'body.tags.0' },
  ],
  [
    'POST /leases',
    { ttl: 5 },
    'The body cannot have the field "ttl"; the valid fields are: ttlMs, name.',
    { field: 'body', unknown: 'ttl' },
  ],
  [
    'PATCH /services/web/instances/a',
    { weight: '5' },
    'The field "weight" must be a whole number from 0 to 1000000, or null, not the text "5".',
    { field: 'body.weight' },
  ],
  [
    'PUT /groups/g',
    { source: { count: 1, machines: '' } },
    'The field "source" must be an object such as {"count":1}, with exactly one of "count", "shards", "service", "machines", "sentinel".',
    { field: 'body.source' },
  ],
  [
    'POST /txn',
    { compares: [{ key: 'a', modRevision: 1, op: '!=' }] },
    'The field "compares[0].op" must be one of =, <, >, not "!=".',
    { field: 'body.compares.0.op' },
  ],
  [
    'GET /services/web?wait=1h',
    undefined,
    'The query parameter "wait" must be a whole number with the unit ms, s or m, such as "30s", not "1h".',
    { field: 'query.wait' },
  ],
  [
    'GET /services?limit=1&limit=2',
    undefined,
    'The query parameter "limit" must appear only once, as a whole number of at least 1.',
    { field: 'query.limit' },
  ],
  [
    'GET /services/my%20app',
    undefined,
    'The path parameter "service" must be a name of 1 to 128 letters, digits and . _ - : / (without ".." or a leading slash), such as "orders-1", not "my app".',
    { field: 'path.service' },
  ],
])(
  '%s with %j names the field and shows a valid value',
  async (line, body, ...[detail, details]) => {
    const answer = await t.api(line, { body })
    expect(answer.body).toMatchObject({ status: 400, code: 'invalid_argument', detail, details })
  },
)
