/**
 * Reads one change of the history, as far as a caller may see it. A namespace counts with its
 * present path, as it does for the resources in it.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import type { ViewTables } from '../view/tables.ts'
import type { DeletedNamespace, EditCount, ResourceChange, ResourceEdit } from './changes.ts'
import type { NameFilter } from './name-filter.ts'
import {
  editsIn,
  groupsOf,
  recordKey,
  timeOf,
  type EditGroup,
  type Place,
  type RecordHead,
  type StoredEdit,
} from './record-format.ts'
import type { ConfirmedRecord } from './record-table.ts'

export interface EditFilter {
  readonly type?: string | undefined
  /** An edit must have one of these as its id or primary key. */
  readonly names?: NameFilter | undefined
  /** A path. Selects the edits in that namespace and below it. */
  readonly ns?: string | undefined
  /** The namespaces that the caller may read. Undefined if it may read all. */
  readonly among?: AmongPaths | undefined
}

/** A group with the paths that the caller sees. Null is a namespace that it may not read. */
type SeenGroup = Pick<ResourceEdit, 'action' | 'type' | 'template' | 'ns' | 'from'>

interface SeenPart {
  readonly key: string
  /** By the index of the group. Undefined for a group that the filter excludes. */
  readonly groups: readonly (SeenGroup | undefined)[]
}

export interface PlacedEdit {
  readonly edit: ResourceEdit
  /** The key of its part and its index there. */
  readonly place: string
}

export class ChangeReader {
  readonly #core: CatalogCore
  readonly #records: readonly ConfirmedRecord[]
  readonly #filter: EditFilter
  readonly #counts = new Map<string, EditCount>()
  readonly #parts: SeenPart[] = []
  readonly #deleted: DeletedNamespace[] = []
  #hasGap: boolean

  constructor(core: CatalogCore, records: readonly ConfirmedRecord[], filter: EditFilter) {
    this.#core = core
    this.#records = records
    this.#filter = filter
    this.#hasGap = records[0]?.head.continues === true
  }

