import { expect, test } from 'vitest'
import { replaceLimitNotes, replaceLimitProblems, type Replacement } from './replace-limit.ts'

const stored = (length: number, prefix = 'm') =>
  Array.from({ length }, (_, at) => ({ id: `${prefix}${at}`, properties: { name: prefix + at } }))
const unnamed = (length: number, prefix = 'm') =>
  stored(length, prefix).map(({ properties }) => ({ properties }))
const changed = (length: number) => stored(length).map((one) => ({ ...one, properties: {} }))

test.for<[string, Replacement, RegExp]>([
  [
    'the same primary keys',
    { rows: unnamed(4_000), existing: stored(4_000), primaryKey: 'name' },
    /^$/,
  ],
  ['the same ids', { rows: changed(4_000), existing: stored(4_000), primaryKey: undefined }, /^$/],
  [
    'half of the limit',
    { rows: unnamed(2_000), existing: stored(2_000), primaryKey: undefined },
    /^$/,
  ],
  ['unchanged rows', { rows: stored(3_000), existing: stored(7_000), primaryKey: undefined }, /^$/],
  [
    'changed rows',
    { rows: changed(3_000), existing: stored(7_000), primaryKey: undefined },
    /needs 7000/,
  ],
  [
    'new ids',
    { rows: unnamed(3_900), existing: stored(3_900), primaryKey: undefined },
    /needs 7800; use --update --prune --key PROPERTY\.$/,
  ],
  [
    'other primary keys',
    { rows: unnamed(3_900, 'x'), existing: stored(101), primaryKey: 'name' },
    /needs 4001; use --update --prune\.$/,
  ],
  [
    'too many rows',
    { rows: stored(4_001), existing: stored(4_001), primaryKey: 'name' },
    /file has 4001/,
  ],
])('the problems of a replacement with %s', ([, replacement, expected]) => {
  expect(
    replaceLimitProblems(replacement)
      .map(({ message }) => message)
      .join(),
  ).toMatch(expected)
  expect(replaceLimitNotes(replacement)).toEqual([])
})

test('the first run warns if the second will be refused', () => {
  expect(replaceLimitNotes({ rows: unnamed(2_001), existing: [], primaryKey: undefined })).toEqual([
    expect.stringMatching(/^This import cannot be repeated: it would delete 2001 .* 4000 in total/),
  ])
})
