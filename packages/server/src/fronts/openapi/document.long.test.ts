/** The rules that generators of clients need, for the whole document. `npm run conformance` runs the generators. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { NAMED_SCHEMAS } from '@rollcall/protocol/api'
import { ROOT } from '@rollcall/runtime/testing'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { afterAll, expect, test } from 'vitest'
import { NOT_A_CLUSTER } from '../../testing/bad-input/bad-catalog-rows.ts'
import { memoryAudit, operationsOf, setUpApp } from '../../testing/index.ts'
import { lineOf, Sequence, SOUND } from '../../testing/routes/sound-calls.ts'
import type { OpenApiSchema } from './components.ts'
import type { ApiDocument } from './for-generators.ts'

const JSON_TYPE = 'application/json'
const PROBLEM_TYPE = 'application/problem+json'
const STREAM = /\/(watch|overview)$/

const t = await setUpApp({ auditLog: memoryAudit() })
afterAll(() => t[Symbol.asyncDispose]())
t.cluster.hidesOthers = true
const document = (await t.ask('GET /openapi.json')).body
const { components } = document as unknown as ApiDocument
const operations = await operationsOf(t.app)

type Placed = readonly [place: string, schema: OpenApiSchema]

/** The schemas of the parameters, bodies and answers. */
const ofOperations = operations.flatMap(({ name, parameters = [], requestBody, responses }) =>
  [requestBody, ...Object.values(responses)]
    .flatMap((body) => Object.values(body?.content ?? {}))
    .concat(parameters)
    .map(({ schema }): Placed => [name, schema as OpenApiSchema]),
)
const named = Object.entries(components.schemas)
const inner = [...ofOperations, ...named].flatMap(within)
const all = [...ofOperations, ...named, ...inner]

function within([place, schema]: Placed): Placed[] {
  const { properties = {}, anyOf = [], items, additionalProperties } = schema
  const unnamed = [...anyOf, items, additionalProperties].filter((one) => typeof one === 'object')
  return [
    ...Object.entries(properties).map(([field, one]): Placed => [`${place}.${field}`, one]),
    ...unnamed.map((one): Placed => [place, one]),
  ].flatMap((placed) => [placed, ...within(placed)])
}

function placesOf(
  schemas: readonly Placed[],
  isWrong: (schema: OpenApiSchema) => unknown,
): string[] {
  return schemas.filter(([, schema]) => isWrong(schema)).map(([place]) => place)
}

const has = ({ type = [] }: OpenApiSchema, wanted: string) => [type].flat().includes(wanted)
const reference = (name: string) => ({ $ref: `#/components/schemas/${name}` })

test('names its licence and its server', () => {
  expect(document).toMatchObject({
    info: { license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
    servers: [{ url: '/' }],
  })
})

test('has only valid schemas, which a node does not check, and no broken reference', () => {
  const ajv = new Ajv2020()
  expect(placesOf([...ofOperations, ...named], (one) => !ajv.validateSchema(one))).toEqual([])
  const targets = new Set(all.flatMap(([, { $ref }]) => $ref ?? []))
  expect(targets).toEqual(new Set(named.map(([name]) => reference(name).$ref)))
})

test('gives each number 64 bits', () => {
  expect(components.schemas['Instance']?.properties?.['registeredAt']?.format).toBe('int64')
  expect(placesOf(all, (one) => has(one, 'integer') && one.format !== 'int64')).toEqual([])
  expect(placesOf(all, (one) => has(one, 'number') && one.format !== 'double')).toEqual([])
})

test('names each object, and uses each declared name', () => {
  expect(placesOf([...ofOperations, ...inner], ({ properties }) => properties)).toEqual([])
  expect(placesOf(all, ({ title }) => title)).toEqual([])
  expect(Object.keys(NAMED_SCHEMAS).filter((name) => !components.schemas[name])).toEqual([])
  expect(components.schemas['Instance']?.properties).toMatchObject({
    status: reference('InstanceStatus'),
    checkStates: { items: reference('InstanceCheck') },
    registeredBy: reference('InstanceRegisteredBy'),
  })
})

test('has a schema for each type of the protocol that the SDK exports', () => {
  const exported = ['index.ts', 'common-exports.ts'].flatMap((file) => {
    const source = readFileSync(join(ROOT, 'packages/client/src', file), 'utf8')
    const lists = [...source.matchAll(/export (type )?\{([^}]*)\} from '@rollcall\/protocol'/g)]
    return lists.flatMap(
      ([, areTypes, names = '']) => names.match(areTypes ? /\w+/g : /(?<=type )\w+/g) ?? [],
    )
  })
  // A word, a query, the sum of all pages, a text in a query, and a plain map.
  const withoutSchema = [
    'ChangeKind',
    'ChangeQuery',
    'PrincipalList',
    'SearchCondition',
    'SentinelRule',
  ]
  expect(exported.filter((name) => !components.schemas[name]).sort()).toEqual(withoutSchema)
})

