import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { publish } from './publish.mjs'

/** Each file contains the name of its build. */
function writeBuild(parent: string, name: string, files: string[]) {
  for (const file of files) {
    mkdirSync(dirname(join(parent, name, file)), { recursive: true })
    writeFileSync(join(parent, name, file), name)
  }
  return join(parent, name)
}

test('leaves exactly the new build', async () => {
  await using folder = await temporaryFolder()
  const target = writeBuild(folder.path, 'old', ['done', 'main', 'gone/a', 'ui/a'])
  publish(writeBuild(folder.path, 'new', ['done', 'main', 'ui/b']), target, 'done')
  expect(new Set(readdirSync(target, { encoding: 'utf8', recursive: true }))).toEqual(
    new Set(['done', 'main', 'ui', 'ui/b']),
  )
  expect(readFileSync(join(target, 'main'), 'utf8')).toBe('new')
  expect(readdirSync(folder.path)).toEqual(['old'])
})

test('keeps the old build if a new file cannot be moved', async () => {
  await using folder = await temporaryFolder()
  const files = ['chunk', 'done', 'main', 'ui']
  const target = writeBuild(folder.path, 'old', files)
  const staged = writeBuild(folder.path, 'new', ['done', 'main', 'ui/b'])
  expect(() => publish(staged, target, 'done')).toThrow('EEXIST')
  for (const file of files) expect(readFileSync(join(target, file), 'utf8')).toBe('old')
})
