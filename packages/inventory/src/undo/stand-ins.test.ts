import type { Resource, ResourceEdit } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { PresentRows } from './reversal.ts'
import { reverseEdits } from './reverse.ts'
import { edit, row } from './testing/scripted-client.ts'

const deleted = (more: Partial<ResourceEdit> = {}) =>
  edit('delete', { before: { hostname: 'web' }, ...more })
const registered = (ns: string, more: object = {}) =>
  row({ status: 'online', ...more }, { id: `new-${ns}`, ns })
const LAST = deleted({ alsoIn: [] })

/** Returns the leaves of the replaced rows, and after `+` those of the twins. */
function outcome(edits: readonly ResourceEdit[], present: Omit<PresentRows, 'movedTo'>): string {
  const placements = new Map([['web', ['b', 'c']]])
  const { reversals } = reverseEdits(edits, { movedTo: new Set(), placements, ...present })
  return reversals
    .flatMap(({ replaced = [], twins = [] }) => [
      ...replaced.map(({ ns }) => ns),
      ...twins.map(({ ns }) => `+${ns}`),
    ])
    .join(' ')
}

test.for<[string, ResourceEdit[], Resource[], string]>([
  ['in each matching leaf', [LAST], [registered('b'), registered('c')], 'b c'],
  ['in another spelling', [LAST], [registered('b', { hostname: 'WEB' })], 'b'],
  ['unless it was there before', [deleted({ alsoIn: ['b'] })], [registered('b')], ''],
  ['unless that is unknown', [deleted()], [registered('b')], '+b'],
  ['unless it has been edited', [LAST], [registered('b', { rack: 'r1' })], '+b'],
  ['unless no pattern has put it there', [LAST], [registered('x')], '+x'],
  [
    'where the same change has deleted it',
    [deleted({ id: '2', ns: 'b', alsoIn: ['a'] }), deleted({ alsoIn: ['b'] })],
    [registered('b'), registered('c')],
    'c b',
  ],
  ['if an earlier undo has left it', [LAST], [row(), registered('pool')], 'pool'],
  ['but not on a guess after an earlier undo', [deleted()], [row(), registered('pool')], ''],
])('a restored machine replaces a registered one %s', ([, edits, rows, expected]) => {
  expect(outcome(edits, { rows })).toBe(expected)
})

test('a restored row replaces one copy of a template, by primary key or else by content', () => {
  const alarm = (id: string, level: string) =>
    edit('delete', { type: 'alarm', id, before: { name: 'cpu', level } })
  const copies = [{ ...row(), type: 'alarm', id: 'copy', properties: { level: '1', name: 'cpu' } }]

  expect(outcome([alarm('1', '2')], { rows: [], copies, primaryKey: 'name' })).toBe('a')
  expect(outcome([alarm('1', '2')], { rows: [], copies })).toBe('')
  expect(outcome([alarm('1', '1'), alarm('2', '1')], { rows: [], copies })).toBe('a')
  expect(outcome([alarm('copy', '1'), alarm('2', '1')], { rows: copies, copies })).toBe('')
})
