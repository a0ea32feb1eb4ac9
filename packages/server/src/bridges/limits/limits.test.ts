import { AREAS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { CALLERS, type Caller, type PrincipalLimits } from '../../security/index.ts'
import {
  accessText,
  ChangingAccess,
  NODE_LIMITS,
  withLimits,
} from '../../testing/security/access.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { thrownBy } from '../../testing/thrown.ts'
import type { UseName } from './account.ts'
import { Limits } from './limits.ts'

const OF_NODE = { ...NODE_LIMITS, instancesMax: 20, watchersMax: 10 }

/** Each principal may write the names that start with its own. */
function fileWith(limits: Record<string, PrincipalLimits>): string {
  const rulesOf = (prefix: string) =>
    AREAS.slice(0, 5).map((area) => ({ area, prefix, may: 'write' as const }))
  const rules = { pay: rulesOf('pay'), shop: rulesOf('shop'), free: rulesOf('free') }
  return withLimits(accessText(rules), limits)
}

function callerWith(...principals: [string, ...string[]]): Caller {
  return { ...CALLERS.root, principal: principals[0], principals }
}

async function setUp(given: Record<string, PrincipalLimits>) {
  const harness = await setUpCatalog()
  const { catalog, clock } = harness
  const { plane, registerMany } = setUpPlane()
  const access = new ChangingAccess(fileWith(given))
  const limits = new Limits({ instances: plane, catalog, access, clock, ofNode: OF_NODE })
  const account = (name = 'pay') => limits.accountsOf(callerWith(name))?.[0] ?? expect.unreachable()
  return {
    ...harness,
    limits,
    access,
    account,
    reload: (next: Record<string, PrincipalLimits>) => access.write(fileWith(next)),
    register: (service: string, count: number) => registerMany(count, 'i', { service }),
    /** The details of the refusal, if `pay` has no room. */
    excess: (what: UseName, growth: number) =>
      thrownBy(() => limits.checkRoom(account(), what, growth))?.details,
  }
}

test('a caller has the accounts of those of its principals that have limits', async () => {
  await using t = await setUp({ pay: { instances: 1 }, shop: { watchers: 2 } })
  const accountsOf = (caller: Caller) => t.limits.accountsOf(caller)?.map((one) => one.principal)
  expect(accountsOf(callerWith('free', 'pay', 'shop'))).toEqual(['pay', 'shop'])
  expect(accountsOf(callerWith('free'))).toBeUndefined()
  expect(t.limits.of(callerWith('free', 'pay', 'shop')).use()).toEqual([
    { principal: 'pay', limit: 'instances', max: 1, used: 0 },
    { principal: 'shop', limit: 'watchers', max: 2, used: 0 },
  ])
  expect(t.limits.of(callerWith('free')).shares()).toEqual([])
})

test('a call fits up to the limit, with the growth of the calls under way', async () => {
  await using t = await setUp({ pay: { instances: 5 } })
  t.register('pay', 2)
  t.register('shop', 3)
  t.account().reserved.instances = 1
  expect(t.excess('instances', 2)).toBeUndefined()
  const excess = { principal: 'pay', what: 'instances', limit: 5, actual: 6 }
  expect(t.excess('instances', 3)).toEqual(excess)
})

test('a principal beyond its limit may still make calls that add nothing', async () => {
  await using t = await setUp({ pay: { instances: 1 } })
  t.register('pay', 3)
  expect([t.excess('instances', 0), t.excess('instances', -1)]).toEqual([undefined, undefined])
})

test('the bytes of keys have a limit only if the file sets one', async () => {
  await using t = await setUp({ pay: { instances: 1 } })
  await t.catalog.kv.put('pay', new Uint8Array(7))
  expect(t.excess('keyBytes', 2 ** 40)).toBeUndefined()
  t.reload({ pay: { keyBytes: 12 } })
  expect(t.excess('keyBytes', 2)).toBeUndefined()
  expect(t.excess('keyBytes', 3)).toMatchObject({ limit: 12, actual: 13 })
})

test.each([
  [{ watchers: 1 }, { limit: 8, isShare: true }],
  [{ instances: 9 }, { limit: 8, isShare: true }],
  [{ instances: 8 }, { limit: 8 }],
])('with %j, and half of the node used by others, the bound is %j', async (limits, bound) => {
  await using t = await setUp({ pay: limits })
  t.register('free', 10)
  t.register('pay', 3)
  expect(t.excess('instances', 5)).toBeUndefined()
  const excess = { principal: 'pay', what: 'instances', actual: 9, ...bound }
  expect(t.excess('instances', 6)).toEqual(excess)
})

test('on a full node, only the limit in the file refuses, and the rest is left to the node', async () => {
  await using t = await setUp({ pay: { instances: 5 } })
  t.register('free', 19)
  expect(t.excess('instances', 1)).toMatchObject({ limit: 0, isShare: true })
  t.register('shop', 1)
  expect(t.excess('instances', 1)).toBeUndefined()
  expect(t.excess('instances', 6)).toMatchObject({ limit: 5 })
})

test('lists the shares that a principal uses or was refused, unless its limit is lower', async () => {
  await using t = await setUp({ pay: { watchers: 1 } })
  const own = t.limits.of(callerWith('pay'))
  own.watch(1)
  expect(own.shares()).toEqual([])
  t.register('pay', 2)
  t.account().reserved.searches = 3
  t.excess('groups', 801)
  expect(own.shares()).toEqual([
    { principal: 'pay', limit: 'instances', max: 16, used: 2 },
    { principal: 'pay', limit: 'groups', max: 800, used: 0 },
    { principal: 'pay', limit: 'searches', max: 204, used: 3 },
  ])
})

test('a client with too many searches should retry after a second', async () => {
  await using t = await setUp({ pay: { watchers: 1 } })
  t.account().reserved.searches = 203
  expect(t.excess('searches', 1)).toBeUndefined()
  expect(t.excess('searches', 2)).toMatchObject({ limit: 204, retryAfterMs: 1_000 })
})

test('sessions and leases count for the principal that has created them', async () => {
  await using t = await setUp({ pay: { watchers: 1 } })
  t.catalog.usage.ledger('sessions').add('pay', 2)
  t.catalog.usage.ledger('leases').add('pay', 3)
  t.catalog.usage.ledger('leases').add('shop', 5)
  expect(t.limits.sharesOf('pay')).toEqual([
    { principal: 'pay', limit: 'sessions', max: 80_000, used: 2 },
    { principal: 'pay', limit: 'leases', max: 200_000, used: 3 },
  ])
})

test('a watch counts for each principal of its caller until it ends', async () => {
  await using t = await setUp({ pay: { watchers: 3 }, shop: { watchers: 9 } })
  const both = t.limits.of(callerWith('pay', 'shop'))
  const ends = [both.watch(2), both.watch(1)]
  expect(thrownBy(() => both.watch(1))).toMatchObject({
    code: 'too_many_watchers',
    details: { principal: 'pay', limit: 3, retryAfterMs: 5_000 },
  })
  const used = () => both.use().map((one) => one.used)
  expect(used()).toEqual([3, 3])
  ends[0]?.()
  expect(used()).toEqual([1, 1])
  ends[1]?.()
  expect(used()).toEqual([0, 0])
})

test('the watches of other callers shrink the share of a principal', async () => {
  await using t = await setUp({ pay: { instances: 1 } })
  const end = t.limits.of(callerWith('free')).watch(5)
  expect(t.excess('watchers', 9)).toMatchObject({ limit: 4, isShare: true })
  end()
  expect(t.excess('watchers', 9)).toMatchObject({ limit: 8 })
})

test('a limit that a reload sets counts the watches that are open already', async () => {
  await using t = await setUp({})
  const own = t.limits.of(callerWith('pay'))
  own.watch(2)
  t.reload({ pay: { watchers: 2 } })
  expect(() => own.watch(1)).toThrow('"watchers: 2"')
})

test('a reload changes the rate, keeps what a principal has used, and can end its limits', async () => {
  await using t = await setUp({ pay: { writesPerSecond: 2 } })
  const mayWrite = () => !thrownBy(() => t.account().checkRate(t.limits.nowMs()))
  t.account().noteWrites(2, t.limits.nowMs())
  t.reload({ pay: { writesPerSecond: 2, watchers: 1 } })
  expect(mayWrite()).toBe(false)
  t.reload({ pay: { writesPerSecond: 3 } })
  expect(mayWrite()).toBe(true)
  await t.clock.advance(1_000)
  const use = { principal: 'pay', limit: 'writesPerSecond', max: 3, used: 2 }
  expect(t.limits.useOf('pay')).toEqual([use])
  t.reload({})
  expect([...t.limits.accounts]).toEqual([])
})

test('the answer to a refusal waits only after many refusals of a principal', async () => {
  await using t = await setUp({ pay: { instances: 0 }, shop: { instances: 0 } })
  await t.limits.of(callerWith('pay')).delayRefusal()
  for (let count = 0; count < 110; count += 1) t.excess('instances', 1)
  await t.limits.of(callerWith('free')).delayRefusal()
  let isAnswered = false
  const both = t.limits.of(callerWith('pay', 'shop'))
  void both.delayRefusal().then(() => (isAnswered = true))
  await t.clock.advance(109)
  expect(isAnswered).toBe(false)
  await t.clock.advance(1)
  expect(isAnswered).toBe(true)
})

test.each([
  [{ pay: 380_000 }, 'pay-jobs', Infinity],
  [{ pay: 380_001 }, 'pay-jobs', 19_999],
  [{ pay: 300_000, free: 100_000 }, 'pay-jobs', 20_000],
  [{ pay: 300_000, free: 100_000 }, 'shop-jobs', 80_000],
  [{ pay: 300_000, free: 100_000 }, 'free-jobs', Infinity],
])('with the shards %j, the group %s may gain %d', async (shards, group, left) => {
  await using t = await setUp({})
  for (const [name, count] of Object.entries(shards))
    t.catalog.usage.ledger('shards').add(name, count)
  t.reload({ pay: { watchers: 1 }, shop: { watchers: 1 } })
  expect(t.limits.shardsLeft(group)).toBe(left)
})

test('absent checkpoints must leave a fifth of the coordination bytes of each writer', async () => {
  await using t = await setUp({})
  const fourFifths = Math.floor(Math.floor(OF_NODE.memoryBytes / 4) * 0.8)
  t.catalog.usage.ledger('coordinationBytes').add('pay-locks', fourFifths + 7)
  t.reload({ pay: { watchers: 1 }, shop: { watchers: 1 } })
  const spare = ['pay', 'shop', 'free'].map((name) => t.limits.spareCoordinationBytes(name))
  expect(spare).toEqual([-7, fourFifths, Infinity])
})

test('the share of a principal that may only read a group does not limit it', async () => {
  await using t = await setUp({})
  t.catalog.usage.ledger('shards').add('free', 450_000)
  const text = accessText({ pay: [{ area: 'coordination', prefix: '', may: 'read' }] })
  t.access.write(withLimits(text, { pay: { watchers: 1 } }))
  expect(t.limits.shardsLeft('free')).toBe(Infinity)
})

test('reports the bytes of keys only when the catalog is loaded, and counts them then', async () => {
  await using t = await setUp({})
  await t.catalog.kv.put('pay', new Uint8Array(7))
  t.engine.cutOff()
  await using late = await t.another('n2')
  const access = new ChangingAccess(fileWith({ pay: { instances: 5, keyBytes: 50 } }))
  const parts = { instances: setUpPlane().plane, catalog: late.catalog, clock: t.clock }
  const limits = new Limits({ ...parts, access, ofNode: OF_NODE })
  const used = () => limits.useOf('pay').map((one) => one.used)
  expect(used()).toEqual([0, undefined])
  t.engine.mend()
  await t.clock.advance(10_000)
  expect(used()).toEqual([0, 10])
})

test('the catalog reports its changes only while some principal has limits', async () => {
  await using t = await setUp({ pay: { watchers: 1 } })
  expect(t.catalog.usage.ledger('groups').hasCensus).toBe(true)
  t.reload({})
  expect(t.catalog.usage.ledger('groups').hasCensus).toBe(false)
})

test('a node without an access file limits no caller', async () => {
  await using t = await setUp({})
  const parts = { instances: setUpPlane().plane, catalog: t.catalog, clock: t.clock }
  const limits = new Limits({ ...parts, access: undefined, ofNode: OF_NODE })
  expect(limits.accountsOf(CALLERS.anyone)).toBeUndefined()
})
