import fc from 'fast-check'
import { expect, test } from 'vitest'
import { lineAndColumnAt } from '../../text/json-text.ts'
import { yamlFaultOf } from './yaml.ts'

const nested = (depth: number) => `a: ${'['.repeat(depth)}b${']'.repeat(depth)}`

test.each([
  'a: 1\t# \twhy\nb\t: "c\n\td"\ne: f\tg',
  'a: | #\twhy\n  b\n  \tc\n  \t\nd: 1',
  'a: ["b?c", ?d, e:f, -, {g}, h: 1, ? i]',
  'a: "\\\\/ \\U0001F642 \\U0010FFFF"\nb: \'\\/\'',
  '1: a\n"1": b\n-1: c\n1.0: d\non: e\noff: f\n"on": g\n~: h\n2024-01-01: i',
  '[a]: 1\n[b]: 2\na: 3\n[[a]]: 4\n{a: 1}: 5\n{a: 2}: 6',
  'a:\n- "404": b\n  2024-01-01: c\n  !!str 1: d',
  'a: !!int 0x1_f\nb: !!float 1\nc: !!bool maybe\nd: !!binary aGk=\ne: !!timestamp 2024-01-01\nf: ! 1',
  'a: !!set {b, 1}\nc: !!omap [1: d]\ne: !!pairs [f: 1, f: 2]\ng: !!seq [h]\ni: !!map {}\nj: !any []',
  'a: &b {c: 1}\nd:\n- <<: [*b, *b]\n  <<: *b\n  c: 2\n<<: {e: 1}\n"<<": 1',
  'a: &b key\n*b: 1',
  '[{1: a}]: 1\nb: !!pairs [c: [{1: d}]]\ne: ! [f]\ng: [!!set {1}]',
  'a: &b {c: {1: d}}\ne:\n- <<: *b\n  c: 2',
  'a:\n|\n b',
  'a:\n  b:\n  |\n   c',
  'a: &base key\n*base: 1',
  '-   &first a: 1\n    b: 2\n---\n~: 1\n---\n',
  '\uFEFFa: [b, c]',
  '- a:\n  -\n- b: 1\n  c: 2',
  '---a: 1\u0085b: 2',
  '%YAML 1.1\n---\na: 1\n... # why\n---\na: 2\n...',
  `${'k'.repeat(1_024)}: 1\n? ${'k'.repeat(1_025)}\n: 2`,
  nested(49),
])('Spring loads %j', (text) => {
  expect(yamlFaultOf(text)).toBeUndefined()
})

