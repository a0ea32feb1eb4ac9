/**
 * Produces the pages for one follower: first the differences from the follower's digest, then the
 * changes.
 *
 * @module
 */

import { VISITS_PER_TICK } from '../constants.ts'
import { Entry, instanceKeyOf, RemoteEntry } from '../table/entry.ts'
import { serviceKeyText, type ServiceKey } from '../record/instance-key.ts'
import { COPIES_MAX, OVERLAP_MS } from './constants.ts'
import type { FollowMessage, KeyedCopy, PageMessage, ServiceName } from './messages.ts'
import { roughBytes } from '../replication/wire/shipped-codec.ts'
import { selector } from './selection.ts'
import { zoneBucketOf, count, differingBuckets, noSums } from './sums.ts'
import { gapOf, type Gap } from '../reads/completeness.ts'
import type { PlaneCore } from '../plane-core.ts'
import { EMPTY_RECORD } from '../record/record.ts'

type PageContent = Pick<
  PageMessage,
  'copies' | 'names' | 'sweep' | 'isSynced' | 'isLast' | 'isIsolated'
>

/** An instance, or the name of a service that is not selected. */
export type Item = Entry | ServiceKey

export class Stream {
  readonly listing: StreamSource
  readonly #selects: (service: string) => boolean
  /**
   * The changed items. Each item occurs once, since only its newest state is sent. Service names
   * are keyed by their text.
   */
  readonly #changed = new Map<Entry | string, Item>()
  /** The names that the follower has. */
  readonly #named = new Set<string>()
  /** Undefined when the sync has ended. */
  #sync: Iterator<Item | undefined, void> | undefined
  #sweep: readonly number[] | undefined

  constructor(
    listing: StreamSource,
    { selection, sums }: Pick<FollowMessage, 'selection' | 'sums'>,
  ) {
    this.listing = listing
    this.#selects = selector(selection)
    this.#sync = this.#differences(sums)
  }

  /** The number of changes that wait for a page. */
  get backlog(): number {
    return this.#changed.size
  }

  get hasPending(): boolean {
    return this.#sync !== undefined || this.backlog > 0
  }

  changed(item: Item): void {
    if (!(item instanceof Entry)) {
      const text = serviceKeyText(item)
      if (this.listing.has(item) !== this.#named.has(text)) this.#changed.set(text, item)
    } else if (this.#selects(item.service.name)) this.#changed.set(item, item)
    else this.changed({ env: item.service.env, service: item.service.name })
  }

  /** Returns the next page and its approximate size, after a limited amount of work. */
  take(maxBytes: number): { readonly content: PageContent; readonly bytes: number } {
    const [copies, names]: [KeyedCopy[], ServiceName[]] = [[], []]
    let bytes = 0
    for (const item of this.#items()) {
      if (item instanceof Entry) {
        const copy = copyOf(item)
        copies.push(copy)
        bytes += roughBytes(copy)
      } else names.push(this.#name(item))
      if (copies.length + names.length === COPIES_MAX || bytes >= maxBytes) break
    }
    const { gap } = this.listing
    const isLast = !this.hasPending
    const sweep = isLast && gap === undefined ? this.#sweep : undefined
    if (sweep) this.#sweep = undefined
    const isSynced = !this.#sync
    const isIsolated = gap === 'isolated'
    return { content: { copies, names, sweep, isSynced, isLast, isIsolated }, bytes }
  }

  *#items(): Iterable<Item> {
    for (const [key, item] of this.#changed) {
      this.#changed.delete(key)
      yield item
    }
    for (let visits = 0; this.#sync && visits < VISITS_PER_TICK; visits += 1) {
      const { done, value } = this.#sync.next()
      if (done) this.#sync = undefined
      else if (value) yield value
    }
  }

  #name(key: ServiceKey): ServiceName {
    const isListed = this.listing.has(key)
    if (isListed) this.#named.add(serviceKeyText(key))
    else this.#named.delete(serviceKeyText(key))
    return { env: key.env, service: key.service, isListed }
  }

  /**
   * Yields once for each visited entry, so that the caller can pause. An entry that changes during a
   * pause is sent as a change.
   */
  *#differences(theirs: Uint32Array): Generator<Item | undefined, void> {
    const { listing } = this
    const selected = (entry: Entry): KeyedCopy | undefined =>
      entry.record.life && this.#selects(entry.service.name) ? copyOf(entry) : undefined
    const ours = noSums()
    for (const entry of listing.entries()) {
      const copy = selected(entry)
      if (copy) count(ours, [copy.key, copy], 1)
      yield undefined
    }
    const differing = differingBuckets(ours, theirs)
    const filled = differingBuckets(noSums(), theirs)
    // While this listing is incomplete, the follower does not remove what a stream omits. So the
    // follower needs every tombstone, also to pass it on to its peers.
    const needsEnds = listing.gap !== undefined
    const isNeeded = ({ key, isListed }: KeyedCopy): boolean => {
      const bucket = zoneBucketOf(key)
      return isListed
        ? differing.has(bucket)
        : needsEnds || (differing.has(bucket) && filled.has(bucket))
    }
    for (const entry of listing.entries()) {
      const copy = selected(entry)
      yield copy && isNeeded(copy) ? entry : undefined
    }
    for (const key of listing.services()) {
      yield !this.#selects(key.service) && listing.has(key) ? key : undefined
    }
    this.#sweep = [...differing].filter((bucket) => filled.has(bucket))
  }
}

/** What a stream reads: the instances of this zone, or the replica of another zone. */
export interface StreamSource {
  /** Includes instances that have recently disappeared. */
  entries(): Iterable<Entry>
  /** Includes at least the services whose entries a follower does not receive. */
  services(): Iterable<ServiceKey>
  /** Whether one of `services` has listed instances. */
  has(service: ServiceKey): boolean
  /** Why instances may be missing. A follower then keeps the instances that it has. */
  readonly gap: Gap['reason'] | undefined
  /** The monotonic time up to which the listing is known to be current. */
  readonly heardAtMs: number
}

export function ownListing(core: PlaneCore): StreamSource {
  const { table, time, options } = core
  return {
    entries: () => table.entries(),
    services: () => table.serviceKeys(),
    has: (service) => (table.service(service)?.ownCount ?? 0) > 0,
    get gap() {
      return core.neighbours.isolation.isCutOff ? 'isolated' : gapOf(core)?.reason
    },
    get heardAtMs() {
      // After a stall, the changes of the peers are still waiting to be read.
      return time.sinceStallMs() < OVERLAP_MS ? -Infinity : options.clock.monotonicMs()
    },
  }
}

/**
 * Returns the copy to send. For an instance that is not listed, it contains only the life, which
 * says why.
 */
function copyOf(entry: Entry): KeyedCopy {
  const { record, heldSinceMs } = entry instanceof RemoteEntry ? entry.copy : entry
  const isListed = entry instanceof RemoteEntry ? entry.copy.isListed : entry.isShown()
  const parts = isListed ? record : { ...EMPTY_RECORD, life: record.life }
  return { key: instanceKeyOf(entry), record: parts, isListed, heldSinceMs }
}
