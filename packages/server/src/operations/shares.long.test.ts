import { expect, test, vi } from 'vitest'
import { putRecord } from '../catalog/json-record.ts'
import { ownerKey, sentinelRulesKey } from '../catalog/key-schema.ts'
import {
  expectStopAtShare,
  refusalOf,
  SESSION,
  setUp,
  times,
  type Loop,
} from '../testing/security/shares.ts'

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
