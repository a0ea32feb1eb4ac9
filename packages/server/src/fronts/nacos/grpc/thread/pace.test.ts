import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Pace, ROUND_UNITS } from './pace.ts'

function setUp() {
  const done: string[] = []
  const rounds = { ended: 0 }
  const pace = new Pace(new FakeClock(), () => (rounds.ended += 1))
  const work = (name: string, units: number) => () => {
    done.push(name)
    pace.count(units)
  }
  return { pace, done, rounds, work }
}

test('has room until two rounds are unconfirmed', () => {
  const { pace, rounds } = setUp()
  pace.count(2 * ROUND_UNITS - 1)
  expect([pace.hasRoom, rounds.ended]).toEqual([true, 1])
  pace.count(1)
  expect([pace.hasRoom, rounds.ended]).toEqual([false, 2])
  pace.roundDone()
  expect(pace.hasRoom).toBe(true)
})

test('serves one round of queued calls for each confirmation, in their order', () => {
  const { pace, done, work } = setUp()
  pace.count(2 * ROUND_UNITS)
  for (const name of ['a', 'b', 'c']) pace.queueCall(work(name, ROUND_UNITS / 2), 0)
  pace.queuePusher(work('push', 1))
  pace.roundDone()
  expect([done, pace.waiting]).toEqual([['a', 'b'], 1])
  pace.roundDone()
  expect(done).toEqual(['a', 'b', 'c', 'push'])
})

test.for([1, 4])('neither calls nor pushes starve if each takes %i rounds', (size) => {
  const { pace, done, work } = setUp()
  pace.count(2 * ROUND_UNITS)
  for (let n = 0; n < 10; n += 1) {
    pace.queueCall(work('call', size * ROUND_UNITS), 0)
    pace.queuePusher(work('push', size * ROUND_UNITS))
  }
  for (let n = 0; n < 5 * size; n += 1) pace.roundDone()
  expect(done).toEqual(['call', 'call', 'call', 'push', 'call'])
})
