import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { FILES } from './etcd-arguments.ts'
import { partialCopyBytes, removePartialCopies } from './partial-copies.ts'

test('removes all partial copies, but neither the database nor a complete copy', async () => {
  await using folder = await temporaryFolder()
  const parent = dirname(join(folder.path, FILES.database))
  const kept = [
    '0000000000000002-0000000000000009.snap',
    '0000000000000009.snap.db',
    'db',
    'db.tmp1',
  ]
  await mkdir(parent, { recursive: true })
  for (const name of kept) await writeFile(join(parent, name), 'complete')
  for (const name of ['tmp123', 'tmp456']) await writeFile(join(parent, name), 'part')
  expect(await partialCopyBytes(folder.path)).toBe(4)

  await removePartialCopies(folder.path)

  expect((await readdir(parent)).toSorted()).toEqual(kept)
  expect(await partialCopyBytes(folder.path)).toBeUndefined()
})

test('a member that has never started has no partial copy', async () => {
  await using folder = await temporaryFolder()

  expect(await partialCopyBytes(folder.path)).toBeUndefined()
})
