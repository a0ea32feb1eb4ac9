import { expect, test } from 'vitest'
import { themesOfChange, type Change } from './themes-of-change.ts'

const themesOf = (files: readonly string[], more: Partial<Change> = {}) =>
  themesOfChange({ changed: files, present: files, tests: [], ...more })

test.each([
  ['no change', [], []],
  ['a page of the manual', ['docs/README.md'], ['format']],
  ['a source file', ['packages/cli/src/a.ts'], ['format', 'lint', 'types']],
  ['the settings of the compiler', ['tsconfig.base.json'], ['format', 'types']],
  ['the dashboard', ['packages/dashboard/src/a.tsx'], ['dashboard', 'format', 'lint', 'types']],
])('chooses the checks for %s', (_what, files, names) => {
  expect(themesOf(files).map(({ name }) => name)).toEqual(names)
})

test('checks only the types after a file was deleted', () => {
  expect(themesOf(['scripts/a.ts'], { present: [] })).toMatchObject([{ name: 'types' }])
})

test('formats all changed files, and lints only the code', () => {
  const [format, lint] = themesOf(['a.json', 'b.mjs'])

  expect(format?.args.slice(-2)).toEqual(['./a.json', './b.mjs'])
  expect(format?.args).not.toContain('--check')
  expect(lint?.args.filter((arg) => arg.startsWith('./'))).toEqual(['./b.mjs'])
})

test.each([
  ['packages/cli/src/a.test.ts', []],
  ['packages/server/src/engines/etcd/a.etcd.test.ts', ['etcd']],
  ['tests/src/a.test.ts', ['etcd', 'chromium']],
])('runs %s after downloading %j', (file, needs) => {
  const [theme] = themesOf([], { tests: [file] })

  expect(theme).toMatchObject({ kind: 'tests', needs })
  expect(theme?.args.at(-1)).toBe(file)
})
