import { expect, test } from 'vitest'
import { differenceOf } from './difference.ts'
import { foldersAbove, historyPrefixOf, withLineEndsOf } from './key-text.ts'
import { syntaxWarning } from './syntax.ts'

const shown = (before: string, after: string) =>
  differenceOf(before, after).map(({ kind, text }) => `${kind} ${text}`)
const numbered = (length: number, mark = '') =>
  Array.from({ length }, (_, at) => `${mark}${at + 1}`).join('\n')

test('a difference has the changed lines, and three on each side', () => {
  expect(shown('a', 'a')).toEqual([])
  expect(shown('', 'a')).toEqual(['added a'])
  expect(shown('a', 'a\nb')).toEqual(['same a', 'added b'])
  expect(shown('a\n', 'a')).toEqual([
    'removed a',
    'added a',
    'note The line above has no line end.',
  ])
  expect(shown(numbered(9), numbered(9).replace('9', 'x')).join(', ')).toBe(
    'note From line 6:, same 6, same 7, same 8, removed 9, added x',
  )
})

test('a difference of any size is limited, and shows both values', () => {
  const lines = shown(numbered(5_000), numbered(5_000, 'x'))
  expect(lines).toHaveLength(2_003)
  expect(lines).toEqual(expect.arrayContaining(['removed 1', 'added x1']))
})

test.each([
  ['app.json', '', '{"a":1,}', 'JSON'],
  ['app.JSON', '', '', 'JSON'],
  ['app', '[1]', '[1', 'JSON'],
  ['app', '', '{"a":', 'JSON'],
  ['app.yml', '', 'a: 1\na: 2', 'YAML'],
  ['app.yaml', '', 'a: 1\n---\nb:\n\tc: 1', 'YAML'],
  ['app', 'a: 1\nb: 2', 'a: [1\nb: 2', 'YAML'],
  ['app.json', '{', '{"a":1}', undefined],
  ['app.yaml', '', 'a: 1\n---\nb: !Ref c', undefined],
  ['app.ini', '[main]\na=1', '[main]\na=2', undefined],
  ['motd', 'Note: hello', 'Note: hello: all', undefined],
  ['page', '', '{{ name }}', undefined],
])('the warning for %s from %j to %j is about %s', (...[key, before, after, format]) => {
  expect(syntaxWarning({ key, before, after })?.match(/JSON|YAML/)?.[0]).toBe(format)
})

test('properties with colons are not taken for YAML', () => {
  const edited = { before: 'a: 1\nb: 2', after: 'a: 1\nb: 2\nc=3' }
  expect(syntaxWarning({ key: 'app', ...edited })).toContain('YAML')
  expect(syntaxWarning({ key: 'app.properties', ...edited })).toBeUndefined()
})

test('a warning about YAML names the line', () => {
  expect(syntaxWarning({ key: 'a.yml', before: '', after: 'a: 1\na: 2' })).toMatch(
    /line 2, column 1$/,
  )
})

test('the folders above a name do not include itself', () => {
  const paths = (key: string) => foldersAbove(key).map(({ path }) => path)
  expect(['', 'a', 'a/', 'a/b/c', 'a/b/', '/a//b'].map(paths)).toEqual([
    [],
    [],
    [],
    ['a/', 'a/b/'],
    ['a/'],
    ['/', '/a/', '/a//'],
  ])
})

test('an edit keeps the line ends of Windows', () => {
  expect(withLineEndsOf('a\r\nb', 'a\nb\r\n')).toBe('a\r\nb\r\n')
  expect(withLineEndsOf('a\nb', 'a\n')).toBe('a\n')
})

test('history is turned on for the folder of a key, but never for its excluded neighbours', () => {
  expect(historyPrefixOf('apps/web/app.json', [])).toBe('apps/web/')
  expect(historyPrefixOf('motd', [])).toBe('motd')
  expect(historyPrefixOf('secrets/db', [{ prefix: 'secrets/', versions: 0 }])).toBe('secrets/db')
})
