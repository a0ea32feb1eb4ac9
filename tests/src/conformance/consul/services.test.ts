/**
 * Sends the same calls for services to Consul and to Rollcall. `comparable` removes the differences
 * that `docs/reference/consul.md` lists.
 *
 * @module
 */

import { hostname } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '@rollcall/runtime'
import { afterAll, expect, test, vi } from 'vitest'
import { SEED, startPair, without, type Answer } from './pair.ts'
import { FIRST_CALL, readOf, writeOf } from './service-calls.ts'

const WRITES = Number(process.env['WRITES'] ?? 400)
const READS_PER_WRITE = 8
/** Rollcall names the node of an agent after the machine of the caller. */
const AGENT = hostname()

const pair = await startPair()
afterAll(() => pair[Symbol.asyncDispose]())

type Json = Record<string, unknown>

function comparable({ status, body }: Answer): unknown {
  if (status !== 200) return { isRefused: true }
  const text = JSON.stringify(without(body, ['CreateIndex', 'ModifyIndex'])).replaceAll(
    '"bench"',
    `"${AGENT}"`,
  )
  return JSON.parse(text, (name, inner: unknown) => {
    if (name === 'consul') return undefined
    if (name.endsWith('Meta') && inner === null) return {}
    if (Array.isArray(inner)) return (inner as unknown[]).filter(isOther).toSorted(byText)
    const object = inner as Json | null
    if (object?.['Type'] === 'maintenance') return { ...object, ServiceTags: [] }
    return object?.['Node'] === AGENT && 'Address' in object ? ofAgent(object) : inner
  }) as unknown
}

/** Adds the key that Rollcall adds for balancers if any instance in the unfiltered list has a weight. */
function addWeightsToMeta(answer: Answer, unfiltered: Answer): void {
  type Rows = { Service: { Meta: Json | null; Weights: { Passing: number } } }[]
  if ((unfiltered.body as Rows).every(({ Service }) => Service.Weights.Passing === 1)) return
  for (const { Service } of answer.body as Rows) {
    Service.Meta = { weight: String(Service.Weights.Passing), ...Service.Meta }
  }
}

/** Consul lists itself as a service. */
function isOther(item: unknown): boolean {
  return (item as Json)['Service'] !== 'consul'
}

/** The node of an agent has no id and no metadata. */
function ofAgent(node: Json): Json {
  return { ...node, ID: '', ...('NodeMeta' in node ? { NodeMeta: {} } : { Meta: {} }) }
}

function byText(a: unknown, b: unknown): number {
  const keyOf = (value: unknown): string =>
    JSON.stringify(value, ['Node', 'Service', 'ID', 'ServiceID', 'CheckID'])
  return keyOf(a) < keyOf(b) ? -1 : 1
}

test(`answers seeded calls for services, the catalog and health as Consul does (SEED=${SEED})`, async () => {
  const random = seededRandom(SEED)
  const writes: string[] = []
  const earlier = new Map<string, Answer>()
  let filled = 0
  await pair.both(FIRST_CALL.line, FIRST_CALL.body)
  for (let count = 0; count < WRITES; count += 1) {
    const write = writeOf(random)
    writes.push(`${write.line} ${JSON.stringify(write.body)}`)
    const [theirs, ours] = await pair.both(write.line, write.body)
    const story = writes.slice(-10).join('\n')
    expect(comparable(ours), `After these calls:\n${story}\n`).toEqual(comparable(theirs))
    for (let reads = 0; reads < READS_PER_WRITE; reads += 1) {
      const { line } = readOf(random)
      const expected = await pair.consul(line)
      if (line.includes('/health/service/'))
        addWeightsToMeta(expected, await pair.consul(line.replace(/\?.*/, '')))
      const actual = await pair.rollcall(line.replace('/bench?', `/${AGENT}?`))
      expect([expected.status, comparable(actual)], `${story}\n${line}\n`).toEqual([
        200,
        comparable(expected),
      ])
      const before = earlier.get(line) ?? { index: 0, body: undefined }
      const hasChanged = !isDeepStrictEqual(before.body, actual.body)
      expect(actual.index, `${story}\n${line}\n`).toBeGreaterThanOrEqual(
        before.index + Number(hasChanged),
      )
      earlier.set(line, actual)
      filled += Number(JSON.stringify(actual.body).length > 4)
    }
  }
  expect(filled).toBeGreaterThan((WRITES * READS_PER_WRITE) / 4)
}, 300_000)

