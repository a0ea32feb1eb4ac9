import { expect, test } from 'vitest'
import { setUpCatalog } from '../../../testing/catalog/catalog-harness.ts'
import { CatalogTopic } from './catalog-topic.ts'
import { kvSource } from './kv-source.ts'
import { PrefixSet } from './prefix-set.ts'
import type { TopicFrame } from './topic.ts'
import { Turns } from './turns.ts'

async function setUp() {
  const t = await setUpCatalog()
  const { catalog, clock } = t
  const source = kvSource(catalog, new PrefixSet(['a/']))
  const topic = new CatalogTopic({ source, clock, turns: new Turns(clock) })
  const listen = () => {
    const frames: TopicFrame[] = []
    const stop = topic.subscribe({ change: (frame) => frames.push(frame), restart: () => {} })
    return { frames, stop }
  }
  const put = (key: string) => catalog.kv.put(key, Buffer.from('v'))
  return Object.assign(t, { topic, listen, put })
}

const idsOf = ({ eventWithId }: TopicFrame) =>
  [...eventWithId.toString().matchAll(/^id: (\d+)$/gm)].map(([, id]) => Number(id))

test('sends the revisions of one turn together, each with its id', async () => {
  await using t = await setUp()
  const { frames } = t.listen()
  await Promise.all(['a/1', 'a/2', 'b', 'a/3'].map(t.put))
  expect(frames.map(idsOf)).toEqual([[1, 2, 4]])
  const [frame] = frames
  expect([frame?.changes, frame?.revision]).toEqual([3, 4])
  const both = Buffer.concat([frame?.earlier ?? Buffer.alloc(0), frame?.event ?? Buffer.alloc(0)])
  expect(both.toString()).toBe(frame?.eventWithId.toString().replaceAll(/^id: .*\n/gm, ''))
  await t.put('a/1')
  expect(frames.map(idsOf)).toEqual([[1, 2, 4], [5]])
})

test('sends the same bytes to every listener', async () => {
  await using t = await setUp()
  const [one, two] = [t.listen(), t.listen()]
  await t.put('a/1')
  expect(one.frames[0]).toBe(two.frames[0])
})

test('with many listeners, sends the first change at once and collects the next ones', async () => {
  await using t = await setUp()
  const listeners = Array.from({ length: 150 }, () => t.listen())
  const frames = listeners[0]?.frames ?? []
  await t.put('a/1')
  await t.put('a/2')
  await t.put('a/3')
  expect(frames.map(idsOf)).toEqual([[1]])
  await t.clock.advance(2)
  expect(frames).toHaveLength(1)
  await t.clock.advance(1)
  expect(frames.map(idsOf)).toEqual([[1], [2, 3]])
})

test('sends large changes at once', async () => {
  await using t = await setUp()
  const listeners = Array.from({ length: 150 }, () => t.listen())
  await t.put('a/1')
  await t.catalog.kv.put('a/2', new Uint8Array(256 * 1_024))
  expect(listeners[0]?.frames.map(idsOf)).toEqual([[1], [2]])
})

test('does not send earlier changes to a new listener', async () => {
  await using t = await setUp()
  const listeners = Array.from({ length: 150 }, () => t.listen())
  await t.put('a/1')
  await t.put('a/2')
  const late = t.listen()
  expect(listeners[0]?.frames.map(idsOf)).toEqual([[1], [2]])
  await t.clock.advance(100)
  expect(late.frames).toEqual([])
})

test('has no data and no timer without listeners', async () => {
  await using t = await setUp()
  const listeners = Array.from({ length: 150 }, () => t.listen())
  await t.put('a/1')
  await t.put('a/2')
  for (const { stop } of listeners) stop()
  expect(t.topic.isWatched).toBe(false)
  const again = t.listen()
  await t.clock.advance(100)
  expect(again.frames).toEqual([])
})
