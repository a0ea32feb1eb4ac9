/**
 * Numbers the visible changes of this node, keeps the latest of them, and passes them to the
 * listeners of each service.
 *
 * Renewals, claims and refreshes are not changes. A listener receives the first change after a
 * quiet time at once, and all changes of the next 20 ms together.
 *
 * @module
 */

import { getOrAdd, Listeners, type Clock, type MemoryHolder } from '@rollcall/runtime'
import { zoneAndIdOf, type RemovalReason } from '@rollcall/protocol'
import { serviceKeyText, type ServiceKey } from '../record/instance-key.ts'
import { COALESCE_MS } from '../constants.ts'
import type { Entry, ServiceTable } from '../table/entry.ts'

/**
 * After more changes than this, reading all services is about as fast as finding the changed
 * services.
 */
const SERVICES_SINCE_MAX = 4_096
/** The memory used by a change and its slot in the ring. */
const CHANGE_BYTES = 72

interface Change {
  readonly entry: Entry
  /** Why the instance disappeared, if it did. */
  readonly reason: RemovalReason | undefined
  /** The previous revision of the service. It links the changes of one service. */
  readonly previous: number
  /**
   * The memory counted for this change. It includes the entry if the entry has left the table and
   * this is its last change.
   */
  bytes: number
}

export interface ServiceChanges {
  /** The revision of the last of these changes. */
  readonly revision: number
  readonly changed: ChangedEntries
}

export type ChangeListener = (changes: ServiceChanges) => void

export type AnyChangeListener = (key: ServiceKey, entry: Entry) => void

interface Topic {
  readonly listeners: Set<ChangeListener>
  /** Undefined while there are no changes to deliver. */
  pending: ChangeSet | undefined
  /** The revisions of the first and the last pending change. */
  first: number
  revision: number
  /** Stops the timer that delays delivery while changes are being batched. */
  cancel: (() => void) | undefined
}

export interface ChangeFeedOptions {
  readonly clock: Pick<Clock, 'after' | 'wallMs'>
  /** The number of changes that are kept for watchers that resume. */
  readonly ringSize: number
  /** The memory that these changes may use. */
  readonly maxBytes: number
}

export class ChangeFeed implements MemoryHolder {
  readonly #clock: Pick<Clock, 'after' | 'wallMs'>
  readonly #ring: (Change | undefined)[] = []
  readonly #ringSize: number
  readonly #maxBytes: number
  readonly #topics = new Map<string, Topic>()
  readonly #ofAll = new Listeners<Parameters<AnyChangeListener>>()
  #revision = 0
  /** The changes up to this revision were dropped. */
  #floor = 0
  #bytes = 0