/** The checks of a node reach its services, and end its sessions, a moment after the call. */
test('both apply the checks of a node to its services, and end sessions with their checks', async () => {
  const ext = { Node: 'far', Address: '192.0.2.9' }
  const ping = (Status: string) => ({ ...ext, Check: { Name: 'ping', Notes: 'n', Status } })
  const service = { Name: 'tied', Check: { TTL: '10m', Status: 'passing' } }
  const steps: [string, object?][] = [
    ['catalog/register', { ...ping('passing'), Service: { Service: 'tied' } }],
    ['agent/service/register', service],
    ['agent/check/register', { Name: 'disk', TTL: '10m', Notes: 'n' }],
    ['session/create', { Name: 'refused', NodeChecks: ['disk'] }],
    ['session/create', { Name: 'refused', ServiceChecks: [{ ID: 'none' }] }],
    ['agent/check/warn/disk?note=full'],
    ['session/create', { Name: 'disk', NodeChecks: ['disk'] }],
    ['session/create', { Name: 'old', Checks: ['serfHealth', 'service:tied'] }],
    ['session/create', { Name: 'service', ServiceChecks: [{ ID: 'service:tied' }] }],
    ['session/create', { Name: 'ping', Node: 'far', NodeChecks: ['ping'] }],
    ['session/create', { Name: 'far', Node: 'far', Checks: [] }],
    ['agent/check/fail/service:tied'],
    ['catalog/register', ping('critical')],
    ['agent/check/deregister/disk'],
    ['catalog/deregister', { Node: 'far', CheckID: 'ping' }],
    ['catalog/deregister', { Node: 'far' }],
  ]
  const reads = ['health/service/tied', 'health/service/tied?passing', 'health/node/far']
  const sessionsIn = ({ body }: Answer) =>
    comparable({
      status: 200,
      index: 0,
      body: (body as Json[]).map((one) => ({ ...one, ID: one['Name'] })),
    })
  for (const [path, body] of steps) {
    const [theirs, ours] = await pair.both(`PUT /v1/${path}`, body)
    expect(ours.status === 200, `After ${path}`).toBe(theirs.status === 200)
    await vi.waitFor(async () => {
      for (const read of reads) {
        const [expected, actual] = await pair.both(`GET /v1/${read}`)
        expect(comparable(actual), `${path}\n${read}`).toEqual(comparable(expected))
      }
      const [expected, actual] = await pair.both('GET /v1/session/list')
      expect(sessionsIn(actual), `After ${path}`).toEqual(sessionsIn(expected))
    }, 10_000)
  }
}, 120_000)

test.each([
  'health/service/web?passing=maybe',
  'health/service/web?index=-1',
  'health/service/web?index=1&wait=5',
  'health/service/web?stale&consistent',
  'health/service/web?dc=other',
  'health/service/web?filter=Service.Nothing==1',
  'health/service/web?filter=Service.Port==x',
  'health/service/web?filter=Service.Tags==x',
  'health/service/web?filter=Service.ID',
  'health/service/web?filter=(Service.ID==a',
  'health/service/web?filter=service.id==a',
  'health/service/',
  'catalog/service/',
  'catalog/node/',
])('both refuse %s', async (path) => {
  for (const { status } of await pair.both(`GET /v1/${path}`))
    expect(status).toBeGreaterThanOrEqual(400)
})

test('only Rollcall asks whether a text is empty', async () => {
  const answers = await pair.both('GET /v1/health/service/web?filter=Service.Address+is+empty')
  expect(answers.map(({ status }) => status)).toEqual([500, 200])
})

test('both wake a blocking query for a removal, and not for a pass that changes nothing', async () => {
  const read = 'GET /v1/health/service/blocked'
  await pair.both('PUT /v1/agent/service/register', {
    Name: 'blocked',
    Check: { TTL: '10m', Status: 'passing' },
  })
  for (const ask of [pair.consul, pair.rollcall]) {
    await ask('PUT /v1/agent/check/pass/service:blocked')
    const { index } = await ask(read)
    const quiet = ask(`${read}?index=${index}&wait=300ms`)
    await ask('PUT /v1/agent/check/pass/service:blocked')
    expect((await quiet).index).toBe(index)
    const woken = ask(`${read}?index=${index}&wait=5m`)
    await ask('PUT /v1/agent/service/deregister/blocked')
    expect((await woken).index).toBeGreaterThan(index)
    expect((await ask(read)).body).toEqual([])
  }
})
