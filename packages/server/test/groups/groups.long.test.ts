import { expect, test } from 'vitest'
import { runGroup } from './world.ts'

test('the checks find two owners when one clock is 3 times as fast as another', async () => {
  let line: string | undefined
  for (let seed = 1; seed <= 200; seed += 1) line ??= (await runGroup(seed, 3)).failure?.line
  expect(line).toContain('two owners')
})
