import { expect, test } from 'vitest'
import { DueLeases } from './due-leases.ts'
import { ExpiryGrace } from './expiry-grace.ts'

const NOW_MS = 100_000
const NO_GRACE = { protects: () => false }
const long = { ttlMs: 60_000, checkAtMs: 0 }
const secondLong = { ttlMs: 60_000, checkAtMs: 1 }
const short = { ttlMs: 2_000, checkAtMs: NOW_MS }
const overdue = { ttlMs: 2_000, checkAtMs: NOW_MS - 1 }
const renewed = { ttlMs: 2_000, checkAtMs: NOW_MS + 1 }
type Lease = typeof long

function orderOf(leases: readonly Lease[], grace: Pick<ExpiryGrace, 'protects'> = NO_GRACE) {
  const due = new DueLeases<Lease>()
  return Array.from({ length: due.list(leases, grace, NOW_MS) }, () => due.take())
}

test('the longest wait and the shortest ttl take turns', () => {
  const order = orderOf([secondLong, short, long, renewed, overdue])

  expect(order).toEqual([long, overdue, secondLong, short])
})

test('a short lease does not wait for 100,000 long ones after a takeover', () => {
  const backlog = Array.from({ length: 100_000 }, () => ({ ...long }))

  expect(orderOf([...backlog, short]).indexOf(short)).toBe(1)
})

test('no lease starves while short leases become due faster than they are checked', () => {
  const lock = { ttlMs: 15_000, checkAtMs: 15_000 }
  const leases = [...Array.from({ length: 1_800 }, () => ({ ttlMs: 5_000, checkAtMs: 0 })), lock]
  const due = new DueLeases<Lease>()

  for (let nowMs = 0; nowMs < 25_000; nowMs += 1_000) {
    due.list(leases, NO_GRACE, nowMs)
    for (const lease of Array.from({ length: 200 }, () => due.take() ?? expect.fail())) {
      lease.checkAtMs = nowMs + lease.ttlMs
      due.finish(lease, 'checked')
    }
  }

  expect(lock.checkAtMs).toBeGreaterThan(15_000)
  expect(due.lagMs).toBeGreaterThan(3_000)
})

test('a lease is not due within its ttl after an election', () => {
  const grace = new ExpiryGrace(NOW_MS)
  grace.noteTerm(1, 0)
  grace.noteTerm(2, NOW_MS - 5_000)

  expect(orderOf([long, short], grace)).toEqual([short])
})

test('the lag counts from the first listing until a check succeeds', () => {
  const due = new DueLeases<Lease>()
  const listAt = (ms: number) => [due.list([long], NO_GRACE, NOW_MS + ms), due.lagMs]
  expect(listAt(0)).toEqual([1, 0])

  due.take()
  expect(listAt(400)).toEqual([0, 400])
  due.finish(long, 'failed')
  expect(listAt(800)).toEqual([1, 800])
  due.take()
  due.finish(long, 'checked')
  expect(listAt(1_200)).toEqual([1, 0])
})

test('neither a grace period nor the time without the role is a lag', () => {
  const due = new DueLeases<Lease>()
  due.list([long], NO_GRACE, 0)
  due.list([long], { protects: () => true }, 400)
  due.list([long], NO_GRACE, 9_000)
  due.list([long], NO_GRACE, 9_400)
  expect(due.lagMs).toBe(400)

  due.clear()
  expect([due.lagMs, due.take()]).toEqual([0, undefined])
  due.list([long], NO_GRACE, 20_000)
  expect(due.lagMs).toBe(0)
})
