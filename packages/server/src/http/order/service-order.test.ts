import { setImmediate as nextTurn } from 'node:timers/promises'
import { inLine, SLICE_MS } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { ServiceOrder } from './service-order.ts'

/** Work takes the time of a fake clock, while the turns are those of the real event loop. */
function setUp() {
  const clock = new FakeClock()
  const order = new ServiceOrder(clock)
  const done: string[] = []
  const work = (name: string, ms: number) => () => {
    done.push(name)
    clock.stall(ms)
  }
  /** Runs turns, in each of which `poll` stands for the events of the sockets. */
  const turns = async (count: number, poll = () => {}) => {
    for (let turn = 0; turn < count; turn += 1) {
      poll()
      clock.advanceNow(0)
      await nextTurn()
    }
  }
  const count = (name: string) => done.filter((one) => one === name).length
  const accept = () => {
    order.accepted()
    work('accept', 1)()
  }
  const queueMany = (name: string, times: number) => {
    for (let n = 0; n < times; n += 1) order.queue(work(name, 1), 'ordinary')
  }
  return { clock, order, done, work, turns, count, accept, queueMany }
}

test('a turn serves requests as they are read for one slice, and the next turn again', async () => {
  const { clock, order, turns } = setUp()
  expect(order.hasTime()).toBe(true)
  clock.stall(SLICE_MS - 1)
  expect(order.hasTime()).toBe(true)
  clock.stall(1)
  expect(order.hasTime()).toBe(false)
  await turns(1)
  expect(order.hasTime()).toBe(true)
})

test('a turn is short while connections arrive, and in the turn after that', async () => {
  const { clock, order, turns } = setUp()
  const hasTimeAfter1Ms = async () => {
    order.hasTime()
    clock.stall(1)
    const hasTime = order.hasTime()
    await turns(1)
    return hasTime
  }
  order.accepted()
  expect([await hasTimeAfter1Ms(), await hasTimeAfter1Ms(), await hasTimeAfter1Ms()]).toEqual([
    false,
    false,
    true,
  ])
})

test('no request passes a queued one, except an urgent one', async () => {
  const { order, done, work, turns } = setUp()
  for (const name of ['a', 'b', 'c']) order.queue(work(name, SLICE_MS), 'ordinary')
  await turns(1)
  expect([order.hasTime(), order.waiting]).toEqual([false, 2])
  order.queue(work('heartbeat', 1), 'urgent')
  await turns(2)
  expect(done).toEqual(['a', 'heartbeat', 'b', 'c'])
})

test('the time of a request includes what follows it through promises', async () => {
  const { order, done, work, turns } = setUp()
  const later = async () => {
    for (let hop = 0; hop < 20; hop += 1) await Promise.resolve()
    work('later', SLICE_MS)()
  }
  order.queue(() => void later(), 'ordinary')
  order.queue(work('next', 0), 'ordinary')
  await turns(1)
  expect(done).toEqual(['later'])
})

test('new connections get three quarters of the time, and queued requests the rest', async () => {
  const { count, turns, accept, queueMany } = setUp()
  queueMany('read', 1_000)
  await turns(300, accept)
  expect([count('accept'), count('read')]).toEqual([300, 100])
})

test('a heartbeat does not wait for the end of a flood of connections, nor for a slice of reads', async () => {
  const { order, done, work, turns, accept, queueMany } = setUp()
  queueMany('read', 1_000)
  await turns(5, accept)
  order.queue(work('heartbeat', 0.1), 'urgent')
  await turns(1, accept)
  expect(done.slice(-2)).toEqual(['accept', 'heartbeat'])
})

test('clients that send heartbeats in a loop starve neither new connections nor reads', async () => {
  const { order, work, count, turns, accept, queueMany } = setUp()
  const loop = () => {
    const beat = () => {
      work('heartbeat', 1)()
      loop()
    }
    if (count('accept') < 100) order.queue(beat, 'urgent')
  }
  for (let client = 0; client < 20; client += 1) loop()
  queueMany('read', 20)
  await turns(100, accept)
  expect(count('read')).toBe(20)
  expect(count('heartbeat')).toBeLessThanOrEqual(300)
})

test('spare work gets a quarter of the time while requests wait, and all of it afterwards', async () => {
  const { order, work, count, turns, queueMany } = setUp()
  queueMany('read', 300)
  for (let n = 0; n < 20; n += 1) inLine(order.clock, work('slice', SLICE_MS))
  await turns(40)
  expect([count('read'), count('slice')]).toEqual([300, 10])
  await turns(2)
  expect(count('slice')).toBeGreaterThanOrEqual(12)
})

test('spare work makes way for new connections', async () => {
  const { order, work, count, turns, accept } = setUp()
  for (let n = 0; n < 100; n += 1) inLine(order.clock, work('slice', SLICE_MS))
  await turns(90, accept)
  expect(count('slice')).toBe(3)
})

test('a spare call can be cancelled while it waits', async () => {
  const { order, done, work, turns } = setUp()
  order.queue(work('read', 1), 'ordinary')
  const cancel = order.clock.after(0, work('slice', 1), 'spare')
  const waited = turns(3)
  cancel()
  await waited
  expect(done).toEqual(['read'])
})

test('a turn serves urgent requests for 100 ms, so that the timers of the node run in between', async () => {
  const { order, work, turns, count } = setUp()
  for (let n = 0; n < 25; n += 1) order.queue(work('renewals', 10), 'urgent')
  await turns(1)
  expect(count('renewals')).toBe(10)
  await turns(2)
  expect(count('renewals')).toBe(25)
})

/** 50 clients renew in a loop. A renewal takes 1 ms in its round, and 4 ms for etcd in the next turn. */
function setUpRenewals(acceptMs: number) {
  const { clock, order, work, turns, count } = setUp()
  let pending = 50
  const renew = () => {
    work('renewal', 1)()
    pending += 1
  }
  const answer = () => {
    clock.stall(4 * pending)
    for (; pending > 0; pending -= 1) order.queue(() => renew(), 'renewal')
  }
  const answerAndAccept = () => {
    answer()
    order.accepted()
    work('accept', acceptMs)()
  }
  return { order, work, turns, count, answer, answerAndAccept }
}

test('renewals on open connections leave one turn each to the clients of a failed node', async () => {
  const { turns, count, answerAndAccept } = setUpRenewals(1)
  await turns(200, answerAndAccept)
  expect([count('accept'), count('renewal')]).toEqual([200, 200])
})

test('renewals wait at most 250 ms for new connections', async () => {
  const { turns, count, answerAndAccept } = setUpRenewals(100)
  await turns(10, answerAndAccept)
  expect(count('renewal')).toBe(40)
})

test('renewals do not wait if no connection arrives', async () => {
  const { turns, count, answer } = setUpRenewals(1)
  await turns(4, answer)
  expect(count('renewal')).toBe(200)
})

test('a heartbeat does not wait with the renewals', async () => {
  const { order, work, turns, count, answerAndAccept } = setUpRenewals(1)
  await turns(2, answerAndAccept)
  order.queue(work('heartbeat', 0.1), 'urgent')
  await turns(1, answerAndAccept)
  expect([count('heartbeat'), order.waiting]).toEqual([1, 50])
})
