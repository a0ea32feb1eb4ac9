import {
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { isRestartOverdue, readReplacedFiles, RESTART_WITHIN_MS } from './replaced-files.ts'

/** Creates a folder that serves as `/proc` and as the installation. */
function setUp(): string {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-replaced-'))
  onTestFinished(() => {
    rmSync(root, { recursive: true })
  })
  for (const folder of ['self', '7', 'dist']) mkdirSync(join(root, folder))
  return root
}

test('finds nothing without /proc, or while the programs are in place', async () => {
  const proc = setUp()
  const code = { proc, replacedArchive: undefined, etcdPid: 7 }
  expect(await readReplacedFiles(code)).toEqual([])
  symlinkSync(join(proc, 'node'), join(proc, 'self/exe'))
  expect(await readReplacedFiles(code)).toEqual([])
})

test('dates a replaced program by its installation, and a deleted one by its folder', async () => {
  const proc = setUp()
  const node = join(proc, 'node')
  writeFileSync(node, '')
  utimesSync(node, 1, 1)
  symlinkSync(`${node} (deleted)`, join(proc, 'self/exe'))
  symlinkSync(`${proc}/dist/gone/etcd (deleted)`, join(proc, '7/exe'))
  expect(await readReplacedFiles({ proc, replacedArchive: undefined, etcdPid: 7 })).toEqual([
    { name: 'Node.js', sinceMs: statSync(node).ctimeMs },
    { name: 'etcd', sinceMs: statSync(join(proc, 'dist')).ctimeMs },
  ])
})

test('finds replaced libraries, but neither data nor temporary code', async () => {
  const proc = setUp()
  const lines = [
    ['r-xp', '/nowhere/libc.so.6 (deleted)'],
    ['r-xp', '/nowhere/libc.so.6 (deleted)'],
    ['r-xp', '/nowhere/a b/libc-2.28.so (deleted)'],
    ['r-xp', '/nowhere/libm.so.6'],
    ['r--p', '/nowhere/ld.so.cache (deleted)'],
    ['rw-s', '/nowhere/data.mdb (deleted)'],
    ['r-xp', '/nowhere/lmdb.node (deleted)'],
    ['r-xp', '/tmp/nowhere/profiler.so (deleted)'],
    ['r-xp', '/memfd:jit.so (deleted)'],
  ].map(([rights, path]) => `7f00-7f10 ${rights} 00026000 fe:01 1234       ${path}\n`)
  writeFileSync(join(proc, 'self/maps'), lines.join(''))
  const files = await readReplacedFiles({ proc, replacedArchive: undefined })
  expect(files.map(({ name }) => name)).toEqual(['libc-2.28.so', 'libc.so.6'])
})

test('a restart is overdue after 15 minutes, but never for the build of a checkout', async () => {
  const proc = setUp()
  const code = { proc, replacedArchive: join(proc, 'dist/release.archive') }
  writeFileSync(code.replacedArchive, '')
  const dueMs = Math.ceil(statSync(code.replacedArchive).ctimeMs) + RESTART_WITHIN_MS
  expect(isRestartOverdue(await readReplacedFiles(code), dueMs - 2)).toBe(false)
  expect(isRestartOverdue(await readReplacedFiles(code), dueMs)).toBe(true)

  mkdirSync(join(proc, 'scripts/bundle'), { recursive: true })
  const rebuilt = await readReplacedFiles(code)
  expect(rebuilt).toMatchObject([{ name: 'Rollcall' }])
  expect(isRestartOverdue(rebuilt, dueMs)).toBe(false)
})
