/**
 * Applies the opposite of each edit, from the last to the first, to a copy of the present rows. An
 * edit is reversed only where its result is still there, so later edits stay. Pure.
 *
 * @module
 */

import type { Resource, ResourceEdit } from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import type { Properties } from '../import/plan.ts'
import { MACHINE, OBSERVED, propertyOf, valueIn, withPatch } from '../import/properties.ts'
import type { PresentRows, Reversal, Row } from './reversal.ts'
import { replaceCopies, replaceRegistered } from './stand-ins.ts'

/** An edit, or a part of it, that stays as it is. */
export interface UndoConflict {
  readonly type: string
  readonly name: string
  readonly ns: string | null
  /** A sentence. */
  readonly reason: string
}

export interface ReversedEdits {
  readonly reversals: readonly Reversal[]
  readonly conflicts: readonly UndoConflict[]
}

export function placeOf({ id, ns }: Pick<ResourceEdit, 'id' | 'ns'>): string {
  return `${id} ${ns}`
}

/**
 * Returns the property that names a row, for the types of which the node would accept a duplicate:
 * a hostname in another letter case, or a user or group of lodastack, which have no primary key.
 */
export function uniqueNameOf(type: string): string | undefined {
  if (type === MACHINE) return 'hostname'
  return type === 'lodastack-group' || type === 'lodastack-user' ? 'name' : undefined
}

/** `edits` are of one type, oldest first. */
export function reverseEdits(edits: readonly ResourceEdit[], present: PresentRows): ReversedEdits {
  const copy = new WorkingCopy(edits, present)
  const conflicts: UndoConflict[] = []
  for (const edit of edits.toReversed()) {
    const { type, id, key: name = id, ns } = edit
    const reason = copy.reverse(edit)
    if (reason !== undefined) conflicts.push({ type, name, ns, reason })
  }
  const { reversals } = copy
  const type = edits[0]?.type ?? ''
  if (type === MACHINE) replaceRegistered(reversals, edits, present)
  replaceCopies(reversals, present)
  return {
    reversals,
    conflicts: [...conflicts.reverse(), ...dropNamesakes(type, reversals, present.rows)],
  }
}

class WorkingCopy {
  readonly #byId = new Map<string, Reversal[]>()
  readonly #movedTo: ReadonlySet<string>

