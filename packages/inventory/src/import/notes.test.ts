import { expect, test } from 'vitest'
import { incompleteNotes, removedValueNotes } from './notes.ts'
import type { IncompleteRow, PlannedUpdate } from './plan.ts'

const update = (row: number, changes: PlannedUpdate['changes']) =>
  ({ row, changes }) as PlannedUpdate

test('counts the values that an import removes, and names the first', () => {
  const changed = update(2, { rack: { from: 'r1', to: 'r2' } })
  const emptied = update(3, { rack: { from: 'r1', to: null }, owner: { from: 'ann', to: null } })
  expect(removedValueNotes([changed])).toEqual([])
  expect(removedValueNotes([changed, emptied])).toEqual([
    'Empty cells or missing fields remove 2 stored values, first "rack" in row 3.',
  ])
})

test('counts the incomplete resources, and names the row of the first', () => {
  const rows = [4, 7].map((row) => ({ row, faults: [] }) as unknown as IncompleteRow)
  expect(incompleteNotes([])).toEqual([])
  expect(incompleteNotes(rows.slice(0, 1))).toEqual([
    expect.stringMatching(/^1 resource is .* Row 4: /),
  ])
  expect(incompleteNotes(rows)).toEqual([
    expect.stringMatching(/^2 resources are incomplete.* Row 4: /),
  ])
})
