import { keyFormatOf } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { differenceOf } from './difference.ts'
import { foldersAbove, historyPrefixOf } from './key-text.ts'
import { checked } from './syntax.ts'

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

test('a difference marks the changed words of a line that has replaced a similar one', () => {
  const marked = (before: string, after: string) =>
    differenceOf(before, after).map(({ words }) =>
      words?.map(({ text, isChanged }) => (isChanged ? `[${text}]` : text)).join(''),
    )
  expect(marked('port: 80\nhost: a', 'port: 81\nhost: a \nnew')).toEqual([
    'port: [80]',
    'host: a',
    'port: [81]',
    'host: a[ ]',
    undefined,
  ])
  expect(marked('a b', 'c d')).toEqual([undefined, undefined])
  expect(marked('a 1\nsame', 'same\na 2')).toEqual([undefined, undefined, undefined])
})

test('other line ends are a note, and no changed lines', () => {
  expect(shown('a\r\nb\r\n', 'a\nb\n')).toEqual([
    'note The values differ only in their line ends: CRLF before, LF after.',
  ])
  expect(shown('a\r\nb\r\n', 'a\r\nc\r\n')).toEqual(['same a', 'removed b', 'added c'])
  expect(differenceOf('a\r\nb\r\nc\r\n', 'a\r\nB\nc\r\n')).toMatchObject([
    { text: 'The line ends are CRLF before, 2 CRLF and 1 LF after.' },
    { kind: 'same' },
    { text: 'b', end: 'CRLF' },
    { text: 'B', end: 'LF' },
    { kind: 'same' },
  ])
})

test('a difference of any size is limited, and shows both values', () => {
  const lines = shown(numbered(5_000), numbered(5_000, 'x'))
  expect(lines).toHaveLength(2_003)
  expect(lines).toEqual(expect.arrayContaining(['removed 1', 'added x1']))
})

test.each([
  ['app.json', '', '{"a":1,}', 'json'],
  ['app.yml', '{"a":1}', 'a: 1\na: 2', 'yaml'],
  ['app', ' [1]', '[1', 'json'],
  ['app', '{}', '[1', 'json'],
  ['app', '', '[{"a":', 'json'],
  ['app', '# note\nname: x # why', '[', 'yaml'],
  ['app', '"a["', '[', undefined],
  ['app', '', '{"a":', 'json'],
  ['app', '', ' [ { "a":', 'json'],
  ['app', 'a: 1\nb: 2', 'a: [1\nb: 2', 'yaml'],
  ['app', '\n # note\r---\ra:\r  b: 2', 'a: [', 'yaml'],
  ['app.properties', 'a: 1\nb: 2', 'a: 1\nb: 2\nc=3', undefined],
  ['app.ini', '[main]\na=1', '[main]\na=2', undefined],
  ['motd', 'Note: hello\n \n', 'Note: hello: all', undefined],
  ['motd', 'Note: a: b\nc: d', 'a: [', undefined],
  ['list', '- a: 1\n- b: 2', '[', undefined],
  ['hosts', 'db:5432\nweb:80', '[', undefined],
  ['limit', '100', '1 0', undefined],
  ['page', '', '{{ name }} {"', undefined],
])('the fault of %s from %j to %j is one of %s', (...[key, before, after, expected]) => {
  const { format, fault } = checked({ format: keyFormatOf(key), before, after })
  expect(fault && format).toBe(expected)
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

test('history is turned on for the folder of a key, but never for its excluded neighbours', () => {
  expect(historyPrefixOf('apps/web/app.json', [])).toBe('apps/web/')
  expect(historyPrefixOf('motd', [])).toBe('motd')
  expect(historyPrefixOf('secrets/db', [{ prefix: 'secrets/', versions: 0 }])).toBe('secrets/db')
})
