import { expect, test } from 'vitest'
import { packValue } from '../view/packed-value.ts'
import { linesWith } from './value-search.ts'

const find = (value: string, wanted: string) =>
  linesWith(packValue(Buffer.from(value)), wanted).map(({ line, text }) => `${line} ${text}`)
const x = (count: number) => 'x'.repeat(count)

test.each([
  ['a\r\nDB db\rb\n\n  c db', 'Db', ['2 DB db', '5 c db']],
  ['db\ndb\n', 'db', ['1 db', '2 db']],
  ['a.b', '.*', []],
  ['a\nb', '\nb', ['1 a']],
  ['İİİİİİ\nKÖLN\nb', 'köln', ['2 KÖLN']],
  ['ΟΔΟΣΑ', 'ΟΔΟΣ', ['1 ΟΔΟΣΑ']],
  ['a\n'.repeat(9), 'a', ['1 a', '2 a', '3 a', '4 a', '5 a']],
  [`\n${x(80)}db${x(80)}\n`, 'db', [`2 ${x(80)}db${x(80)}`]],
  [`${x(2_000)}db${x(81)}`, 'db', [`1 …${x(80)}db${x(80)}…`]],
  [`😀${x(79)}db`, 'db', [`1 …${x(79)}db`]],
])('case %#', (value, wanted, lines) => {
  expect(find(value, wanted)).toEqual(lines)
})
