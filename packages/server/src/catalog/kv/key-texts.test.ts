import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import type { EngineCluster } from '../engine.ts'

const KEY = 'nacos/public/g/a'

test('a node of a cluster catches up before a read, or else says that it could not', async () => {
  await using t = await setUpCatalog()
  const status = t.engine.status()
  t.engine.status = () => ({ ...status, cluster: {} as EngineCluster })
  await using other = await t.another('n2')
  const { keyTexts } = other.catalog
  await keyTexts.put(KEY, Buffer.from('1'))
  const first = keyTexts.get(KEY)?.md5 ?? ''
  t.engine.pauseWatches()
  const writing = t.catalog.kv.put(KEY, Buffer.from('2'))
  await t.clock.advance(0)
  const late = keyTexts.confirm()
  await t.clock.advance(2_000)
  const stateOfFirst = keyTexts.compare(KEY, first, false)
  expect([await late, stateOfFirst()]).toEqual([false, 'current'])
  await writing
  const confirming = keyTexts.confirm()
  t.engine.resumeWatches()
  await t.clock.advance(0)
  expect([await confirming, stateOfFirst()]).toEqual([true, 'older'])
  // Only a confirmed view proves that no later value has this MD5.
  expect(keyTexts.compare(KEY, 'unknown', false)()).toBe('undecided')
  expect(keyTexts.compare(KEY, 'unknown', true)()).toBe('other')
  t.engine.cutOff()
  expect(await keyTexts.confirm()).toBe(false)
  expect(keyTexts.get(KEY)?.bytes().toString()).toBe('2')
})

test('a subscriber hears the writes and deletes of its key, and none of a longer key', async () => {
  await using t = await setUpCatalog()
  const { kv, keyTexts } = t.catalog
  const heard: boolean[] = []
  const end = keyTexts.subscribe(KEY, () => heard.push(keyTexts.get(KEY) !== undefined))
  await kv.put(`${KEY}b`, Buffer.from('1'))
  await kv.put(KEY, Buffer.from('1'))
  await kv.delete(KEY)
  end()
  await kv.put(KEY, Buffer.from('2'))
  expect(heard).toEqual([true, false])
})
