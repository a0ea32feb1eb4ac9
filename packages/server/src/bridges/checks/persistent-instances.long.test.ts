import type { Instance, CheckStatus } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { describe, expect, test } from 'vitest'
import { CALLERS, CallRule } from '../../security/index.ts'
import {
  accessText,
  as,
  memoryAudit,
  setUpApp,
  type Answer,
  type AppSetUp,
} from '../../testing/index.ts'
import { CALL_SETTINGS, scriptedTargets } from '../../testing/instances/persistent-harness.ts'
import { checksOf } from '../../instances/index.ts'
import type { PersistentBody } from '../index.ts'

const PATH = '/services/db/instances/a'
const KEY = { env: 'default', service: 'db', zone: 'z1', id: 'a' }
const DB = { addresses: ['tcp://127.0.0.1:5432'], persistent: true }
const TCP = { target: 'tcp', intervalMs: 1_000 }
const CHECKED = { ...DB, checks: [TCP] }

async function setUp(more: AppSetUp = {}) {
  const targets = scriptedTargets()
  const addressesOf = (name: string) => Promise.resolve([targets.names.get(name) ?? []].flat())
  const persistent = { prober: targets, addressesOf, ...more.persistent }
  const t = await setUpApp({ fronts: ['bilibili', 'article'], ...more, persistent })
  t.cluster.hidesOthers = true
  const running = [start(t.persistent), start(t.plane)]
  const pass = async (ms: number) => {
    for (let left = ms; left > 0; left -= 1_000) {
      await t.clock.advance(Math.min(left, 1_000))
      await t.catalog.clock.advance(0)
    }
  }
  const inTurns = (asked: Promise<Answer>) => {
    let answer: Answer | undefined
    void asked.then((given) => (answer = given))
    const look = () => Promise.all([t.clock.advance(0), t.catalog.clock.advance(100)])
    return until('the answer is there', () => look().then(() => answer), { everyMs: 1 })
  }
  return {
    ...t,
    targets,
    pass,
    backup: async () => (await inTurns(t.api('GET /backup'))).bytes,
    put: (body: object, headers = {}) => t.api(`PUT ${PATH}`, { body, headers }),
    read: async () => (await t.api(`GET ${PATH}`)).body as Partial<Instance>,
    explain: async () => (await t.api('GET /explain?service=db&id=a')).body['sentence'],
    isDefined: () => t.catalog.catalog.definitions.get(KEY) !== undefined,
    async restore(body: Buffer) {
      const headers = { 'content-type': 'application/x-ndjson' }
      const { status } = await inTurns(t.api('POST /restore', { body, headers }))
      await pass(1_000)
      return status
    },
    async [Symbol.asyncDispose]() {
      for (const part of running) await part[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}

describe('a registration', () => {
  test('without checks is visible at once with its status, and outlasts its ttl', async () => {
    await using t = await setUp()
    const answer = await t.put({ ...DB, status: 'out_of_service', ttlMs: 9_000 })
    expect(answer).toMatchObject({ status: 201, body: { persistent: true } })
    await t.pass(30_000)
    expect(await t.read()).toMatchObject({ status: 'out_of_service', revision: 1 })
    expect(await t.explain()).toContain('It is persistent')
  })

  test('with checks is starting until they pass, and down with the reason when they fail', async () => {
    await using t = await setUp()
    const { body } = await t.put(CHECKED)
    expect(body).toMatchObject({ status: 'starting', metadata: { 'rollcall.checks': 'tcp' } })
    await t.pass(100)
    expect(await t.read()).toMatchObject({ status: 'up' })
    const { revision } = t.catalog.catalog.status()
    t.targets.failing.add(5432)
    await t.pass(3_000)
    expect(await t.read()).toMatchObject({ status: 'down', statusReason: 'port 5432 is closed' })
    expect(await t.explain()).toMatch(/port 5432 is closed.*persistent, and node "n1" checks it/)
    t.targets.failing.clear()
    await t.pass(2_000)
    expect(await t.read()).toMatchObject({ status: 'up' })
    expect(t.catalog.catalog.status().revision).toBe(revision)
  })

  test('changes nothing when repeated, and keeps the status unless the target changes', async () => {
    await using t = await setUp()
    await t.put({ ...CHECKED, metadata: { a: '1', b: '2' } })
    await t.pass(100)
    const { revision } = await t.read()
    const again = await t.put({ metadata: { b: '2', a: '1' }, ...CHECKED })
    expect(again).toMatchObject({ status: 200, body: { status: 'up', revision } })
    expect((await t.put({ ...CHECKED, weight: 3 })).body).toMatchObject({ status: 'up', weight: 3 })
    t.targets.failing.add(5433)
    await t.put({ ...CHECKED, addresses: ['tcp://127.0.0.1:5433'] })
    await t.pass(100)
    expect(await t.read()).toMatchObject({ status: 'starting' })
  })

  test.for([
    [{ ...CHECKED, persistent: false }, 'invalid_argument', 'Set "persistent"'],
    [{ ...DB, removeAfterDownMs: 5_000 }, 'invalid_argument', 'Only a check'],
    [{ ...CHECKED, status: 'down' }, 'invalid_argument', 'drain'],
    [{ ...DB, checks: [{ target: 'ping' }] }, 'invalid_argument', 'is not known'],
    [{ ...DB, checks: Array.from({ length: 9 }, () => TCP) }, 'limit_exceeded', 'checks'],
    [{ ...DB, metadata: { a: 'x'.repeat(50_000) } }, 'limit_exceeded', 'metadata bytes'],
    [{ ...CHECKED, addresses: ['tcp://10.9.9.9:1'] }, 'forbidden', '--call-networks'],
    [{ ...DB, checks: [TCP, { target: 'tcp://far.test:1' }] }, 'forbidden', '--call-networks'],
  ] as const)('is refused whole: %#', async ([body, code, says]) => {
    await using t = await setUp()
    t.targets.names.set('far.test', '10.9.9.9')
    const answer = await t.put(body)
    expect(answer.body).toMatchObject({ code })
    expect(answer.body['detail']).toContain(says)
    expect([t.isDefined(), t.shown(KEY)]).toEqual([false, undefined])
  })

  test('is refused through a proxy, beyond the limit, and with separate catalogs', async () => {
    await using t = await setUp({ persistent: { definitionsMax: 1 } })
    expect((await t.put(CHECKED, { via: '1.1 proxy' })).text).toContain('through a proxy')
    const instances = ['a', 'b', 'a'].map((id, weight) => ({ ...DB, service: 'db', id, weight }))
    const plain = { service: 'web', id: 'w', addresses: [] }
    const { body } = await t.api('PUT /instances', { body: { instances: [...instances, plain] } })
    const results = [201, 413, 200, 201].map((status) => ({ status }))
    expect(body).toMatchObject({ refused: 1, results })
    expect(await t.read()).toMatchObject({ persistent: true, weight: 2 })
    t.cluster.hidesOthers = false
    expect((await t.put(DB)).body).toMatchObject({ code: 'catalog_not_shared' })
  })

  test('needs the right to write the service, and is audited when it changes something', async () => {
    const auditLog = memoryAudit()
    const access = accessText({
      db: [{ area: 'services', prefix: 'db', may: 'write' }],
      web: [{ area: 'services', prefix: 'web', may: 'write' }],
    })
    await using t = await setUp({ access, auditLog })
    for (const who of ['web', 'db', 'db']) await t.put(DB, as(who).headers)
    expect(auditLog.lines).toMatchObject([
      { principal: 'web', result: 'forbidden' },
      { principal: 'db', operation: 'persistent.register', name: 'db', id: 'a', result: 'ok' },
    ])
  })

  test('takes over an ordinary instance, whose client can no longer change or cancel it', async () => {
    await using t = await setUp()
    const session = t.clock.wallMs() - 1
    const ordinary = { addresses: ['tcp://10.0.0.9:1'], session }
    await t.put(ordinary)
    await t.put(DB)
    expect((await t.put(ordinary)).body).toMatchObject({ code: 'already_exists' })
    expect((await t.api(`POST ${PATH}/heartbeat`)).status).toBe(204)
    expect((await t.api(`DELETE ${PATH}?session=${session}`)).status).toBe(204)
    expect((await t.api(`DELETE ${PATH}?session=${session + 9_000}`)).status).toBe(400)
    await t.pass(3_000)
    expect(await t.read()).toMatchObject(DB)
  })
})

describe('the end', () => {
  const form = { 'content-type': 'application/x-www-form-urlencoded' }
  test.for([
    [`DELETE /registry/v1${PATH}`, {}],
    ['POST /discovery/cancel', { body: 'zone=z1&env=default&appid=db&hostname=a', headers: form }],
    ['POST /api/cancel', { body: { env: 'default', appid: 'db', hostname: 'a' } }],
  ] as const)('%s has removed the definition when it answers', async ([line, call]) => {
    await using t = await setUp()
    await t.put(CHECKED)
    await t.ask(line, call)
    expect([t.isDefined(), t.shown(KEY)]).toEqual([false, undefined])
    await t.pass(5_000)
    expect([t.targets.called, t.shown(KEY)]).toEqual([[], undefined])
    expect((await t.put(CHECKED)).status).toBe(201)
    await t.pass(5_000)
    expect(await t.read()).toMatchObject({ status: 'up' })
  })

  test('a cancel is refused while the catalog is unavailable, and checks go on', async () => {
    await using t = await setUp()
    await t.put(CHECKED)
    t.catalog.engine.cutOff()
    expect((await t.api(`DELETE ${PATH}`)).status).toBe(503)
    t.targets.failing.add(5432)
    await t.pass(3_000)
    expect(await t.read()).toMatchObject({ status: 'down' })
  })

  test('a cancel that only the instance plane knows removes the definition later', async () => {
    await using t = await setUp()
    await t.put(DB)
    t.catalog.engine.breakWrites('The disk is full.')
    t.plane.cancel(KEY)
    await t.pass(2_000)
    t.catalog.engine.mend()
    expect([t.isDefined(), t.shown(KEY)]).toEqual([true, undefined])
    await t.pass(5_000)
    expect([t.isDefined(), t.shown(KEY)]).toEqual([false, undefined])
  })

  test('removeAfterDownMs removes an instance that stays down', async () => {
    await using t = await setUp()
    await t.put({ ...CHECKED, removeAfterDownMs: 5_000 })
    t.targets.failing.add(5432)
    await t.pass(4_000)
    t.targets.failing.clear()
    await t.pass(2_000)
    t.targets.failing.add(5432)
    await t.pass(5_000)
    expect(await t.read()).toMatchObject({ status: 'down' })
    await t.pass(6_000)
    expect([t.isDefined(), t.shown(KEY)]).toEqual([false, undefined])
  })

  test('a name that later leads elsewhere is not called, and its instance is not removed', async () => {
    await using t = await setUp()
    t.targets.names.set('db.test', '127.0.0.1')
    await t.put({ ...CHECKED, addresses: ['tcp://db.test:5432'], removeAfterDownMs: 1_000 })
    t.targets.names.set('db.test', '10.9.9.9')
    await t.pass(8_000)
    expect((await t.read()).statusReason).toContain('10.9.9.9 is not in --call-networks')
    expect(t.targets.called).toEqual([])
    expect(t.persistent.counts()).toEqual({ defined: 1, kept: 1, refused: 1 })
  })
})

describe('changes of operators, and backups', () => {
  const patch = { statusOverride: 'out_of_service', weight: 7, metadata: { a: null, c: '3' } }
  const defined = { ...CHECKED, metadata: { a: '1', b: '2' } }
  const metadata = { b: '2', c: '3', 'rollcall.checks': 'tcp' }

  test('a patch outlasts changes of the status and registrations that leave its values', async () => {
    await using t = await setUp()
    await t.put(defined)
    t.catalog.engine.breakWrites('The disk is full.')
    await t.api(`PATCH ${PATH}`, { body: patch })
    t.targets.failing.add(5432)
    await t.pass(3_000)
    t.catalog.engine.mend()
    await t.pass(4_000)
    await t.put({ ...defined, version: '2' })
    expect(await t.read()).toEqual(expect.objectContaining({ ...patch, metadata, version: '2' }))
    await t.put({ ...defined, weight: 2 })
    expect(await t.read()).toEqual(expect.objectContaining({ weight: 2, metadata }))
  })

  test('a restore brings the instances of its backup with their patches, and ends others', async () => {
    await using t = await setUp()
    const empty = await t.backup()
    await t.put(defined)
    await t.api(`PATCH ${PATH}`, { body: patch })
    await t.pass(2_000)
    const full = await t.backup()
    await using other = await setUp()
    expect(await other.restore(full)).toBe(200)
    expect(await other.read()).toEqual(expect.objectContaining({ ...patch, metadata }))
    expect(await t.restore(empty)).toBe(200)
    expect(t.shown(KEY)).toBeUndefined()
    await t.restore(full)
    await t.pass(5_000)
    expect(await t.read()).toMatchObject({ weight: 7 })
  })
})

describe('checks with keys', () => {
  const TTL = { key: 'ttl', ttlMs: 1_000 }

  async function keyed(more: AppSetUp = {}) {
    const t = await setUp(more)
    const content = () => t.plane.persistent.recordOf(KEY).content ?? expect.unreachable()
    return {
      ...t,
      content,
      shown: () => checksOf(content().persistence).map(({ status, note }) => `${status} ${note}`),
      define: (body: Partial<PersistentBody>, from = '127.0.0.1') =>
        t.persistent.register({ ref: KEY, body: { ...DB, ...body }, from }),
      report: (status: CheckStatus, note = '', key = 'ttl') =>
        t.persistent.report(KEY, { key, status, note }),
    }
  }

  test('follow reports, which keep a patch and survive a new definition', async () => {
    await using t = await keyed()
    expect(t.report('passing')).toBe('unknown')
    await t.define({ reported: [TTL], checks: [{ ...TCP, key: 'port', firstStatus: 'passing' }] })
    expect([t.content().status, t.shown()]).toEqual(['starting', ['passing ', 'critical ']])
    expect(['port', 'other'].map((key) => t.report('passing', '', key))).toEqual([
      'called',
      'unknown',
    ])
    t.plane.set(KEY, { weight: 7 })
    expect(t.report('critical', 'no disk')).toBe('changed')
    expect(await t.explain()).toContain('it reports that its check "ttl" fails (no disk)')
    expect([t.report('warning', 'slow'), t.report('warning', 'slow')]).toEqual(['changed', 'same'])
    await t.pass(1_000)
    await t.define({ reported: [TTL], version: '2' })
    await t.pass(8_000)
    expect(await t.read()).toMatchObject({ status: 'up', weight: 7, version: '2' })
    expect(t.shown()).toEqual(['warning slow'])
    await t.pass(3_000)
    expect(t.shown()).toEqual([expect.stringMatching(/^critical TTL expired/)])
  })

  test('lead to a removal, whose time begins again with a registration', async () => {
    await using t = await keyed()
    const body = { reported: [TTL], removeAfterDownMs: 10_000 }
    await t.define(body)
    await t.pass(17_000)
    await t.define(body)
    await t.pass(8_000)
    expect(await t.read()).toMatchObject({ status: 'down' })
    await t.pass(5_000)
    expect(t.isDefined()).toBe(false)
  })

  test('are in backups with the fact `foreign`, and show no secret to readers', async () => {
    await using t = await keyed()
    const http = { headers: [['Authorization', 'secret'] as [string, string]], body: 'secret' }
    const checks = [{ key: 'web', target: 'http:/health?secret', intervalMs: 1, http }]
    await t.define({ foreign: 'front {}', checks, reported: [{ key: 'for ever' }] })
    const backup = await t.backup()
    await t.api(`DELETE ${PATH}`)
    expect(await t.restore(backup)).toBe(200)
    expect(t.persistent.bodyOf(KEY)?.checks).toEqual([{ ...checks[0], intervalMs: 1_000 }])
    expect(t.content().foreign).toBe('front {}')
    expect(JSON.stringify(t.content())).not.toContain('secret')
    for (const field of [{ foreign: 'front {}' }, { reported: [TTL] }, { checks }]) {
      expect((await t.put({ ...DB, ...field })).status).toBe(400)
    }
  })

  test('are refused if they could harm a request, a message or another machine', async () => {
    const rule = new CallRule({ ...CALL_SETTINGS, networks: ['10.1.0.0/16'] })
    await using t = await keyed({ persistent: { rule: () => rule } })
    const web = (http: object) => ({ checks: [{ key: 'web', target: 'http://10.1.0.2/', http }] })
    const rows: [Partial<PersistentBody>, string][] = [
      [web({ headers: [['A', 'b\r\nC: d']] }), 'checks/0/http/headers/0/1'],
      [web({ headers: [['A\n', 'b']] }), 'checks/0/http/headers/0/0'],
      [web({ method: 'GET /other' }), 'checks/0/http/method'],
      [web({ method: 'DELETE' }), 'did not come from 10.1.0.2'],
      [web({ body: 'a' }), 'did not come from 10.1.0.2'],
      [{ reported: [TTL, TTL] }, 'its own id'],
      [{ reported: [TTL], checks: [TCP] }, 'its own id'],
      [
        { reported: ['a', 'b', 'c'].map((key) => ({ key })), foreign: 'x'.repeat(6_144) },
        'and checks',
      ],
    ]
    for (const [body, says] of rows) await expect(t.define(body, '10.1.0.1')).rejects.toThrow(says)
    expect(t.isDefined()).toBe(false)
    await t.define(web({ method: 'HEAD' }), '10.1.0.1')
    await t.define(web({ method: 'POST' }), '10.1.0.2')
    expect(t.isDefined()).toBe(true)
  })
})

test('a given health replaces the checks, but only for an enabled instance of that protocol', async () => {
  const auditLog = memoryAudit()
  await using t = await setUp({ auditLog })
  const { persistent } = t.operationsOf(CALLERS.anyone)
  const request = { ref: KEY, status: 'down', registeredWith: 'native', from: '127.0.0.1' } as const
  expect(await persistent.setHealth(request)).toBe('unknown')
  await t.put({ ...DB, status: 'out_of_service' })
  expect(await persistent.setHealth(request)).toBe('drained')
  await t.put(CHECKED)
  expect(await persistent.setHealth({ ...request, registeredWith: 'nacos' })).toBe('unknown')

  await persistent.setHealth(request)
  await persistent.setHealth(request)
  await t.pass(3_000)

  expect([(await t.read()).status, t.persistent.bodyOf(KEY)?.checks]).toEqual(['down', undefined])
  expect(auditLog.lines.map(({ operation }) => operation)).toEqual(
    Array.from({ length: 3 }, () => 'persistent.register'),
  )
})
