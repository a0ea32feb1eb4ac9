import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { downloadFolders } from './member-settings.ts'

function checkout(): string {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-checkout-'))
  onTestFinished(() => {
    rmSync(root, { recursive: true, force: true })
  })
  mkdirSync(join(root, 'scripts/programs/debian'), { recursive: true })
  writeFileSync(join(root, 'scripts/programs/debian/etcd.ts'), '')
  return root
}

test.each([
  'packages/server/src/node/members/member-settings.ts',
  'packages/server/dist/node/members/member-settings.js',
  'dist/chunk-ABC.js',
])('uses the downloads of the checkout that contains %s', (module) => {
  const root = checkout()
  expect(downloadFolders(join(root, module))).toEqual([
    `${root}/.cache/debian/etcd/trixie/usr/bin`,
    `${root}/.cache/debian/etcd/bookworm/usr/bin`,
  ])
})

test.each([
  'node_modules/rollcall/dist/chunk-ABC.js',
  'a/b/node_modules/rollcall/dist/chunk-ABC.js',
  'node_modules/@rollcall/server/dist/node/members/member-settings.js',
  'main.js',
])('uses no downloads for the installed %s, even below a checkout', (module) => {
  expect(downloadFolders(join(checkout(), module))).toEqual([])
})

test('recognizes this checkout', () => {
  expect(downloadFolders(fileURLToPath(import.meta.url))).toHaveLength(2)
})
