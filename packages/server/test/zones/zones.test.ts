import { expect, test } from 'vitest'
import { runZones, TEN_ZONES_EVERY } from './world.ts'

test('zones agree after faults between and inside them, and watchers see each change once', () => {
  for (const seed of [...Array.from({ length: 24 }, (_, at) => at + 1), TEN_ZONES_EVERY]) {
    const { failure, counts } = runZones(seed)
    expect(failure?.story).toBeUndefined()
    expect(counts['changes seen in other zones']).toBeGreaterThan(20)
  }
})

test.each([
  [3_435, 'a node claims an instance after two lost beats in a row'],
  [8_220, 'a restarted node copies, over a slow link, a dead instance that its peer still shows'],
])('the checks accept seed %d, where %s', (seed) => {
  expect(runZones(seed).failure?.story).toBeUndefined()
})
