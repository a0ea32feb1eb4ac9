import { Writable } from 'node:stream'
import { UNLIMITED_MEMORY } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../../testing/catalog/catalog-harness.ts'
import { SteppedConnection } from '../../../testing/connections/stepped-connection.ts'
import { CatalogTopic } from './catalog-topic.ts'
import { kvSource } from './kv-source.ts'
import { nsSource } from './ns-source.ts'
import { PathSet } from './path-set.ts'
import { PrefixSet } from './prefix-set.ts'
import { Turns } from './turns.ts'
import { WatchQueues } from './watch-queues.ts'
import { WatchStream } from './watch-stream.ts'

test.each(['kv', 'ns'] as const)('a change during the last page of %s has an id', async (part) => {
  await using t = await setUpCatalog()
  const { catalog, clock } = t
  const source =
    part === 'kv' ? kvSource(catalog, new PrefixSet([''])) : nsSource(catalog, new PathSet(['']))
  const write = async (name: string) => {
    if (part === 'kv') await catalog.kv.put(name, Buffer.from('x'.repeat(300)))
    else await catalog.namespaces.create('', { name, kind: 'leaf' })
  }
  await write('a')
  const topic = new CatalogTopic({ source, clock, turns: new Turns(clock) })
  const wire = new SteppedConnection()
  const stream = new WatchStream({
    raw: wire,
    topics: [topic],
    deliveredToken: String,
    queueMaxChanges: 9,
    queueMaxBytes: 9_000,
    queues: new WatchQueues(UNLIMITED_MEMORY),
    trackUnread: () => () => {},
    onResync: () => {},
  })
  stream.subscribe()
  stream.open([topic.snapshot()])
  // The page is written but not read yet.
  await write('b')
  await clock.advance(0)
  expect(stream.hasSentAll()).toBe(false)
  while (wire.take()) await clock.advance(0)
  expect(stream.hasSentAll()).toBe(true)
  const ids = wire.text.split('\n').filter((line) => line.startsWith('id: '))
  expect(ids).toEqual(['id: 1', 'id: 2'])
})

test('keeps a client on a slow link that needs minutes for its snapshot', async () => {
  await using t = await setUpCatalog()
  const { catalog, clock } = t
  for (let n = 0; n < 12; n += 1) await catalog.kv.put(`k${n}`, Buffer.alloc(300_000, 'x'))
  const source = kvSource(catalog, new PrefixSet(['']))
  const topic = new CatalogTopic({ source, clock, turns: new Turns(clock) })
  const unread: (() => void)[] = []
  const raw = new Writable({ writev: (_chunks, read) => void unread.push(read) })
  const queues = new WatchQueues(UNLIMITED_MEMORY)
  const limits = { queueMaxChanges: 9, queueMaxBytes: 9_000, queues }
  const hooks = { deliveredToken: String, trackUnread: () => () => {}, onResync: () => {} }
  const stream = new WatchStream({ raw, topics: [topic], ...limits, ...hooks })
  stream.subscribe()
  stream.open([topic.snapshot()])
  await clock.advance(0)
  let pings = 0
  // The client reads one write between two pings, so each ping finds the connection busy.
  for (; unread.length > 0; pings += 1) {
    unread.shift()?.()
    await clock.advance(0)
    if (raw.writableNeedDrain) stream.ping(Buffer.from('ping'))
  }
  expect([raw.destroyed, stream.hasSentAll()]).toEqual([false, true])
  expect(pings).toBeGreaterThan(4)
})
