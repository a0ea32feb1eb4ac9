import { Child, FROM_SOURCE } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

async function mutate(...args: string[]) {
  await using child = new Child({
    args: [...FROM_SOURCE, 'scripts/mutate/main.ts', ...args],
    env: { TEST_RUN: 'any' },
  })
  const { code } = await child.ended
  return { code, stdout: child.stdout, stderr: child.stderr }
}

test('lists the faults that no test notices, and no constant or endless loop that one does', async () => {
  const first = await mutate('scripts/mutate/sample', '--near', '--fresh')

  expect(first).toEqual({
    code: 1,
    stdout: [
      'scripts/mutate/sample/price.ts: 12 of 15 killed (80.0 %)',
      '  12 survived: pieces > 10  →  pieces >= 10',
      '  16 survived: (): boolean => false  →  () => undefined',
      '  16 not reached: false  →  true',
      '12 of 15 killed (80.0 %)',
    ],
    stderr: ['15 mutants in 1 file'],
  })
  expect(await mutate('scripts/mutate/sample', '--near')).toEqual(first)
}, 300_000)

test('refuses a path without source files', async () => {
  expect(await mutate('docs')).toMatchObject({ code: 2, stdout: [] })
})
