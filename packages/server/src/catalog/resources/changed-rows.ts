import { getOrAdd } from '@rollcall/runtime'
import type { ListFamily } from '../key-schema.ts'
import type { ResourceIndex, ResourceRow } from './resource-record.ts'

/** The changes of a batch in one list. */
export interface ChangedList {
  readonly family: ListFamily
  readonly nsId: string
  readonly type: string
  readonly upserted: readonly ResourceRow[]
  /** Ids of rows whose key was deleted. */
  readonly removed: ReadonlySet<string>
}

interface Gathered extends ChangedList {
  readonly upserted: ResourceRow[]
  readonly removed: Set<string>
}

/**
 * Collects the changed rows of a batch, by list, while the tables apply it. Looking up the rows
 * afterwards would take as long again.
 */
export class ChangedRows {
  /** By family, namespace and type; undefined while nothing is collected. */
  #lists: Map<string, Gathered> | undefined
  /** Caches the last list, because the next row is nearly always in the same list. */
  #last: Gathered | undefined

  /** Returns an index that collects the changes of a family. */
  listener(family: ListFamily): ResourceIndex {
    return {
      put: (row) => this.#listOf(family, row)?.upserted.push(row),
      delete: (row) => this.#listOf(family, row)?.removed.add(row.id),
    }
  }

  /** Returns the rows that `act` changes, in the order in which it first changed each list. */
  during(act: () => void): readonly ChangedList[] {
    const lists = new Map<string, Gathered>()
    this.#lists = lists
    try {
      act()
    } finally {
      this.#lists = undefined
      this.#last = undefined
    }
    return lists.size === 0 ? NONE : Array.from(lists.values())
  }

  #listOf(family: ListFamily, { nsId, type }: ResourceRow): Gathered | undefined {
    if (!this.#lists) return undefined
    const last = this.#last
    if (last && last.nsId === nsId && last.type === type && last.family === family) return last
    const name = `${family}/${nsId}/${type}`
    const create = (): Gathered => ({ family, nsId, type, upserted: [], removed: new Set() })
    this.#last = getOrAdd(this.#lists, name, create)
    return this.#last
  }
}

const NONE: readonly ChangedList[] = []
