import { execFileSync } from 'node:child_process'
import { constants } from 'node:fs'
import {
  lstat,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openOutput, type OutputOptions } from './output-file.ts'

async function setUp(): Promise<(name: string) => string> {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-output-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  return (name) => join(folder, name)
}

async function save(path: string, text: string, options?: OutputOptions): Promise<void> {
  await using file = await openOutput(path, options)
  await file.write(Buffer.from(text))
  await file.finish()
}

const modeOf = async (path: string) => (await stat(path)).mode & 0o777

test('follows a chain of relative links through a linked folder, also to a missing file', async () => {
  const at = await setUp()
  await mkdir(at('disk/day'), { recursive: true })
  await symlink('disk/day', at('today'))
  await symlink('../file', at('disk/day/inner'))
  await symlink('today/inner', at('outer'))
  for (const text of ['first', 'second']) {
    await save(at('outer'), text)
    expect(await readFile(at('disk/file'), 'utf8')).toBe(text)
  }
  expect([await readlink(at('outer')), await readlink(at('disk/day/inner'))]).toEqual([
    'today/inner',
    '../file',
  ])
  expect(await readdir(at('disk'))).toEqual(['day', 'file'])
})

test('only this user may read the file, unless it keeps the access of the old file', async () => {
  const at = await setUp()
  await writeFile(at('file'), 'old', { mode: 0o640 })
  await symlink('file', at('link'))
  await save(at('link'), 'new', { keepsAccess: true })
  expect(await modeOf(at('file'))).toBe(0o640)
  await save(at('link'), 'new')
  expect(await modeOf(at('file'))).toBe(0o600)
})

test('does not write through a partial file that is a link', async () => {
  const at = await setUp()
  await writeFile(at('other'), 'other')
  await symlink('other', at('file.partial'))
  await save(at('file'), 'new')
  expect(await readFile(at('other'), 'utf8')).toBe('other')
  expect((await lstat(at('file'))).isFile()).toBe(true)
})

test('of two commands with the same path, the first does not publish the partial file of the second', async () => {
  const at = await setUp()
  await writeFile(at('file'), 'old')
  const first = await openOutput(at('file'))
  await using second = await openOutput(at('file'))
  await expect(first.finish()).rejects.toThrow('Another command')
  await first[Symbol.asyncDispose]()
  expect(await readFile(at('file'), 'utf8')).toBe('old')
  await second.write(Buffer.from('second'))
  await second.finish()
  expect(await readFile(at('file'), 'utf8')).toBe('second')
})

test.runIf(process.platform === 'linux')('writes to an open file that has no name', async () => {
  const at = await setUp()
  await writeFile(at('file'), 'a longer text')
  await using file = await open(at('file'), 'r')
  await rm(at('file'))
  await save(`/proc/self/fd/${file.fd}`, 'new')
  expect([await file.readFile('utf8'), await readdir(at(''))]).toEqual(['new', []])
})

test('an interrupt ends the wait for a reader, and for a reader that does not read', async () => {
  const at = await setUp()
  execFileSync('mkfifo', [at('pipe')])
  const interrupt = new AbortController()
  const opening = openOutput(at('pipe'), { signal: AbortSignal.timeout(5) })
  await expect(opening).rejects.toThrow('aborted')
  await using _reader = await open(at('pipe'), constants.O_RDONLY | constants.O_NONBLOCK)
  await using file = await openOutput(at('pipe'), { signal: interrupt.signal })
  const writing = file.write(Buffer.alloc(4 * 2 ** 20))
  interrupt.abort()
  await expect(writing).rejects.toThrow('aborted')
})

test('a reader that closes the pipe fails the write', async () => {
  const at = await setUp()
  execFileSync('mkfifo', [at('pipe')])
  const reader = await open(at('pipe'), constants.O_RDONLY | constants.O_NONBLOCK)
  await using file = await openOutput(at('pipe'))
  await reader.close()
  await expect(file.write(Buffer.from('x'))).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('the reader has closed the pipe'),
  })
})

test.for([
  ['', 'it is a folder'],
  ['file/x', 'a part of the path is not a folder'],
  ['loop', 'form a loop'],
  ['dangling', 'its folder does not exist'],
] as const)('the path "%s" is refused, since %s', async ([name, cause]) => {
  const at = await setUp()
  await writeFile(at('file'), '')
  await symlink('loop', at('loop'))
  await symlink('missing/file', at('dangling'))
  await expect(save(at(name), 'new')).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining(cause),
  })
  expect(await readdir(at(''))).toEqual(['dangling', 'file', 'loop'])
})
