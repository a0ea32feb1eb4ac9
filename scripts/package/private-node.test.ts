import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { nodeLicenses } from './private-node.ts'

/** Adds a package to a conda prefix. Its only file is `lib/NAME.so`. */
function install(prefix: string, name: string, legal: { license: string; text?: string }): void {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  const downloaded = join(prefix, 'downloads', name)
  if (legal.text !== undefined) write(join(downloaded, 'info/licenses/LICENSE'), legal.text)
  const facts = { name, version: '1.0', license: legal.license, url: `https://conda/${name}` }
  const record = { ...facts, files: [`lib/${name}.so`], extracted_package_dir: downloaded }
  write(join(prefix, 'conda-meta', `${name}.json`), JSON.stringify(record))
}

test('lists the licences of the packages whose files are included, and no others', async () => {
  await using prefix = await temporaryFolder()
  install(prefix.path, 'sqlite', { license: 'blessing' })
  install(prefix.path, 'unused', { license: 'MIT' })
  install(prefix.path, 'uv', { license: 'MIT', text: 'Permission is granted.' })
  expect(nodeLicenses(prefix.path, ['lib/uv.so', 'lib/sqlite.so'])).toEqual([
    expect.stringMatching(/^sqlite 1.0 .*public domain/s),
    'uv 1.0 (MIT)\nhttps://conda/uv\n\nPermission is granted.\n',
  ])
})

test('refuses a library whose licence is missing', async () => {
  await using prefix = await temporaryFolder()
  install(prefix.path, 'uv', { license: 'MIT' })
  expect(() => nodeLicenses(prefix.path, ['lib/uv.so'])).toThrow(/licence of uv .* delete /)
})
