import type { ErrorCode, Problem } from '@rollcall/protocol'
import { afterAll, describe, expect, test } from 'vitest'
import { memoryAudit, operationsOf, setUpApp, type Call, type Operation } from '../testing/index.ts'
import { NOT_A_CLUSTER } from '../testing/bad-input/bad-catalog-rows.ts'
import { BAD_NAMES, ROWS } from '../testing/bad-input/bad-input-rows.ts'
import type { SoundCall } from '../testing/bad-input/bad-common-rows.ts'
import { fill, lineOf, Sequence, SOUND } from '../testing/routes/sound-calls.ts'
import { STATUS_OF } from '../http/problem.ts'

const STREAM = /\/(watch|overview)$/
/** All rows share one app, since rejected requests must not change anything. */
const BODY_MAX_BYTES = 96 * 1_024
const t = await setUpApp({
  fronts: 'all',
  limits: {
    heartbeatsBodyMaxBytes: BODY_MAX_BYTES,
    catalogBodyMaxBytes: BODY_MAX_BYTES,
    restoreBodyMaxBytes: BODY_MAX_BYTES,
  },
})
afterAll(() => t[Symbol.asyncDispose]())
t.cluster.hidesOthers = true
t.register({}, {}, 1_690_000_000_000)
t.register({ id: 'twin', zone: 'z1' })
t.register({ id: 'twin', zone: 'z2' })
await fill(t)
const { id: lease } = await t.catalog.catalog.leases.grant({ ttlMs: 86_400_000 })

const operations = await operationsOf(t.app)

function truth() {
  const services = [...t.plane.list({})].map((service) => ({
    ...service,
    zones: [...service.zones],
  }))
  return JSON.stringify([
    t.plane.stats(),
    t.plane.core.writes,
    services,
    t.catalog.catalog.status(),
  ])
}

async function expectRefused(line: string, code: ErrorCode, call?: Call): Promise<Problem> {
  const before = truth()
  const answer = await t.ask(line, call)
  expect(`${answer.status} ${answer.text}`).toContain(`"code":"${code}"`)
  expect(answer.status).toBe(STATUS_OF[code])
  expect(answer.headers['content-type']).toMatch(/^application\/problem\+json/)
  expect(answer.headers['x-rollcall-node']).toBe('n1')
  expect(answer.body).toMatchObject({
    type: `urn:rollcall:error:${code}`,
    status: STATUS_OF[code],
    title: expect.any(String),
    detail: expect.stringMatching(/\.$/),
    details: expect.any(Object),
  })
  expect(truth()).toBe(before)
  expect(t.waiters.count).toBe(0)
  return answer.body as unknown as Problem
}

test('every declared route is served, and all rows belong to one', () => {
  const names = operations.map(({ name }) => name).sort()
  expect(Object.keys(SOUND).sort()).toEqual(names)
  expect(names).toEqual(expect.arrayContaining(Object.keys(ROWS)))
})

test('the valid calls succeed, so that each row fails only for its own error', async () => {
  await using other = await setUpApp({ fronts: 'all', auditLog: memoryAudit() })
  other.cluster.hidesOthers = true
  const sequence = new Sequence(other)
  for (const [name, sound] of Object.entries(SOUND)) {
    if (STREAM.test(name) || NOT_A_CLUSTER.has(name)) continue
    const { line, body } = await sequence.prepare(name, sound)
    const answer = await other.ask(line, { body })
    expect(`${name} ${answer.status}`).toMatch(/ 20[014]$/)
    await sequence.learn(name, answer.text)
  }
})

describe.each(operations)('$name rejects', (operation) => {
  const rows = [...commonRows(operation), ...(ROWS[operation.name] ?? [])]

  test.each(rows)('$what: $code', async ({ code, line, field, ...call }) => {
    const problem = await expectRefused(line ?? lineOf(operation.name, soundOf(operation)), code, {
      ...callOf(soundOf(operation)),
      ...call,
    })
    if (field !== undefined) expect(problem.details).toMatchObject({ field })
  })
})

interface RowOfAny extends Call {
  readonly what: string
  readonly code: ErrorCode
  readonly line?: string
  readonly field?: string
}

/** Errors that all routes of a kind have in common. */
function commonRows(operation: Operation): RowOfAny[] {
  const rows = [wrongMethod(operation)]
  if (!operation.path.startsWith('/registry/')) return rows
  const isWatch = STREAM.test(operation.path)
  const sound = soundOf(operation)
  rows.push(
    ...nameRows(operation),
    ...queryRows(operation),
    ...(operation.method === 'GET' ? [] : bodyRows(operation)),
    {
      what: 'an answer that it cannot give',
      code: 'not_acceptable',
      headers: { accept: isWatch ? 'application/json' : 'text/html' },
    },
    {
      what: 'a URL of 49,153 characters',
      code: 'uri_too_long',
      line: `${lineOf(operation.name, sound)}${hasQuery(sound) ? '&' : '?'}`.padEnd(
        operation.method.length + 1 + 49_153,
        'x',
      ),
    },
  )
  return rows
}

function wrongMethod({ name, path }: Operation): RowOfAny {
  const sound = SOUND[name] ?? {}
  const [, url = ''] = lineOf(name, sound).split(' ')
  const known = operations
    .filter((other) => new RegExp(`^${other.path.replaceAll(/\{\w+\}/g, '[^/]+')}$`).test(path))
    .map(({ method }) => method)
  const wrong = ['POST', 'GET', 'TRACE'].find((method) => !known.includes(method)) ?? ''
  return {
    what: `the method ${wrong}, whatever the body`,
    code: 'method_not_allowed',
    line: `${wrong} ${url}`,
    ...(wrong === 'POST' && { body: 'x', headers: { 'content-type': 'text/plain' } }),
  }
}

