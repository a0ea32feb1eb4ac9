/**
 * Encodes the edits of a transaction as the parts of its record.
 *
 * @module
 */

import { getOrAdd, type Steps } from '@rollcall/runtime'
import { FAMILY, type ListFamily } from '../key-schema.ts'
import { hostnameOf } from '../machines/host-index.ts'
import { MACHINE, OWN_TYPES } from '../resource-types/known-types.ts'
import type { DraftRow } from '../resources/row-draft.ts'
import type { ViewTables } from '../view/tables.ts'
import type { Action } from './changes.ts'
import { differenceOf, joinEdits, valueOf, type Difference, type RowEdit } from './edits.ts'
import {
  encodePart,
  nameToken,
  type EditGroup,
  type Place,
  type StoredEdit,
} from './record-format.ts'

/** The changed rows of one type. */
export interface EditedList {
  readonly family: ListFamily
  readonly type: string
  readonly changes: Iterable<RowEdit>
}

export interface PartOptions {
  readonly tables: ViewTables
  readonly isOfNode: boolean
  readonly maxBytes: number
}

/** These types have no primary key, but their records have unique names. */
const NAMED_TYPES: ReadonlySet<string> = new Set([OWN_TYPES.user, OWN_TYPES.group])
/** A part ends after this much JSON, which takes about two milliseconds to deflate or to parse. */
const PART_CHARACTERS = 128 * 1_024
/** If a deleted machine has more rows, its edit omits `alsoIn`. */
const MACHINE_ROWS_MAX = 32
/** Long enough to make the work look at the clock. */
const STEPS_PER_PART = 1_024

/** Returns the parts, or undefined if they would exceed `maxBytes`. */
export function* buildParts(
  lists: readonly EditedList[],
  options: PartOptions,
): Steps<Uint8Array[] | undefined> {
  const parts: Uint8Array[] = []
  let bytes = 0
  let builder = new PartBuilder(options.tables)
  const finish = (): boolean => {
    const part = builder.encode()
    builder = new PartBuilder(options.tables)
    parts.push(part)
    bytes += part.length
    return bytes <= options.maxBytes
  }
  for (const list of lists) {
    for (const edit of joinEdits(list.changes)) {
      const difference = differenceOf(edit, options.isOfNode)
      if (difference) builder.add(list, edit, difference)
      yield 1
      if (builder.characters < PART_CHARACTERS) continue
      if (!finish()) return undefined
      yield STEPS_PER_PART
    }
  }
  return builder.characters === 0 || finish() ? parts : undefined
}

class PartBuilder {
  characters = 0
  readonly #tables: ViewTables
  readonly #groups = new Map<string, { readonly index: number; readonly group: EditGroup }>()
  readonly #tokens: string[] = []
  readonly #edits: string[] = []

  constructor(tables: ViewTables) {
    this.#tables = tables
  }

  add(list: EditedList, edit: RowEdit, difference: Difference): void {
    const { before, after } = edit
    const row = (after ?? before) as DraftRow
    const { primaryKey = NAMED_TYPES.has(list.type) ? 'name' : undefined } = this.#tables.types.get(
      list.type,
    )
    const keyOf = (one: DraftRow = row): string | undefined =>
      primaryKey === undefined ? undefined : (valueOf(one, primaryKey) ?? undefined)
    const [key, oldKey] = [keyOf(), keyOf(before)]
    const stored: StoredEdit = {
      group: this.#count(list, edit, row),
      id: row.id,
      before: difference.before,
      after: difference.after,
    }
    if (key !== undefined) stored.key = key
    if (oldKey !== undefined && oldKey !== key) stored.oldKey = oldKey
    if (!after && list.type === MACHINE) {
      if (this.#tables.agents.isSourceOf(row)) stored.ipFromAgent = true
      const rows = this.#tables.hosts.spelled(hostnameOf(row))
      if (list.family === FAMILY.resource && rows.length <= MACHINE_ROWS_MAX)
        stored.alsoIn = rows.flatMap(({ nsId }) => (nsId === row.nsId ? [] : [nsId]))
    }
    for (const name of [stored.id, stored.key, stored.oldKey])
      if (name !== undefined) this.#tokens.push(nameToken(name))
    const text = JSON.stringify(stored)
    this.#edits.push(text)
    this.characters += text.length
  }

  encode(): Uint8Array {
    const groups = Array.from(this.#groups.values(), ({ group }) => group)
    return encodePart({ groups, names: this.#tokens.join(''), edits: this.#edits })
  }

  /** Counts an edit in its group, and returns the index of that group. */
  #count({ family, type }: EditedList, edit: RowEdit, { nsId }: DraftRow): number {
    const action = actionOf(edit)
    const fromId = action === 'move' ? edit.before?.nsId : undefined
    const known = getOrAdd(this.#groups, `${action} ${family} ${nsId} ${fromId} ${type}`, () => ({
      index: this.#groups.size,
      group: {
        action,
        type,
        ns: this.#placeOf(nsId),
        ...(family === FAMILY.template && { template: true as const }),
        ...(fromId !== undefined && { from: this.#placeOf(fromId) }),
        count: 0,
      },
    }))
    known.group.count += 1
    return known.index
  }

  #placeOf(id: string): Place {
    const { namespaces } = this.#tables
    const node = namespaces.get(id)
    return { id, path: node ? namespaces.place(node).path : '' }
  }
}

function actionOf({ before, after }: RowEdit): Action {
  if (!before) return 'add'
  if (!after) return 'delete'
  return before.nsId === after.nsId ? 'update' : 'move'
}
