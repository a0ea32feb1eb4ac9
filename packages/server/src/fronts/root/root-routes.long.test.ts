import { describe, expect, test } from 'vitest'
import { memoryAudit, operationsOf, setUpApp } from '../../testing/index.ts'

/** These routes also work on a node that is not ready. */
const LOOKS: ReadonlySet<string> = new Set([
  'GET /registry/v1/cluster',
  'GET /registry/v1/doctor',
  'GET /registry/v1/cluster/doctor',
  'GET /registry/v1/whoami',
  'GET /registry/v1/sign-in',
  'GET /registry/v1/cluster/members',
  'GET /registry/v1/cluster/leader',
  'GET /registry/v1/audit',
  'GET /registry/v1/cluster/audit',
])

test('the process is alive and ready', async () => {
  await using t = await setUpApp()
  for (const path of ['/healthz', '/readyz']) {
    const answer = await t.ask(`GET ${path}`)
    expect([answer.status, answer.body]).toEqual([200, { status: 'ok' }])
  }
})

describe('a node that is not ready', () => {
  test('returns the reasons on /readyz, and 200 on /healthz', async () => {
    await using t = await setUpApp()
    t.readiness.block('instances', 'they are being loaded')
    t.readiness.block('catalog', 'no engine')
    const answer = await t.ask('GET /readyz')
    expect([answer.status, answer.body, answer.headers['retry-after']]).toEqual([
      503,
      {
        status: 'not_ready',
        reasons: [
          { part: 'instances', reason: 'they are being loaded' },
          { part: 'catalog', reason: 'no engine' },
        ],
      },
      '1',
    ])
    expect((await t.ask('GET /healthz')).status).toBe(200)
    t.readiness.allow('catalog')
    t.readiness.allow('instances')
    expect((await t.ask('GET /readyz')).status).toBe(200)
  })

  test('returns 503 with Retry-After on every native route except reads of the cluster', async () => {
    await using t = await setUpApp({ auditLog: memoryAudit() })
    t.readiness.block('instances', 'they are being loaded')
    const native = (await operationsOf(t.app)).filter(
      ({ name, path }) => path.startsWith('/registry/v1') && !LOOKS.has(name),
    )
    expect(native.length).toBeGreaterThan(100)
    for (const { method, path } of native) {
      const line = `${method} ${path.replaceAll(/[{}]/g, '')}?service=web`
      const answer = await t.ask(line, method === 'PUT' ? { body: { addresses: [] } } : {})
      expect([line, answer.status, answer.body, answer.headers['retry-after']]).toMatchObject([
        line,
        503,
        {
          code: 'not_ready',
          details: { reasons: [{ part: 'instances', reason: 'they are being loaded' }] },
        },
        '1',
      ])
    }
    expect(t.plane.stats().records).toBe(0)
    const looks = [...LOOKS].map((name) => name.replace('GET ', ''))
    for (const path of ['/metrics', '/openapi.json', '/docs', ...looks]) {
      expect((await t.ask(`GET ${path}`)).status).toBe(200)
    }
  })
})

test('returns metrics for Prometheus, with requests by route and never by URL', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  t.register()
  await t.api('GET /services/secret-name')
  await t.api('GET /services/web')
  await t.ask('GET /nothing/here')
  const answer = await t.ask('GET /metrics')
  expect([answer.status, answer.headers['content-type']]).toEqual([
    200,
    'text/plain; version=0.0.4; charset=utf-8',
  ])
  const route = '/registry/v1/services/:service'
  for (const line of [
    `rollcall_http_requests_total{method="GET",route="${route}",status="200"} 1`,
    `rollcall_http_requests_total{method="GET",route="${route}",status="404"} 1`,
    'rollcall_http_requests_total{method="GET",route="unmatched",status="404"} 1',
    `rollcall_http_request_duration_seconds_count{method="GET",route="${route}"} 2`,
    'rollcall_registrations_total{outcome="created"} 1',
    'rollcall_watchers 0',
  ]) {
    expect(answer.text.split('\n')).toContain(line)
  }
  expect(answer.text).not.toContain('secret-name')
})

