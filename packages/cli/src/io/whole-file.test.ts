import { chmod, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { WholeFile } from './whole-file.ts'

async function setUp() {
  const folder = await temporaryFolder()
  const target = join(folder.path, 'backup')
  await writeFile(target, 'old')
  return { ...folder, target, text: () => readFile(target, 'utf8') }
}

test('keeps the old content until the new file is finished, and makes the new file private', async () => {
  await using folder = await setUp()
  await using file = await WholeFile.open(folder.target)

  await file.write(Buffer.from('new'))
  expect(await folder.text()).toBe('old')

  await file.finish()
  expect(await folder.text()).toBe('new')
  expect((await stat(folder.target)).mode & 0o777).toBe(0o600)
})

test('takes the mode of a given file', async () => {
  await using folder = await setUp()
  await chmod(folder.target, 0o640)
  await using file = await WholeFile.open(folder.target, await stat(folder.target))

  await file.finish()

  expect((await stat(folder.target)).mode & 0o777).toBe(0o640)
})

test('an unfinished file leaves nothing behind', async () => {
  await using folder = await setUp()
  const file = await WholeFile.open(folder.target)

  await file[Symbol.asyncDispose]()

  expect(await readdir(folder.path)).toEqual(['backup'])
  expect(await folder.text()).toBe('old')
})

test('the earlier of two writers fails, and does not disturb the later writer', async () => {
  await using folder = await setUp()
  const earlier = await WholeFile.open(folder.target)
  await using later = await WholeFile.open(folder.target)
  await later.write(Buffer.from('later'))

  await expect(earlier.finish()).rejects.toMatchObject({ code: 'already_exists' })
  await earlier[Symbol.asyncDispose]()
  await later.finish()

  expect(await folder.text()).toBe('later')
})
