import { expect, test } from 'vitest'
import { WorkingMemory } from '../../bridges/index.ts'
import { CALLERS } from '../../security/index.ts'
import { setUpApp } from '../../testing/index.ts'
import { DELTA_MS, Directory } from './directory.ts'

test('the delta keeps the newest removals that fit into its share of the memory', async () => {
  await using t = await setUpApp()
  const workingMemory = new WorkingMemory(3_000_000)
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock, workingMemory })
  const register = async (id: string): Promise<void> => {
    t.register({ id }, { metadata: { text: 'x'.repeat(10_000) } })
    await directory.update()
  }
  const changes = () => directory.recent.get('WEB')?.map(({ row }) => `${row.id} ${row.action}`)
  for (const id of ['stays', 'a', 'b', 'c']) await register(id)

  for (const id of ['a', 'b', 'c']) t.plane.cancel(t.ref({ id }))
  await directory.update()
  expect(changes()).toEqual(['stays ADDED', 'b DELETED', 'c DELETED'])

  const twoBytes = workingMemory.heldBytes
  await register('b')
  expect(workingMemory.heldBytes).toBe(twoBytes / 2)
  for (const id of ['stays', 'b']) t.plane.cancel(t.ref({ id }))
  await directory.update()
  t.run(DELTA_MS + 1_000)
  await directory.update()
  expect([changes(), workingMemory.heldBytes]).toEqual([undefined, 0])
})
