import { expect, test } from 'vitest'
import { FakeClock } from '@rollcall/runtime/testing'
import { FOLLOW_MS } from '../constants.ts'
import { HybridClock } from './hybrid-clock.ts'
import {
  compareStamps,
  lifetimeOf,
  processStartOf,
  stampAt,
  wallMsOf,
  type Stamp,
} from './stamp.ts'

function setUp() {
  const clock = new FakeClock()
  return { clock, stamps: new HybridClock('n1', clock) }
}

/** Later, but by less than a millisecond. */
function isJustAfter({ at }: Stamp, than: number): boolean {
  return at > than && at < than + 100
}

const by = (node: string, inc = 1) => ({ node, inc })

test('stamps of one node only grow, also within one millisecond and when wall time goes back', () => {
  const { clock, stamps } = setUp()
  const made: Stamp[] = []
  for (let round = 0; round < 5_000; round += 1) {
    made.push(stamps.next())
    if (round % 500 === 0) clock.bendWall(round % 1_000 === 0 ? -10_000 : 700)
  }
  for (const [at, stamp] of made.entries()) {
    const before = made[at - 1]
    if (before) expect(compareStamps(before, stamp)).toBeLessThan(0)
  }
})

test('a stamp is never behind the wall clock', () => {
  const { clock, stamps } = setUp()
  clock.bendWall(5_000)
  expect(wallMsOf(stamps.next())).toBe(clock.wallMs())
})

test('a stamp is later than all given ones, and one far ahead does not advance the clock', () => {
  const { clock, stamps } = setUp()
  const far = { at: stampAt(clock.wallMs() + 600_000), by: by('n2') }
  const near = { at: stampAt(clock.wallMs() + 10), by: by('n2') }
  expect(isJustAfter(stamps.next(near, undefined, far), far.at)).toBe(true)
  expect(stamps.next().at).toBeLessThan(far.at)
})

test('the clock follows other stamps up to a minute ahead, but not further', () => {
  const { clock, stamps } = setUp()
  const limit = stampAt(clock.wallMs() + FOLLOW_MS)
  stamps.observe(limit + 1)
  expect(stamps.next().at).toBeLessThan(limit)
  stamps.observe(limit)
  const followed = stamps.next()
  expect(isJustAfter(followed, limit)).toBe(true)
  stamps.observe(stampAt(clock.wallMs() - 50))
  stamps.observe(limit)
  // The next number of its stride.
  expect(stamps.next().at).toBe(followed.at + 61)
})

test('two nodes create different successors of the same stamp, both far ahead and near', () => {
  const clock = new FakeClock()
  for (const aheadMs of [FOLLOW_MS / 2, 2 * FOLLOW_MS]) {
    const previous = { at: stampAt(clock.wallMs() + aheadMs), by: by('far') }
    const numbers = Array.from({ length: 9 }, (_, at) => {
      const stamps = new HybridClock(`node-${at}`, clock)
      stamps.observe(previous.at)
      return stamps.next(previous).at
    })
    expect(new Set(numbers).size).toBe(numbers.length)
  }
})

test('a new incarnation has a new origin with a later number, which new stamps use', () => {
  const { stamps } = setUp()
  const before = stamps.origin
  expect(stamps.origin).toBe(before)
  const after = stamps.reincarnate()
  expect(after).not.toBe(before)
  expect(after.inc).toBeGreaterThan(before.inc)
  expect(stamps.next().by).toBe(after)
})

test('orders equal numbers by node, then by incarnation; the same write is equal', () => {
  const at = 7
  expect(compareStamps({ at, by: by('a', 9) }, { at, by: by('b', 1) })).toBeLessThan(0)
  expect(compareStamps({ at, by: by('b', 1) }, { at, by: by('b', 2) })).toBeLessThan(0)
  expect(compareStamps({ at, by: by('b', 2) }, { at, by: by('b', 2) })).toBe(0)
  expect(compareStamps({ at: 8, by: by('a') }, { at, by: by('z') })).toBeGreaterThan(0)
})

test('converts a session to a lifetime and back, and the next session is newer', () => {
  const session = 1_700_000_000_123
  const lifetime = lifetimeOf(session)
  expect(processStartOf(lifetime)).toBe(session)
  const inside = { at: lifetime.at + 2_047, by: by('z', 9) }
  expect(processStartOf(inside)).toBe(session)
  expect(compareStamps(lifetimeOf(session + 1), inside)).toBeGreaterThan(0)
  expect(Number.isSafeInteger(lifetimeOf(4_000_000_000_000).at)).toBe(true)
})

test('two nodes that follow the same clock create different numbers', () => {
  const wallMs = 1_700_000_000_000
  const numbers = ['B', 'C'].flatMap((node) => {
    const stamps = new HybridClock(node, { wallMs: () => wallMs })
    stamps.observe(stampAt(wallMs + 20_000))
    return Array.from({ length: 100 }, () => stamps.next().at)
  })
  expect(new Set(numbers).size).toBe(200)
})
