import type { AccessRule } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { describe, expect, test } from 'vitest'
import { gathered } from '../testing/catalog/backup-files.ts'
import { accessText, as, setUpApp, type AppHarness, type AppSetUp } from '../testing/index.ts'

type Rule = Omit<AccessRule, 'policy'>

const rule = (area: Rule['area'], prefix: string, may: Rule['may']): Rule => ({ area, prefix, may })
const TEAM = [rule('keys', 'pay/', 'write'), rule('coordination', 'pay-', 'write')]
const RULES = {
  pay: TEAM,
  twin: TEAM,
  locker: [rule('coordination', 'pay-', 'write')],
  viewer: [rule('keys', '', 'read')],
  auditor: [rule('operator', '', 'read')],
  admin: [rule('operator', '', 'write')],
  prober: [
    ...TEAM,
    { ...rule('services', 'web', 'read'), env: 'default' },
    { ...rule('services', 'app', 'read'), env: 'infra.sentinel' },
    rule('namespaces', 'bank', 'read'),
    rule('namespaces', 'bank/vault', 'none'),
  ],
}
const VALUE = new Uint8Array()

async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp({
    fronts: ['raftd'],
    access: accessText(RULES),
    token: 'root',
    ...options,
  })
  t.cluster.hidesOthers = true
  const call = (who: string, line: string, body?: unknown) => t.api(line, { body, ...as(who) })
  const status = async (...args: Parameters<typeof call>) => (await call(...args)).status
  return Object.assign(t, {
    call,
    status,
    grant: async (who: string) =>
      (await call(who, 'POST /leases', { ttlMs: 60_000 })).body['id'] as number,
    /** The statuses of a read, a keep-alive and a revoke. */
    uses: async (who: string, lease: number) => [
      await status(who, `GET /leases/${lease}`),
      await status(who, `POST /leases/${lease}/keepalive`),
      await status(who, `DELETE /leases/${lease}`),
    ],
  })
}

async function stored(t: AppHarness, prefix: string): Promise<string[]> {
  const { entries } = await t.catalog.engine.range({ prefix, limit: 10 })
  return entries.map(({ key }) => key)
}

describe('a lease', () => {
  test('exists only for its owner and for operators', async () => {
    await using t = await setUp()
    const lease = await t.grant('pay')
    expect(await t.status('pay', `PUT /kv/pay/a?lease=${lease}`)).toBe(200)
    expect(await t.uses('twin', lease)).toEqual([404, 404, 404])
    expect(await t.uses('viewer', lease)).toEqual([404, 403, 403])
    expect(await t.uses('auditor', lease)).toEqual([200, 403, 403])
    const listed = async (who: string) =>
      (await t.call(who, 'GET /leases')).text.includes(`${lease}`)
    expect(await Promise.all(['pay', 'twin', 'auditor'].map(listed))).toEqual([true, false, true])
    expect(await t.uses('pay', lease)).toEqual([200, 200, 204])
    expect(await t.uses('admin', await t.grant('pay'))).toEqual([200, 403, 204])
    expect(await t.uses('root', await t.grant('pay'))).toEqual([200, 200, 204])
    expect(await stored(t, 'o/')).toEqual([])
    expect(await t.uses('pay', await t.grant('root'))).toEqual([404, 404, 404])
  })

  test('needs a right to write keys or coordination, and shows only readable keys', async () => {
    await using t = await setUp()
    expect(await t.status('viewer', 'POST /leases', { ttlMs: 5_000 })).toBe(403)
    const lease = await t.grant('locker')
    await t.call('root', `PUT /kv/secret?lease=${lease}`)
    expect((await t.call('locker', `GET /leases/${lease}`)).body['keys']).toEqual([])
    t.accessFile?.write(accessText({ ...RULES, locker: RULES.viewer }))
    expect(await t.uses('locker', lease)).toEqual([200, 403, 403])
  })

  test('without an owner serves each principal that may write all that it holds', async () => {
    await using t = await setUp()
    const { leases, elections } = t.catalog.catalog
    const { id: lease } = await leases.grant({ ttlMs: 60_000 })
    expect(await t.status('viewer', `GET /leases/${lease}`)).toBe(404)
    const { body } = await t.call('pay', 'POST /locks/pay-a/acquire', { owner: 'o', lease })
    expect(await t.status('locker', `POST /leases/${lease}/keepalive`)).toBe(200)
    await t.call('pay', `PUT /kv/pay/a?lease=${lease}`)
    expect(await t.uses('locker', lease)).toEqual([404, 404, 404])
    await t.call('pay', 'POST /locks/pay-a/release', { owner: 'o', token: body['token'] })
    const place = { name: 'node/pay-a', candidate: 'c' }
    const { token } = await elections.campaign({ ...place, lease, value: VALUE })
    expect(await t.uses('twin', lease)).toEqual([404, 404, 404])
    await elections.resign({ ...place, token })
    expect(await t.uses('twin', lease)).toEqual([200, 200, 204])
  })

  test('is not taken for ownerless or empty by a node whose view is behind', async () => {
    await using t = await setUp()
    const { engine, catalog } = t.catalog
    const { id: ownerless } = await catalog.leases.grant({ ttlMs: 60_000 })
    engine.pauseWatches()
    const granting = catalog.leases.grant({ ttlMs: 60_000, owner: 'pay' })
    const put = { kind: 'put', key: 'k/shop', value: VALUE, lease: ownerless } as const
    await engine.commit({ compares: [], then: [put] })
    await t.catalog.clock.advance(0)
    await t.catalog.clock.advance(1_000)
    const { id, isBehind } = await granting
    expect(isBehind).toBe(true)
    const operations = (principal: string) => {
      const rights = t.accessFile?.current.principals.get(principal)?.rights ?? expect.unreachable()
      return t.operationsOf({ principal, rights, by: 'token', address: undefined }).catalog
    }
    const answers = Promise.allSettled([
      operations('twin').kv.put('pay/a', VALUE, { lease: id }),
      operations('twin').leases.revoke(id),
      operations('twin').leases.revoke(ownerless),
      operations('twin').leases.keepAlive([id]),
      operations('pay').leases.keepAlive([id]),
    ])
    await t.catalog.clock.advance(10)
    engine.resumeWatches()
    await t.catalog.clock.advance(100)
    const gone = { reason: { code: 'lease_not_found' } }
    const [missing, renewed] = [{ value: { missing: [id] } }, { value: { renewed: [{ id }] } }]
    expect(await answers).toMatchObject([gone, gone, gone, missing, renewed])
  })

  test('keeps its owner in a backup', async () => {
    await using t = await setUp()
    const lease = await t.grant('pay')
    const { backups } = t.catalog.catalog
    await using file = await backups.open()
    expect((await gathered(file.chunks)).toString()).toContain(
      `{"k":"o/${lease}","v":"${btoa('pay')}","lease":${lease}}`,
    )
  })

  test('of raftd is read by its name, and changed by its owner', async () => {
    await using t = await setUp()
    const ask = (who: string, line: string) => t.ask(line, as(who))
    expect((await ask('pay', 'POST /lease/grant?ttl=60&name=shop/a')).status).toBe(403)
    const { text: id } = await ask('pay', 'POST /lease/grant?ttl=60&name=pay/a')
    const set = async (who: string) =>
      (await ask(who, `POST /lease/keepalive/${id}?key=k&data=7`)).status
    expect([await set('twin'), await set('viewer'), await set('pay')]).toEqual([404, 403, 200])
    expect((await ask('viewer', 'GET /lease/kv/k?prefix=p')).text).toBe('[7]')
    expect((await ask('viewer', `GET /lease/timetolive/${id}`)).status).toBe(200)
    expect((await ask('twin', `POST /lease/revoke/${id}`)).status).toBe(404)
    expect((await ask('admin', `POST /lease/revoke/${id}`)).status).toBe(200)
    t.accessFile?.write(accessText({ web: [rule('services', '', 'write')] }))
    const refused = await ask('web', 'GET /lease/list')
    expect([refused.status, refused.text]).toEqual([403, expect.stringContaining('may not read')])
  })
})

