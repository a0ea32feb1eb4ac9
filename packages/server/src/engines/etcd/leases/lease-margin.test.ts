import { expect, test } from 'vitest'
import { TTL_MAX_MS } from '../../../catalog/engine/lease-terms.ts'
import { etcdSecondsOf, leaseTimeOf, ttlMsOf } from './lease-margin.ts'

const header = { cluster_id: '1', member_id: '7', revision: '1', raft_term: '2' }
const answer = (granted: number, left: number) => ({
  header,
  ID: '1',
  keys: [],
  grantedTTL: String(granted),
  TTL: String(left),
})

test.each([
  [2_000, 'rollcall'],
  [2_000, 'etcd'],
  [TTL_MAX_MS, 'rollcall'],
  [TTL_MAX_MS, 'etcd'],
] as const)('the answers of etcd show a ttl of %i ms, and that %s ends it', (ttlMs, expirer) => {
  const granted = etcdSecondsOf(ttlMs, expirer)

  expect(ttlMsOf(granted)).toBe(ttlMs)
  expect(leaseTimeOf(answer(granted, granted - 2))).toEqual({
    expirer,
    ttlMs,
    remainingMs: ttlMs - 2_000,
    member: '7',
    revision: 1,
  })
})

test('etcd keeps a lease for ten days after its ttl has passed', () => {
  const granted = etcdSecondsOf(7_000, 'rollcall')

  expect(leaseTimeOf(answer(granted, granted - 864_007))?.remainingMs).toBe(-864_000_000)
})

test('a lease that etcd does not know has no time', () => {
  expect(leaseTimeOf(answer(0, -1))).toBeUndefined()
})
