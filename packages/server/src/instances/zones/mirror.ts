/**
 * The copy of the instances of one other zone.
 *
 * @module
 */

import type { Metrics } from '../../telemetry/index.ts'
import { HORIZON_MS, VISITS_PER_TICK } from '../constants.ts'
import { keyOf } from '../table/digest.ts'
import type { PlaneCore } from '../plane-core.ts'
import { serviceKeyText, type InstanceKey, type ServiceKey } from '../record/instance-key.ts'
import { showGuests } from './guest.ts'
import { Guest, type HomeZone } from '../table/entry.ts'
import type { Listing } from './listing.ts'
import type { Copy, KeyedCopy, PageMessage, ServiceName } from './messages.ts'
import type { Item } from './stream.ts'
import { bucketOf, count, noSums } from './sums.ts'

export interface MirrorOptions {
  readonly zone: string
  readonly core: PlaneCore
  readonly metrics: Metrics
  readonly onChange: (item: Item) => void
}

export class Mirror implements Listing {
  homeZone: HomeZone
  readonly sums = noSums()
  /** The guests that readers see. */
  shownCount = 0
  heardAtMs = -Infinity
  gap: Listing['gap'] = 'starting'
  readonly #options: MirrorOptions
  readonly #guests = new Set<Guest>()
  /** Guests that are kept for `explain`, with the plane time of their end. Oldest first. */
  readonly #unlisted = new Map<Guest, number>()
  /** The services that are not selected, with the last stream that contained them. */
  readonly #names = new Map<string, ServiceKey & { readonly stream: number }>()
  /** Walks over all guests, which continue at each tick. */
  readonly #walks: Iterator<void>[] = []

  constructor(options: MirrorOptions) {
    this.#options = options
    this.homeZone = { zone: options.zone, state: 'reachable', unreachableSinceMs: 0 }
  }

  /** True while a walk may still change the sums. */
  get isBusy(): boolean {
    return this.#walks.length > 0
  }

  entries(): Iterable<Guest> {
    return this.#guests
  }

  /** Whether it has neither instances nor their tombstones. */
  get isEmpty(): boolean {
    return this.#guests.size === 0
  }

  services(): Iterable<ServiceKey> {
    return this.#names.values()
  }

  has(service: ServiceKey): boolean {
    return this.#names.has(serviceKeyText(service))
  }

  apply({
    stream,
    copies,
    names,
    sweep,
  }: Pick<PageMessage, 'stream' | 'copies' | 'names' | 'sweep'>): void {
    for (const copy of copies) this.#put(copy, stream)
    for (const name of names) this.#name(name, stream)
    if (!sweep) return
    const buckets = new Set(sweep)
    this.gap = undefined
    this.#sweep(stream, (guest) => buckets.size > 0 && buckets.has(bucketOf(keyOf(guest))))
  }

  /** Sets the state of the zone, and shows or hides all guests accordingly. */
  enter(homeZone: HomeZone): void {
    this.homeZone = homeZone
    if (homeZone.state === 'removed') this.#sweep(Infinity, () => true)
    this.#walk((guest) => showGuests(this.#options.core, guest))
  }

  /** Continues the walks, and drops guests that have been gone for long. */
  tick(): void {
    const { table, time, options } = this.#options.core
    let visits = 0
    for (; this.isBusy && visits < VISITS_PER_TICK; visits += 1) {
      if (this.#walks[0]?.next().done) this.#walks.shift()
    }
    for (const [guest, atMs] of this.#unlisted) {
      const isKept =
        time.lastMs - atMs < HORIZON_MS && this.#unlisted.size <= options.limits.tombstonesMax
      if (isKept || (visits += 1) > VISITS_PER_TICK) return
      this.#unlisted.delete(guest)
      this.#guests.delete(guest)
      guest.service.dropGuest(guest)
      table.dropIfEmpty(guest.service)
    }
  }

  #put({ key, record, isListed, heldSinceMs }: KeyedCopy, stream: number): void {
    const guests = this.#options.core.table.service(key)?.guests?.get(key.id)
    const known = guests?.find(({ mirror, zone }) => mirror === this && zone === key.zone)
    const guest = known ?? this.#add(key)
    if (!guest) return
    guest.stream = stream
    const whole = isListed ? record : { ...guest.copy.record, life: record.life }
    this.#set(guest, { record: whole, isListed, heldSinceMs })
  }

  #add(key: InstanceKey): Guest | undefined {
    const { core, metrics } = this.#options
    if (this.#guests.size - this.#unlisted.size >= core.options.limits.instancesMax) {
      metrics.peerRecordsRefused.limit.inc()
      return undefined
    }
    const service = core.table.takeService(key, core.feed.revision)
    const guest = new Guest({ ...key, service }, this)
    service.addGuest(guest)
    this.#guests.add(guest)
    return guest
  }

  #set(guest: Guest, copy: Copy): void {
    const { core, onChange } = this.#options
    const key = keyOf(guest)
    count(this.sums, [key, guest.copy], -1)
    count(this.sums, [key, copy], 1)
    if (copy.isListed) this.#unlisted.delete(guest)
    else if (!this.#unlisted.has(guest)) this.#unlisted.set(guest, core.time.lastMs)
    guest.copy = copy
    showGuests(core, guest)
    onChange(guest)
  }

  #name({ env, service, isListed }: ServiceName, stream: number): void {
    const name = { env, service, stream }
    if (isListed) this.#names.set(serviceKeyText(name), name)
    else this.#names.delete(serviceKeyText(name))
    this.#options.onChange(name)
  }

  /** Removes the names and the covered guests that are older than a stream. */
  #sweep(stream: number, covers: (guest: Guest) => boolean): void {
    for (const name of this.#names.values()) {
      if (name.stream < stream) this.#name({ ...name, isListed: false }, stream)
    }
    this.#walk((guest) => {
      const isGone = guest.copy.isListed && guest.stream < stream && covers(guest)
      if (isGone) this.#set(guest, { ...guest.copy, isListed: false })
    })
  }

  #walk(visit: (guest: Guest) => void): void {
    this.#walks.push(visiting(this.#guests, visit))
    this.tick()
  }
}

function* visiting(guests: Iterable<Guest>, visit: (guest: Guest) => void): Iterator<void> {
  for (const guest of guests) yield visit(guest)
}
