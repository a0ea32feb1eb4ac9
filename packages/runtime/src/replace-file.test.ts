import { fstatSync, readdirSync, readFileSync } from 'node:fs'
import {
  mkdtemp,
  open,
  readdir,
  readFile,
  rm,
  stat,
  writeFile,
  type FileHandle,
} from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { replaceFile, syncFolder } from './replace-file.ts'

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-replace-'))
  const path = join(folder, 'file')
  await writeFile(path, 'old', { mode: 0o644 })
  return { folder, path, [Symbol.asyncDispose]: () => rm(folder, { recursive: true }) }
}

/** Calls `flush` in place of each `fsync`, with the file descriptor. */
async function interceptFlushes(flush: (descriptor: number) => void) {
  await using handle = await open(tmpdir())
  return vi
    .spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync')
    .mockImplementation(async function (this: FileHandle) {
      flush(this.fd)
    })
}

const failWith = (code: string) => () => {
  throw Object.assign(new Error(code), { code, syscall: 'fsync' })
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

test('flushes the new file before the rename, and the folder after it', async () => {
  await using t = await setUp()
  const flushes: unknown[] = []
  using _spy = await interceptFlushes((descriptor) => {
    const flushed = fstatSync(descriptor).isDirectory() ? 'folder' : 'file'
    flushes.push([flushed, readdirSync(t.folder), readFileSync(t.path, 'utf8')])
  })
  await replaceFile(t.path, 'new')
  expect(flushes).toEqual([
    ['file', ['file', 'file.new'], 'old'],
    ['folder', ['file'], 'new'],
  ])
})

test.each(['EACCES', 'EINVAL', 'EISDIR', 'ENOTSUP', 'EPERM'])(
  'accepts a file system that refuses to flush a folder with %s',
  async (code) => {
    await using t = await setUp()
    using _spy = await interceptFlushes(failWith(code))
    await expect(syncFolder(t.folder)).resolves.toBeUndefined()
  },
)

test('reports a disk error while it flushes a folder', async () => {
  await using t = await setUp()
  using _spy = await interceptFlushes(failWith('EIO'))
  await expect(syncFolder(t.folder)).rejects.toThrow('EIO')
})
