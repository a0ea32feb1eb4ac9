import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { isOtherAddon, runtimeModules } from './npm-modules.ts'

function install(root: string, manifests: Readonly<Record<string, object>>): void {
  for (const [folder, manifest] of Object.entries(manifests)) {
    mkdirSync(join(root, folder), { recursive: true })
    writeFileSync(join(root, folder, 'package.json'), JSON.stringify(manifest))
  }
}

test('follows dependencies as Node.js does, and skips the addons of other platforms', async () => {
  await using root = await temporaryFolder()
  install(root.path, {
    '.': { dependencies: { db: '1' }, devDependencies: { codec: '2' } },
    'node_modules/db': {
      dependencies: { codec: '1' },
      optionalDependencies: { '@db/linux': '1', '@db/darwin': '1' },
    },
    'node_modules/db/node_modules/codec': {},
    'node_modules/codec': {},
    'node_modules/@db/linux': {},
  })
  expect(runtimeModules(root.path)).toEqual([
    'node_modules/db',
    'node_modules/db/node_modules/codec',
    'node_modules/@db/linux',
  ])
})

test('names a required package that is missing', async () => {
  await using root = await temporaryFolder()
  install(root.path, { '.': { dependencies: { db: '1' } } })
  expect(() => runtimeModules(root.path)).toThrow('The npm package db is not installed')
})

test('keeps only the addon for glibc and every version of Node.js', () => {
  const files = ['node.abi115.glibc.node', 'node.napi.musl.node', 'node.napi.glibc.node', 'a.js']
  expect(files.filter((file) => !isOtherAddon(file))).toEqual(['node.napi.glibc.node', 'a.js'])
})
