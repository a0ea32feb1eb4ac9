import { symlinkSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { setUp } from './testing/set-up.ts'

test('counts only the largest file of instances that a start can read', async () => {
  const { node, path } = setUp()
  const { warmStart } = node()
  expect(await warmStart.expectedHeapBytes()).toBe(0)
  const sizes = {
    'instances.ndjson': 10,
    'instances-journal-1.ndjson': 100,
    'instances.ndjson.tmp': 900,
    'timeline-1.ndjson': 900,
  }
  for (const [name, size] of Object.entries(sizes)) writeFileSync(path(name), Buffer.alloc(size))
  symlinkSync(path('missing'), path('instances-journal-2.ndjson'))
  expect(await warmStart.expectedHeapBytes()).toBe(450)
})
