import { rounds } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runGroup } from './world.ts'

test('no shard has two owners, whatever is paused, cut off or killed, with clocks 15 % apart', async () => {
  for (let seed = 1; seed <= rounds(10, 200); seed += 1)
    expect((await runGroup(seed)).failure?.story).toBeUndefined()
})
