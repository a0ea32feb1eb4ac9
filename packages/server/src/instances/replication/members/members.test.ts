import { expect, test } from 'vitest'
import { LOST_MS } from '../../constants.ts'
import { Members } from './members.ts'

const HOME = { node: 'n2', inc: 5 }

/** A node that heard `n2` (incarnation 5, beat 10) at 10 s, and synchronized with it. */
function setUp() {
  const members = new Members(1_000)
  const hear = (nowMs: number, beat: { inc?: number; counter?: number; ageMs?: number } = {}) =>
    members.hear({ node: 'n2', inc: 5, counter: 10, ageMs: 0, ...beat }, nowMs)
  expect(hear(10_000)).toBe(true)
  members.synced('n2', 10_000)
  return { members, hear, standing: (nowMs: number) => members.standing(HOME, nowMs) }
}

test('trusts a node after a sync, and loses it after 5 s of silence', () => {
  const it = setUp()
  expect(it.standing(10_000 + LOST_MS - 1)).toBe('trusted')
  expect(it.members.isAlive('n2', 10_000 + LOST_MS - 1)).toBe(true)
  expect(it.standing(10_000 + LOST_MS)).toBe('lost')
  expect(it.members.isAlive('n2', 10_000 + LOST_MS)).toBe(false)
  expect(it.members.lostAtMs(HOME, 40_000)).toBe(10_000 + LOST_MS)
  expect(it.hear(14_000, { counter: 11 })).toBe(false)
  expect(it.standing(18_999)).toBe('trusted')
})

test('ignores an old beat, whatever its age claims', () => {
  const it = setUp()
  it.hear(16_000, { counter: 10 })
  it.hear(16_000, { counter: 9 })
  it.hear(16_000, { inc: 4, counter: 99 })
  expect(it.members.silentMs('n2', 16_000)).toBe(6_000)
  expect(it.members.incarnationOf('n2')).toBe(5)
})

test('a delayed beat counts from the time at which it was sent', () => {
  const it = setUp()
  it.hear(13_000, { counter: 11, ageMs: 2_000 })
  expect(it.members.silentMs('n2', 13_000)).toBe(2_000)
  // An older beat does not change the time of a newer one.
  it.hear(14_000, { counter: 12, ageMs: 3_900 })
  expect(it.members.silentMs('n2', 14_000)).toBe(3_000)
})

test('doubts a returning node until a sync that began after its return', () => {
  const it = setUp()
  it.hear(30_000, { counter: 30 })
  expect(it.standing(30_000)).toBe('doubted')
  expect(it.members.doubted(30_000)).toEqual(['n2'])
  it.members.synced('n2', 29_999)
  expect(it.standing(31_000)).toBe('doubted')
  it.members.synced('n2', 30_000)
  expect(it.standing(31_000)).toBe('trusted')
  expect(it.members.doubted(31_000)).toEqual([])
  // The end of an earlier sync does not change this.
  it.members.synced('n2', 5_000)
  expect(it.standing(31_000)).toBe('trusted')
})

test('reports only nodes as known whose changes this node has completely', () => {
  const it = setUp()
  const known = (nowMs: number) => it.members.known(['n2', 'n3'], nowMs)
  expect(known(11_000)).toEqual(['n2'])
  expect(known(10_000 + LOST_MS)).toEqual([])
  it.hear(30_000, { counter: 30 })
  expect(known(30_000)).toEqual([])
  it.members.synced('n2', 30_000)
  expect(known(31_000)).toEqual(['n2'])
})

test('a late beat does not bring a lost node back', () => {
  const it = setUp()
  it.hear(30_000, { counter: 12, ageMs: LOST_MS })
  expect(it.standing(30_000)).toBe('lost')
  expect(it.members.doubted(30_000)).toEqual([])
  it.hear(30_500, { counter: 13 })
  expect(it.standing(30_500)).toBe('doubted')
})

test('a new incarnation starts a new count of beats, and its earlier incarnation is lost', () => {
  const it = setUp()
  it.hear(12_000, { inc: 6, counter: 1, ageMs: 100 })
  expect(it.members.silentMs('n2', 12_000)).toBe(100)
  expect(it.standing(12_000)).toBe('lost')
  expect(it.members.standing({ node: 'n2', inc: 6 }, 12_000)).toBe('trusted')
  // Counts from now, since the end of the earlier incarnation is unknown.
  expect(it.members.lostAtMs(HOME, 12_000)).toBe(12_000)
})

