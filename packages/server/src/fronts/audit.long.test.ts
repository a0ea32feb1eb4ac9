import { expect, test } from 'vitest'
import { CALLERS } from '../security/index.ts'
import { accessText, as, memoryAudit, setUpApp } from '../testing/index.ts'
import { setUpConsulAgent } from '../testing/protocols/consul-agent-harness.ts'
import { recordingLog } from '../testing/observers/recording-log.ts'

const ACCESS = accessText({
  pay: [
    { area: 'services', prefix: 'pay', may: 'write' },
    { area: 'keys', prefix: 'pay/', may: 'write' },
  ],
})
const INSTANCE = '/services/pay/instances/a'
const FACTS = { addresses: ['http://10.0.0.1:80'], metadata: { password: 'hunter2' } }
const VALUE = Buffer.from('hunter2')

async function setUp() {
  const auditLog = memoryAudit()
  const t = await setUpApp({
    fronts: ['consul', 'sentinel'],
    token: 'root-token',
    access: ACCESS,
    auditLog,
  })
  /** Returns the lines since its last call, without time, node and address. */
  const taken = () =>
    auditLog.lines
      .splice(0)
      .map((line) => Object.values(line).slice(2).join(' ').replace(' 127.0.0.1', ''))
  const refusals = async () =>
    Number(/^rollcall_access_refusals_total (\d+)/m.exec(await t.metrics.text())?.[1])
  return { ...t, lines: auditLog.lines, taken, refusals }
}

test('logs the changes of an instance, and no heartbeats or values', async () => {
  await using t = await setUp()
  await t.api(`PUT ${INSTANCE}`, { ...as('pay'), body: FACTS })
  await t.api(`PUT ${INSTANCE}`, { ...as('pay'), body: FACTS })
  expect((await t.api(`POST ${INSTANCE}/heartbeat`, as('pay'))).status).toBe(204)
  await t.api(`PATCH ${INSTANCE}`, { ...as('root-token'), body: { statusOverride: 'down' } })
  const explained = () => t.api('GET /explain?service=pay&id=a', as('pay'))
  expect((await explained()).text).toContain('principal \\"root\\" has overridden')
  await t.api(`DELETE ${INSTANCE}`, as('pay'))
  expect((await explained()).text).toContain('(by principal \\"pay\\")')
  await t.api(`DELETE ${INSTANCE}`, as('pay'))
  expect(t.lines[0]).toMatchObject({ address: '127.0.0.1' })
  expect(t.taken()).toEqual([
    'pay token instances.register pay default a ok',
    'root token instances.setAnywhere pay default a down ok',
    'pay token instances.cancelAnywhere pay default a ok',
    'pay token instances.cancelAnywhere pay default a instance_not_found',
  ])
})

test('logs each write of the branch that ran, and each resource of a batch', async () => {
  await using t = await setUp()
  const { catalog } = t.operationsOf(CALLERS.root)
  await catalog.txn({
    compares: [{ key: 'a', exists: true }],
    then: [{ put: { key: 'never', value: VALUE } }],
    otherwise: [
      { put: { key: 'a', value: VALUE } },
      { get: { key: 'b' } },
      { deletePrefix: { prefix: 'c/' } },
    ],
  })
  await catalog.namespaces.create('', { name: 'db', kind: 'leaf' })
  const add = (id: string) => ({ add: { ns: 'db', id, properties: { name: id } } })
  await catalog.resources.batch('queue', [add('q1'), add('q2')])
  await catalog.resources.merge({ type: 'queue', id: 'q2' }, { password: 'hunter2' })
  const { id } = await catalog.leases.grant({ ttlMs: 10_000, name: 'job' })
  await catalog.leases.keepAlive([id])
  const keyed = await catalog.keyedLeases.grant({ ttlMs: 10_000, name: 'web' })
  for (const value of [VALUE, VALUE])
    await catalog.keyedLeases.keepAlive(keyed.id, { key: 'w1', value })
  await using _backup = await catalog.backups.open()
  expect(t.taken()).toEqual([
    'root token catalog.txn a put ok',
    'root token catalog.txn c/ deletePrefix ok',
    'root token catalog.namespaces.create db ok',
    'root token catalog.resources.batch db queue q1 add ok',
    'root token catalog.resources.batch db queue q2 add ok',
    'root token catalog.resources.merge db queue q2 ok',
    `root token catalog.leases.grant job ${id} ok`,
    `root token catalog.keyedLeases.grant web ${keyed.id} ok`,
    `root token catalog.keyedLeases.keepAlive w1 ${keyed.id} ok`,
    'root token catalog.backups.open ok',
  ])
})

test('logs and counts each refusal once, also from the fast path', async () => {
  await using t = await setUp()
  const { url } = await t.listen()
  const send = async (line: string, headers: Record<string, string>) => {
    const [method = '', path] = line.split(' ')
    return (await fetch(`${url}/registry/v1${path}`, { method, headers })).status
  }
  const { headers } = as('pay')
  expect(await send('POST /services/shop/instances/a/heartbeat', headers)).toBe(403)
  expect(await send('DELETE /kv/shop/a', headers)).toBe(403)
  expect(await send('GET /audit', headers)).toBe(403)
  expect(await send('GET /services/pay?env=hunter2', as('hunter2').headers)).toBe(401)
  expect(await send('DELETE /kv/pay/a', { ...headers, origin: 'https://other.test' })).toBe(403)
  expect(t.lines.map(({ address }) => address)).toEqual(Array(5).fill('127.0.0.1'))
  expect(t.taken()).toEqual([
    expect.stringMatching(/^pay token instances.renew\w* shop default services:write forbidden$/),
    'pay token catalog.kv.delete shop/a keys:write forbidden',
    'pay token audit.recent operator:read forbidden',
    'anonymous token GET /registry/v1/services/:service /registry/v1/services/pay unauthenticated',
    'pay token DELETE /registry/v1/kv/* /registry/v1/kv/pay/a https://other.test forbidden',
  ])
  expect(await t.refusals()).toBe(5)
})