describe('an idempotency key', () => {
  const key = 'k'.repeat(64)
  const grant = (t: AppHarness, who: string, ttlMs = 5_000) =>
    t.api('POST /leases', {
      body: { ttlMs },
      headers: { ...as(who).headers, 'idempotency-key': key },
    })

  test('belongs to its principal', async () => {
    await using t = await setUp()
    const first = await Promise.all(['root', 'pay', 'twin'].map((who) => grant(t, who)))
    expect(new Set(first.map(({ body }) => body['id'])).size).toBe(3)
    expect((await grant(t, 'locker', 6_000)).status).toBe(201)
    expect((await grant(t, 'pay')).text).toBe(first[1]?.text)
    expect((await grant(t, 'pay', 6_000)).status).toBe(409)
    expect(await stored(t, 'q/n1/')).toEqual([`q/n1/${key}`])
  })

  test.each([{}, { token: 'root' }])(
    'and a lease name no principal on a node with %j',
    async (options) => {
      await using t = await setUpApp(options)
      expect((await grant(t, 'root')).status).toBe(201)
      expect([await stored(t, 'q/'), await stored(t, 'o/')]).toEqual([[`q/n1/${key}`], []])
    },
  )
})

describe('a group', () => {
  test.each([
    [{ service: 'web' }, { service: 'web', env: 'prod' }],
    [{ machines: 'bank/db' }, { machines: 'bank' }],
    [{ sentinel: 'app' }, { sentinel: '*' }],
  ])('may have the readable source %j, but not %j', async (readable, hidden) => {
    await using t = await setUp()
    expect(await t.status('prober', 'PUT /groups/pay-g', { source: hidden })).toBe(403)
    expect(await t.status('root', 'GET /groups/pay-g')).toBe(404)
    expect(await t.status('prober', 'PUT /groups/pay-g', { source: readable })).toBe(201)
  })

  test('shows its shards only to principals that may read their source', async () => {
    await using t = await setUp()
    t.register({ id: 'secret' })
    await t.call('prober', 'PUT /groups/pay-g', { source: { service: 'web' }, debounceMs: 0 })
    await using _ = start(t.coordinator)
    const lease = await t.grant('prober')
    const { body } = await t.call('prober', 'PUT /groups/pay-g/members/m', { lease })
    await t.catalog.clock.advance(1_500)
    const assignment = `GET /groups/pay-g/members/m/assignment?inc=${String(body['inc'])}`
    expect((await t.call('prober', assignment)).text).toContain('secret')
    for (const [line, sent] of [
      [assignment],
      ['GET /groups/pay-g'],
      ['GET /groups/pay-g/shards'],
      ['GET /groups/pay-g/shards/secret/checkpoint'],
      ['PUT /groups/pay-g/members/other', { lease: await t.grant('pay') }],
      ['PUT /groups/pay-g', { source: { count: 1 } }],
    ] as const) {
      const { status, body } = await t.call('pay', line, sent)
      expect([line, status, body['details']]).toMatchObject([line, 403, { name: 'web' }])
    }
    expect((await t.call('pay', 'GET /groups')).body['groups']).toEqual([])
    expect((await t.call('prober', 'GET /groups')).body['groups']).toHaveLength(1)
    expect((await t.call('prober', 'GET /leases')).body['leases']).toMatchObject([{ id: lease }])
    expect(await stored(t, 'o/')).toHaveLength(3)
  })
})
