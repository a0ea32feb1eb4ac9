import { expect, test } from 'vitest'
import { gapsOf } from './gaps.ts'

test('the times of a gap are whole seconds that cover all of it', () => {
  const gaps = gapsOf({
    node: 'n1',
    sinceMs: 0,
    untilMs: Infinity,
    sources: [
      { source: 'keys', completeSince: 1_001 },
      { source: 'resources', completeSince: 3_000 },
    ],
    interruptions: [{ cause: 'stopped', fromMs: 4_999, toMs: 6_001 }],
  })

  expect(gaps.join().match(/\d\dZ/g)).toEqual(['02Z', '03Z', '04Z', '07Z'])
})
