import { testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { startNode, type Client, type CrossingNode } from './node.ts'
import { WAYS_IN } from './ways-in.ts'

type Call = readonly [line: string, body?: unknown]

const MACHINE = '10.0.0.5'
const rule = (area: 'services' | 'keys', prefix: string, may: 'none' | 'read' | 'write') => ({
  area,
  prefix,
  may,
})
const RULES = {
  hr: [
    rule('services', '', 'read'),
    rule('services', 'hr-', 'write'),
    rule('keys', 'hr/', 'write'),
  ],
  // Two ways to keep a team away from the names of another.
  pay: [
    rule('services', '', 'read'),
    rule('services', 'pay-', 'write'),
    rule('keys', 'pay/', 'write'),
  ],
  others: [
    rule('services', '', 'write'),
    rule('services', 'hr-', 'none'),
    rule('keys', '', 'write'),
    rule('keys', 'hr/', 'none'),
  ],
  anonymous: [rule('services', '', 'read')],
}
const OF_HR = [
  'hr-native',
  'hr-eureka',
  'hr-alias',
  'hr-agent',
  'hr-catalog',
  'hr-nacos',
  'hr-unused',
]
/** The node may not check an address other than that of the caller. */
const FAR = { host: '10.0.0.6' }
const TTL = { CheckID: 'alive', TTL: '1h', Status: 'passing' }

/** Returns the id of the session of hr. */
async function fill(hr: Client): Promise<string> {
  const shape = { host: MACHINE, port: 80 }
  await WAYS_IN['persistent']?.register(hr, { ...shape, name: 'hr-native' })
  await WAYS_IN['Eureka']?.register(hr, { ...shape, name: 'hr-eureka', alias: 'hr-alias' })
  await WAYS_IN["Consul's catalog"]?.register(hr, { ...shape, name: 'hr-catalog' })
  await WAYS_IN['Nacos, persistent']?.register(hr, { ...shape, ...FAR, name: 'hr-nacos' })
  await WAYS_IN['Sentinel']?.register(hr, { ...shape, name: 'hr-sentinel' })
  const body = { ID: 'a', Name: 'hr-agent', Port: 80, Tags: ['pay'], Check: TTL }
  await hr('PUT /v1/agent/service/register', { body })
  const { ID } = JSON.parse((await hr('PUT /v1/session/create')).text) as { ID: string }
  await hr(`PUT /v1/kv/hr/lock?acquire=${ID}`, { body: 'held' })
  return ID
}

/** What the clients of hr get for its own names, and the answers to its heartbeats. */
async function viewOf({ dns }: CrossingNode, hr: Client, session: string) {
  const lines = OF_HR.flatMap((name) => [
    `GET /registry/v1/prometheus/targets?service=${name}`,
    `GET /discovery/fetch?env=default&appid=${name}&status=3`,
    `GET /nacos/v3/client/ns/instance/list?serviceName=${name}`,
    ...['apps', 'vips', 'svips'].map((list) => `GET /eureka/${list}/${name}`),
    ...['health/service', 'health/checks', 'catalog/service'].map(
      (list) => `GET /v1/${list}/${name}`,
    ),
  ])
  lines.push(
    'PUT /v1/agent/check/pass/alive',
    'PUT /eureka/apps/HR-EUREKA/a',
    `PUT /v1/session/renew/${session}`,
    'GET /v1/agent/health/service/id/a',
    'GET /v1/kv/hr/?recurse',
    'GET /registry/v1/services?prefix=hr-&env=default',
    'GET /app/hr-sentinel/machines.json',
    'GET /v1/catalog/node/db?filter=Service%20matches%20%22^hr-%22',
  )
  const view: Record<string, unknown> = {}
  for (const line of lines) {
    const { status, text } = await hr(line)
    // The revision of a list counts the writes of all.
    view[line] = `${status} ${text.replace(/,"(revision|token)":[^,}]+(?=[,}][^\]]*$)/g, '')}`
  }
  for (const name of [...OF_HR, 'pay.hr-agent'])
    view[name] = dns.look(`${name}.service.rollcall`, 'SRV')
  // Java clients search the whole list for a vip, in capitals.
  const { text } = await hr('GET /eureka/apps')
  view['vips'] = text.match(/vipAddress":"([^"]*,)? *hr-[^"]*/gi)?.length
  // Routers apply these checks to all services of their node.
  const checks = JSON.parse((await hr('GET /v1/health/state/critical')).text) as Record<
    string,
    string
  >[]
  view['nodes'] = checks.filter(
    ({ Node = '', CheckID = '' }) =>
      [MACHINE, 'db'].includes(Node) && /^(serf|_node)/.test(CheckID),
  )
  return view
}

const oneOf = fc.constantFrom
const name = fc.oneof(
  oneOf('pay-api', 'pay-hr-agent', 'PAY-API'),
  oneOf(...OF_HR, 'hr-sentinel').chain((own) =>
    oneOf(own, own.toUpperCase(), `H${own.slice(1)}`, own.replace('-', '_'), own.replace('-', '.')),
  ),
)
const id = oneOf('a', 'hr-catalog', `a:${MACHINE}`)
const check = oneOf('alive', 'serfHealth', '_node_maintenance')
const key = oneOf('hr/lock', 'hr/', 'hr', 'pay/x', '')
const node = oneOf('db', MACHINE)

function callsWith(session: string): fc.Arbitrary<Call> {
  const drawn = fc.record({ name, other: name, id, check, key, node })
  const forms: ((one: typeof drawn extends fc.Arbitrary<infer T> ? T : never) => Call)[] = [
    ({ name, id }) => [`DELETE /registry/v1/services/${name}/instances/${id}`],
    ({ name, id }) => [
      `PATCH /registry/v1/services/${name}/instances/${id}`,
      { statusOverride: 'out_of_service' },
    ],
    ({ name }) => [
      `PATCH /registry/v1/services/${name}/instances/a`,
      { statusOverride: 'out_of_service', metadata: { 'rollcall.node-maintenance': '' } },
    ],
    ({ name, id }) => [`DELETE /eureka/apps/${name}/${id}`],
    ({ name, id }) => [`PUT /eureka/apps/${name}/${id}/status?value=DOWN`],
    ...['PUT', 'DELETE'].flatMap((method) =>
      [MACHINE, FAR.host].map((ip) => ({ name }: { name: string }): Call => [
        `${method} /nacos/v1/ns/instance?serviceName=${name}&ip=${ip}&port=80&enabled=false`,
      ]),
    ),
    ({ name }) => ['POST /api/cancel', { env: 'default', appid: name, hostname: 'a' }],
    ({ name }) => [`GET /app/${name}/machine/remove.json?ip=${MACHINE}&port=80`],
    ({ id, check }) => [
      'PUT /v1/agent/service/register',
      { ID: id, Name: 'pay-api', Port: 80, Check: { CheckID: check, TTL: '1h' } },
    ],
    ({ id, check }) => ['PUT /v1/agent/check/register', { Name: check, ServiceID: id, TTL: '1h' }],
    ({ check }) => [`PUT /v1/agent/check/fail/${check}`],
    ({ check }) => [`PUT /v1/agent/check/deregister/${check}`],
    ({ id }) => [`PUT /v1/agent/service/deregister/${id}`],
    ({ id }) => [`PUT /v1/agent/service/maintenance/${id}?enable=true`],
    () => ['PUT /v1/agent/maintenance?enable=true'],
    ({ node: Node, id: ID, check: CheckID }) => [
      'PUT /v1/catalog/register',
      {
        Node,
        Address: '10.6.6.6',
        Service: { ID, Service: 'pay-api' },
        Check: { CheckID, ServiceID: ID },
      },
    ],
    ({ node: Node }) => ['PUT /v1/catalog/deregister', { Node }],
    ({ node: Node, id: ServiceID }) => ['PUT /v1/catalog/deregister', { Node, ServiceID }],
    ({ key }) => [`PUT /v1/kv/${key}?release=${session}`, 'x'],
    ({ key }) => [`PUT /v1/kv/${key}?acquire=${session}`, 'x'],
    ({ key }) => [`DELETE /v1/kv/${key}?recurse`],
    ({ key }) => [`PUT /registry/v1/kv/${key}`, 'x'],
    ({ key }) => ['PUT /v1/txn', [{ KV: { Verb: 'delete-tree', Key: key } }]],
    () => [`PUT /v1/session/destroy/${session}`],
  ]
  return fc.tuple(oneOf(...forms), drawn).map(([form, one]) => form(one))
}

const SESSION = '{session}'
const registration = fc.record({
  way: oneOf(...Object.keys(WAYS_IN).filter((way) => way !== 'lodastack')),
  name,
  alias: fc.oneof(
    name,
    fc.tuple(name, name).map((names) => names.join(', ')),
  ),
  host: oneOf(MACHINE, '10.6.6.6'),
  port: oneOf(80, 81),
})
const step = fc.record({
  principal: oneOf('pay', 'others'),
  from: oneOf(MACHINE, '10.6.6.6'),
  act: fc.oneof(registration, callsWith(SESSION)),
})

test('no calls of another principal change what the clients of hr get for its services and keys', async () => {
  const property = fc.asyncProperty(
    fc.array(step, { minLength: 60, maxLength: 120 }),
    async (steps) => {
      await using node = await startNode(RULES)
      const hr = node.client('hr', MACHINE)
      const session = await fill(hr)
      await node.pass(6_000)
      const before = await viewOf(node, hr, session)
      expect(before).toMatchObject({ 'PUT /v1/agent/check/pass/alive': '200 ', vips: 10 })
      for (const { principal, from, act } of steps) {
        const client = node.client(principal, from)
        if ('way' in act) await WAYS_IN[act.way]?.register(client, act)
        else await client(act[0].replace(SESSION, session), { body: act[1] })
      }
      await node.pass(2_000)
      expect(await viewOf(node, hr, session)).toEqual(before)
    },
  )
  await fc.assert(property, { seed: testSeed(), numRuns: 50, endOnFailure: true })
})

const onNode = { ID: 'b', Name: 'pay-api', Address: '10.0.0.9', Port: 80 }
const REGISTER = 'PUT /v1/agent/service/register'
const STORED = 'PATCH /registry/v1/services/pay-api/instances/b:10.0.0.9'
const [DRAIN, metadata] = [
  { statusOverride: 'out_of_service' },
  { 'rollcall.node-maintenance': '' },
]
const movedAs = (Name: string): (readonly [string, ...Call])[] => [
  ['10.6.6.6', REGISTER, onNode],
  ['10.6.6.6', 'PUT /v1/agent/maintenance?enable=true'],
  [MACHINE, REGISTER, { ...onNode, Name }],
]

test('another principal cannot bring a maintenance onto the node of hr', async () => {
  const ways: Record<string, (readonly [string, ...Call])[]> = {
    moved: movedAs('pay-api'),
    movedAndRenamed: movedAs('pay-web'),
    patched: [
      [MACHINE, REGISTER, onNode],
      [MACHINE, STORED, { ...DRAIN, metadata }],
    ],
    registered: [
      [MACHINE, REGISTER, { ...onNode, Meta: metadata }],
      [MACHINE, STORED, DRAIN],
    ],
  }
  const seen: Record<string, string> = {}
  for (const [way, calls] of Object.entries(ways)) {
    await using node = await startNode(RULES)
    const hr = node.client('hr', MACHINE)
    await hr(REGISTER, { body: { Name: 'hr-agent', Port: 80 } })
    const statuses = []
    for (const [from, line, body] of calls)
      statuses.push((await node.client('pay', from)(line, { body })).status)
    await node.pass(2_000)
    seen[way] = `${statuses.join()} ${(await hr('GET /v1/health/state/critical')).text}`
  }
  expect(seen).toEqual({
    moved: '200,200,200 []',
    movedAndRenamed: '200,200,200 []',
    patched: '200,403 []',
    registered: '400,404 []',
  })
})