  constructor(edits: readonly ResourceEdit[], { rows, movedTo }: PresentRows) {
    const names = new Map(edits.map(({ id, key = id }) => [id, key]))
    this.#movedTo = movedTo
    for (const stored of rows) {
      const name = names.get(stored.id)
      if (name !== undefined) appendTo(this.#byId, stored.id, { name, stored, wanted: stored })
    }
  }

  get reversals(): Reversal[] {
    return [...this.#byId.values()].flat()
  }

  /** Returns why the edit, or a part of it, stays. */
  reverse(edit: ResourceEdit): string | undefined {
    const { action, id, ns, from } = edit
    if (ns === null || from === null) return 'You may not read the other namespace of its move.'
    const rows = (this.#byId.get(id) ?? []).filter(({ wanted }) => wanted)
    const at = (path: string | undefined) => rows.find(({ wanted }) => wanted?.ns === path)
    const here = at(ns)
    // One id may be in several namespaces, so only the history tells that a row has moved.
    const moved = rows.find(({ stored }) => stored && this.#movedTo.has(placeOf(stored)))
    if (action === 'delete') {
      const again = here ?? moved
      if (!again) return this.#restore(edit, ns)
      const reason = existsText(again, edit)
      if (reason === undefined && edit.alsoIn) again.deletion = edit
      return reason
    }
    if (action === 'add') return here ? remove(here, edit) : moved && movedText(moved)
    const found = here ?? at(from) ?? moved
    if (!found?.wanted) return 'It has been deleted since.'
    const kept = revert(found, found.wanted, edit)
    if (from === undefined || found.wanted.ns === from) return kept
    if (found !== here) return movedText(found)
    if (at(from)) return `It is in ${from} too.`
    found.wanted = { ...found.wanted, ns: from }
    return kept
  }

  #restore(deletion: ResourceEdit, ns: string): undefined {
    const { id, key: name = id, before } = deletion
    const wanted = { id, ns, properties: withPatch({}, before) }
    // The change may have added it again later, and this undo has just removed that row.
    const removed = this.#byId.get(id)?.find((one) => !one.wanted && one.stored?.ns === ns)
    if (removed) removed.wanted = wanted
    else appendTo(this.#byId, id, { name, stored: undefined, wanted, deletion })
    return undefined
  }
}

/** A delete would also lose the properties that others have added since, so they count too. */
function remove(reversal: Reversal, edit: ResourceEdit): string | undefined {
  const { properties = {} } = reversal.wanted ?? {}
  const changed = Object.keys({ ...properties, ...edit.after }).filter(
    (name) => !isAsWritten(properties, edit, name),
  )
  if (changed.length > 0) return changedText(changed)
  reversal.wanted = undefined
  return undefined
}

/** Returns undefined if the row is as it was before its delete, as after an earlier undo. */
function existsText({ wanted }: Reversal, edit: ResourceEdit): string | undefined {
  const { properties = {}, ns } = wanted ?? {}
  const restored = { ...edit, after: edit.before }
  const isSame = Object.keys({ ...properties, ...edit.before }).every(
    (name) => isAsWritten(properties, restored, name) || (name === 'ip' && edit.ipFromAgent),
  )
  if (ns !== edit.ns) return `It exists again, in ${ns}.`
  return isSame ? undefined : 'It exists again, with other values.'
}

function revert(reversal: Reversal, row: Row, edit: ResourceEdit): string | undefined {
  const due = Object.entries(edit.before).filter(
    ([name, old]) => valueIn(row.properties, name) !== old,
  )
  const free = due.filter(([name]) => isAsWritten(row.properties, edit, name))
  reversal.wanted = { ...row, properties: withPatch(row.properties, Object.fromEntries(free)) }
  const changed = due.filter((one) => !free.includes(one)).map(([name]) => name)
  return changed.length > 0 ? changedText(changed) : undefined
}

/** Whether a property has the value that the edit gave it. The node's own updates do not count. */
function isAsWritten(properties: Properties, { type, after }: ResourceEdit, name: string): boolean {
  const values = [valueIn(properties, name), valueIn(after, name)]
  if (values[0] === values[1]) return true
  if (type !== MACHINE) return false
  return (
    name === 'deadSince' || (name === 'status' && values.every((one) => OBSERVED.has(one ?? '')))
  )
}

/** Restores no row beside a newer one with the same name in any letter case. */
function dropNamesakes(
  type: string,
  reversals: readonly Reversal[],
  rows: readonly Resource[],
): UndoConflict[] {
  const property = uniqueNameOf(type)
  if (property === undefined) return []
  const known = reversals.flatMap(({ stored, replaced = [] }) => [stored, ...replaced])
  const places = new Set(known.map((row) => row && placeOf(row)))
  const taken = new Set(
    rows.filter((row) => !places.has(placeOf(row))).map((row) => slotOf(type, row)),
  )
  const reason = `Another ${type} with this ${property} already exists; delete it first.`
  return reversals.flatMap((reversal) => {
    const { name, stored, wanted } = reversal
    if (stored || !wanted || !taken.has(slotOf(type, wanted))) return []
    reversal.wanted = undefined
    reversal.replaced = undefined
    return [{ type, name, ns: wanted.ns, reason }]
  })
}

function slotOf(type: string, { ns, properties }: Row): string {
  return `${ns} ${propertyOf(properties, uniqueNameOf(type))?.toLowerCase()}`
}

function changedText(names: readonly string[]): string {
  const verb = names.length === 1 ? 'has' : 'have'
  return `Its ${names.map((name) => JSON.stringify(name)).join(', ')} ${verb} been changed since.`
}

function movedText({ wanted }: Reversal): string {
  return `It has been moved to ${wanted?.ns} since.`
}
