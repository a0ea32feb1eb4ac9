import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { LeaseBook, type Due } from './lease-book.ts'
import { expireLeases } from './lease-expiry.ts'

const TTL_MS = 10_000

function setUp() {
  const clock = new FakeClock()
  const book = new LeaseBook(clock)
  const ended: [number, number][] = []
  const state = { canEnd: true }
  const end = async (due: readonly Due[]) => {
    for (const one of due) {
      if (!state.canEnd || !book.isStillDue(one)) book.again(one)
      else {
        book.remove(one.id)
        ended.push([one.id, clock.monotonicMs()])
      }
    }
    return await Promise.resolve(state.canEnd)
  }
  const stop = new AbortController()
  const running = expireLeases({ clock, book, end }, stop.signal)
  onTestFinished(async () => {
    stop.abort()
    await running
  })
  return { clock, book, ended, state }
}

test('ends each lease after its ttl, counted from its last renewal', async () => {
  const { clock, book, ended } = setUp()
  for (const id of [1, 2, 3]) book.add({ id, ttlMs: TTL_MS })
  await clock.advance(6_000)
  book.renew(2)
  await clock.advance(3_999)
  expect(ended).toEqual([])
  await clock.advance(1)
  expect(ended).toEqual([
    [1, TTL_MS],
    [3, TTL_MS],
  ])
  await clock.advance(6_000)
  expect(ended).toHaveLength(3)
  expect(ended[2]).toEqual([2, 16_000])
})

test('a pause of the process shortens no lease', async () => {
  const { clock, book, ended } = setUp()
  for (const id of [1, 2]) book.add({ id, ttlMs: TTL_MS })
  await clock.advance(5_000)
  clock.stall(60_000)
  await clock.advance(4_900)
  expect(ended).toEqual([])
  book.renew(1)
  await clock.advance(1_000)
  expect(ended.map(([id]) => id)).toEqual([2])
})

test('detects a pause right before a deadline', async () => {
  const { clock, book, ended } = setUp()
  book.add({ id: 1, ttlMs: TTL_MS })
  await clock.advance(5_000)
  clock.stall(4_999)
  await clock.advance(200)
  expect(ended).toEqual([])
  book.renew(1)
  await clock.advance(TTL_MS - 1)
  expect(ended).toEqual([])
})

test('repeated pauses delay a lease by their length and one grace', async () => {
  const { clock, book, ended } = setUp()
  book.add({ id: 1, ttlMs: TTL_MS })
  for (let pause = 0; pause < 20; pause += 1) {
    await clock.advance(250)
    clock.stall(1_250)
    await clock.advance(0)
  }
  await clock.advance(2 * TTL_MS)
  // Of each pause, the 250 ms until the next check cannot be told from running time.
  expect(ended).toEqual([[1, TTL_MS + 20 * 1_000 + 500]])
})

test('a lease that is renewed right after a pause does not get its length as well', async () => {
  const { clock, book, ended } = setUp()
  book.add({ id: 1, ttlMs: TTL_MS })
  await clock.advance(5_000)
  clock.stall(60_000)
  book.renew(1)
  await clock.advance(TTL_MS + 500)
  expect(ended).toEqual([[1, 65_000 + TTL_MS + 500]])
})

test('retries later if leases cannot be ended', async () => {
  const { clock, book, ended, state } = setUp()
  book.add({ id: 1, ttlMs: TTL_MS })
  state.canEnd = false
  await clock.advance(TTL_MS + 5_000)
  expect(ended).toEqual([])
  state.canEnd = true
  await clock.advance(300)
  expect(ended).toHaveLength(1)
})

test('ends ten thousand due leases in large groups', async () => {
  const { clock, book, ended } = setUp()
  for (let id = 1; id <= 10_000; id += 1) book.add({ id, ttlMs: TTL_MS })
  await clock.advance(TTL_MS)
  expect(ended).toHaveLength(10_000)
})
