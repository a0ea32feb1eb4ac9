import { expect, test } from 'vitest'
import { WAITER_BYTES } from './waiter-memory.ts'
import { ConnectionWatchers, Waiters } from './waiters.ts'

const SIZE = { weight: 1, bytes: WAITER_BYTES.plain }
const NO_MEMORY = expect.objectContaining({
  code: 'too_many_watchers',
  message: expect.stringContaining('no memory'),
  details: { reason: 'memory' },
})

/** Has memory for ten waiters, and a reserve for two more. */
function setUp() {
  const upTo = (count: number) => ({
    add() {},
    makeRoom: (bytes: number) => waiters.memory.heldBytes + bytes <= count * WAITER_BYTES.plain,
  })
  const waiters: Waiters = new Waiters(1_000, { usual: upTo(10), reserve: upTo(12) })
  const principal = { watchers: 0 }
  const watch = (count: number) => {
    principal.watchers += count
    return () => void (principal.watchers -= count)
  }
  const watchingFrom = (address: string) => ({ caller: { address }, ownLimits: { watch } })
  const ended: unknown[] = []
  const enter = (address: string, count = 1) =>
    Array.from({ length: count }, (_, n) =>
      waiters.enter(
        watchingFrom(address),
        ({ code }) => ended.push(`${address}${n} ${code}`),
        SIZE,
      ),
    )
  return { waiters, principal, watchingFrom, ended, enter }
}

test('a waiter without memory is refused, and takes nothing from its principal', () => {
  const { waiters, principal, enter } = setUp()
  const leaves = enter('a', 10)
  expect(() => enter('a')).toThrow(NO_MEMORY)
  expect([waiters.count, principal.watchers]).toEqual([10, 10])
  for (const leave of leaves) leave()
  expect(waiters.memory.heldBytes).toBe(0)
})

test('other addresses may use the reserve only while one address has most of the memory', () => {
  const crowded = setUp()
  crowded.enter('a', 9)
  crowded.enter('b', 3)
  expect(() => crowded.enter('c')).toThrow(NO_MEMORY)

  const even = setUp()
  even.enter('a', 5)
  even.enter('b', 5)
  expect(() => even.enter('c')).toThrow(NO_MEMORY)
})

test('a release ends the newest waiters of the address that has the most, each once', () => {
  const { waiters, ended, enter } = setUp()
  const leaves = [...enter('a', 2), ...enter('b', 4), ...enter('c', 3)]
  waiters.memory.release(2 * WAITER_BYTES.plain)
  expect(ended).toEqual(['b3 too_many_watchers', 'b2 too_many_watchers'])
  waiters.memory.release(1)
  expect(ended.slice(2)).toEqual(['c2 too_many_watchers'])
  for (const leave of leaves) leave()
  waiters.memory.release(1)
  expect([waiters.memory.heldBytes, ended.length]).toEqual([0, 3])
})

test('the subscriptions of a connection need memory, and a release closes the connection', () => {
  const { waiters, watchingFrom } = setUp()
  let cutOffs = 0
  const subscriber = { address: 'a', cutOff: () => void (cutOffs += 1) }
  const watchers = new ConnectionWatchers(waiters, 'keys', subscriber)
  watchers.growTo(20, watchingFrom('a'))
  expect(() => watchers.growTo(100, watchingFrom('a'))).toThrow(NO_MEMORY)
  expect([waiters.count, waiters.memory.heldBytes]).toEqual([2, 20 * WAITER_BYTES.subscription])
  watchers.shrinkTo(5)
  expect(waiters.memory.heldBytes).toBe(5 * WAITER_BYTES.subscription)
  waiters.memory.release(1)
  watchers.shrinkTo(4)
  expect([cutOffs, waiters.memory.heldBytes]).toEqual([1, 0])
})

test('a waiter can leave a node that has no memory', () => {
  let hasRoom = true
  const share = { add() {}, makeRoom: () => hasRoom }
  const waiters = new Waiters(10, { usual: share, reserve: share })
  const leave = waiters.enter(setUp().watchingFrom('a'), () => {}, SIZE)
  hasRoom = false
  leave()
  expect([waiters.count, waiters.memory.heldBytes]).toEqual([0, 0])
})
