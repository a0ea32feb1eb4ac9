import { expect, test } from 'vitest'
import { judgeKept, judgeRecovered, type ContentHistory } from './content.ts'

const of = <T>(entries: Record<string, T>) => new Map(Object.entries(entries))
const write = (revision: number, step: Record<string, string | null>) => ({
  revision,
  step: of(step),
  invokedMs: 0,
  returnedMs: 0,
})

/** Only a watcher knows revision 3. */
const HISTORY: ContentHistory = {
  writes: [write(4, { a: null }), write(1, { a: '1', other: '1' }), write(2, { b: '2', c: '2' })],
  watched: [
    {
      watcher: 'w',
      prefixes: [''],
      lives: [{ pages: [], changes: [{ ...write(3, { b: '3' }), modRevisions: [3], atMs: 0 }] }],
    },
  ],
  includes: (key) => key !== 'other',
}

test('finds a key that is lost, changed or back', () => {
  expect(judgeKept(of({ b: '1', c: '1', d: '1' }), of({ a: '1', b: '2', d: '1' }))).toEqual([
    'a is (gone) instead of 1',
    'b is 1 instead of 2',
    'c is 1 instead of (gone)',
  ])
})

test.each([
  { a: '1', b: '2', c: '2' },
  { a: '1', b: '3', c: '2' },
  { b: '3', c: '2' },
])('a recovery may return to the revision of the survivor, or to a later one: %j', (found) => {
  expect(judgeRecovered(of(found), HISTORY, 2)).toEqual([])
})

test.each([
  ['lose a write that the survivor had', { a: '1' }],
  ['keep half of a transaction', { a: '1', b: '2' }],
  ['keep a write, and lose an earlier one', { b: '2', c: '2' }],
])('a recovery may not %s', (_, found) => {
  expect(judgeRecovered(of(found), HISTORY, 2)[0]).toContain('not that of revision 2')
})
