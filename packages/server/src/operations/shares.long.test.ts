import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { putRecord } from '../catalog/json-record.ts'
import { groupSpecKey, ownerKey, sentinelRulesKey } from '../catalog/key-schema.ts'
import { CALLERS } from '../security/index.ts'
import { as, memoryAudit, openWatch } from '../testing/index.ts'
import { TestIssuer } from '../testing/security/issuer.ts'
import {
  expectStopAtShare,
  refusalOf,
  SESSION,
  setUp,
  times,
  type Loop,
} from '../testing/security/shares.ts'

const ADDRESS = { addresses: ['http://h:80'] }

test('sessions and leases count for the principals of a subject, also after a start and a restore', async () => {
  await using issuer = await TestIssuer.start()
  await using t = await setUp({}, issuer)
  for (const who of ['pay', await issuer.sign({ sub: 'ann', groups: ['hr', 'pay'] })]) {
    await t.call(SESSION, {}, who)
    await t.call('POST ~/leases', { ttlMs: 600_000 }, who)
    await t.call('POST /lease/grant?ttl=600&name=pay', undefined, who)
  }
  const expected = { sessions: [2, 80_000], leases: [4, 200_000] }
  expect(await t.shares()).toEqual(expected)
  expect(await t.shares('hr')).toEqual({ sessions: [1, 79_999], leases: [2, 200_000] })
  const metrics = await t.metrics.text()
  expect(metrics).toContain('rollcall_principal_use{principal="pay",limit="sessions"} 2')
  expect(metrics).toContain('rollcall_principal_limit{principal="pay",limit="sessions"} 80000')
  {
    await using restarted = await t.catalog.another()
    const { usage } = restarted.catalog
    expect([usage.ledger('sessions').of('pay'), usage.ledger('leases').of('pay')]).toEqual([2, 4])
  }
  const ended = await t.call('DELETE ~/holders?owner=hr&kind=session', undefined, 'root')
  expect(ended.body).toEqual({ ended: 1, more: false })
  expect(await t.shares()).toEqual({ ...expected, sessions: [1, 80_000] })

  // A backup has no sessions.
  await t.restore()
  expect(await t.shares()).toEqual({ leases: [4, 200_000] })
  await t.call('DELETE ~/holders?owner=hr', undefined, 'root')
  expect(await t.shares()).toEqual({ leases: [2, 200_000] })
})

const LOOPS = {
  instances: {
    limits: { instancesMax: 10 },
    ask: (t, team, at) => t.call(`PUT ~/services/${team}/instances/${at}`, ADDRESS, team),
    passed: 8,
  },
  persistentInstances: {
    limits: { persistentMax: 10 },
    ask: (t, team, at) =>
      t.call('PUT /v1/agent/service/register', { ID: `${team}${at}`, Name: team }, team),
    passed: 8,
  },
  groups: {
    others: () =>
      times(990, (at) =>
        putRecord(groupSpecKey(`x${at}`), { source: { count: 0 }, debounceMs: 0, graceMs: 0 }),
      ),
    ask: (t, team, at) => t.call(`PUT ~/groups/${team}${at}`, { source: { count: 1 } }, team),
    passed: 8,
  },
  coordinationBytes: {
    limits: { memoryBytes: 4 * 3_000 },
    async ask(t, team, at) {
      const { id: lease } = (await t.call('POST ~/leases', { ttlMs: 600_000 }, team)).body
      return t.call(`POST ~/locks/${team}${at}/acquire`, { owner: 'a', lease }, team)
    },
    passed: 5,
  },
  resourceBytes: {
    limits: { memoryBytes: 4 * 3_000 },
    async ask(t, team, at) {
      await t.settled(
        t.catalog.catalog.namespaces.create('', { name: team, kind: 'leaf' }).catch(() => true),
      )
      const properties = { name: `${at}` }
      return t.call(`POST ~/resources/queue?ns=${team}`, { properties }, team)
    },
    passed: 4,
  },
} satisfies Record<string, Loop>

