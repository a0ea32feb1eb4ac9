import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog-harness.ts'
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
  expect([await late, keyTexts.stateOf(KEY, first)]).toEqual([false, 'same'])
  await writing
  const confirming = keyTexts.confirm()
  t.engine.resumeWatches()
  await t.clock.advance(0)
  expect([await confirming, keyTexts.stateOf(KEY, first)]).toEqual([true, 'older'])
  expect(keyTexts.stateOf(KEY, 'of-a-later-value')).toBe('unknown')
  t.engine.cutOff()
  expect(await keyTexts.confirm()).toBe(false)
  expect(keyTexts.get(KEY)?.bytes().toString()).toBe('2')
})
