import type { Resource, ResourceEdit } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { reverseEdits } from './reverse.ts'

type Values = ResourceEdit['before']

const type = 'machine'
const edit = (action: ResourceEdit['action'], before: Values, after: Values): ResourceEdit => ({
  action,
  type,
  id: '1',
  key: 'web',
  ns: 'a',
  before,
  after,
})
const row = (ns: string, properties: Resource['properties'], id = '1'): Resource => ({
  type,
  id,
  ns,
  properties,
  revision: 1,
})

const WEB = { hostname: 'web' }
const ADD = edit('add', {}, { ...WEB, rack: 'r1' })
const SET = edit('update', { rack: 'r1', owner: null }, { rack: 'r2', owner: 'ann' })
const MOVE = { ...edit('move', {}, {}), from: 'b' }
const DELETE = edit('delete', { ...WEB, ip: '1' }, {})

/**
 * A later change has moved the id 1 to `c`. Each row of the result is `NAMESPACE NAME=VALUE…`, without
 * the hostname.
 */
function undo(edits: readonly ResourceEdit[], rows: readonly Resource[]) {
  const { reversals, conflicts } = reverseEdits(edits, { rows, movedTo: new Set(['1 c']) })
  const texts = reversals.flatMap(({ wanted, replaced }) => {
    if (!wanted) return []
    const { hostname: _, ...properties } = wanted.properties
    const pairs = Object.entries(properties).map((pair) => pair.join('='))
    return [wanted.ns, ...pairs.sort(), ...(replaced ? [`replaces ${replaced[0]?.ns}`] : [])].join(
      ' ',
    )
  })
  return [...texts, ...conflicts.map(({ reason }) => reason)]
}

test.each<[string, ResourceEdit[], Resource[], string[]]>([
  ['an add', [ADD], [row('a', { ...WEB, rack: 'r1' })], []],
  ['an add that is undone', [ADD], [], []],
  [
    'an add whose machine has died',
    [ADD],
    [row('a', { ...WEB, rack: 'r1', status: 'dead', deadSince: '5' })],
    [],
  ],
  [
    'an add that was set offline',
    [ADD],
    [row('a', { ...WEB, rack: 'r1', status: 'offline' })],
    ['a rack=r1 status=offline', 'Its "status" has been changed since.'],
  ],
  [
    'an add that was edited',
    [ADD],
    [row('a', { ...WEB, owner: 'ann' })],
    ['a owner=ann', 'Its "owner", "rack" have been changed since.'],
  ],
  ['an add that was moved', [ADD], [row('c', WEB)], ['c', 'It has been moved to c since.']],
  ['an add that is undone, whose id is elsewhere too', [ADD], [row('b', WEB)], ['b']],
  ['an update', [SET], [row('a', { rack: 'r2', owner: 'ann', os: 'bsd' })], ['a os=bsd rack=r1']],
  ['an update that is undone', [SET], [row('a', { rack: 'r1' })], ['a rack=r1']],
  ['an update of a row that was moved', [SET], [row('c', { rack: 'r2' })], ['c rack=r1']],
  [
    'an update of a deleted row, whose id is elsewhere too',
    [SET],
    [row('b', { rack: 'r2' })],
    ['b rack=r2', 'It has been deleted since.'],
  ],
  [
    'an update that was overwritten in part',
    [SET],
    [row('a', { rack: 'r3', owner: 'ann' })],
    ['a rack=r3', 'Its "rack" has been changed since.'],
  ],
  ['an update of a deleted row', [SET], [], ['It has been deleted since.']],
  [
    'an update of one id in two namespaces, of which one is deleted',
    [SET, { ...SET, ns: 'b' }],
    [row('b', { rack: 'r2' })],
    ['b rack=r1', 'It has been deleted since.'],
  ],
  [
    'the end of a manual status, after the node has written its own',
    [edit('update', { status: 'offline' }, { status: 'online' })],
    [row('a', { status: 'dead' })],
    ['a status=offline'],
  ],
  ['a move', [MOVE], [row('a', { os: 'bsd' })], ['b os=bsd']],
  ['a move that is undone', [MOVE], [row('b', {})], ['b']],
  ['a move that went on', [MOVE], [row('c', {})], ['c', 'It has been moved to c since.']],
  [
    'a move whose id is in both places',
    [MOVE],
    [row('a', {}), row('b', {})],
    ['a', 'b', 'It is in b too.'],
  ],
  [
    'a move from a hidden namespace',
    [{ ...MOVE, from: null }],
    [row('a', {})],
    ['a', 'You may not read the other namespace of its move.'],
  ],
  ['a delete', [DELETE], [], ['a ip=1']],
  ['a delete that is undone', [DELETE], [row('a', { ...WEB, ip: '1' })], ['a ip=1']],
  [
    'a delete whose id has other values',
    [DELETE],
    [row('a', { ...WEB, ip: '2' })],
    ['a ip=2', 'It exists again, with other values.'],
  ],
  [
    'a delete that was undone and moved',
    [DELETE],
    [row('c', WEB)],
    ['c', 'It exists again, in c.'],
  ],
  [
    'a delete beside another spelling',
    [DELETE],
    [row('a', { hostname: 'WEB' }, '2')],
    ['Another machine with this hostname already exists; delete it first.'],
  ],
  ['a delete from one of two namespaces', [DELETE], [row('b', {})], ['b', 'a ip=1']],
  [
    'a delete and a later add of its id',
    [DELETE, ADD],
    [row('a', { ...WEB, rack: 'r1' })],
    ['a ip=1'],
  ],
  ['an add and a later delete', [ADD, edit('delete', ADD.after, {})], [], []],
  [
    'an update and a later move',
    [{ ...SET, ns: 'b' }, MOVE],
    [row('a', { rack: 'r2' })],
    ['b rack=r1'],
  ],
])('reverses %s', (...[, edits, rows, expected]) => {
  expect(undo(edits, rows)).toEqual(expected)
})