test.for(Object.entries<Loop>(LOOPS))(
  'a loop stops at its share of %s, also after a restore, and others go on',
  ([what, loop]) => expectStopAtShare(what, loop),
)

test('watchers stop at their share of the node, although their own limit is higher', async () => {
  await using t = await setUp({ limits: { watchersMax: 3 } })
  const { port } = await t.listen()
  await using _one = await openWatch(port, 'service=pay', as('pay').headers)
  await using _two = await openWatch(port, 'service=pay', as('pay').headers)
  expect(await t.flood(() => t.call('GET ~/watch?service=pay'))).toMatchObject(
    refusalOf(0, 'watchers', 429),
  )
  expect(await t.shares()).toEqual({ watchers: [2, 2] })
})

test('only a checkpoint that grows needs room, and searches have a share while they run', async () => {
  await using t = await setUp({ limits: { memoryBytes: 4 * 2_000 } })
  const { groups } = t.catalog.catalog
  await using _coordinator = start(t.coordinator)
  await t.call('PUT ~/groups/pay', { source: { count: 1 }, debounceMs: 0, graceMs: 0 })
  const { id: lease } = (await t.call('POST ~/leases', { ttlMs: 600_000 })).body
  await t.call('PUT ~/groups/pay/members/a', { lease })
  const { inc, shards } = await until('the shard is granted', async () => {
    await t.catalog.clock.advance(100)
    return groups.get('pay').assignments.get('a')
  })
  const { rights } = t.accessFile?.current.principals.get('pay') ?? CALLERS.anonymous
  const { catalog } = t.operationsOf({ principal: 'pay', by: 'token', rights, address: undefined })
  const [[shard, { token }] = ['', { token: 0 }]] = shards
  const save = (bytes: number) =>
    catalog.groups.saveCheckpoint({
      group: 'pay',
      member: 'a',
      inc,
      shard,
      token,
      data: new Uint8Array(bytes),
    })

  await t.settled(save(732))
  expect((await t.shares())['coordinationBytes']).toEqual([2_000, 2_000])
  await t.settled(save(732))
  expect(() => save(733)).toThrow('share of "coordinationBytes"')

  const search = () =>
    catalog.search({ ns: 'pay', value: 'a', mode: 'exact', limit: 1 }).catch(() => true)
  const running = times(204, search)
  expect(search).toThrow('share of "searches"')
  await t.settled(Promise.all(running))
  await t.settled(search())
})

test('resources count for the path that their namespace has now, by whole segments', async () => {
  await using t = await setUp()
  const { namespaces, resources } = t.catalog.catalog
  for (const name of ['pay', 'hr', 'payroll'])
    await t.settled(namespaces.create('', { name, kind: 'inner' }))
  await t.settled(namespaces.create('pay', { name: 'a', kind: 'inner' }))
  await t.settled(namespaces.create('pay/a', { name: 'b', kind: 'leaf' }))
  await t.settled(resources.add({ type: 'queue', ns: 'pay/a/b' }, { properties: { name: 'q' } }))
  const used = async () =>
    [await t.shares(), await t.shares('hr')].map((one) => one['resourceBytes']?.[0])
  expect(await used()).toEqual([4 * 512 + 5, 512])

  await t.settled(namespaces.change('pay/a', { parent: 'hr' }))
  expect(await used()).toEqual([512, 4 * 512 + 5])

  await t.settled(namespaces.change('hr/a', { parent: 'payroll' }))
  expect(await used()).toEqual([512, 512])
})

