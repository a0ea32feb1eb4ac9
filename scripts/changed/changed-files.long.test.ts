import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { allFiles, changesSince, filesAt, pendingChanges } from './changed-files.ts'

const SETTINGS = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgSign=false']

/** A repository with one commit on `main`. */
function setUp() {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-changed-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const git = (...args: string[]) =>
    execFileSync('git', [...SETTINGS.flatMap((one) => ['-c', one]), ...args], { cwd: root })
  const write = (file: string, text = file) => {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  const commit = (...files: string[]) => {
    for (const file of files) write(file)
    git('add', '--all')
    git('commit', '--quiet', '--message=Change')
  }
  git('init', '--quiet', '--initial-branch=main')
  write('.gitignore', 'dist\n')
  commit('a.ts', 'src/b.ts', 'src/c.ts')
  return { root, git, write, commit }
}

test('finds edited, deleted, renamed and untracked files, but no ignored files', () => {
  const { root, git, write } = setUp()
  write('a.ts', 'edited')
  rmSync(join(root, 'src/b.ts'))
  git('mv', 'src/c.ts', 'src/d.ts')
  write('new/订单 1.ts')
  write('dist/a.js')

  const { files } = pendingChanges(root)

  expect(files).toEqual(['a.ts', 'new/订单 1.ts', 'src/b.ts', 'src/c.ts', 'src/d.ts'])
  expect(allFiles(root)).toEqual(['.gitignore', 'a.ts', 'new/订单 1.ts', 'src/d.ts'])
})

test('adds the commits of a branch, but not the commits that main has gained since', () => {
  const { root, git, write, commit } = setUp()
  git('branch', 'topic')
  commit('on-main.ts')
  git('switch', '--quiet', 'topic')
  commit('first.ts')
  commit('second.ts')
  write('third.ts')

  expect(pendingChanges(root)).toEqual({
    files: ['first.ts', 'second.ts', 'third.ts'],
    origin: 'changed since main',
  })
})

test('prefers the upstream branch to main', () => {
  const { root, git, commit } = setUp()
  git('switch', '--quiet', '--create', 'release')
  commit('released.ts')
  git('switch', '--quiet', '--create', 'topic', '--track', 'release')
  commit('pending.ts')

  expect(pendingChanges(root).files).toEqual(['pending.ts'])
})

test('takes the last commit if nothing is pending, unless a commit is given', () => {
  const { root, commit } = setUp()
  commit('earlier.ts')
  commit('last.ts')

  expect(pendingChanges(root)).toEqual({ files: ['last.ts'], origin: 'changed in the last commit' })
  expect(changesSince(root, 'HEAD~2').files).toEqual(['earlier.ts', 'last.ts'])
  expect(changesSince(root, 'HEAD').files).toEqual([])
})

test('expands a named folder to its files', () => {
  const { root, write } = setUp()
  write('src/new.ts')

  expect(filesAt(root, [join(root, 'src')]).files).toEqual(['src/b.ts', 'src/c.ts', 'src/new.ts'])
})

test('rejects an unknown commit, and a path that names no file of the repository', () => {
  const { root, write } = setUp()
  write('dist/a.js')

  expect(() => changesSince(root, 'mian')).toThrow('"mian" is not a commit')
  expect(() => filesAt(root, [join(root, 'scr')])).toThrow('scr does not exist.')
  expect(() => filesAt(root, [join(root, 'dist')])).toThrow('ignored by git')
  expect(() => filesAt(root, [dirname(root)])).toThrow('outside of the repository')
})
