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

  /** Returns the latest delete from `from` up to, but without, `to`; 0 if none is known. */
  lastBetween(from: string, to: string): number {
    let last = 0
    this.#revisions.forRange(from, to, false, (_, revision) => {
      if (revision > last) last = revision
    })
    return last
  }
}
