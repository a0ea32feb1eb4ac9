import { openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../testing/temporary-folder.ts'
import { initialize, load, resolve } from './archive-hooks.ts'

const CHUNK = 'file:///dist/chunk.js'
const next = (name: string) => `passed on ${name}`

async function setUp() {
  await using folder = await temporaryFolder()
  const file = deflateRawSync('export {}')
  const index = Buffer.from(JSON.stringify({ 'chunk.js': [0, file.length] }))
  const path = join(folder.path, 'archive')
  writeFileSync(path, Buffer.concat([Buffer.of(index.length, 0, 0, 0), index, file]))
  initialize({ url: 'file:///dist/release.archive', fd: openSync(path, 'r') })
}

test.for([
  [CHUNK, undefined, true],
  ['./chunk.js', 'file:///dist/main.js', true],
  ['./chunk.js', 'file:///agent/main.js', false],
  ['./chunk.js', 'data:text/javascript,', false],
  ['./chunk.js', undefined, false],
  ['./other.js', 'file:///dist/main.js', false],
  ['chunk.js', 'file:///dist/main.js', false],
] as const)('%s from %s is in the archive: %s', async ([specifier, parentURL, isArchived]) => {
  await setUp()
  expect(resolve(specifier, { parentURL }, next)).toEqual(
    isArchived ? { url: CHUNK, shortCircuit: true } : next(specifier),
  )
})

test('loads only the files of the archive', async () => {
  await setUp()
  const source = Buffer.from('export {}')
  expect(load(CHUNK, {}, next)).toEqual({ format: 'module', source, shortCircuit: true })
  expect(load('node:fs', {}, next)).toBe('passed on node:fs')
})
