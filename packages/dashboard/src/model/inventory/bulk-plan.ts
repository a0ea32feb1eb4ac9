/**
 * Turns one change of many resources into batches. Each operation carries the revision that the
 * user saw, so the node refuses to overwrite a later edit.
 *
 * @module
 */

import type { Resource, ResourceOperation } from '@rollcall/protocol'
import { propertyOf } from './rows.ts'

export type BulkChange =
  | { readonly kind: 'move'; readonly to: string }
  /** The value null removes the property. */
  | { readonly kind: 'set'; readonly name: string; readonly value: string | null }
  | { readonly kind: 'delete' }

/** A row that a change does not reach. */
export interface Refusal {
  readonly row: Resource
  readonly reason: string
}

export interface BulkPlan {
  readonly change: BulkChange
  /** The rows to write. */
  readonly rows: readonly Resource[]
  readonly refusals: readonly Refusal[]
  /** The rows that already are as the change wants them. */
  readonly unchanged: readonly Resource[]
}

/** These limits stay below those of one write: 4,000 operations, 95 namespaces and 1 MiB. */
const BATCH_MAX_ROWS = 500
const BATCH_MAX_NAMESPACES = 80
/** A character takes up to three bytes. */
const BATCH_MAX_CHARACTERS = 200_000

/** Plans a change. `objectionTo` returns the reason why a row must not be written, if there is one. */
export function planChange(
  selected: readonly Resource[],
  change: BulkChange,
  objectionTo: (row: Resource) => string | undefined,
): BulkPlan {
  const rows: Resource[] = []
  const refusals: Refusal[] = []
  const unchanged: Resource[] = []
  for (const row of selected) {
    const reason = objectionTo(row)
    if (isUnchanged(row, change)) unchanged.push(row)
    else if (reason === undefined) rows.push(row)
    else refusals.push({ row, reason })
  }
  return { change, rows, refusals, unchanged }
}

function isUnchanged(row: Resource, change: BulkChange): boolean {
  if (change.kind === 'move') return row.ns === change.to
  return change.kind === 'set' && (propertyOf(row, change.name) ?? null) === change.value
}

/** Returns the operations for one row. A move is a delete and an add, which keeps the id. */
export function operationsOf(row: Resource, change: BulkChange): ResourceOperation[] {
  const { ns, id, properties, revision: ifRevision } = row
  if (change.kind === 'set')
    return [{ update: { ns, id, ifRevision, properties: { [change.name]: change.value } } }]
  const removal = { delete: { ns, id, ifRevision } }
  return change.kind === 'move' ? [removal, { add: { ns: change.to, id, properties } }] : [removal]
}

/** Splits the rows of a plan into groups that each fit into one write. */
export function batchesOf({ rows, change }: BulkPlan): Resource[][] {
  const batches: { rows: Resource[]; namespaces: Set<string>; characters: number }[] = []
  for (const row of rows) {
    const characters = JSON.stringify([row, change]).length
    const last = batches.at(-1)
    const fits =
      last &&
      last.rows.length < BATCH_MAX_ROWS &&
      last.namespaces.size < BATCH_MAX_NAMESPACES &&
      last.characters + characters <= BATCH_MAX_CHARACTERS
    if (fits) {
      last.rows.push(row)
      last.namespaces.add(row.ns)
      last.characters += characters
    } else batches.push({ rows: [row], namespaces: new Set([row.ns]), characters })
  }
  return batches.map((batch) => batch.rows)
}
