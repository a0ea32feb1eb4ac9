import { start } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { Committer } from '../commits/committer.ts'
import { etcdLease } from '../keyspace.ts'
import { LeaseExpiry } from './lease-expiry.ts'
import { etcdSecondsOf } from './lease-margin.ts'
import { decodeLeaseRecord } from './lease-record.ts'
import { setUpLeaseParts, TTL_MS } from './testing/lease-parts.ts'

const [OVERDUE, RENEWED] = [1, 2]
const UNTOUCHED = { phases: ['live'], isRevoked: false }
const ENDED = { phases: ['live', 'expiring', 'expired'], isRevoked: true }
/** Long enough for a node to claim the role and to check the leases. */
const ROUND_MS = 1_000

/** A node that has loaded two leases, and has not checked them yet. */
async function setUp({ isRoleVacant = true } = {}) {
  const harness = await setUpLeaseParts()
  const { etcd, keyspace, parts, schedule, putRecord, run } = harness
  const world = { isRoleVacant, isOverdue: () => true }
  etcd.timeToLive = (ID) => {
    if (ID === keyspace.expiryLease) return { TTL: world.isRoleVacant ? -1 : 2, grantedTTL: 2 }
    if (etcd.revoked.includes(ID)) return { TTL: -1, grantedTTL: 0 }
    const leftMs = ID === etcdLease(1, OVERDUE) && world.isOverdue() ? -1_000 : TTL_MS
    return { TTL: etcdSecondsOf(leftMs, 'rollcall'), grantedTTL: etcdSecondsOf(TTL_MS, 'rollcall') }
  }
  putRecord(OVERDUE)
  putRecord(RENEWED)
  const running = start(
    new LeaseExpiry({
      ...parts,
      schedule,
      committer: new Committer({ ...parts, metrics: undefined }),
      renew: async () => ({ seconds: 2, term: String(etcd.content.term) }),
    }),
  )
  onTestFinished(async () => running[Symbol.asyncDispose]())
  await run(0)
  const stateOf = (id: number) => ({
    phases: etcd.content.events
      .filter(({ kv }) => kv.key.equals(keyspace.lease(1, id)))
      .map(({ kv }) => decodeLeaseRecord(kv).phase),
    isRevoked: etcd.revoked.includes(etcdLease(1, id)),
  })
  /** Calls `act` once, when a check that is under way reads the record of a lease. */
  const duringCheck = (act: () => void) => {
    etcd.script = ({ method }) => {
      if (method !== 'Txn') return undefined
      etcd.script = () => undefined
      act()
      return undefined
    }
  }
  return { ...harness, world, running, stateOf, duringCheck }
}

test('records both phases of an overdue lease and revokes it, but leaves a renewed lease', async () => {
  const { run, stateOf } = await setUp()

  await run(ROUND_MS)

  expect([stateOf(OVERDUE), stateOf(RENEWED)]).toEqual([ENDED, UNTOUCHED])
})

test('if the node is paused during a check, the client gets as much time to renew', async () => {
  const { clock, run, stateOf, duringCheck } = await setUp()
  duringCheck(() => clock.stall(3_000))

  await run(3_000)
  expect(stateOf(OVERDUE)).toEqual(UNTOUCHED)

  await run(2 * ROUND_MS)
  expect(stateOf(OVERDUE)).toEqual(ENDED)
})

test('if a check is the first to see an election, the client gets a whole ttl to renew', async () => {
  const { etcd, run, stateOf, duringCheck } = await setUp()
  duringCheck(() => void (etcd.content.term += 1))

  await run(TTL_MS)
  expect(stateOf(OVERDUE)).toEqual(UNTOUCHED)

  await run(2 * ROUND_MS)
  expect(stateOf(OVERDUE)).toEqual(ENDED)
})

test.each([{ phases: ['live'] }, { phases: ['live', 'expiring'] }])(
  'a renewal during a check saves a lease with the phases $phases',
  async ({ phases }) => {
    const { world, run, stateOf, duringCheck } = await setUp()
    duringCheck(() => {
      world.isOverdue = () => stateOf(OVERDUE).phases.length < phases.length
    })

    await run(2 * ROUND_MS)

    expect(stateOf(OVERDUE)).toEqual({ phases, isRevoked: false })
  },
)

test('a node checks the leases only after the role has become vacant, and resigns when it stops', async () => {
  const { etcd, keyspace, world, running, run, stateOf } = await setUp({ isRoleVacant: false })
  await run(2 * ROUND_MS)
  expect(stateOf(OVERDUE)).toEqual(UNTOUCHED)

  world.isRoleVacant = true
  await run(ROUND_MS)
  expect(etcd.revoked).toEqual([etcdLease(1, OVERDUE)])

  await running[Symbol.asyncDispose]()
  expect(etcd.revoked).toEqual([etcdLease(1, OVERDUE), keyspace.expiryLease])
})
