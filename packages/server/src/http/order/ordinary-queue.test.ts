import { expect, test } from 'vitest'
import { OrdinaryQueue } from './ordinary-queue.ts'

function setUp() {
  const queue = new OrdinaryQueue()
  const served: string[] = []
  return {
    queue,
    add(name: string, { openedMs, nowMs }: { openedMs: number; nowMs: number }) {
      queue.add(() => served.push(name), openedMs, nowMs)
    },
    serveAll() {
      for (let serve = queue.take(); serve; serve = queue.take()) serve()
      return served.splice(0).join(' ')
    },
  }
}

test('a program that was connected before a storm does not wait behind the storm', () => {
  const it = setUp()
  for (const at of [10, 11, 12]) it.add(`new${at}`, { openedMs: at, nowMs: at })
  it.add('old', { openedMs: 9, nowMs: 13 })

  expect(it.queue.size).toBe(4)
  expect(it.serveAll()).toBe('old new10 new11 new12')
})

test('earlier and later connections take turns, so that neither group starves', () => {
  const it = setUp()
  for (const name of ['a', 'b', 'c', 'd']) it.add(name, { openedMs: 1, nowMs: 10 })
  for (const name of ['x', 'y']) it.add(name, { openedMs: 11, nowMs: 11 })

  expect(it.serveAll()).toBe('a x b y c d')
})

test('the requests of a connection keep their order while the node stays behind', () => {
  const it = setUp()
  it.add('first', { openedMs: 10, nowMs: 10 })
  it.add('second', { openedMs: 10, nowMs: 11 })

  expect(it.serveAll()).toBe('first second')
})

test('a connection counts as earlier once the node has caught up', () => {
  const it = setUp()
  it.add('first', { openedMs: 10, nowMs: 10 })
  it.serveAll()

  it.add('new', { openedMs: 20, nowMs: 20 })
  it.add('first', { openedMs: 10, nowMs: 21 })

  expect(it.serveAll()).toBe('first new')
})
