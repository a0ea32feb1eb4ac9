/**
 * Caches the encoded answers of all fronts, and the data that the fronts keep to encode later
 * answers. A value is computed once for each state, however many requests ask for it. ADR 48 has
 * the reasons.
 *
 * @module
 */

import {
  andThen,
  stepwise,
  type Actor,
  type Clock,
  type Later,
  type MemoryHolder,
  type Steps,
} from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import { acceptsGzip } from './gzip.ts'
import type { SharedBody, Slot } from './shared-body.ts'

const MAX_BYTES = 256 * 1_024 * 1_024
/** A value that is not read between two sweeps is dropped. No blocking query waits longer. */
export const SWEEP_EVERY_MS = 600_000
/** The estimated memory overhead of an entry's objects. */
const ENTRY_BYTES = 2_048

export interface SizedValue {
  readonly heldBytes: number
  /**
   * Whether the cache holds the value only weakly, so that the first full garbage collection after
   * its last use frees it.
   */
  readonly isBrief?: boolean
}

/**
 * Identifies the state from which a value was made. If it is undefined, the value is not cached.
 */
type Version = number | string | undefined

export interface CacheRecipe<Value extends SizedValue> {
  /**
   * The cache key. It starts with the name of the front, and contains everything that the value
   * depends on except the state. It must include the caller's rights, unless `version` throws for a
   * caller that may not read the value.
   */
  readonly id: string
  /** Identifies the current state. The first step of `make` runs synchronously after this call. */
  version(): Version
  /**
   * Computes the value. Calls for the same id never overlap. The result may include changes that
   * are newer than the version.
   */
  make(slot: Slot, before: Value | undefined): Steps<Value>
}

interface Entry {
  readonly version: Version
  readonly value: SizedValue | WeakRef<SizedValue>
  /** The sweep count when the entry was last read. */
  readAt: number
}

interface PendingValue {
  readonly version: Version
  readonly value: Promise<SizedValue>
  /** The next value, which is shared by the requests that arrived after a further change. */
  next?: Promise<SizedValue>
  latest: CacheRecipe<SizedValue>
}

export class AnswerCache implements Actor, MemoryHolder {
  readonly #entries: LRUCache<string, Entry>
  readonly #making = new Map<string, PendingValue>()
  readonly #clock: Clock
  #sweeps = 0
  #clears = 0

  constructor(clock: Clock, maxBytes: number = MAX_BYTES) {
    this.#clock = clock
    this.#entries = new LRUCache({ maxSize: maxBytes })
  }

  get heldBytes(): number {
    return this.#entries.calculatedSize
  }

  /** Drops the values that were read least recently. */
  release(bytes: number): void {
    const goalBytes = Math.max(0, this.heldBytes - bytes)
    while (this.heldBytes > goalBytes) this.#entries.pop()
  }

  /** Drops all values, also those being computed. Call it if a version may now mean other content. */
  clear(): void {
    this.#entries.clear()
    this.#clears += 1
  }

  /**
   * Returns a value that includes all changes up to now. Returns a promise only if computing the
   * value takes more than one time slice.
   */
  get<Value extends SizedValue>(wanted: CacheRecipe<Value>): Later<Value> {
    const { id } = wanted
    const version = wanted.version()
    const clock = this.#clock
    if (version === undefined) return stepwise(clock, wanted.make({ clock }, undefined))
    const entry = this.#read(id)
    const before = keptValueOf(entry) as Value | undefined
    if (before && entry?.version === version) return before
    const making = this.#making.get(id)
    if (making) return this.#join(making, wanted, version) as Promise<Value>
    const made = stepwise(clock, wanted.make(this.#slotOf(id), before))
    const clears = this.#clears
    const keep = (value: Value): Value => {
      if (clears === this.#clears) this.#store(id, value, version)
      return value
    }
    if (!(made instanceof Promise)) return keep(made)
    const value = made.then(keep).finally(() => this.#making.delete(id))
    this.#making.set(id, { version, value, latest: wanted })
    return value
  }

  /** Returns the current body as an answer, compressed if the client accepts that. */
  answer<Body extends SharedBody>(
    wanted: CacheRecipe<Body>,
    request: Pick<PlainRequest, 'headers'>,
  ): Later<PlainAnswer> {
    return andThen(this.get(wanted), (body) => body.answer(acceptsGzip(request)))
  }

  /** Returns the most recent value with this id, even if it is out of date. */
  last(id: string): SizedValue | undefined {
    return keptValueOf(this.#read(id))
  }

  /** Stores a value that `last` will return. Passing undefined removes the stored value. */
  keep(id: string, value: SizedValue | undefined): void {
    if (value) this.#store(id, value, undefined)
    else this.#entries.delete(id)
  }

  /** Periodically drops the values that no request has read. */
  async run(signal: AbortSignal): Promise<void> {
    while (await this.#clock.sleep(SWEEP_EVERY_MS, signal))
      await stepwise(this.#clock, this.#sweep())
  }

  #read(id: string): Entry | undefined {
    const entry = this.#entries.get(id)
    if (entry) entry.readAt = this.#sweeps
    return entry
  }

  #join(
    making: PendingValue,
    wanted: CacheRecipe<SizedValue>,
    version: Version,
  ): Promise<SizedValue> {
    if (making.version === version) return making.value
    making.latest = wanted
    const again = (): Later<SizedValue> => this.get(making.latest)
    return (making.next ??= making.value.then(again, again))
  }

  /** This is a separate method so that the slot's closure does not keep the request in memory. */
  #slotOf(id: string): Slot {
    const resized = (): void => {
      const entry = this.#entries.peek(id)
      const value = keptValueOf(entry)
      if (value) this.#store(id, value, entry?.version)
    }
    return { clock: this.#clock, resized }
  }

  #store(id: string, made: SizedValue, version: Version): void {
    // A huge value would displace most others.
    const isBrief = made.isBrief === true || made.heldBytes > this.#entries.maxSize / 2
    // Clients choose the ids, and a filter may be as long as a URL.
    const size = ENTRY_BYTES + 2 * id.length + (isBrief ? 0 : Math.ceil(made.heldBytes))
    const value = isBrief ? new WeakRef(made) : made
    this.#entries.set(id, { version, value, readAt: this.#sweeps }, { size })
  }

  *#sweep(): Steps {
    this.#sweeps += 1
    for (;;) {
      const [oldest] = this.#entries.rvalues()
      if (!oldest || oldest.readAt >= this.#sweeps - 1) break
      this.#entries.pop()
      yield 1
    }
  }
}

/** Returns the bytes that the cache may hold on a node with this memory limit. */
export function budgetFor(limitBytes: number): number {
  return Math.min(MAX_BYTES, Math.floor(limitBytes / 8))
}

/** Wraps a finished value in `Steps`, for a `make` function that never needs to pause. */
export function* atOnce<Value>(value: Value): Steps<Value> {
  yield 1
  return value
}

function keptValueOf(entry: Entry | undefined): SizedValue | undefined {
  return entry?.value instanceof WeakRef ? entry.value.deref() : entry?.value
}
