import { rounds } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runZones, TEN_ZONES_EVERY } from './world.ts'

test('zones agree after faults between and inside them, and watchers see each change once', async () => {
  const all = [...Array.from({ length: 24 }, (_, at) => at + 1), TEN_ZONES_EVERY]
  for (const seed of all.slice(0, rounds(1, all.length))) {
    const { failure, counts } = await runZones(seed)
    expect(failure?.story).toBeUndefined()
    expect(counts['changes seen in other zones']).toBeGreaterThan(20)
  }
})