test('a new incarnation counts from its own beat, even if an earlier incarnation was heard later', () => {
  const it = setUp()
  it.hear(12_000, { inc: 6, counter: 1, ageMs: 4_000 })
  expect(it.members.silentMs('n2', 12_000)).toBe(4_000)
})

test('ignores a node that restarts with an older incarnation', () => {
  const it = setUp()
  it.hear(12_000, { inc: 4, counter: 1_000 })
  expect(it.members.incarnationOf('n2')).toBe(5)
  expect(it.members.silentMs('n2', 12_000)).toBe(2_000)
})

test('doubts an unknown home for the first 5 s, and then counts it as lost', () => {
  const it = setUp()
  const stranger = { node: 'n7', inc: 1 }
  expect(it.members.standing(stranger, 1_000 + LOST_MS - 1)).toBe('doubted')
  expect(it.members.standing(stranger, 1_000 + LOST_MS)).toBe('lost')
  expect(it.members.isKnown('n7')).toBe(false)
  expect(it.members.silentMs('n7', 9_000)).toBeUndefined()
  expect(it.members.lostAtMs(stranger, 9_000)).toBe(9_000)
})

test('the loss of a node counts from the start of this node at the earliest', () => {
  const members = new Members(60_000)
  members.hear({ node: 'n2', inc: 5, counter: 1, ageMs: 30_000 }, 61_000)
  expect(members.standing(HOME, 61_000)).toBe('lost')
  expect(members.lostAtMs(HOME, 61_000)).toBe(60_000)
})

test('ignores the beats of a node that has left, but not those of its next incarnation', () => {
  const it = setUp()
  it.members.leave('n2', 5)
  expect(it.standing(10_100)).toBe('lost')
  expect(it.members.isKnown('n2')).toBe(true)
  expect(it.hear(10_200, { counter: 11 })).toBe(false)
  expect(it.members.isAlive('n2', 10_200)).toBe(false)
  expect(it.members.beats(10_200)).toEqual([{ node: 'n2', inc: 5, counter: 0, ageMs: 10_000 }])
  expect(it.hear(10_300, { inc: 6, counter: 1 })).toBe(true)
  expect(it.members.standing({ node: 'n2', inc: 6 }, 10_300)).toBe('doubted')
})

test('the end of an earlier incarnation does not affect a later one', () => {
  const it = setUp()
  it.members.leave('n2', 4)
  expect(it.standing(10_100)).toBe('trusted')
  expect(it.members.standing({ node: 'n2', inc: 4 }, 10_100)).toBe('lost')
  it.members.leave('n2', 3)
  it.members.leave('n2', 5)
  it.members.leave('n2', 4)
  expect(it.hear(10_200, { inc: 5, counter: 12 })).toBe(false)
  expect(it.standing(10_200)).toBe('lost')
})

test('a new incarnation of this node knows only which nodes have left', () => {
  const it = setUp()
  it.members.hear({ node: 'n3', inc: 1, counter: 1, ageMs: 0 }, 10_000)
  it.members.leave('n3', 1)
  it.members.startOver(20_000)
  expect(it.members.bootAtMs).toBe(20_000)
  expect(it.standing(20_000)).toBe('doubted')
  expect(it.members.standing({ node: 'n3', inc: 1 }, 20_000)).toBe('lost')
  expect(it.hear(20_100, { counter: 20 })).toBe(true)
})

test.each(['was killed', 'has left'])(
  'hears a node again that %s while its clock was days ahead',
  (how) => {
    const { members } = setUp()
    const [incMax, future] = [100, 101]
    const hear = (nowMs: number, inc: number, ageMs = 0) =>
      members.hear({ node: 'n2', inc, counter: 1, ageMs }, nowMs, incMax)
    hear(11_000, future)
    if (how === 'has left') members.leave('n2', future)
    hear(20_000, 5, 10_000)
    expect(members.isAlive('n2', 20_000)).toBe(false)
    hear(20_000, incMax)
    // Another node still gossips the wrong incarnation.
    hear(21_000, future, 10_000)
    expect([members.isAlive('n2', 21_000), members.incarnationOf('n2')]).toEqual([true, incMax])
  },
)
