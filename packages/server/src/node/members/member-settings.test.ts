import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { IncludedEtcd } from './included-etcd.ts'
import { chooseEtcd, downloadFolders } from './member-settings.ts'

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

/** A machine with a package that includes etcd 3.6.17, and with another etcd on its `PATH`. */
function machineWith(version: string) {
  const root = checkout()
  for (const [folder, itsVersion] of Object.entries({ libexec: '3.6.17', bin: version })) {
    mkdirSync(join(root, folder))
    const script = `#!/bin/sh\necho "etcd Version: ${itsVersion}"\n`
    writeFileSync(join(root, folder, 'etcd'), script, { mode: 0o755 })
  }
  const included = IncludedEtcd.find(join(root, 'dist/chunk-ABC.js'), root)
  const place = { included, usual: { path: join(root, 'bin'), folders: [] }, tls: undefined }
  const folder = join(root, 'member')
  const choose = (cluster?: string, configured?: string) => {
    const joined = cluster ? { clusterVersions: [cluster], isListOutdated: false } : undefined
    return chooseEtcd({ ...place, folder, joined, configured })
  }
  const addData = () => {
    mkdirSync(join(folder, 'etcd/member/wal'), { recursive: true })
    writeFileSync(join(folder, 'etcd/member/wal/0.wal'), '')
  }
  return { root, included, choose, addData }
}

test.each([
  ['3.4.23', undefined, '3.6.17'],
  ['3.4.23', 'not_decided', '3.6.17'],
  ['3.4.23', '3.6.0', '3.6.17'],
  ['3.6.4', '3.6.0', '3.6.17'],
  ['3.7.5', '3.6.0', '3.6.17'],
  ['3.4.23', '3.4.0', '3.4.23'],
  ['3.5.37', '3.5.0', '3.5.37'],
  ['3.4.23', '3.5.0', '3.6.17'],
  ['3.7.5', '3.7.0', '3.7.5'],
])('a new member with %s on the PATH and a cluster at %s takes %s', async (own, cluster, taken) => {
  expect(await machineWith(own).choose(cluster)).toMatchObject({ version: taken })
})

test.each([
  ['3.6.0', '3.6.17'],
  ['3.4.0', '3.4.23'],
])('a member that has joined a cluster at %s keeps etcd %s', async (cluster, version) => {
  const { included, choose, addData } = machineWith('3.4.23')
  await included.remember((await choose(cluster)).path)
  addData()
  expect(await choose()).toMatchObject({ version })
})

test('a member from an installation with npm keeps the etcd on the PATH', async () => {
  const { choose, addData } = machineWith('3.6.4')
  addData()
  expect(await choose()).toMatchObject({ version: '3.6.4', included: { version: '3.6.17' } })
})

test('a node that has run the included etcd takes another only if its new cluster needs it', async () => {
  const { included, choose } = machineWith('3.5.37')
  await included.remember((await choose()).path)
  expect(await choose('3.5.0')).toMatchObject({ version: '3.6.17' })
  expect(await choose('3.4.0')).toMatchObject({ version: '3.5.37' })
})

test('etcdBin decides for a new member, and its errors name the included etcd', async () => {
  const { root, choose } = machineWith('3.4.23')
  expect(await choose('3.6.0', join(root, 'bin/etcd'))).toMatchObject({ version: '3.4.23' })
  await expect(choose('3.6.0', join(root, 'none'))).rejects.toThrow(`is ${root}/libexec/etcd.`)
})
