import type { RegistryError } from '@rollcall/protocol/errors'
import { hostnameOf } from '../machines/host-index.ts'
import { alreadyExists } from '../refusals.ts'
import type { Properties, ResourceRow } from './resource-record.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceType } from '../resource-types/type-table.ts'
import { checkId, checkProperties, sameProperties, storedKey } from './resource-checks.ts'
import type { ResourceTable } from './resource-table.ts'

/** A row in a draft. */
export type DraftRow = Omit<ResourceRow, 'revision'>

/** The change of one key. A row that was added and removed in the same write causes no change. */
export interface RowChange {
  readonly at: Pick<DraftRow, 'nsId' | 'type' | 'key'>
  /** The row in the view. */
  readonly before: ResourceRow | undefined
  readonly after: DraftRow | undefined
  /** The row was only read. */
  readonly isSame: boolean
}

export interface RowDraftOptions {
  readonly table: ResourceTable
  readonly type: ResourceType
  /** Throws `schema_violation`. */
  readonly checkSchema: (properties: Properties) => void
  /**
   * Checks each hostname that is added to a namespace. Undefined if the caller may claim any
   * machine.
   */
  readonly claims?: { checkRow(hostname: string): void } | undefined
}

/**
 * The resources of one type as they will be after a write: the view with the write's changes on
 * top. Reads see earlier changes, so a sequence of operations can become one commit.
 */
export class RowDraft {
  readonly type: ResourceType
  readonly #table: ResourceTable
  readonly #checkSchema: (properties: Properties) => void
  readonly #claims: RowDraftOptions['claims']
  readonly #changes = new Map<string, Omit<RowChange, 'isSame'>>()
  /** The keys of changed rows by id; undefined if the row was removed. */
  readonly #ids = new Map<string, string | undefined>()
  #needsLock = false

  constructor({ table, type, checkSchema, claims }: RowDraftOptions) {
    this.#table = table
    this.type = type
    this.#checkSchema = checkSchema
    this.#claims = type.type === MACHINE ? claims : undefined
  }

  /** Whether the write depends on more than the keys that it changes. */
  get needsLock(): boolean {
    return this.#needsLock
  }

  /**
   * Declares that the write needs a lock, so that no node changes the type's resources meanwhile.
   */
  needLock(): void {
    this.#needsLock = true
  }

  /** The number of keys that were read or changed. */
  get size(): number {
    return this.#changes.size
  }

  /** Yields the change of each key, unsorted. */
  *changes(): Generator<RowChange, void, undefined> {
    for (const change of this.#changes.values()) {
      yield { ...change, isSame: isSame(change.before, change.after) }
    }
  }

  /**
   * Returns the revision of an unchanged row, or undefined if the row will get the commit's
   * revision.
   */
  revisionOf(row: DraftRow): number | undefined {
    const change = this.#changes.get(rowKeyOf(row.nsId, row.key))
    if (!change?.before) return undefined
    return isSame(change.before, change.after ?? change.before) ? change.before.revision : undefined
  }

  /** Returns the revision of the row with this id in the view; 0 if the view has none. */
  revisionBefore({ nsId, id }: DraftRow): number {
    return this.#stored(nsId, id)?.revision ?? 0
  }

  byKey(nsId: string, key: string): DraftRow | undefined {
    const change = this.#changes.get(rowKeyOf(nsId, key))
    return change ? change.after : this.#table.row(this.type.type, nsId, key)
  }

  byId(nsId: string, id: string): DraftRow | undefined {
    const place = rowKeyOf(nsId, id)
    if (this.#ids.has(place)) {
      const key = this.#ids.get(place)
      return key === undefined ? undefined : this.byKey(nsId, key)
    }
    return this.#stored(nsId, id)
  }

  /** Throws `already_exists`, `schema_violation`, `invalid_argument`, `limit_exceeded`, `forbidden`. */
  add(nsId: string, { id, properties }: Pick<DraftRow, 'id' | 'properties'>): DraftRow {
    if (this.byId(nsId, id)) {
      const { type } = this.type
      throw alreadyExists(`The ${type} with the id "${id}" already exists.`, { type, id })
    }
    return this.#put(nsId, id, properties)
  }

  /**
   * Like `add`, but with an id that the caller has chosen. No stored key enforces unique ids, so
   * this needs a lock.
   */
  addNamed(nsId: string, { id, properties }: Pick<DraftRow, 'id' | 'properties'>): DraftRow {
    checkId(id)
    this.needLock()
    return this.add(nsId, { id, properties })
  }

  /**
   * Replaces the properties of a row, which may change its key. If this throws, the row is
   * unchanged.
   */
  change(row: DraftRow, properties: Properties): DraftRow {
    this.remove(row)
    try {
      return this.#put(row.nsId, row.id, properties)
    } catch (error) {
      this.#keep(row)
      throw error
    }
  }

  remove({ nsId, key, id }: DraftRow): void {
    this.#set(nsId, key, undefined)
    this.#ids.set(rowKeyOf(nsId, id), undefined)
  }

  #put(nsId: string, id: string, properties: Properties): DraftRow {
    checkProperties(properties)
    const { type, primaryKey } = this.type
    const key = storedKey(primaryKey, id, properties)
    this.#checkSchema(properties)
    if (this.byKey(nsId, key)) throw keyTaken(this.type, properties)
    if (this.#claims && !this.#table.row(type, nsId, key)) {
      this.#claims.checkRow(hostnameOf({ properties }))
    }
    return this.#keep({ nsId, type, key, id, properties })
  }

  #keep(row: DraftRow): DraftRow {
    this.#set(row.nsId, row.key, row)
    this.#ids.set(rowKeyOf(row.nsId, row.id), row.key)
    return row
  }

  #stored(nsId: string, id: string): ResourceRow | undefined {
    return this.#table.byId(this.type.type, id).find((row) => row.nsId === nsId)
  }

  #set(nsId: string, key: string, after: DraftRow | undefined): void {
    const place = rowKeyOf(nsId, key)
    const known = this.#changes.get(place)
    const { type } = this.type
    const before = known ? known.before : this.#table.row(type, nsId, key)
    this.#changes.set(place, { at: known?.at ?? { nsId, type, key }, before, after })
  }
}

function rowKeyOf(nsId: string, name: string): string {
  return `${nsId}/${name}`
}

function isSame(before: ResourceRow | undefined, after: DraftRow | undefined): boolean {
  if (!before || !after) return before === after
  return before.id === after.id && sameProperties(before.properties, after.properties)
}

function keyTaken(
  { type, primaryKey = '_id' }: ResourceType,
  properties: Properties,
): RegistryError {
  const key = properties[primaryKey] ?? ''
  const message = `The ${type} with the ${primaryKey} "${key}" already exists; change that one instead.`
  return alreadyExists(message, { type, primaryKey, key })
}
