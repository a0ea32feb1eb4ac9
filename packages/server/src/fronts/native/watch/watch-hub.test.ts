import { UNLIMITED_MEMORY } from '@rollcall/runtime'
import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../../testing/index.ts'
import { instanceFilter } from '../../shared/requests/instance-filter.ts'
import { AnswerCache } from '../../shared/answers/answer-cache.ts'
import { ServiceBodies } from '../../shared/answers/service-bodies.ts'
import { TopicMemory } from './topic-memory.ts'
import { WatchHub } from './watch-hub.ts'
import { WatchQueues } from './watch-queues.ts'
import { WatchStream } from './watch-stream.ts'

function setUp() {
  const { plane: instances, clock } = setUpPlane()
  const active = new Set<WatchHub>()
  const hub = new WatchHub({
    memory: new TopicMemory(),
    instances,
    bodies: new ServiceBodies(new AnswerCache(clock)),
    clock,
    active,
  })
  const topics = (service: string) => hub.topics([{ env: 'default', service }], instanceFilter({}))
  const enter = (service: string) => {
    const stream = new WatchStream({
      raw: new PassThrough(),
      topics: topics(service),
      deliveredToken: () => '',
      queueMaxChanges: 1,
      queueMaxBytes: 1,
      queues: new WatchQueues(UNLIMITED_MEMORY),
      trackUnread: () => () => {},
      onResync: () => {},
    })
    const exit = hub.enter(stream)
    stream.subscribe()
    return exit
  }
  return { clock, hub, active, enter, topic: (service: string) => topics(service)[0] }
}

test('the node holds a hub only while it has streams', () => {
  const { enter, active } = setUp()
  const sizes = [enter('web'), enter('api')].map((exit) => {
    exit()
    return active.size
  })
  expect(sizes).toEqual([1, 0])
})

test('watchers of the same service share a topic', () => {
  const { enter, topic } = setUp()
  enter('web')
  const shared = topic('web')
  expect(shared?.isWatched).toBe(true)
  enter('web')
  expect(topic('web')).toBe(shared)
  expect(topic('api')).not.toBe(shared)
})

test('removes all topics with the last watcher', () => {
  const { enter, hub, topic } = setUp()
  const exits = [enter('web'), enter('api')]
  const web = topic('web')
  exits[0]?.()
  expect(topic('web')).toBe(web)
  exits[1]?.()
  expect(hub.count).toBe(0)
  expect(topic('web')).not.toBe(web)
})

test('removes topics without watchers at the next ping', () => {
  const { clock, enter, topic } = setUp()
  const exit = enter('web')
  enter('api')
  const [web, api] = [topic('web'), topic('api')]
  exit()
  clock.advanceNow(15_000)
  expect(topic('api')).toBe(api)
  expect(topic('web')).not.toBe(web)
})
