import { expect, test } from 'vitest'
import { MINUTE_MS, setUp } from '../../testing/catalog/checkpoints.ts'

test('five groups that exceed the limit for all keep a fifth of it each', async () => {
  await using t = await setUp({ service: 'web' })
  const names = ['g', 'h', 'i', 'j', 'k']
  const dataBase64 = 'A'.repeat(1_024 * 1_024 - 512)
  for (const group of names) {
    await t.groups.put(group, { source: { service: 'web' }, debounceMs: 0, graceMs: 0 })
    for (let mib = 0; mib < 30; mib += 1) await t.store([String(mib)], { group, dataBase64 })
    await t.clock.advance(0)
  }
  await t.keptAfter(0)
  await t.keptAfter(MINUTE_MS)
  expect(names.map((name) => t.groups.get(name).checkpoints.size)).toEqual([25, 25, 25, 25, 25])
})
