import { FakeClock } from '@rollcall/runtime/testing'
import type { PortState } from '@rollcall/runtime/try-port'
import { expect, test } from 'vitest'
import { HEALTHY_EVERY_MS, LinkWatch, type Greeting } from './link-watch.ts'

function setUp(given: { greeting?: Greeting; port?: PortState; takesMs?: number } = {}) {
  const clock = new FakeClock()
  const world = {
    greeting: true as Greeting,
    port: 'open' as PortState,
    takesMs: 0,
    greeted: 0,
    tried: 0,
    ...given,
  }
  const greet = async () => {
    world.greeted += 1
    if (world.takesMs > 0) await clock.sleep(world.takesMs, new AbortController().signal)
    return world.greeting
  }
  const watch = new LinkWatch({
    targets: () => [{ node: 'n2', port: 'http', address: 'n2:7070', greet }],
    tryPort: () => {
      world.tried += 1
      return Promise.resolve(world.port)
    },
    clock,
  })
  return { clock, world, watch, link: () => watch.of('n2', 'http') }
}

test.for([
  [true, 'open', { outcome: 'reached' }, 0],
  ['another secret', 'open', { outcome: 'rejected', reason: 'another secret' }, 0],
  [false, 'open', { outcome: 'no_answer' }, 1],
  [false, 'refused', { outcome: 'refused' }, 1],
] as const)('the greeting %j at a port that is %s', async ([greeting, port, result, tried]) => {
  const { watch, world, link } = setUp({ greeting, port })
  expect(link()).toBeUndefined()
  await watch.refresh()
  expect([link(), world.tried]).toEqual([{ address: 'n2:7070', forMs: 0, ...result }, tried])
  expect(watch.of('n2', 'raft')).toBeUndefined()
})

test('tries the bare port while a slow greeting is under way, and believes the greeting', async () => {
  const { watch, world, clock, link } = setUp({ takesMs: 1_500, port: 'timed_out' })
  const refreshed = watch.refresh()
  await clock.advance(0)
  await clock.advance(500)
  expect(world.tried).toBe(1)
  await clock.advance(1_000)
  await refreshed
  expect(link()?.outcome).toBe('reached')
})

test('a failure lasts across its kinds, and ends with a success', async () => {
  const { watch, world, clock, link } = setUp({ greeting: false, port: 'refused' })
  await watch.refresh()
  clock.advanceNow(5_000)
  world.port = 'timed_out'
  await watch.refreshIfDue()
  expect(link()).toMatchObject({ outcome: 'timed_out', forMs: 5_000 })
  clock.advanceNow(5_000)
  world.greeting = true
  await watch.refreshIfDue()
  expect(link()).toMatchObject({ outcome: 'reached', forMs: 0 })
})

test('tries a healthy port rarely, and at most once a second for any number of readers', async () => {
  const { watch, world, clock } = setUp()
  await Promise.all([watch.refresh(), watch.refresh()])
  clock.advanceNow(999)
  await watch.refresh()
  expect(world.greeted).toBe(1)
  clock.advanceNow(1)
  await watch.refresh()
  clock.advanceNow(HEALTHY_EVERY_MS - 1)
  await watch.refreshIfDue()
  expect(world.greeted).toBe(2)
  clock.advanceNow(1)
  await watch.refreshIfDue()
  expect(world.greeted).toBe(3)
})
