import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { replaceFile, syncFolder } from './replace-file.ts'

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-replace-'))
  const path = join(folder, 'file')
  await writeFile(path, 'old', { mode: 0o644 })
  return { folder, path, [Symbol.asyncDispose]: () => rm(folder, { recursive: true }) }
}

test('replaces a file with one that only its owner may read', async () => {
  await using t = await setUp()
  await replaceFile(t.path, ['ne', 'w'])
  expect(await readFile(t.path, 'utf8')).toBe('new')
  expect((await stat(t.path)).mode & 0o777).toBe(0o600)
  expect(await readdir(t.folder)).toEqual(['file'])
})

test('keeps the old file, and leaves no other, if the content fails halfway', async () => {
  await using t = await setUp()
  function* broken() {
    yield 'half'
    throw new Error('source failed')
  }
  await expect(replaceFile(t.path, broken())).rejects.toThrow('source failed')
  expect(await readFile(t.path, 'utf8')).toBe('old')
  expect(await readdir(t.folder)).toEqual(['file'])
})

test('keeps the old file if the write is aborted', async () => {
  await using t = await setUp()
  await expect(replaceFile(t.path, 'new', { signal: AbortSignal.abort() })).rejects.toThrow('abort')
  expect(await readFile(t.path, 'utf8')).toBe('old')
})

test('reports a folder that does not exist', async () => {
  await using t = await setUp()
  await expect(syncFolder(join(t.folder, 'missing'))).rejects.toThrow('ENOENT')
})
