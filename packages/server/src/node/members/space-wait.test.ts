import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { SpaceWait } from './space-wait.ts'

function setUp(hasMajority: boolean) {
  const world = { hasMajority, isFull: true }
  const clock = new FakeClock()
  const wait = new SpaceWait({ member: { lacksSpace: () => world.isFull }, memory: world, clock })
  return { world, clock, wait }
}

test('a member waits for space as long as the others have a majority', async () => {
  const { world, clock, wait } = setUp(true)
  await clock.advance(3_600_000)
  expect(wait.shouldWait()).toBe(true)
  world.isFull = false
  expect(wait.shouldWait()).toBe(false)
})

test('a member that the majority needs starts on a full disk, but not during an election', async () => {
  const { world, clock, wait } = setUp(true)
  wait.shouldWait()
  world.hasMajority = false
  await clock.advance(9_999)
  expect(wait.shouldWait()).toBe(true)
  await clock.advance(1)
  expect(wait.shouldWait()).toBe(false)
})

test('a member does not wait if its node has never reached a majority', () => {
  expect(setUp(false).wait.shouldWait()).toBe(false)
})
