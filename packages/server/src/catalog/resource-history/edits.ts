/**
 * Describes what a commit does to each resource. A commit writes keys, so a rename or a move is a
 * delete and a put, which this module joins by the id. Pure.
 *
 * @module
 */

import { appendTo } from '@rollcall/runtime'
import { MACHINE, OWN_TYPES } from '../resource-types/known-types.ts'
import type { Properties } from '../resources/resource-record.ts'
import type { DraftRow } from '../resources/row-draft.ts'
import type { Values } from './changes.ts'

/** One resource before and after a commit. At least one of the two exists. */
export interface RowEdit {
  readonly before: DraftRow | undefined
  readonly after: DraftRow | undefined
}

export interface Difference {
  readonly before: Values
  readonly after: Values
}

/** The properties of a machine that the node derives from the heartbeats of its agent. */
const PRESENCE: ReadonlySet<string> = new Set(['status', 'deadSince', 'sleep'])
const SECRETS_OF_USERS: ReadonlySet<string> = new Set(['password', 'accesstoken'])
const NOTHING: ReadonlySet<string> = new Set()

/** Joins the changes of keys, which have one type, to one edit for each resource. */
export function joinEdits(changes: Iterable<RowEdit>): RowEdit[] {
  const removed = new Map<string, DraftRow[]>()
  const added: DraftRow[] = []
  const edits: RowEdit[] = []
  for (const { before, after } of changes) {
    if (before && before.id === after?.id) edits.push({ before, after })
    else {
      if (before) appendTo(removed, before.id, before)
      if (after) added.push(after)
    }
  }
  // Several namespaces may have one id, so a rename must be found before a move takes its row.
  const elsewhere: DraftRow[] = []
  for (const after of added) {
    const rows = removed.get(after.id) ?? []
    const at = rows.findIndex(({ nsId }) => nsId === after.nsId)
    if (at < 0) elsewhere.push(after)
    else edits.push({ before: rows.splice(at, 1)[0], after })
  }
  for (const after of elsewhere) edits.push({ before: removed.get(after.id)?.shift(), after })
  for (const rows of removed.values())
    for (const before of rows) edits.push({ before, after: undefined })
  return edits
}

/**
 * Returns the values that the history keeps of an edit, or undefined if it omits the edit. Of the
 * node's own writes, it omits new machines and their presence: these lose no data, and a large fleet
 * would soon displace all other changes.
 */
export function differenceOf(
  { before, after }: RowEdit,
  isOfNode: boolean,
): Difference | undefined {
  const { type } = before ?? after ?? {}
  const secrets = type === OWN_TYPES.user ? SECRETS_OF_USERS : NOTHING
  if (!after) return before && { before: without(before.properties, secrets), after: {} }
  if (!before)
    return isOfNode ? undefined : { before: {}, after: without(after.properties, secrets) }
  const omitted = isOfNode && type === MACHINE ? PRESENCE : secrets
  const names = Object.keys({ ...before.properties, ...after.properties }).filter(
    (name) => valueOf(before, name) !== valueOf(after, name) && !omitted.has(name),
  )
  if (names.length === 0 && before.nsId === after.nsId) return undefined
  const valuesIn = (row: DraftRow): Values =>
    Object.fromEntries(names.map((name) => [name, valueOf(row, name)]))
  return { before: valuesIn(before), after: valuesIn(after) }
}

/** Reads only own properties, because a property may be named `constructor`. */
export function valueOf({ properties }: DraftRow, name: string): string | null {
  return Object.hasOwn(properties, name) ? (properties[name] ?? null) : null
}

function without(properties: Properties, names: ReadonlySet<string>): Properties {
  if (names.size === 0) return properties
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !names.has(name)))
}