describe('openapi.json', () => {
  /** Operations with a body of bytes. */
  const BYTES = new Set(['PUT /registry/v1/kv/{key}', 'POST /registry/v1/restore'])
  /** The contract: the statuses of each operation besides `4XX` and `5XX`, and whether it has a body. */
  const CONTRACT: Readonly<Record<string, readonly [answers: string, body: boolean]>> = {
    'GET /healthz': ['200', false],
    'GET /readyz': ['200 503', false],
    'GET /metrics': ['200', false],
    'GET /metrics/services': ['200', false],
    'PUT /registry/v1/services/{service}/instances/{id}': ['200 201', true],
    'GET /registry/v1/services/{service}/instances/{id}': ['200', false],
    'PATCH /registry/v1/services/{service}/instances/{id}': ['200', true],
    'DELETE /registry/v1/services/{service}/instances/{id}': ['204', false],
    'POST /registry/v1/services/{service}/instances/{id}/heartbeat': ['204', false],
    'POST /registry/v1/heartbeats': ['200', true],
    'GET /registry/v1/services': ['200', false],
    'GET /registry/v1/services/{service}': ['200 304', false],
    'POST /registry/v1/services/{service}/protection': ['200', true],
    'GET /registry/v1/explain': ['200', false],
    'GET /registry/v1/services/{service}/timeline': ['200', false],
    'GET /registry/v1/changes': ['200', false],
    'GET /registry/v1/prometheus/targets': ['200', false],
    'GET /registry/v1/overview': ['200', false],
    'GET /registry/v1/instances': ['200', false],
    'PUT /registry/v1/instances': ['200', true],
    'GET /registry/v1/watch': ['200', false],
    'GET /registry/v1/audit': ['200 412', false],
    'GET /registry/v1/cluster': ['200', false],
    'GET /registry/v1/whoami': ['200', false],
    'GET /registry/v1/doctor': ['200', false],
    'GET /registry/v1/cluster/members': ['200', false],
    'DELETE /registry/v1/cluster/zones/{zone}': ['204', false],
    'DELETE /registry/v1/cluster/members/{id}': ['202 204', false],
    'GET /registry/v1/cluster/leader': ['200', false],
    'POST /registry/v1/cluster/leader/transfer': ['200', true],
    'POST /registry/v1/cluster/members': ['201', true],
    'POST /registry/v1/cluster/members/{id}/promote': ['200', false],
    'POST /registry/v1/cluster/members/recover': ['202 412', true],
    'GET /registry/v1/kv/{key}': ['200 304', false],
    'PUT /registry/v1/kv/{key}': ['200 412', true],
    'DELETE /registry/v1/kv/{key}': ['204 412', false],
    'GET /registry/v1/kv': ['200 304', false],
    'DELETE /registry/v1/kv': ['200', false],
    'GET /registry/v1/kv-history/{key}': ['200', false],
    'GET /registry/v1/sentinel/apps': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}': ['200', false],
    'POST /registry/v1/sentinel/apps/{app}/adopt': ['200', true],
    'GET /registry/v1/sentinel/apps/{app}/rules/{kind}': ['200', false],
    'PUT /registry/v1/sentinel/apps/{app}/rules/{kind}': ['200', true],
    'DELETE /registry/v1/sentinel/apps/{app}/rules/{kind}': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/rules/{kind}/history': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/rules/{kind}/held': ['200', false],
    'POST /registry/v1/sentinel/apps/{app}/rules/{kind}/rollback': ['200', true],
    'GET /registry/v1/kv-retention': ['200', false],
    'PUT /registry/v1/kv-retention': ['200', true],
    'DELETE /registry/v1/kv-retention': ['200', false],
    'GET /registry/v1/kv-syntax': ['200', false],
    'PUT /registry/v1/kv-syntax': ['204', false],
    'DELETE /registry/v1/kv-syntax': ['200', false],
    'POST /registry/v1/txn': ['200', true],
    'GET /registry/v1/namespaces': ['200', false],
    'POST /registry/v1/namespaces': ['201', true],
    'GET /registry/v1/namespaces/{path}': ['200', false],
    'POST /registry/v1/namespaces/{path}': ['201', true],
    'PATCH /registry/v1/namespaces/{path}': ['200', true],
    'DELETE /registry/v1/namespaces/{path}': ['204', false],
    'GET /registry/v1/types': ['200', false],
    'GET /registry/v1/types/{type}': ['200', false],
    'PUT /registry/v1/types/{type}': ['200 201', true],
    'DELETE /registry/v1/types/{type}': ['204', false],
    'GET /registry/v1/resources/{type}': ['200', false],
    'PUT /registry/v1/resources/{type}': ['200', true],
    'POST /registry/v1/resources/{type}': ['201', true],
    'GET /registry/v1/resources/{type}/{id}': ['200', false],
    'PATCH /registry/v1/resources/{type}/{id}': ['200', true],
    'DELETE /registry/v1/resources/{type}/{id}': ['204', false],
    'POST /registry/v1/resources/{type}/batch': ['200', true],
    'POST /registry/v1/resources/{type}/check': ['200', true],
    'POST /registry/v1/placements': ['200', true],
    'POST /registry/v1/resources/{type}/move': ['200', true],
    'POST /registry/v1/resources/{type}/copy': ['200', true],
    'GET /registry/v1/agent-rules': ['200 304', false],
    'GET /registry/v1/search': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/resources': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/activity': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/metrics': ['200', false],
    'GET /registry/v1/sentinel/apps/{app}/metrics/history': ['200', false],
    'GET /registry/v1/backup': ['200', false],
    'GET /registry/v1/restore': ['200', false],
    'POST /registry/v1/restore': ['200', true],
    'POST /registry/v1/leases': ['201', true],
    'GET /registry/v1/leases': ['200', false],
    'GET /registry/v1/leases/{id}': ['200', false],
    'GET /registry/v1/elections': ['200', false],
    'GET /registry/v1/elections/{name}': ['200 304', false],
    'POST /registry/v1/elections/{name}/campaign': ['200', true],
    'POST /registry/v1/elections/{name}/proclaim': ['200', true],
    'POST /registry/v1/elections/{name}/resign': ['204', true],
    'GET /registry/v1/locks': ['200', false],
    'GET /registry/v1/locks/{name}': ['200', false],
    'POST /registry/v1/locks/{name}/acquire': ['200 202', true],
    'POST /registry/v1/locks/{name}/check': ['200', true],
    'POST /registry/v1/locks/{name}/release': ['204', true],
    'GET /registry/v1/groups': ['200', false],
    'PUT /registry/v1/groups/{name}': ['200 201', true],
    'GET /registry/v1/groups/{name}': ['200', false],
    'DELETE /registry/v1/groups/{name}': ['204', false],
    'GET /registry/v1/groups/{name}/shards': ['200', false],
    'PUT /registry/v1/groups/{name}/members/{member}': ['200 201', true],
    'PATCH /registry/v1/groups/{name}/members/{member}': ['204', true],
    'DELETE /registry/v1/groups/{name}/members/{member}': ['204', false],
    'GET /registry/v1/groups/{name}/members/{member}/assignment': ['200 304', false],
    'POST /registry/v1/groups/{name}/members/{member}/ack': ['204', true],
    'PUT /registry/v1/groups/{name}/members/{member}/report': ['204', true],
    'PUT /registry/v1/groups/{name}/shards/{shard}/checkpoint': ['204', true],
    'GET /registry/v1/groups/{name}/shards/{shard}/checkpoint': ['200 204', false],
    'GET /registry/v1/holders': ['200', false],
    'GET /registry/v1/held-keys': ['200', false],
    'GET /registry/v1/sessions/{id}': ['200', false],
    'DELETE /registry/v1/sessions/{id}': ['204', false],
    'DELETE /registry/v1/leases/{id}': ['204', false],
    'POST /registry/v1/leases/{id}/keepalive': ['200', false],
    'POST /registry/v1/leases/keepalive': ['200', true],
  }

  test('describes each route of the contract', async () => {
    await using t = await setUpApp()
    const answer = await t.ask('GET /openapi.json')
    expect([answer.status, answer.headers['content-type'], answer.body]).toMatchObject([
      200,
      expect.stringMatching(/^application\/json/),
      { openapi: '3.1.0', info: { title: 'Rollcall', version: '0.0.0-test' } },
    ])
    const described = (await operationsOf(t.app)).map(({ name, responses, requestBody }) => [
      name,
      [
        Object.keys(responses)
          .filter((status) => !status.endsWith('XX'))
          .join(' '),
        requestBody !== undefined,
      ],
    ])
    // `bad-input.long.test.ts` checks that all other routes are declared.
    expect(Object.fromEntries(described)).toMatchObject(CONTRACT)
  })

  test('has a summary, the schemas and the path parameters of each route', async () => {
    await using t = await setUpApp()
    for (const operation of await operationsOf(t.app)) {
      const { name, path, summary, parameters = [], requestBody, responses } = operation
      const inPath = parameters.filter((parameter) => parameter.in === 'path')
      const named = [...path.matchAll(/\{(\w+)\}/g)].map(([, param]) => param)
      expect({ name, summary, inPath: inPath.map((parameter) => parameter.name).sort() }).toEqual({
        name,
        summary: expect.stringMatching(/\S/),
        inPath: named.sort(),
      })
      expect(inPath.filter(({ required }) => required !== true)).toEqual([])
      if (requestBody && !BYTES.has(name)) {
        expect(requestBody.content['application/json']?.schema).toHaveProperty('$ref')
      }
      for (const [status, { content = {} }] of Object.entries(responses)) {
        const schemas = Object.values(content).map(({ schema }) => schema)
        const isEmpty = status === '204' || status === '304'
        expect([name, status, isEmpty || schemas.length > 0]).toEqual([name, status, true])
        expect(schemas).not.toContain(undefined)
      }
    }
  })

  test('gives each route a name of its own, and describes errors as problem documents', async () => {
    await using t = await setUpApp()
    const operations = await operationsOf(t.app)
    const ids = operations.map(({ name, operationId }) => operationId ?? `none for ${name}`)
    expect(ids.filter((id, at) => !/^[a-z]\w+$/.test(id) || ids.indexOf(id) < at)).toEqual([])
    const types = operations.flatMap(({ responses }) =>
      ['412', '4XX', '5XX'].flatMap((status) => Object.keys(responses[status]?.content ?? {})),
    )
    expect(new Set(types)).toEqual(new Set(['application/problem+json']))
  })

  test('links to the manual that the node serves', async () => {
    await using t = await setUpApp()
    const { text } = await t.ask('GET /openapi.json')
    expect(text).toContain('](../ui/manual/docs/reference/sentinel.html#resources-and-metrics)')
    expect(text.match(/\]\((?!\.\.\/ui\/|https?:)[^)]*/g)).toBeNull()
  })

  test('is rendered on /docs', async () => {
    await using t = await setUpApp()
    for (const path of ['/docs', '/docs/']) {
      const answer = await t.ask(`GET ${path}`)
      expect([answer.status, answer.headers['content-type']]).toMatchObject([
        200,
        expect.stringMatching(/^text\/html/),
      ])
    }
    const { text } = await t.ask('GET /docs/static/swagger-initializer.js')
    expect(text).toContain("resolveUrl('./json')")
    expect((await t.ask('GET /docs/json')).body).toMatchObject({ info: { title: 'Rollcall' } })
  })
})
