import { expect, test } from 'vitest'
import { kvKey } from '../key-schema.ts'
import type { KvTable } from '../view/kv-table.ts'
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
