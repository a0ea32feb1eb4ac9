import type { RevisionChanges } from '../collections/change-ring.ts'
import { compareKeys } from '../engine/key-order.ts'
import { MARKED_LIMITS } from '../limits.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { HeldKey } from '../view/kv-table.ts'

/** The revisions of the latest deletes, by stored key. */
export class DeletedKeys {
  readonly #revisions = new OrderedMap<string, number>(undefined, compareKeys)
  readonly #limit: number
  #floor: number

  constructor(floor: number, limit: number = MARKED_LIMITS.deletes) {
    this.#floor = floor
    this.#limit = limit
  }

  /** Deletes up to this revision are unknown. */
  get floor(): number {
    return this.#floor
  }

  /** A change is the name of a deleted key, or a key that was put. */
  append({ revision, changes }: RevisionChanges<HeldKey | string>): void {
    for (const change of changes) {
      if (typeof change === 'string') this.#revisions.set(change, revision)
      else if (change.createRevision === revision) this.#revisions.delete(change.key)
    }
    if (this.#revisions.size <= this.#limit) return
    this.#revisions.clear()
    this.#floor = revision
  }

  /** Returns 0 if no delete is known. */
  of(stored: string): number {
    return this.#revisions.get(stored) ?? 0
  }

  *below(prefix: string): Generator<readonly [string, number], void, undefined> {
    for (const entry of this.#revisions.entries(prefix)) {
      if (!entry[0].startsWith(prefix)) return
      yield entry
    }
  }
}
