/**
 * A set of changed instances, each contained once.
 *
 * @module
 */

import type { RemovalReason } from '@rollcall/protocol'
import type { Entry } from '../table/entry.ts'

/** Changed entries, with the reason if the instance disappeared. The entry has the current state. */
export type Changed = ReadonlyMap<Entry, RemovalReason | undefined>

/**
 * Collects changes by zone and id, not by entry. An instance that was dropped and registered
 * again has a new entry, and a watcher must not see it as both present and gone.
 */
export class ChangeSet {
  readonly #changed = new Map<Entry, RemovalReason | undefined>()
  readonly #byPlace = new Map<string, Entry>()

  get changed(): Changed {
    return this.#changed
  }

  /** Adds a change that is newer than all others in the set. */
  add(entry: Entry, reason: RemovalReason | undefined): void {
    const place = placeOf(entry)
    const before = this.#byPlace.get(place)
    if (before && before !== entry) this.#changed.delete(before)
    this.#byPlace.set(place, entry)
    this.#changed.set(entry, reason)
  }

  /** Adds a change that is older than all others in the set. */
  addEarlier(entry: Entry, reason: RemovalReason | undefined): void {
    if (!this.#byPlace.has(placeOf(entry))) this.add(entry, reason)
  }
}

/** Unique, since names contain no spaces. */
function placeOf({ zone, id }: Entry): string {
  return `${zone} ${id}`
}
