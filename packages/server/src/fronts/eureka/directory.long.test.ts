import { SLICE_MS, systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { WorkingMemory } from '../../bridges/index.ts'
import { CALLERS } from '../../security/index.ts'
import { setUpApp } from '../../testing/index.ts'
import { DELTA_MS, Directory } from './directory.ts'

const LASTING = { ttlMs: 3_600_000 }

function changesIn(directory: Directory) {
  return directory.recent.get('WEB')?.map(({ row }) => `${row.id} ${row.action}`)
}

test('the delta keeps the newest removals that fit into its share of the memory', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const workingMemory = new WorkingMemory(3_000_000)
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock, workingMemory })
  const register = async (id: string): Promise<void> => {
    t.register({ id }, { metadata: { text: 'x'.repeat(10_000) } })
    await directory.update()
  }
  for (const id of ['stays', 'a', 'b', 'c']) await register(id)

  for (const id of ['a', 'b', 'c']) t.plane.cancel(t.ref({ id }))
  await directory.update()
  expect(changesIn(directory)).toEqual(['stays ADDED', 'b DELETED', 'c DELETED'])

  const twoBytes = workingMemory.heldBytes
  await register('b')
  expect(workingMemory.heldBytes).toBe(twoBytes / 2)
  for (const id of ['stays', 'b']) t.plane.cancel(t.ref({ id }))
  await directory.update()
  t.run(DELTA_MS + 1_000)
  await directory.update()
  expect([changesIn(directory), workingMemory.heldBytes]).toEqual([undefined, 0])
})

test('an update keeps the rows of the instances that have not changed', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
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

test('an override of the status modifies the row', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock })
  t.register({ id: 'a' })
  await directory.update()

  t.plane.set(t.ref({ id: 'a' }), { statusOverride: 'out_of_service' })
  await directory.update()
  expect(changesIn(directory)).toEqual(['a MODIFIED'])
  expect(directory.apps.get('WEB')?.rows.get('a')?.status).toBe('OUT_OF_SERVICE')
})

test('each change leaves the delta three minutes after it happened', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock })
  const changesAfter = async (ms: number) => {
    t.run(ms)
    await directory.update()
    return changesIn(directory)
  }
  t.register({ id: 'early' }, LASTING)
  await changesAfter(0)
  await changesAfter(DELTA_MS / 2)
  t.register({ id: 'late' }, LASTING)
  expect(await changesAfter(0)).toEqual(['early ADDED', 'late ADDED'])

  const { deltaState } = directory
  expect(await changesAfter(DELTA_MS / 2 - 5_000)).toEqual(['early ADDED', 'late ADDED'])
  expect(directory.deltaState).toBe(deltaState)
  expect(await changesAfter(10_000)).toEqual(['late ADDED'])

  const laterState = directory.deltaState
  expect(await changesAfter(10_000)).toEqual(['late ADDED'])
  expect(directory.deltaState).toBe(laterState)
  expect(await changesAfter(DELTA_MS / 2)).toBeUndefined()
})

test('an application disappears with its last instance', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const all = t.operationsOf(CALLERS.node)
  using directory = new Directory({ scope: 'chosen', all, clock: t.clock })
  for (const id of ['a', 'b']) t.register({ id })
  await directory.update()
  expect(directory.apps.get('WEB')?.shares).toHaveLength(1)

  for (const id of ['a', 'b']) t.plane.cancel(t.ref({ id }))
  await directory.update()
  expect([...directory.apps.keys()]).toEqual([])
})

test('callers that arrive during an update share the next one, which has their changes', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  let nowMs = 0
  // Each reading of this clock ends a slice.
  const clock = { ...systemClock, monotonicMs: () => (nowMs += SLICE_MS) }
  using directory = new Directory({ scope: 'chosen', all: t.operationsOf(CALLERS.node), clock })
  for (let at = 0; at < 3_000; at += 1) t.register({ id: `i-${at}` })
  const first = directory.update()
  expect(first).toBeInstanceOf(Promise)

  t.register({ service: 'db', id: 'late' })
  const second = directory.update()
  expect(directory.update()).toBe(second)
  await second
  expect(directory.apps.get('WEB')?.rows.size).toBe(3_000)
  expect(directory.apps.get('DB')?.rows.size).toBe(1)
})
