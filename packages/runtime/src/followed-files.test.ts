import { mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { invalidArgument } from '@rollcall/protocol/errors'
import { decodeYaml } from '@rollcall/protocol/yaml'
import { expect, onTestFinished, test } from 'vitest'
import { start } from './actors.ts'
import { FollowedFiles } from './followed-files.ts'
import { silentLog } from './logger.ts'
import { Reloads } from './reloads.ts'
import { FakeClock, until } from './testing/index.ts'

test('follows a replaced link, waits for its writer, and keeps the last good version', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-followed-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const path = join(folder, 'file')
  const link = async (name: string, content: string | Buffer) => {
    await writeFile(join(folder, name), content)
    await symlink(name, `${path}.new`)
    await rename(`${path}.new`, path)
  }
  const passing: Error[] = []
  const parse = ([text = '']: readonly string[]) => {
    const error = passing.pop()
    if (error) throw error
    if (text.startsWith('broken')) throw invalidArgument('It is broken.')
    return text
  }
  const options = {
    what: 'the list',
    paths: [path],
    decode: decodeYaml,
    parse,
    clock: new FakeClock(),
    log: silentLog,
  }
  await expect(FollowedFiles.open(options)).rejects.toThrow(`Cannot read the list ${path} (ENOENT)`)
  await link('1', '\uFEFFone')
  const file = await FollowedFiles.open(options)
  const seen = [file.current]
  file.onChange((text) => seen.push(text))
  const lookTwice = () => file.look().then(() => file.look())
  await link('2', 'tw')
  await file.look()
  await writeFile(path, Buffer.from('\uFEFFtwo', 'utf16le'))
  await lookTwice()
  await link('3', 'broken')
  await lookTwice()
  expect([file.current, file.problem]).toEqual(['two', 'It is broken.'])
  await writeFile(path, 'broken again')
  await file.look()
  passing.push(invalidArgument('Cannot read it (EMFILE).', { cause: 'EMFILE' }))
  await file.look()
  expect(file.problem).toContain('(EMFILE)')
  await file.look()
  expect(file.problem).toBe('It is broken.')
  await writeFile(path, Buffer.from('Köln', 'latin1'))
  await lookTwice()
  expect(file.problem).toContain(`The list ${path} is not valid UTF-8 in line 1.`)
  await rm(path)
  await lookTwice()
  expect(file.problem).toContain('ENOENT')
  await link('4', 'four')
  await lookTwice()
  await lookTwice()
  expect([seen, file.problem]).toEqual([['one', 'two', 'four'], undefined])
})

test('a reload reads a change without a second look, and tries an unusable version again', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-followed-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const path = join(folder, 'file')
  await writeFile(path, 'one')
  const reloads = new Reloads()
  const usable = new Set(['one'])
  const file = await FollowedFiles.open({
    what: 'the list',
    paths: [path],
    decode: decodeYaml,
    parse: ([text = '']) => {
      if (!usable.has(text)) throw invalidArgument('It is not valid yet.')
      return text
    },
    reloads,
    clock: new FakeClock(),
    log: silentLog,
  })
  await using _ = start(file)
  await writeFile(path, 'three')
  reloads.request()
  await until('the problem', () => file.problem)
  usable.add('three')
  reloads.request()
  await until('the new version', () => file.current === 'three' || undefined)
  expect(file.problem).toBeUndefined()
})
