/**
 * The index of all names under which clients find a service: its name in any spelling, the aliases
 * of its visible instances, and the suffixes of a name with dots. All keys are results of
 * `foldName`.
 *
 * @module
 */

import { foldedEnds, foldName } from '@rollcall/protocol'
import { Listeners, SmallMap } from '@rollcall/runtime'
import type { Entry, ServiceTable } from '../table/entry.ts'

/** Reads the other names of an instance from its fact `foreign`. All results are stored names. */
export interface Aliases {
  of(service: string, foreign: string): readonly string[]
  /** The aliases that a registration had, but its principal may not write. */
  omittedIn(foreign: string): readonly string[]
  /** The protocols whose clients can use an alias, as a text for people. */
  readonly foundBy: string
}

export interface OmittedAlias {
  readonly service: string
  readonly alias: string
}

/**
 * Maps a name to its services. It counts references, since many instances may add the same alias.
 */
class ServicesByKey {
  readonly #all = new Map<string, SmallMap<ServiceTable, number>>()

  of(name: string): Iterable<ServiceTable> {
    return this.#all.get(foldName(name))?.keys() ?? []
  }

  count(keys: Iterable<string>, service: ServiceTable, by: 1 | -1): void {
    for (const key of keys) {
      const counts = this.#all.get(key) ?? new SmallMap<ServiceTable, number>()
      const count = (counts.get(service) ?? 0) + by
      if (count > 0) counts.set(service, count)
      else counts.delete(service)
      if (counts.size > 0) this.#all.set(key, counts)
      else this.#all.delete(key)
    }
  }
}

/** Finds services by name, alias or name suffix, across all envs. */
export class NameIndex {
  readonly byName = new ServicesByKey()
  readonly byAlias = new ServicesByKey()
  /** Services by the suffixes of their names. See `foldedEnds`. */
  readonly byEnd = new ServicesByKey()
  /** Notified when an instance that has or had this alias may have changed. */
  readonly aliasChanges = new Listeners<[key: string]>()
  /** The aliases of each visible entry that has any. */
  readonly #aliases = new Map<Entry, readonly string[]>()
  /** The omitted aliases of each visible entry that has any. */
  readonly #omitted = new Map<Entry, readonly string[]>()
  readonly #reader: Aliases

  constructor(reader: Aliases) {
    this.#reader = reader
  }

  /** Returns the aliases that visible instances of this zone have registered without the right to them. */
  *omittedAliases(): Iterable<OmittedAlias> {
    for (const [{ service }, aliases] of this.#omitted) {
      for (const alias of aliases) yield { service: service.name, alias }
    }
  }

  /** Adds (1) or removes (-1) a service. */
  count(service: ServiceTable, by: 1 | -1): void {
    const { name } = service
    // DNS shows an escaped name with `-` for `:`, and then `foldName` cannot restore its letters.
    this.byName.count(new Set([name, name.replaceAll(':', '-')].map(foldName)), service, by)
    this.byEnd.count(foldedEnds(name), service, by)
  }

  /**
   * Updates the aliases of an entry. Call it after each change of the entry, and pass what
   * `shownForeign` returned before the change.
   */
  follow(entry: Entry, foreignBefore: string): void {
    const { service } = entry
    const foreign = shownForeign(entry)
    if (foreign === '' && foreignBefore === '') return
    const before = this.#aliases.get(entry) ?? []
    for (const key of before) this.aliasChanges.notify(key)
    if (foreign === foreignBefore) return
    const after = this.#reader.of(service.name, foreign).map(foldName)
    this.byAlias.count(before, service, -1)
    this.byAlias.count(after, service, 1)
    if (after.length > 0) this.#aliases.set(entry, after)
    else this.#aliases.delete(entry)
    for (const key of after) this.aliasChanges.notify(key)
    const omitted = entry.homeZone ? [] : this.#reader.omittedIn(foreign)
    if (omitted.length > 0) this.#omitted.set(entry, omitted)
    else this.#omitted.delete(entry)
  }
}

/** The fact that contains the aliases; empty for an entry that clients do not see. */
export function shownForeign(entry: Entry): string {
  return entry.isShown() ? entry.record.content.foreign : ''
}
