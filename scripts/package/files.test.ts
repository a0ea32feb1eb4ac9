import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { filesBelow, normalizeModes } from './files.ts'

test('files from a build with a strict umask become readable, and programs stay executable', async () => {
  await using folder = await temporaryFolder()
  const [bin, program, text] = [
    join(folder.path, 'bin'),
    join(folder.path, 'bin/program'),
    join(folder.path, 'text'),
  ]
  mkdirSync(bin, { mode: 0o700 })
  writeFileSync(program, '', { mode: 0o700 })
  writeFileSync(text, '', { mode: 0o600 })
  normalizeModes(folder.path)
  const modes = [folder.path, bin, program, text].map((path) => statSync(path).mode & 0o777)
  expect(modes).toEqual([0o755, 0o755, 0o755, 0o644])
  expect(filesBelow(folder.path)).toEqual([program, text])
})
