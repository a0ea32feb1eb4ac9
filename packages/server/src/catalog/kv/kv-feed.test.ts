import { expect, test } from 'vitest'
import { feedLimitsFor } from '../collections/change-ring.ts'
import { kvKey } from '../key-schema.ts'
import { KvTable } from '../view/kv-table.ts'
import { KvFeed } from './kv-feed.ts'

test('a delete of many keys that each have a listener takes linear time', () => {
  const feed = new KvFeed()
  const keys = Array.from({ length: 10_000 }, (_, at) => `nacos/public/G/${at}.yaml`)
  const told: (readonly string[])[] = []
  for (const key of keys) feed.subscribe(key, ({ deletes }) => told.push(deletes))
  const changes = keys.map((key) => ({ kind: 'delete', key: kvKey(key) }) as const)
  const before = process.cpuUsage()
  feed.append({ revision: 1, changes }, {} as KvTable)
  // It takes about 50 ms. Comparing each key with each listener takes seconds.
  expect(process.cpuUsage(before).user / 1_000).toBeLessThan(1_000)
  expect(told).toEqual(keys.map((key) => [key]))
})

test('counts values and deleted keys, and keeps both within their shares', () => {
  const feed = new KvFeed(feedLimitsFor(1_000_000))
  const kv = new KvTable()
  const value = new Uint8Array(5_000)
  for (let revision = 1; revision <= 10; revision += 1) {
    const entry = { key: kvKey('a'), value, createRevision: 1, modRevision: revision, lease: 0 }
    kv.put(entry)
    feed.append({ revision, changes: [{ kind: 'put', entry }] }, kv)
  }
  expect([feed.since('', 5), feed.since('', 6)?.length]).toEqual([undefined, 4])
  expect(feed.heldBytes).toBeGreaterThan(4 * value.length)

  const { deleted } = feed
  const remove = (revision: number): void => {
    const key = kvKey(String(revision).repeat(1_000))
    feed.append({ revision, changes: [{ kind: 'delete', key }] }, kv)
    feed.release(Infinity)
  }
  for (const revision of [11, 12]) remove(revision)
  expect([deleted.floor, Math.floor(feed.heldBytes / 1_000)]).toEqual([6, 4])
  remove(13)
  expect([deleted.floor, feed.heldBytes]).toEqual([13, 0])
})