test.each([
  ['pool', {}, {}, 'a ip=1 replaces pool'],
  ['pool', {}, { ipFromAgent: true }, 'a ip=2 replaces pool'],
  ['a', { hostname: 'WEB' }, {}, 'a ip=1 replaces a'],
  ['b', {}, {}, 'a ip=1'],
  ['pool', { owner: 'ann' }, {}, 'a ip=1'],
  ['pool', { status: 'offline' }, {}, 'a ip=1'],
  ['pool', { hostname: 'other' }, {}, 'a ip=1'],
])(
  'a machine that is registered in %s with %j, after the delete %j: %s',
  (...[ns, more, origin, expected]) => {
    const registered = row(ns, { ...WEB, ip: '2', status: 'online', ...more }, 'new')

    expect(undo([{ ...DELETE, ...origin }], [registered])).toEqual([expected])
  },
)

test('a delete and an add of one id in one change become an update of the stored row', () => {
  const stored = row('a', { ...WEB, rack: 'r1' })

  const { reversals } = reverseEdits([DELETE, ADD], { rows: [stored], movedTo: new Set() })

  expect(reversals).toMatchObject([{ stored, wanted: { properties: { ...WEB, ip: '1' } } }])
})

test('a delete in one leaf and an add in another stay separate rows', () => {
  const stored = row('b', { ...WEB, rack: 'r1' })
  const edits = [DELETE, { ...ADD, ns: 'b' }]

  const { reversals } = reverseEdits(edits, { rows: [stored], movedTo: new Set() })

  expect(reversals).toMatchObject([
    { stored, wanted: undefined },
    { stored: undefined, wanted: { ns: 'a' } },
  ])
})

test.each([
  [{ ...WEB, ip: '2' }, ['a ip=2']],
  [{ ...WEB, ip: '1', rack: 'r1' }, ['a ip=1 rack=r1', 'It exists again, with other values.']],
])('a restored machine whose ip follows its agent may have %j', (properties, expected) => {
  expect(undo([{ ...DELETE, ipFromAgent: true }], [row('a', properties)])).toEqual(expected)
})

test.each([
  ['lodastack-user', 1],
  ['lodastack-group', 1],
  ['alarm', 0],
])('a deleted %s beside a newer one of its name has %i conflicts', (other, count) => {
  const deleted = { ...edit('delete', { name: 'ann' }, {}), type: other }
  const rows = [{ ...row('a', { name: 'ann' }, '2'), type: other }]

  expect(reverseEdits([deleted], { rows, movedTo: new Set() }).conflicts).toHaveLength(count)
})

test("only a machine's status is the node's to change", () => {
  const added = { ...edit('add', {}, { status: 'online' }), type: 'alarm' }
  const rows = [row('a', { status: 'dead' })]

  expect(reverseEdits([added], { rows, movedTo: new Set() }).conflicts).toHaveLength(1)
})

test('lists the conflicts in the order of the edits', () => {
  const edits = [SET, { ...MOVE, ns: null }]

  expect(undo(edits, [])).toEqual([
    'It has been deleted since.',
    'You may not read the other namespace of its move.',
  ])
})
