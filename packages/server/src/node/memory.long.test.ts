import { fileURLToPath } from 'node:url'
import { Child, FROM_SOURCE } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

const SCRIPT = fileURLToPath(new URL('testing/collecting-process.ts', import.meta.url))
/** V8 marks at least 64 KiB in a turn, so it needs under 2,000. A stuck collection takes over 30,000. */
const TURNS_MAX = 15_000

test('a requested collection ends in a busy process without marking threads', async () => {
  await using child = new Child({ args: ['--no-concurrent-marking', ...FROM_SOURCE, SCRIPT] })
  await child.succeed()
  const turns = child.stdout.map(Number)

  expect(turns).toHaveLength(2)
  expect(Math.max(...turns)).toBeLessThan(TURNS_MAX)
})