test('a node without an audit log counts refusals, and says how to get one', async () => {
  await using t = await setUpApp({ token: 'secret' })
  await t.api('GET /services')
  expect(await t.metrics.text()).toContain('\nrollcall_access_refusals_total 1\n')
  const { status, text } = await t.api('GET /audit', as('secret'))
  expect([status, text]).toEqual([412, expect.stringContaining('--audit-log')])
})

test("logs Consul's calls as what they are, with the instance that they mean", async () => {
  const auditLog = memoryAudit()
  const all = [{ area: 'services', prefix: '', may: 'write' } as const]
  const access = accessText({
    hr: all,
    ops: all,
    pay: [{ area: 'services', prefix: 'pay', may: 'write' }],
  })
  await using t = await setUpConsulAgent({ access, auditLog })
  const [hr, ops, pay] = ['hr', 'ops', 'pay'].map((name) => t.from('10.0.0.5', as(name).headers))
  await hr?.register({
    ID: 'x',
    Name: 'hr',
    Check: { CheckID: 'ttl', TTL: '1m', Status: 'passing' },
  })
  for (const note of ['', 'one', 'two']) await hr?.put(`agent/check/pass/ttl?note=${note}`)
  await pay?.put('agent/check/fail/ttl')
  await pay?.put('agent/service/maintenance/x?enable=true')
  await pay?.deregister('x')
  await ops?.put('agent/check/register', { Name: 'other', ServiceID: 'x', TTL: '1m' })
  await ops?.put('agent/check/deregister/other')
  await ops?.put('agent/check/fail/ttl?note=repair')
  const fields = ['principal', 'operation', 'name', 'id', 'type', 'action', 'result'] as const
  expect(
    auditLog.lines.map((line) => fields.flatMap((name) => line[name] ?? []).join(' ')),
  ).toEqual([
    'hr persistent.register hr x:10.0.0.5 ok',
    'pay persistent.report hr x:10.0.0.5 forbidden',
    'pay instances.set hr x:10.0.0.5 forbidden',
    'pay instances.cancelAnywhere hr x:10.0.0.5 forbidden',
    'ops persistent.register hr x:10.0.0.5 ok',
    'ops persistent.register hr x:10.0.0.5 ok',
    'ops persistent.report hr x:10.0.0.5 ttl critical ok',
  ])
  const { body } = await t.api('GET /explain?service=hr&id=x:10.0.0.5', as('hr'))
  expect(body['sentence']).toContain('principal "ops" reports that its check "ttl" fails (repair)')
  expect(body['sentence']).toContain('by principal "hr" from 10.0.0.5 with the protocol "consul"')
  const check = { id: 'ttl', kind: 'reported', status: 'critical', note: 'repair', ttlMs: 60_000 }
  expect(body['instance']).toMatchObject({
    checkStates: [{ ...check, reportedBy: 'ops', since: t.clock.wallMs() }],
  })
})

test('logs a machine of Sentinel when it appears, and none of its heartbeats', async () => {
  await using t = await setUp()
  for (let beats = 0; beats < 3; beats += 1) {
    await t.ask('GET /registry/machine?app=shop&ip=10.0.0.1&port=8719', as('root-token'))
  }
  expect(t.taken()).toEqual(['root token sentinel.beat shop infra.sentinel 10.0.0.1:8719 ok'])
})

test.each([
  '/v1/acl/info/hunter2',
  '//v1/acl/destroy/hunter2',
  '/v1/ACL/token/hunter2',
  '/v1/kv/a;token=hunter2',
])('no log has the token in %s', async (path) => {
  const [auditLog, { log, lines }] = [memoryAudit(), recordingLog()]
  await using t = await setUpApp({ fronts: 'all', access: ACCESS, auditLog, log })
  await t.ask(`GET ${path}`)
  if (!path.includes('/kv/')) await t.ask(`GET ${path}`, as('pay'))
  expect(auditLog.lines).toMatchObject([{ result: 'unauthenticated' }])
  expect(JSON.stringify([auditLog.lines, lines])).not.toContain('hunter2')
})

test('a deregistration that ends a maintenance logs that before the cancel', async () => {
  const auditLog = memoryAudit()
  await using t = await setUpConsulAgent({ access: ACCESS, auditLog })
  const pay = t.from('10.0.0.5', as('pay').headers)
  await pay.register({ ID: 'x', Name: 'pay' })
  await pay.put('agent/service/maintenance/x?enable=true')
  auditLog.lines.length = 0

  await pay.deregister('x')

  const line = { principal: 'pay', name: 'pay', id: 'x:10.0.0.5', result: 'ok' }
  expect(auditLog.lines).toMatchObject([
    { ...line, operation: 'instances.set', action: 'lift' },
    { ...line, operation: 'instances.cancelAnywhere' },
  ])
})