  constructor({ clock, ringSize, maxBytes }: ChangeFeedOptions) {
    this.#clock = clock
    this.#ringSize = Math.min(ringSize, Math.ceil(maxBytes / CHANGE_BYTES))
    this.#maxBytes = maxBytes
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /** Drops the oldest changes. A watcher that needs them gets a snapshot. */
  release(bytes: number): void {
    this.#shrinkTo(this.#bytes - bytes)
  }

  /** Counts the memory of an entry that has left the table, until its last change is dropped. */
  charge(entry: Entry, bytes: number): void {
    const change = this.#at(entry.revision)
    if (!change) return
    change.bytes += bytes
    this.#bytes += bytes
    this.#shrinkTo(this.#maxBytes)
  }

  /** The revision of the last change of any service. */
  get revision(): number {
    return this.#revision
  }

  /** Records that an entry looks different to clients, or disappeared for a reason. */
  append(entry: Entry, reason?: RemovalReason): void {
    const { service } = entry
    if (this.#revision - this.#floor === this.#ringSize) this.#dropOldest()
    this.#revision += 1
    const change = { entry, reason, previous: service.revision, bytes: CHANGE_BYTES }
    this.#ring[this.#revision % this.#ringSize] = change
    this.#bytes += CHANGE_BYTES
    this.#shrinkTo(this.#maxBytes)
    entry.revision = this.#revision
    service.changed(this.#revision, this.#clock.wallMs())
    const key = { env: service.env, service: service.name }
    this.#ofAll.notify(key, entry)
    const topic = this.#topics.get(serviceKeyText(key))
    if (!topic) return
    if (!topic.pending) topic.first = this.#revision
    topic.pending ??= new ChangeSet()
    topic.pending.add(entry, reason)
    topic.revision = this.#revision
    if (!topic.cancel) this.#flushAfter(topic, 0)
  }

  /**
   * Calls `listener` with every later change of a service, even if the service is not known yet.
   * Delivers earlier changes to the other listeners first, so that a snapshot read right after
   * subscribing and the later changes contain each change exactly once.
   */
  subscribe(key: ServiceKey, listener: ChangeListener): () => void {
    const text = serviceKeyText(key)
    const topic = getOrAdd(this.#topics, text, () => ({
      listeners: new Set<ChangeListener>(),
      pending: undefined,
      first: 0,
      revision: 0,
      cancel: undefined,
    }))
    this.#deliver(topic)
    topic.listeners.add(listener)
    return () => {
      topic.listeners.delete(listener)
      if (topic.listeners.size > 0 || this.#topics.get(text) !== topic) return
      topic.cancel?.()
      this.#topics.delete(text)
    }
  }

  /**
   * Calls `listener` during each change of any service. The listener must not read the plane,
   * because the change is still in progress.
   */
  subscribeAll(listener: AnyChangeListener): () => void {
    return this.#ofAll.add(listener)
  }

  /** Delivers the pending changes of a service now. */
  flush(key: ServiceKey): void {
    const topic = this.#topics.get(serviceKeyText(key))
    if (topic) this.#deliver(topic)
  }

  /** The revision up to which the listeners of all these services have received every change. */
  deliveredRevision(keys: readonly ServiceKey[]): number {
    let delivered = this.#revision
    for (const key of keys) {
      const topic = this.#topics.get(serviceKeyText(key))
      if (topic?.pending) delivered = Math.min(delivered, topic.first - 1)
    }
    return delivered
  }

  /**
   * Returns the entries of a service that changed after a revision, each once; undefined when the
   * ring no longer contains these changes.
   */
  since(
    key: ServiceKey,
    service: ServiceTable | undefined,
    revision: number,
  ): ChangedEntries | undefined {
    if (!service || revision < service.createRevision) return this.#scan(key, revision)
    const changes = new ChangeSet()
    for (let at = service.revision; at > revision;) {
      const change = this.#at(at)
      if (!change) return undefined
      changes.addEarlier(change.entry, change.reason)
      at = change.previous
    }
    return changes.changed
  }

  /** Returns the services that changed after a revision; undefined if there were many changes since. */
  servicesSince(revision: number): ServiceKey[] | undefined {
    if (revision < this.#floor || this.#revision - revision > SERVICES_SINCE_MAX) return undefined
    const services = new Set<ServiceTable | undefined>()
    for (let at = this.#revision; at > revision; at -= 1) services.add(this.#at(at)?.entry.service)
    return [...services].flatMap((one) => (one ? { env: one.env, service: one.name } : []))
  }

  /** Searches the whole ring, since a service that was dropped in between has lost its links. */
  #scan({ env, service }: ServiceKey, revision: number): ChangedEntries | undefined {
    if (revision < this.#floor) return undefined
    const changes = new ChangeSet()
    for (let at = this.#revision; at > revision; at -= 1) {
      const change = this.#at(at)
      if (change?.entry.service.env !== env || change.entry.service.name !== service) continue
      changes.addEarlier(change.entry, change.reason)
    }
    return changes.changed
  }

  #at(revision: number): Change | undefined {
    return revision > this.#floor ? this.#ring[revision % this.#ringSize] : undefined
  }

  #shrinkTo(bytes: number): void {
    while (this.#bytes > bytes && this.#floor < this.#revision) this.#dropOldest()
  }

  #dropOldest(): void {
    this.#floor += 1
    const slot = this.#floor % this.#ringSize
    this.#bytes -= this.#ring[slot]?.bytes ?? 0
    this.#ring[slot] = undefined
  }

  #flushAfter(topic: Topic, ms: number): void {
    topic.cancel = this.#clock.after(ms, () => {
      topic.cancel = undefined
      if (!topic.pending) return
      this.#deliver(topic)
      this.#flushAfter(topic, COALESCE_MS)
    })
  }

  #deliver(topic: Topic): void {
    if (!topic.pending) return
    const changes = { revision: topic.revision, changed: topic.pending.changed }
    topic.pending = undefined
    // Iterate over a copy: a listener that is added during the delivery must not receive these
    // changes.
    for (const listener of Array.from(topic.listeners)) {
      if (topic.listeners.has(listener)) listener(changes)
    }
  }
}

/** Changed entries, with the reason if the instance disappeared. The entry has the current state. */
export type ChangedEntries = ReadonlyMap<Entry, RemovalReason | undefined>

/**
 * Collects changes by zone and id, not by entry. An instance that was dropped and registered
 * again has a new entry, and a watcher must not see it as both present and gone.
 */
class ChangeSet {
  readonly #changed = new Map<Entry, RemovalReason | undefined>()
  readonly #byPlace = new Map<string, Entry>()

  get changed(): ChangedEntries {
    return this.#changed
  }

  /** Adds a change that is newer than all others in the set. */
  add(entry: Entry, reason: RemovalReason | undefined): void {
    const place = zoneAndIdOf(entry)
    const before = this.#byPlace.get(place)
    if (before && before !== entry) this.#changed.delete(before)
    this.#byPlace.set(place, entry)
    this.#changed.set(entry, reason)
  }

  /** Adds a change that is older than all others in the set. */
  addEarlier(entry: Entry, reason: RemovalReason | undefined): void {
    if (!this.#byPlace.has(zoneAndIdOf(entry))) this.add(entry, reason)
  }
}
