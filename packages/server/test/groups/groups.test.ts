import { byRun } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runGroup } from './world.ts'

const SEEDS = Array.from({ length: 200 }, (_, at) => at + 1)

test('no shard has two owners, whatever is paused, cut off or killed, with clocks 15 % apart', async () => {
  for (const seed of byRun(SEEDS.slice(0, 10), SEEDS))
    expect((await runGroup(seed)).failure?.story).toBeUndefined()
})

test.each(byRun([], [3]))(
  'the checks find two owners when one clock is %i times as fast as another',
  async (rate) => {
    let line: string | undefined
    for (const seed of SEEDS) line ??= (await runGroup(seed, rate)).failure?.line
    expect(line).toContain('two owners')
  },
)