test('has enumerations only of texts, and unions only with null', () => {
  expect(placesOf(all, (one) => one.enum && !has(one, 'string'))).toEqual([])
  const isOptional = ([one, other, ...more]: readonly OpenApiSchema[]) =>
    one?.$ref !== undefined && other?.type === 'null' && more.length === 0
  expect(placesOf(all, ({ anyOf }) => anyOf && !isOptional(anyOf))).toEqual([])
})

test('says which fields of a merged union go together', () => {
  expect(components.schemas['ShardSource']).toMatchObject({
    description: expect.stringContaining('One of `{count}`, `{shards}`, `{service, env?}`,'),
    additionalProperties: false,
  })
  expect(components.schemas['AcquireLockAnswer']?.required).toEqual(['held', 'token'])
})

test('describes the children of a namespace as trees', () => {
  const children = components.schemas['NamespaceTree']?.properties?.['children']
  expect(children?.items).toEqual(reference('NamespaceTree'))
})

test('tells Go to omit the fields of a patch that are not set', () => {
  const omitted = { 'x-omitempty': true }
  expect(components.schemas).toMatchObject({
    PatchBody: { properties: { statusOverride: omitted, metadata: omitted, weight: omitted } },
    NamespacePatch: { properties: { match: omitted } },
  })
})

test('gives all successful answers of a route one schema, and all errors that of a problem', () => {
  const problem = { [PROBLEM_TYPE]: { schema: reference('Problem') } }
  for (const { name, responses } of operations) {
    const results = Object.entries(responses)
      .filter(([status, { content }]) => status.startsWith('2') && content)
      .map(([, { content }]) => content)
    expect([name, results]).toEqual([name, results.map(() => results[0])])
    const errors = [responses['4XX']?.content, responses['5XX']?.content]
    expect([name, errors]).toMatchObject([name, [problem, problem]])
  }
})

test('describes values and backups as bytes', () => {
  const bytes = { schema: expect.objectContaining({ type: 'string', format: 'binary' }) }
  const value = { 'application/octet-stream': bytes }
  const backup = { ...value, 'application/x-ndjson': bytes }
  const others = operations.flatMap(({ operationId, requestBody, responses }) =>
    [requestBody, ...Object.values(responses)]
      .flatMap((body) => body?.content ?? [])
      .filter((content) => Object.keys(content).some((type) => !/^text\/|[/+]json$/.test(type)))
      .map((content) => [operationId, content]),
  )
  expect(Object.fromEntries(others)).toEqual({
    putKey: value,
    getKey: value,
    getBackup: backup,
    restoreBackup: backup,
  })
})

test('a client may accept any one type that a route lists', async () => {
  const refused: string[] = []
  for (const { name, responses } of operations) {
    const types = Object.values(responses).flatMap(({ content = {} }) => Object.keys(content))
    for (const accept of new Set(types)) {
      // The node looks at `Accept` first, and then rejects the parameter instead of starting a stream.
      const line = lineOf(name, { ...SOUND[name], query: 'unknown=1' })
      const { status } = await t.ask(line, { headers: { accept } })
      if (status === 406) refused.push(`${name} ${accept}`)
    }
  }
  expect(refused).toEqual([])
})

test('the example of each route and its answer match the document', async () => {
  const ajv = new Ajv2020({ strict: false, validateFormats: false, inlineRefs: false })
  // Strict clients fail at a field that the document lacks.
  const closed = named.map(([name, schema]) => [
    name,
    schema.properties ? { ...schema, additionalProperties: false } : schema,
  ])
  ajv.addSchema({ components: { schemas: Object.fromEntries(closed) } }, 'api')
  const faultsOf = (schema: unknown, value: unknown) => {
    const absolute = JSON.parse(JSON.stringify(schema).replaceAll('"#/', '"api#/')) as object
    return ajv.validate(absolute, value) ? [] : ajv.errors
  }
  const sequence = new Sequence(t)
  for (const [name, sound] of Object.entries(SOUND)) {
    if (STREAM.test(name)) continue
    const { requestBody, responses = {} } = operations.find((one) => one.name === name) ?? {}
    const { line, body } = await sequence.prepare(name, sound)
    const answer = await t.ask(line, { body })
    await sequence.learn(name, answer.text)
    const described = responses[NOT_A_CLUSTER.has(name) ? '4XX' : answer.status]
    expect([name, described]).toEqual([name, expect.anything()])
    const sent = requestBody?.content[JSON_TYPE]
    const received = described?.content?.[JSON_TYPE] ?? described?.content?.[PROBLEM_TYPE]
    const faults = [
      sent ? faultsOf(sent.schema, body) : [],
      received ? faultsOf(received.schema, answer.body) : [],
    ]
    expect([name, faults]).toEqual([name, [[], []]])
  }
})
