import { mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { IncludedEtcd } from './included-etcd.ts'

const USUAL = { path: '/usr/local/bin:/usr/bin', folders: [] }
const [NEW, EXISTING] = [{ hasData: false }, { hasData: true }]

/** Installs a package in `root`, which also serves as the data folder. */
function setUp(root: string) {
  const libexec = join(root, 'libexec')
  const program = join(libexec, 'etcd')
  mkdirSync(libexec)
  writeFileSync(program, '')
  const startNode = () => IncludedEtcd.find(join(root, 'dist/chunk-ABC.js'), root)
  return { libexec, program, startNode }
}

test('a member that has run another etcd is never given the included one', async () => {
  await using root = await temporaryFolder()
  const { startNode } = setUp(root.path)
  await startNode().remember('/usr/bin/etcd')
  expect(startNode().placesFor(EXISTING, USUAL)).toEqual(USUAL)
})

test('a node that has run the included etcd ignores the PATH, until it runs another etcd', async () => {
  await using root = await temporaryFolder()
  const { libexec, program, startNode } = setUp(root.path)
  await startNode().remember(program)
  for (const member of [EXISTING, NEW]) {
    expect(startNode().placesFor(member, USUAL)).toEqual({ path: '', folders: [libexec] })
  }
  await startNode().remember('/opt/etcd')
  expect(startNode().placesFor(EXISTING, USUAL)).toEqual(USUAL)
})

test('a running node waits for a missing etcd, and an installation without one uses the PATH', async () => {
  await using root = await temporaryFolder()
  const { libexec, program, startNode } = setUp(root.path)
  const running = startNode()
  await running.remember(program)
  rmSync(program)
  expect(running.placesFor(EXISTING, USUAL)).toEqual({ path: '', folders: [libexec] })
  expect(startNode().placesFor(EXISTING, USUAL)).toEqual(USUAL)
})

test('a link to the included etcd counts as the included etcd', async () => {
  await using root = await temporaryFolder()
  const { libexec, program, startNode } = setUp(realpathSync(root.path))
  symlinkSync(program, join(root.path, 'link'))
  await startNode().remember(join(root.path, 'link'))
  expect(startNode().placesFor(EXISTING, USUAL)).toEqual({ path: '', folders: [libexec] })
})