test('a principal ends only its own holders, an operator all, and each end is audited', async () => {
  const auditLog = memoryAudit()
  await using t = await setUp({ auditLog })
  await t.storeSessions(501, 'pay')
  await t.call(SESSION, {}, 'hr')
  const { id } = (await t.call('POST ~/leases', { ttlMs: 600_000 })).body as { id: number }
  const end = async (query: string, who: string) =>
    (await t.call(`DELETE ~/holders?${query}`, undefined, who)).body

  expect(await end('owner=pay', 'hr')).toEqual({ ended: 0, more: false })
  expect(await end('owner=pay&kind=session', 'root')).toEqual({ ended: 500, more: true })
  expect(await end('owner=pay', 'pay')).toEqual({ ended: 2, more: false })

  expect((await t.call('GET ~/holders', undefined, 'root')).body['holders']).toMatchObject([
    { owner: 'hr' },
  ])
  const lines = auditLog.lines.filter(({ operation }) => operation === 'catalog.holders.end')
  expect(lines).toHaveLength(502)
  expect(lines[500]).toMatchObject({ principal: 'pay', name: 'pay', type: 'lease', id: `${id}` })
})

// These tests fill limits of 100,000 records.
vi.setConfig({ testTimeout: 120_000 })

test('a loop of sessions leaves room for the others', async () => {
  await using t = await setUp()
  await t.storeSessions(79_990, 'pay')

  const burst = await Promise.all(times(30, () => t.call(SESSION)))

  expect(burst.filter(({ status }) => status === 200)).toHaveLength(10)
  expect(await t.flood(() => t.call(SESSION))).toMatchObject(refusalOf(0, 'sessions'))
  await t.storeSessions(19_995, 'others')
  expect(await t.flood(() => t.call(SESSION, {}, 'hr'))).toMatchObject(refusalOf(4, 'sessions'))
  expect((await t.call(SESSION, {}, 'free')).status).toBe(200)
  expect((await t.call(SESSION, {}, 'hr')).text).toContain('The limit for sessions is 100000')
})

test('leases of both kinds stop at their share', async () => {
  await using t = await setUp()
  await t.store(
    times(199_998, (id) => ({ kind: 'put', key: ownerKey(id), value: Buffer.from('pay') })),
  )
  const native = () => t.call('POST ~/leases', { ttlMs: 600_000 })
  expect(await t.flood(native)).toMatchObject(refusalOf(2, 'leases'))
  expect((await t.call('POST /lease/grant?ttl=600&name=pay')).status).toBe(413)
})

test("Sentinel's rules stop at their share, and may shrink", async () => {
  await using t = await setUp()
  const { rules } = bigRules(1_000_000)
  await t.store(
    times(132, (at) => putRecord(sentinelRulesKey(`x${at}`, 'flow'), rules)),
    1,
  )
  const put = (at: number, count: number) =>
    t.call(`PUT ~/sentinel/apps/pay${at}/rules/flow`, {
      rules: times(count, (n) => bigRules(200 + n).rules[0]),
    })
  expect(await t.flood((at) => put(at, 150))).toMatchObject({
    status: 413,
    text: expect.stringContaining('sentinelBytes') as string,
  })
  expect((await put(0, 149)).status).toBe(200)
})

const bigRules = (bytes: number) => ({ rules: [{ resource: 'r'.repeat(bytes), count: 1 }] })

const LARGE_LOOPS = {
  shards: {
    ask: (t, team, at) => t.call(`PUT ~/groups/${team}${at}`, { source: { count: 20_000 } }, team),
    passed: 20,
  },
  sentinelApps: {
    others: () => times(19_990, (at) => putRecord(sentinelRulesKey(`x${at}`, 'flow'), [])),
    ask: (t, team, at) => t.call(`PUT ~/sentinel/apps/${team}${at}/rules/flow`, bigRules(1), team),
    passed: 8,
  },
} satisfies Record<string, Loop>

test.for(Object.entries<Loop>(LARGE_LOOPS))(
  'a loop stops at its share of %s, also after a restore, and others go on',
  ([what, loop]) => expectStopAtShare(what, loop),
)

test('a group of instances grows only within the share of shards', async () => {
  await using t = await setUp()
  for (const at of times(20, (one) => one))
    await t.call(`PUT ~/groups/pay${at}`, { source: { count: at === 0 ? 19_998 : 20_000 } })
  await t.call('PUT ~/groups/pay', { source: { service: 'pay' } })
  const { groups } = t.catalog.catalog
  expect(groups.budget.quotaOf(groups.get('pay'), t.ofPrincipals)).toBe(2)
})
