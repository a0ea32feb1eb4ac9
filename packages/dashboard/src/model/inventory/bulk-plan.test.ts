import type { Resource } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { resourceOf } from '../testing/resources.ts'
import {
  batchesOf,
  operationsOf,
  planChange,
  planMachineMove,
  type BulkChange,
} from './bulk-plan.ts'

const OWNED = resourceOf('a', { owner: 'ann' }, { ns: 'db', revision: 7 })
const FREE = resourceOf('b')
const setOwner = (value: string | null): BulkChange => ({ kind: 'set', name: 'owner', value })

test.each<[BulkChange, Resource[], Resource[]]>([
  [{ kind: 'move', to: 'db' }, [FREE], [OWNED]],
  [setOwner('ann'), [FREE], [OWNED]],
  [setOwner(null), [OWNED], [FREE]],
  [{ kind: 'delete' }, [OWNED, FREE], []],
])('%j writes or refuses only the rows that it changes', (change, rows, unchanged) => {
  const planWith = (reason?: string) => planChange([OWNED, FREE], change, () => reason)
  expect(planWith()).toEqual({ change, rows, unchanged, refusals: [] })
  const refusals = rows.map((row) => ({ row, reason: 'No.' }))
  expect(planWith('No.')).toEqual({ change, rows: [], unchanged, refusals })
})

test('each change requires the revision that the user saw', () => {
  const seen = { ns: 'db', id: 'a', ifRevision: 7 }
  expect(operationsOf(OWNED, { kind: 'delete' })).toEqual([{ delete: seen }])
  expect(operationsOf(OWNED, setOwner(null))).toEqual([
    { update: { ...seen, properties: { owner: null } } },
  ])
  expect(operationsOf(OWNED, { kind: 'move', to: 'web' })).toEqual([
    { delete: seen },
    { add: { ns: 'web', id: 'a', properties: { owner: 'ann' } } },
  ])
})

test('a batch is limited in its rows, namespaces and size', () => {
  const sizesOf = (length: number, rowAt: (at: number) => Resource, value = 'x') => {
    const rows = Array.from({ length }, (_, at) => rowAt(at))
    return batchesOf(planChange(rows, setOwner(value), () => undefined)).map((one) => one.length)
  }
  const long = 'x'.repeat(60_000)
  expect(sizesOf(1_001, () => FREE)).toEqual([500, 500, 1])
  expect(sizesOf(100, (at) => ({ ...FREE, ns: `n${at}` }))).toEqual([80, 20])
  expect(sizesOf(4, () => resourceOf('a', { long }))).toEqual([3, 1])
  expect(sizesOf(4, () => FREE, long)).toEqual([3, 1])
})

const copyIn = (ns: string, more: Resource['properties'] = {}): Resource =>
  resourceOf(ns, { hostname: 'm', ...more }, { ns })

test.each([
  ['c', [{ delete: { ns: 'b' } }, { delete: { ns: 'a' } }, { add: { ns: 'c', id: 'a' } }]],
  ['b', [{ delete: { ns: 'a' } }, { update: { ns: 'b', ifRevision: 1 } }]],
])('a move to %j makes one machine of its equal copies', (to, operations) => {
  const { rows, change } = planMachineMove([copyIn('a'), copyIn('b')], to, () => undefined)
  expect(rows.map((row) => operationsOf(row, change))).toMatchObject([operations])
})

test('a move refuses all copies of a machine if they differ, or if one must not be written', () => {
  const differing = planMachineMove(
    [copyIn('a'), copyIn('b', { rack: 'r1' })],
    'c',
    () => undefined,
  )
  const reason = 'Its copies differ in rack. Make them equal, or filter by one leaf.'
  expect(differing).toMatchObject({ rows: [], refusals: [{ reason }, { reason }] })
  const denied = planMachineMove([copyIn('a'), copyIn('b')], 'c', ({ ns }) =>
    ns === 'b' ? 'No.' : undefined,
  )
  expect(denied).toMatchObject({ rows: [], refusals: { length: 2 } })
})
