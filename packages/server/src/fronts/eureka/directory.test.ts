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

test('an update keeps the rows of the instances that have not changed', async () => {
  await using t = await setUpApp()
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock })
  const rowOf = (id: string) => directory.apps.get('WEB')?.rows.get(id)
  for (const id of ['stays', 'changes']) t.register({ id })
  await directory.update()
  const staying = rowOf('stays')
  const changing = rowOf('changes')

  t.register({ id: 'changes' }, { metadata: { version: '2' } })
  t.register({ id: 'new' })
  await directory.update()
  expect(staying).toMatchObject({ id: 'stays' })
  expect(rowOf('stays')).toBe(staying)
  expect(rowOf('changes')?.serial).toBeGreaterThan(changing?.serial ?? Infinity)
  expect(rowOf('new')).toMatchObject({ action: 'ADDED' })
})
