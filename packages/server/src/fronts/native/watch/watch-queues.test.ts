import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { WatchQueues } from './watch-queues.ts'

const EVENT_BYTES = 10_000

function setUp() {
  const queues: WatchQueues = new WatchQueues({
    add() {},
    makeRoom: (bytes) => queues.heldBytes + bytes < 3 * EVENT_BYTES,
  })
  const streams = [new PassThrough(), new PassThrough(), new PassThrough()] as const
  const events = () => Math.floor(queues.heldBytes / EVENT_BYTES)
  return { queues, streams, events }
}

test('an event counts once, until the last of its watchers has read it', () => {
  const { queues, streams, events } = setUp()
  const event = Buffer.alloc(EVENT_BYTES)
  for (const stream of streams) queues.add(stream, event)
  const counts = streams.map((stream) => {
    const before = events()
    queues.clear(stream)
    return before
  })
  queues.clear(streams[0])
  expect([...counts, queues.heldBytes]).toEqual([1, 1, 1, 0])
})

test('without room for a new event, there is still room for one that others hold', () => {
  const { queues, streams } = setUp()
  const held = Buffer.alloc(2 * EVENT_BYTES)
  queues.add(streams[0], held)
  expect([queues.hasRoom(held), queues.hasRoom(Buffer.alloc(EVENT_BYTES))]).toEqual([true, false])
})

test('a release disconnects the watchers that have been behind longest', () => {
  const { queues, streams, events } = setUp()
  for (const stream of streams) queues.add(stream, Buffer.alloc(EVENT_BYTES))
  queues.release(queues.heldBytes / 3)
  expect([events(), ...streams.map(({ destroyed }) => destroyed)]).toEqual([2, true, false, false])
})
