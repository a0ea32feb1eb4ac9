import { compareText, getOrAdd, ownText, removeFrom } from '@rollcall/runtime'
import type { Change, KeyValue } from '../engine.ts'
import { parseListKey, type ListFamily } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import {
  decodeResource,
  type Properties,
  type ResourceIndex,
  type ResourceRecord,
  type ResourceRow,
} from './resource-record.ts'
import { ShardedMap } from '../collections/sharded-map.ts'
import type { Reducer } from '../view/reducer.ts'

/** The rows of one type in one namespace. */
interface List {
  /** The list's rows, possibly half a million, share the `nsId` and `type` strings. */
  readonly nsId: string
  readonly type: string
  readonly rows: OrderedMap<string, ResourceRow>
  /**
   * The revision of the last change. After a delete, it comes from the key `r/<nsId>/!v/<type>`.
   */
  revision: number
  /** Whether the key `r/<nsId>/!v/<type>` exists. If so, the list is kept even without rows. */
  isVersioned: boolean
}

/**
 * The resources, or the templates, of the view. Do not change the table while you iterate over it:
 * after a pause, continue from the last key.
 */
export class ResourceTable implements Reducer {
  readonly family: ListFamily
  readonly #indexes: ResourceIndex[]
  readonly #types = new Map<string, Map<string, List>>()
  readonly #namespaces = new Map<string, Map<string, List>>()
  /** Rows by type and id. Nearly every id has a single row. */
  readonly #ids = new Map<string, ShardedMap<ResourceRow | readonly ResourceRow[]>>()
  /** Deleted keys that are still in their sorted lists. */
  readonly #gone = new Map<List, string[]>()
  /** Decoded records of entries that will be put next. */
  #ahead = new Map<KeyValue, ResourceRecord>()
  #size = 0

  constructor(family: ListFamily, indexes: readonly ResourceIndex[] = []) {
    this.family = family
    this.#indexes = [...indexes]
  }

  /** The number of rows. */
  get size(): number {
    return this.#size
  }

  /** Notifies an index of every later change. The caller adds the existing rows. */
  addIndex(index: ResourceIndex): void {
    this.#indexes.push(index)
  }

  /** Returns all rows, list by list. */
  *all(): Generator<ResourceRow, void, undefined> {
    for (const lists of this.#types.values()) {
      for (const { rows } of lists.values()) yield* rows.values()
    }
  }

  /**
   * Decodes the rows of a batch step by step, so that applying them is fast. Has no visible effect,
   * and may be abandoned.
   */
  *readAhead(changes: readonly Change[]): Generator<void, void, undefined> {
    this.#ahead = new Map()
    for (const change of changes) {
      if (change.kind === 'delete') continue
      const { entry } = change
      if (!entry.key.startsWith(this.family) || parseListKey(entry.key)?.kind !== 'row') continue
      this.#ahead.set(entry, decodeResource(entry.value))
      yield
    }
  }

