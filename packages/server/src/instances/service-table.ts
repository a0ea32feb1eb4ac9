/**
 * The entries of one service, by zone and id, with the counts for lists.
 *
 * @module
 */

import type { ServiceKey } from './record/instance-key.ts'
import { Entry, type ShownInstance } from './entry.ts'
import type { LossSet } from './protection/loss-set.ts'
import { effectiveStatus } from './record/record.ts'
import type { Guest } from './zones/guest.ts'

/** The entries of a zone share one string for its name, which saves memory with a million instances. */
interface Zone {
  readonly zone: string
  readonly entries: Map<string, Entry>
}

/** The number of nanoseconds in a millisecond, since some clients expect nanoseconds. */
const SEQ_END = 1_000_000

export class ServiceTable {
  readonly env: string
  readonly name: string
  /** The revision of the last visible change on this node. */
  revision = 0
  /** Wall time of that change, or 0. Never goes back. */
  changedAtMs = 0
  /** The number of earlier changes in the same millisecond. Below a million. */
  changedSeq = 0
  records = 0
  shownCount = 0
  upCount = 0
  /** Visible instances that the nodes of this zone hold. */
  ownCount = 0
  /** The instances of other zones, by id. Only readers use them. Undefined while there are none. */
  guests: Map<string, readonly Guest[]> | undefined
  /** The state of protection. Created at the first registration. */
  losses: LossSet | undefined
  /** Entries that are visible only because this node is cut off, the oldest first. Created when that happens. */
  isolated: Set<Entry> | undefined
  readonly #zones = new Map<string, Zone>()
  readonly #shownByZone = new Map<string, number>()

  /** The revision of the node when this table was created. It has no earlier changes. */
  readonly bornRevision: number

  constructor({ env, service }: ServiceKey, bornRevision: number) {
    this.env = env
    this.name = service
    this.bornRevision = bornRevision
  }

  get(zone: string, id: string): Entry | undefined {
    return this.#zones.get(zone)?.entries.get(id)
  }

  /** Returns the entry, or creates an empty one. */
  take(zone: string, id: string): Entry {
    let place = this.#zones.get(zone)
    if (!place) {
      place = { zone, entries: new Map() }
      this.#zones.set(zone, place)
    }
    let entry = place.entries.get(id)
    if (!entry) {
      entry = new Entry(this, place.zone, id)
      place.entries.set(id, entry)
      this.records += 1
    }
    return entry
  }

  /** Removes an entry, which must not be visible any more. */
  drop(entry: Entry): void {
    const entries = this.#zones.get(entry.zone)?.entries
    if (entries?.delete(entry.id) !== true) return
    this.records -= 1
    if (entries.size === 0) this.#zones.delete(entry.zone)
  }

  /** A fast path for services with a single zone, which are nearly all. */
  onlyZone(id: string): Entry | undefined {
    if (this.#zones.size !== 1) return undefined
    for (const { entries } of this.#zones.values()) return entries.get(id)
    return undefined
  }

  /** The entries of an id, at most one per zone. */
  withId(id: string): Entry[] {
    const found: Entry[] = []
    for (const { entries } of this.#zones.values()) {
      const entry = entries.get(id)
      if (entry) found.push(entry)
    }
    return found
  }

  *entries(): Iterable<Entry> {
    for (const { entries } of this.#zones.values()) yield* entries.values()
  }

  addGuest(guest: Guest): void {
    this.guests ??= new Map()
    this.guests.set(guest.id, [...(this.guests.get(guest.id) ?? []), guest])
  }

  dropGuest(guest: Guest): void {
    const left = this.guests?.get(guest.id)?.filter((other) => other !== guest) ?? []
    if (left.length > 0) this.guests?.set(guest.id, left)
    else this.guests?.delete(guest.id)
    if (this.guests?.size === 0) this.guests = undefined
  }

  /** The entries of this zone and then the guests: all, or those with an id. */
  *withGuests(id?: string): Iterable<Entry> {
    yield* id === undefined ? this.entries() : this.withId(id)
    if (id !== undefined) yield* this.guests?.get(id) ?? []
    else for (const guests of this.guests?.values() ?? []) yield* guests
  }

  *shown(entries = this.withGuests()): Iterable<ShownInstance> {
    for (const entry of entries) if (entry.isShown()) yield entry
  }

  /** The number of visible instances in each zone. */
  shownByZone(): ReadonlyMap<string, number> {
    return this.#shownByZone
  }

  /** Records the revision and the time of a visible change. */
  changed(revision: number, wallMs: number): void {
    this.revision = revision
    const isFull = this.changedSeq + 1 === SEQ_END
    const atMs = Math.max(wallMs, this.changedAtMs + Number(isFull))
    this.changedSeq = atMs > this.changedAtMs ? 0 : this.changedSeq + 1
    this.changedAtMs = atMs
  }

  /** Adds (1) or subtracts (-1) a visible entry. Subtract it before its record changes, and add it after. */
  count(entry: Entry, by: 1 | -1): void {
    if (!entry.isShown()) return
    this.shownCount += by
    if (!entry.homeZone) this.ownCount += by
    if (effectiveStatus(entry.record) === 'up') this.upCount += by
    const inZone = (this.#shownByZone.get(entry.zone) ?? 0) + by
    if (inZone === 0) this.#shownByZone.delete(entry.zone)
    else this.#shownByZone.set(entry.zone, inZone)
  }
}
