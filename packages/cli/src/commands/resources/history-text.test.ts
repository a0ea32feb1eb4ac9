import type { ResourceChange, ResourceEdit } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { changeLines, conflictLine, editLine } from './history-text.ts'

const ADD: ResourceEdit = {
  action: 'add',
  type: 'machine',
  id: '1',
  key: 'web',
  ns: 'a',
  before: {},
  after: {},
}
const [R1, R2] = [{ rack: 'r1' }, { rack: 'r2' }]

test.each<[string, Partial<ResourceEdit>]>([
  ['added machine web in a: os=linux rack=r2', { after: { ...R2, os: 'linux' } }],
  ['deleted machine web in /: rack=r1', { action: 'delete', ns: '', before: R1 }],
  [
    'changed machine web in a: rack "r1" -> none, os none -> ""',
    { action: 'update', before: R1, after: { rack: null, os: '' } },
  ],
  ['moved machine web from b to a', { action: 'move', from: 'b' }],
  [
    'moved machine web from / to a: rack "r1" -> "r2"',
    { action: 'move', from: '', before: R1, after: R2 },
  ],
  ['moved machine web from (hidden) to a: rack=r2', { action: 'move', from: null, after: R2 }],
  [
    'moved machine web from b to (hidden): rack=r1',
    { action: 'move', from: 'b', ns: null, before: R1 },
  ],
])('an edit reads: %s', (line, edit) => {
  expect(editLine({ ...ADD, ...edit })).toBe(line)
})

test('a planned edit is in the imperative', () => {
  expect(editLine({ ...ADD, after: R1 }, 'planned')).toBe('add machine web in a: rack=r1')
})

const CHANGE: ResourceChange = {
  id: 'c1',
  at: 0,
  origin: 'client',
  user: 'ann',
  counts: [{ action: 'add', type: 'machine', count: 2 }],
  hasGap: false,
  edits: [R1, R2].map((after) => ({ ...ADD, after })),
}

test('a change has a heading, and an indented line for each edit', () => {
  expect(changeLines(CHANGE)).toEqual([
    'c1  1970-01-01T00:00:00Z  ann  added 2 machines',
    '  added machine web in a: rack=r1',
    '  added machine web in a: rack=r2',
  ])
})

test.each([
  ['a', 'a'],
  ['', '/'],
  [null, '(hidden)'],
])('a conflict in the namespace %j is in %s', (ns, text) => {
  expect(conflictLine({ type: 'machine', name: 'web', ns, reason: 'It is gone.' })).toBe(
    `conflict: machine web in ${text}: It is gone.`,
  )
})

test('control characters in names are escaped in every kind of line', () => {
  const name = 'a\n\u001B[2J'
  const lines = [
    ...changeLines({ ...CHANGE, user: name, edits: [{ ...ADD, key: name }] }),
    conflictLine({ type: 'machine', name, ns: 'a', reason: '' }),
  ]
  for (const line of lines) expect(line).toMatch(/a\\u000a\\u001b\[2J/i)
})
