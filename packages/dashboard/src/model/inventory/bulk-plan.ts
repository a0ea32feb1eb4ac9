/**
 * Turns one change of many resources into batches. Each operation carries the revision that the
 * user saw, so the node refuses to overwrite a later edit.
 *
 * @module
 */

import type { Resource, ResourceOperation } from '@rollcall/protocol'
import { machinesOf } from '../machines.ts'
import { propertyNamesOf, propertyOf } from './rows.ts'

export type BulkChange =
  | { readonly kind: 'move'; readonly to: string }
  /** The value null removes the property. */
  | { readonly kind: 'set'; readonly name: string; readonly value: string | null }
  | { readonly kind: 'delete' }

export interface PlannedRow extends Resource {
  /** Equal copies in other leaves, which a move deletes in the same transaction. */
  readonly duplicates?: readonly Resource[]
}

/** A row that a change does not reach. */
export interface Refusal {
  readonly row: Resource
  readonly reason: string
}

export interface BulkPlan {
  readonly change: BulkChange
  /** The rows to write. */
  readonly rows: readonly PlannedRow[]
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

/**
 * Plans the move of machines, of which a leaf holds one copy each. The copies of a machine become
 * one if their properties are equal, and otherwise they all stay.
 */
export function planMachineMove(
  selected: readonly Resource[],
  to: string,
  objectionTo: (row: Resource) => string | undefined,
): BulkPlan {
  const change = { kind: 'move', to } as const
  const plans = machinesOf(selected).map(({ resources: copies }) => {
    const kept = copies.find(({ ns }) => ns === to) ?? copies[0]
    if (!kept || copies.length === 1) return planChange(copies, change, objectionTo)
    const duplicates = copies.filter((copy) => copy !== kept)
    const reason = copies.map(objectionTo).find(Boolean) ?? differenceOf(copies)
    const refusals = reason ? copies.map((row) => ({ row, reason })) : []
    return { rows: reason ? [] : [{ ...kept, duplicates }], refusals, unchanged: [] }
  })
  return {
    change,
    rows: plans.flatMap(({ rows }) => rows),
    refusals: plans.flatMap(({ refusals }) => refusals),
    unchanged: plans.flatMap(({ unchanged }) => unchanged),
  }
}

function differenceOf(copies: readonly Resource[]): string | undefined {
  const names = propertyNamesOf(copies).filter(
    (name) => new Set(copies.map((copy) => propertyOf(copy, name))).size > 1,
  )
  if (names.length === 0) return undefined
  return `Its copies differ in ${names.join(', ')}. Make them equal, or filter by one leaf.`
}

function isUnchanged(row: Resource, change: BulkChange): boolean {
  if (change.kind === 'move') return row.ns === change.to
  return change.kind === 'set' && (propertyOf(row, change.name) ?? null) === change.value
}

/**
 * Returns the operations for one row, of which the last yields its new state. A move is a delete
 * and an add, which keeps the id.
 */
export function operationsOf(row: PlannedRow, change: BulkChange): ResourceOperation[] {
  const { ns, id, properties, revision: ifRevision, duplicates = [] } = row
  if (change.kind === 'set')
    return [{ update: { ns, id, ifRevision, properties: { [change.name]: change.value } } }]
  const removal = { delete: { ns, id, ifRevision } }
  if (change.kind === 'delete') return [removal]
  const removals = duplicates.flatMap((copy) => operationsOf(copy, { kind: 'delete' }))
  // The empty update ensures that the copy which stays has not been changed or deleted.
  if (ns === change.to) return [...removals, { update: { ns, id, ifRevision, properties: {} } }]
  return [...removals, removal, { add: { ns: change.to, id, properties } }]
}

/** Splits the rows of a plan into groups that each fit into one write. */
export function batchesOf({ rows, change }: BulkPlan): Resource[][] {
  const batches: { rows: Resource[]; namespaces: Set<string>; characters: number }[] = []
  for (const row of rows) {
    const characters = JSON.stringify([row, change]).length
    const namespaces = [row, ...(row.duplicates ?? [])].map(({ ns }) => ns)
    const last = batches.at(-1)
    const fits =
      last &&
      last.rows.length < BATCH_MAX_ROWS &&
      last.namespaces.size + namespaces.length <= BATCH_MAX_NAMESPACES &&
      last.characters + characters <= BATCH_MAX_CHARACTERS
    if (fits) {
      last.rows.push(row)
      for (const ns of namespaces) last.namespaces.add(ns)
      last.characters += characters
    } else batches.push({ rows: [row], namespaces: new Set(namespaces), characters })
  }
  return batches.map((batch) => batch.rows)
}