test.each([
  ['a: 1\n\t\nb: 2', '2:1 a tab is not allowed'],
  ['a:\t1', '1:3 a tab is not allowed'],
  ['a: "b"\t', '1:7 a tab is not allowed'],
  ['a: b\n  \tc', '2:3 a tab is not allowed'],
  ['a: |\t\n  b', '1:5 a tab is not allowed'],
  ['password: !Qaz2wsx', '1:11 the tag that starts with ! is unknown'],
  ['a: &b !Ref [c]', '1:7 the tag that starts'],
  ['a: !Sub {b: c}', '1:4 the tag that starts'],
  ['a: !!int 09', '1:4 the value does not fit its tag'],
  ['a: !!float b', '1:4 the value does not fit its tag'],
  ['a: !!binary a', '1:4 the value does not fit its tag'],
  ['a: !!binary aG=', '1:4 the value does not fit its tag'],
  ['a: !!timestamp b', '1:4 the value does not fit its tag'],
  ['a: !!omap [b]', '1:4 the value does not fit its tag'],
  ['a: !!pairs [{b: 1, c: 2}]', '1:4 the value does not fit its tag'],
  ['a: !!omap [b: !c d]', '1:15 the tag that starts'],
  ['a: !!str\n-', '1:4 the value does not fit its tag'],
  ['a: !<tag:yaml.org,2002:str>b\n\nc: 1', '1:4 a value that starts with !'],
  ['a: 1 # why\nb: [c, 1: d]', '2:8 inside a list'],
  ['a: &b 1\nc: &b [*b]', '2:8 an alias cannot be inside'],
  ['a:\n   - # why\n\n  # why\n  - b', '5:3 the indentation is wrong'],
  ['a: !!omap [b: [{1: c}]]', '1:17 inside a list'],
  ['a: <<', '1:4 the value needs quotes'],
  ['a: ._', '1:4 the value needs quotes'],
  ['a: [${B}]', '1:6 a comma is missing, or a value between brackets'],
  ['a: [http://b?c]', '1:13 between brackets or braces'],
  ['a: [::1]', '1:5 between brackets or braces'],
  ['a: {b: ?c}', '1:8 between brackets or braces'],
  ['a: {: b}', '1:4 between brackets or braces'],
  ['a: "b\\/"', '1:6 this escape sequence is unknown'],
  ['a: "\\U00110000"', '1:5 this escape sequence is unknown'],
  ['a: 1 # \u001B', '1:8 this control character is not allowed'],
  ['a: &b.c 1', '1:4 a value that starts with & or *'],
  ['a: &b c: 1', '1:7 the indentation is wrong'],
  ['--- a: 1', '1:5 the indentation is wrong'],
  ['a:\n   -\n  - b', '3:3 the indentation is wrong'],
  ['a: "b\n"c: 1', '2:1 more text follows the end of the value'],
  ['a: 1\n...\nb: 2', '2:1 expected --- after ...'],
  ['\n...\n---\na: 1', '2:1 expected a document before ...'],
  ['on: a\nyes: b', '2:1 the key is repeated'],
  ['8: a\n010: b', '2:1 the key is repeated'],
  ['90: a\n1:30: b', '2:1 the key is repeated'],
  ['0: a\n-0: b', '2:1 the key is repeated'],
  ['1.0: a\n1.00: b', '2:1 the key is repeated'],
  ['[a]: 1\n[a]: 2', '2:1 the key is repeated'],
  ['? a\n? a', '2:3 the key is repeated'],
  ['{a: 1, b: 2}: 1\n{b: 2, a: 1}: 2', '2:1 the key is repeated'],
  ['a: &b a\n*b: 1', '2:1 the key is repeated'],
  ['a:\n- b:\n    404: c', '3:5 inside a list, Spring accepts only strings'],
  ['a: [[b.c]: d]', '1:5 inside a list, Spring accepts only strings'],
  ['a: &b {1: c}\nd:\n- <<: *b', '1:8 inside a list, Spring accepts only strings'],
  ['a:\n- <<: {b: 1}', '2:8 inside a list, << needs an alias'],
  ['a:\n  <<: [1]', '2:7 << needs a mapping'],
  ['a: &b [*b]', '1:8 an alias cannot be inside'],
  ['a: &b k\n*b: 1\nc:\n- -\n- !d e\nf:\n|\n g', '5:3 the tag that starts'],
  [`${'k'.repeat(1_025)}: 1`, '1:1 a key has at most 1024 characters'],
  [nested(50), '1:54 it is nested more than 50 levels'],
])('Spring refuses %j', (text, expected) => {
  const { offset = 0, reason } = yamlFaultOf(text) ?? {}
  const { line, column } = lineAndColumnAt(text, offset)
  expect(`${line}:${column} ${reason}`.slice(0, expected.length)).toBe(expected)
})

test('aliases that would expand to billions of nodes are not expanded', () => {
  const levels = Array.from({ length: 40 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`)
  expect(yamlFaultOf(['a0: &a0 b', ...levels, '*a40 : 1'].join('\n'))).toBeUndefined()
})

test('any mix of indicators gets a verdict, with an offset inside the text', () => {
  const parts = [
    ...Array.from('ab:-?!&*#|>"\'[]{},%\t\n '),
    ': ',
    '- ',
    '!<a>',
    '&a ',
    '*a',
    '<<',
    '---',
    '...',
  ]
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { maxLength: 12 }), (chosen) => {
      const text = chosen.join('')
      expect(yamlFaultOf(text)?.offset ?? 0).toBeLessThanOrEqual(text.length)
    }),
  )
})

test.each([
  ['a: @project.version@', 3, 'Maven does not fill in'],
  ['a: *secret', expect.any(Number), 'starts with * needs quotes'],
  ['\u0001a: 1', 0, 'control character'],
  ['a: 1\na: 2\nb:\n\t\n', 5, ''],
])('reports the first fault of %j with its cause', (text, offset, reason) => {
  expect(yamlFaultOf(text)).toEqual({ offset, reason: expect.stringContaining(reason) })
})