  put(entry: KeyValue): void {
    const name = parseListKey(entry.key)
    if (!name) return
    const list = this.#listOf(name.nsId, name.type)
    list.revision = Math.max(list.revision, entry.modRevision)
    if (name.kind === 'version') {
      list.isVersioned = true
      return
    }
    const { id, properties, isIpFromUser } = this.#ahead.get(entry) ?? decodeResource(entry.value)
    this.#ahead.delete(entry)
    const row: ResourceRow = {
      nsId: list.nsId,
      type: list.type,
      key: sharedKeyText(name.key, properties),
      id,
      properties,
      revision: entry.modRevision,
      ...(isIpFromUser && { isIpFromUser }),
    }
    const before = list.rows.replace(row.key, row)
    if (before) this.#forgetId(before)
    else this.#size += 1
    this.#learnId(row)
    for (const index of this.#indexes) index.put(row, before)
  }

  delete(stored: string): void {
    const name = parseListKey(stored)
    const list = name && this.#types.get(name.type)?.get(name.nsId)
    if (!list) return
    const gone = getOrAdd(this.#gone, list, () => [])
    if (name.kind === 'version') list.isVersioned = false
    const row = name.kind === 'row' ? list.rows.get(name.key) : undefined
    if (!row) return
    gone.push(row.key)
    this.#size -= 1
    this.#forgetId(row)
    for (const index of this.#indexes) index.delete(row)
  }

  settle(): void {
    // Every revision ends here, and `clear` allocates a new table even for an empty map.
    if (this.#gone.size === 0) return
    for (const [list, keys] of this.#gone) {
      list.rows.deleteKeys(keys)
      if (list.rows.size === 0 && !list.isVersioned) this.#dropList(list)
    }
    this.#gone.clear()
  }

  /** Types that have rows, unsorted. */
  types(): Iterable<string> {
    return this.#types.keys()
  }

  /** Ids of the namespaces that have rows of a type, unsorted. */
  namespacesOf(type: string): Iterable<string> {
    return this.#types.get(type)?.keys() ?? []
  }

  /** Rows sorted by key, from the one after `afterKey`. */
  *rows(type: string, nsId: string, afterKey?: string): Generator<ResourceRow, void, undefined> {
    const list = this.#types.get(type)?.get(nsId)
    if (!list) return
    for (const row of list.rows.entries(afterKey)) if (row[0] !== afterKey) yield row[1]
  }

  row(type: string, nsId: string, key: string): ResourceRow | undefined {
    return this.#types.get(type)?.get(nsId)?.rows.get(key)
  }

  /** Every row of an id, one for each namespace that has it. */
  byId(type: string, id: string): readonly ResourceRow[] {
    const found = this.#ids.get(type)?.get(id)
    if (found === undefined) return []
    return isOne(found) ? [found] : found
  }

  /** Returns the number of rows in a namespace, by type. */
  counts(nsId: string): ReadonlyMap<string, number> {
    const counts = new Map<string, number>()
    for (const [type, { rows }] of this.#namespaces.get(nsId) ?? []) {
      if (rows.size > 0) counts.set(type, rows.size)
    }
    return counts
  }

  countOf(type: string, nsId: string): number {
    return this.#types.get(type)?.get(nsId)?.rows.size ?? 0
  }

  /** Returns the revision of the last change of a list; 0 if it never had rows. */
  listRevision(type: string, nsId: string): number {
    return this.#types.get(type)?.get(nsId)?.revision ?? 0
  }

  #listOf(nsId: string, type: string): List {
    const ofType = getOrAdd(this.#types, type, () => new Map())
    const known = ofType.get(nsId)
    if (known) return known
    const rows = new OrderedMap<string, ResourceRow>(undefined, compareText)
    const list = { nsId: ownText(nsId), type: ownText(type), rows, revision: 0, isVersioned: false }
    ofType.set(list.nsId, list)
    getOrAdd(this.#namespaces, list.nsId, () => new Map()).set(list.type, list)
    return list
  }

  #dropList({ nsId, type }: List): void {
    removeFrom(this.#types, type, nsId)
    removeFrom(this.#namespaces, nsId, type)
  }

  #learnId(row: ResourceRow): void {
    const ids = getOrAdd(this.#ids, row.type, () => new ShardedMap())
    const known = ids.getOrAdd(row.id, row)
    if (known !== row) ids.set(row.id, isOne(known) ? [known, row] : [...known, row])
  }

  #forgetId(row: ResourceRow): void {
    const ids = this.#ids.get(row.type)
    const found = ids?.take(row.id)
    if (found && !isOne(found)) {
      const left = found.filter((other) => other !== row)
      const [only] = left
      if (only) ids?.set(row.id, left.length === 1 ? only : left)
    }
    if (ids?.size === 0) this.#ids.delete(row.type)
  }
}

function isOne(found: ResourceRow | readonly ResourceRow[]): found is ResourceRow {
  return 'id' in found
}

/** The key is nearly always the value of a property, so reuse that string. */
function sharedKeyText(key: string, properties: Properties): string {
  for (const name in properties) if (properties[name] === key) return properties[name]
  return ownText(key)
}