function nameRows(operation: Operation): RowOfAny[] {
  const sound = soundOf(operation)
  const params = operation.parameters?.filter((parameter) => parameter.in === 'path') ?? []
  // Keys and paths have separate rules.
  return params.flatMap(({ name }) =>
    name === 'key' || name === 'path'
      ? []
      : [
          ...(hasOwnRules(operation, name) ? [] : BAD_NAMES).map((bad) => ({
            what: `${name} ${bad.what}`,
            code: 'invalid_argument' as const,
            field: `path.${name}`,
            line: lineOf(operation.name, {
              ...sound,
              path: { ...sound.path, [name]: encodeURIComponent(bad.name) },
            }),
          })),
          {
            what: `${name} that is not encoded correctly`,
            code: 'invalid_argument' as const,
            line: lineOf(operation.name, { ...sound, path: { [name]: '%zz' } }),
          },
          {
            what: `${name} of 2,049 characters`,
            code: 'uri_too_long' as const,
            line: lineOf(operation.name, { ...sound, path: { [name]: 'x'.repeat(2_049) } }),
          },
        ],
  )
}

/** Parameters that have no syntax in reads: the resource exists or not. */
function hasOwnRules({ path }: Operation, name: string): boolean {
  return name === 'type' || name === 'shard' || path.includes('/resources/')
}

const TARGETS = 'GET /registry/v1/prometheus/targets'
const LISTS = new Set(['GET /registry/v1/services', TARGETS])
const REPEATABLE: Readonly<Record<string, readonly string[]>> = {
  'GET /registry/v1/watch': ['service', 'key', 'kv', 'ns', 'tag'],
  'GET /registry/v1/services': ['tag'],
  'GET /registry/v1/services/{service}': ['tag'],
  [TARGETS]: ['service', 'status', 'tag'],
}
const NAMES = new Set(['service', 'env', 'zone', 'id'])

function queryRows(operation: Operation): RowOfAny[] {
  const sound = soundOf(operation)
  const params = operation.parameters?.filter((parameter) => parameter.in === 'query') ?? []
  const line = (query: string) => lineOf(operation.name, { ...sound, query })
  const rest = (name: string) =>
    [...new URLSearchParams(sound.query)]
      .filter(([other]) => other !== name)
      .map(([other, value]) => `${other}=${encodeURIComponent(value)}&`)
      .join('')
  const rows: RowOfAny[] = [
    {
      what: 'an unknown parameter',
      code: 'invalid_argument',
      field: 'query',
      line: line(`${rest('')}nonsense=1`),
    },
  ]
  for (const { name } of params) {
    const isMany = REPEATABLE[operation.name]?.includes(name) === true
    const value = NAMES.has(name) ? 'web' : '1'
    if (!isMany) {
      rows.push({
        what: `${name} twice`,
        code: 'invalid_argument',
        line: line(`${rest(name)}${name}=${value}&${name}=${value}`),
      })
    }
    if (!NAMES.has(name)) continue
    for (const bad of BAD_NAMES) {
      // A list accepts it for all envs.
      if (LISTS.has(operation.name) && name === 'env' && bad.name === '*') continue
      rows.push({
        what: `${name} ${bad.what}`,
        code: 'invalid_argument',
        line: line(`${rest(name)}${name}=${encodeURIComponent(bad.name)}`),
      })
    }
  }
  return rows
}

function bodyRows(operation: Operation): RowOfAny[] {
  const tooLarge: RowOfAny = {
    what: 'a body of 96 KiB',
    code: 'limit_exceeded',
    body: `"${'x'.repeat(BODY_MAX_BYTES)}"`,
  }
  // Values and backups are bytes, whatever they are called.
  if (/\/(kv(\/\{key\})?|restore)$/.test(operation.path)) return [tooLarge]
  const headersOf = (type: string) => ({ headers: { 'content-type': type } })
  const rows: RowOfAny[] = [
    { what: 'broken JSON', code: 'invalid_json', body: '{"addresses":[' },
    { what: 'JSON with a poisoned prototype', code: 'invalid_json', body: '{"__proto__":{"a":1}}' },
    { what: 'text', code: 'unsupported_media_type', body: 'a=b', ...headersOf('text/plain') },
    {
      what: 'a form',
      code: 'unsupported_media_type',
      body: 'a=b',
      ...headersOf('application/x-www-form-urlencoded'),
    },
    tooLarge,
  ]
  if (!operation.requestBody) return rows
  for (const [what, body] of WRONG_BODIES) {
    rows.push({ what, code: 'invalid_argument', field: 'body', body })
  }
  return rows
}

const WRONG_BODIES: readonly (readonly [string, unknown])[] = [
  ['an empty body', ''],
  ['null', null],
  ['an array', []],
  ['a text', '"text"'],
  ['a number', 1],
  ['an unknown field', { nonsense: 1 }],
]

function soundOf({ name }: Operation): SoundCall {
  const sound = SOUND[name] ?? {}
  // The rows concern the instance and the machine that exist.
  if (name.endsWith('/batch')) return { ...sound, path: { type: 'machine' } }
  if (name.includes('/instances/{id}')) return { ...sound, path: { service: 'web', id: 'a' } }
  // A renewal reports a missing lease before other errors.
  return name.endsWith('/{id}/keepalive') ? { ...sound, path: { id: String(lease) } } : sound
}

function hasQuery({ query }: SoundCall): boolean {
  return query !== undefined
}

function callOf({ body }: SoundCall): Call {
  return body === undefined ? {} : { body }
}
