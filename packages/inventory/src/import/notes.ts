/**
 * Warnings about the planned writes of an import. Each counts its cases, and names the first one.
 *
 * @module
 */

import { countText, faultsText } from '@rollcall/protocol'
import type { IncompleteRow, PlannedUpdate } from './plan.ts'

export function incompleteNotes(incomplete: readonly IncompleteRow[]): string[] {
  const [first] = incomplete
  if (!first) return []
  const subject = incomplete.length === 1 ? '1 resource is' : `${incomplete.length} resources are`
  return [
    `${subject} incomplete, and not sent to lodastack's services. Row ${first.row}: ${faultsText(first.faults)}.`,
  ]
}

export function removedValueNotes(updates: readonly PlannedUpdate[]): string[] {
  const removed = updates.flatMap(({ row, changes }) =>
    Object.entries(changes).flatMap(([name, { to }]) => (to === null ? [{ row, name }] : [])),
  )
  const [first] = removed
  if (!first) return []
  return [
    `Empty cells or missing fields remove ${countText(removed.length, 'stored value')}, first ${JSON.stringify(first.name)} in row ${first.row}.`,
  ]
}
