import { silentLog } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { warmStartFiles } from './files.ts'
import { readWarmStart } from './read-warm-start.ts'
import { setUpStarted } from './testing/started-node.ts'
import { never } from './testing/stopped-node.ts'

test.for([
  { room: 'unlimited', size: 2 },
  { room: 10_000, size: 2 },
  { room: 2_000, size: 0 },
])('keeps all changes of a journal or none, and always its clock: %j', async ({ room, size }) => {
  const { node, folder, clock } = await setUpStarted()
  for (const id of ['d', 'e']) node.register(id)
  await node.append()
  const options = { files: warmStartFiles(folder), node: 'n1', clock, log: silentLog }
  const limit = typeof room === 'number' && { journalRoom: () => room }

  const stored = await readWarmStart({ ...options, ...limit }, never)
  expect(stored?.journaled.size).toBe(size)
  expect(stored?.clock).toBe(node.plane.core.stamps.last)
})