  /** Reads the summaries, and yields after each. Call it before any other method. */
  *survey(): Generator<number, void, unknown> {
    for (const { id, head, parts } of this.#records) {
      if (parts.length < head.parts) this.#hasGap = true
      if (head.deleted) this.#seeDeleted(head.deleted)
      for (const [index, part] of parts.entries()) {
        const groups = part && groupsOf(part.summary)
        if (!groups) this.#hasGap = true
        const seen = (groups ?? []).map((group) => this.#see(group))
        const mayMatch = this.#filter.names?.mayBeIn(part?.summary ?? '') ?? true
        if (mayMatch && seen.some(Boolean))
          this.#parts.push({ key: recordKey(id, index), groups: seen })
        yield 1 + seen.length
      }
    }
  }

  /** Whether the summaries show edits that the filter may select. */
  get mayHaveEdits(): boolean {
    return this.#parts.length > 0
  }

  /** The namespaces of those edits. */
  get paths(): string[] {
    const groups = this.#parts.flatMap((part) => part.groups)
    return [...new Set(groups.flatMap((group) => group?.ns ?? group?.from ?? []))]
  }

  /** Whether the change has deleted a namespace that the filter selects. */
  get hasNamespaces(): boolean {
    const { type, names, ns = '' } = this.#filter
    return !type && !names && this.#deleted.some(({ path }) => isAtOrBelow(path, ns))
  }

  /** The counts cover all edits that the caller may read, whatever the filter selects. */
  summary(): Omit<ResourceChange, 'edits'> {
    const { id, head } = this.#records.at(-1) as ConfirmedRecord
    return {
      id: head.change,
      at: timeOf(id),
      origin: head.author ? 'client' : 'node',
      ...head.author,
      ...(head.undoes !== undefined && { undoes: head.undoes }),
      ...(this.#deleted.length > 0 && { deletedNamespaces: this.#deleted }),
      counts: [...this.#counts.values()],
      hasGap: this.#hasGap,
    }
  }

  /** Yields the selected edits after a place, oldest first. Rejects as a read of the engine does. */
  async *edits(after = ''): AsyncGenerator<PlacedEdit, void, undefined> {
    const [lastKey, lastIndex] = after.split(' ')
    const start = this.#parts.findIndex(({ key }) => key === lastKey)
    for (const { key, groups } of this.#parts.slice(Math.max(start, 0))) {
      for (const [index, stored] of (await this.#read(key)).entries()) {
        const group = groups[stored.group]
        if (!group || (key === lastKey && index <= Number(lastIndex))) continue
        const alsoIn = stored.alsoIn?.flatMap((id) => this.#readablePathOf(id) ?? [])
        const edit = { ...presentEdit(group, stored), ...(alsoIn && { alsoIn }) }
        if (this.#hasName(edit, stored)) yield { edit, place: `${key} ${index}` }
      }
    }
  }

  async #read(key: string): Promise<readonly StoredEdit[]> {
    const { entries } = await this.#core.options.engine.range({ prefix: key, limit: 1 })
    const edits = entries[0]?.key === key ? editsIn(entries[0].value) : undefined
    if (!edits) this.#hasGap = true
    return edits ?? []
  }

  #hasName({ id, key, from }: ResourceEdit, { oldKey }: StoredEdit): boolean {
    const { names } = this.#filter
    return !names || [id, key, from === null ? undefined : oldKey].some((name) => names.has(name))
  }

  /** Counts a group that the caller may read, and returns it if the filter selects it. */
  #see({ action, type, template, count, ...places }: EditGroup): SeenGroup | undefined {
    const ns = this.#pathOf(places.ns)
    const from = places.from && this.#pathOf(places.from)
    const paths = [ns, from].filter((path) => typeof path === 'string')
    if (paths.length === 0) return undefined
    const kind = { action, type, ...(template && { template }) }
    getOrAdd(this.#counts, JSON.stringify(kind), () => ({ ...kind, count: 0 })).count += count
    const { type: wanted = type, ns: top = '' } = this.#filter
    if (wanted !== type || !paths.some((path) => isAtOrBelow(path, top))) return undefined
    return { ...kind, ns, ...(from !== undefined && { from }) }
  }

  #seeDeleted({ id, settings }: NonNullable<RecordHead['deleted']>): void {
    const path = this.#readablePathOf(id)
    if (path !== undefined) this.#deleted.push({ path, ...(settings && { settings }) })
  }

  #readablePathOf(nsId: string): string | undefined {
    const path = lastPathOf(this.#core.tables, nsId)
    return path === undefined || this.#filter.among?.(path) === false ? undefined : path
  }

  /** If the history lacks the delete of a namespace, only readers of all namespaces see its edits. */
  #pathOf({ id, path: earlier }: Place): string | null {
    const { among } = this.#filter
    const path = lastPathOf(this.#core.tables, id)
    if (path === undefined) return among ? null : earlier
    return among?.(path) === false ? null : path
  }
}

export function isAtOrBelow(path: string, top: string): boolean {
  return top === '' || `${path}/`.startsWith(`${top}/`)
}

/** Returns the path of a namespace. A deleted one follows its last parent. */
export function lastPathOf(
  { namespaces, resourceHistory }: ViewTables,
  nsId: string,
): string | undefined {
  const names: string[] = []
  const visited = new Set<string>()
  for (let id = nsId; !visited.has(id);) {
    visited.add(id)
    const node = namespaces.get(id)
    if (node) return [namespaces.path(node), ...names].filter((name) => name !== '').join('/')
    const deleted = resourceHistory.deleted(id)
    if (!deleted) break
    names.unshift(deleted.name)
    id = deleted.parent
  }
  return undefined
}

/** Of a move, the caller sees the values in the namespaces that it may read. */
function presentEdit(group: SeenGroup, stored: StoredEdit): ResourceEdit {
  const { id, key, oldKey = key, before, after, ipFromAgent } = stored
  const isGone = group.ns === null
  const seenKey = isGone ? oldKey : key
  return {
    ...group,
    id,
    ...(seenKey !== undefined && { key: seenKey }),
    ...(ipFromAgent && { ipFromAgent }),
    before: group.from === null ? {} : before,
    after: isGone ? {} : after,
  }
}
