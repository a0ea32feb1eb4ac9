import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, describe } from 'vitest'
import { JoinWatch, obstacleOf } from './join-watch.ts'

function setUp(given: Partial<Record<'own' | 'others' | 'leader' | 'expected', boolean>>) {
  const world = { own: false, others: false, leader: false, expected: false, ...given }
  const clock = new FakeClock()
  const watch = new JoinWatch({
    readsOwn: async () => world.own,
    readsOthers: async () => world.others,
    isLeaderReported: () => world.leader,
    isExpected: async () => world.expected,
    clock,
    log: silentLog,
  })
  const running = start(watch)
  onTestFinished(async () => running[Symbol.asyncDispose]())
  /** Returns the states within this time. */
  const during = async (ms: number, change: typeof given = {}) => {
    Object.assign(world, change)
    const states = new Set<string>()
    for (let at = 0; at < ms; at += 250) {
      await clock.advance(250)
      states.add(watch.state)
    }
    return [...states]
  }
  return { watch, during }
}

test('a member stays absent while the others work, also during their elections', async () => {
  const { during } = setUp({})
  expect(await during(5_000)).toEqual(['absent'])
  expect(await during(60_000, { others: true })).toEqual(['absent'])
  expect(await during(5_000, { others: false })).toEqual(['absent'])
  expect(await during(1_000, { own: true })).toContain('joined')
})

test('a leader that others report counts, although the tunnel does not work', async () => {
  expect(await setUp({ leader: true }).during(60_000)).toEqual(['absent'])
})

test('a node that starts without a majority says so after ten seconds', async () => {
  const { during } = setUp({})
  expect(await during(9_000)).toEqual(['absent'])
  await during(2_000)
  expect(await during(60_000)).toEqual(['no_majority'])
  await during(1_000, { others: true })
  expect(await during(1_000)).toEqual(['absent'])
})

test('a member that loses the majority is never absent, so its node stays in traffic', async () => {
  const { during } = setUp({ own: true, others: true, leader: true })
  expect(await during(500)).toEqual(['joined'])
  expect(await during(60_000, { own: false, others: false })).toEqual(['joined', 'no_majority'])
})

test('a starting node stays absent without a majority while the others expect it', async () => {
  const { watch, during } = setUp({ expected: true })
  expect(await during(60_000)).toEqual(['absent'])
  expect(await during(11_000, { expected: false })).toContain('no_majority')
  expect(await during(60_000, { expected: true })).toEqual(['no_majority'])
  expect(watch.hasJoined).toBe(false)
})

test('a node that has been joined returns to traffic without a majority, whatever the others expect', async () => {
  const { watch, during } = setUp({ own: true, others: true, expected: true })
  await during(500)
  expect(await during(2_000, { own: false })).toContain('absent')
  expect(await during(11_000, { others: false })).toEqual(['absent', 'no_majority'])
  expect(watch.hasJoined).toBe(true)
})

describe.each([{ problem: undefined }, undefined])('with the member %j', (own) => {
  const voters = ['a', 'b', 'c']
  const facts = { own, tunnelProblem: undefined, hasCluster: true, voters, isLasting: true }

  test('names the ports, and what to confirm, before it mentions a recovery', () => {
    expect(obstacleOf({ ...facts, running: ['a'] })).toMatch(
      /rollcall doctor.*raft ports open\. Only if you have confirmed .*members recover/,
    )
  })

  test('advises a recovery when most voters are gone', () => {
    expect(obstacleOf({ ...facts, running: ['a', 'x'] })).toContain('members recover')
    expect(obstacleOf({ ...facts, voters: ['a', 'b'], running: ['a'] })).toContain('recover')
  })

  test.each([
    { running: ['a', 'b'] },
    { running: ['a'], voters: ['a'] },
    { running: ['a'], isLasting: false },
  ])('advises none for %j', (more) => {
    expect(obstacleOf({ ...facts, ...more })).not.toContain('recover')
  })
})
