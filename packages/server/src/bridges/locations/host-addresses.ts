/**
 * Caches the addresses that the node's resolver last returned for the host names of instances. At
 * most one lookup runs for each name, and a caller waits only for the names that it needs.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'
import { messageOf, within, withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'

export const WAIT_MS = 1_000
export const LOOKUPS_MAX = 1_024
/**
 * The minimum time for which a result is cached. It is also the time for a failure, or for a name
 * without addresses.
 */
export const KEEP_MIN_MS = 5_000
export const KEEP_MAX_MS = 300_000
/** While the resolver fails, a name keeps its last addresses for this time. */
export const STALE_MAX_MS = 3_600_000
/** After a failure, callers do not wait for the name during this time. */
const DISTRUST_MS = 30_000
/** The size of the cache. The IPv4 and IPv6 results of a name count separately. */
const NAMES_MAX = 32_768
const ADDRESSES_MAX = 32

export type Family = 4 | 6

export interface HostAddressLookup {
  /** Undefined if the name does not exist; empty if it has no address of the family. */
  readonly addresses: readonly string[] | undefined
  readonly ttlMs: number
}

/** Rejects if the resolver fails or does not answer. */
export type Resolve = (name: string, family: Family) => Promise<HostAddressLookup>

export interface HostAddressesOptions {
  /** The resolver. Without a resolver, no name has addresses. */
  readonly resolve?: Resolve | undefined
  readonly clock: Clock
  readonly log: Logger
}

export interface KnownAddresses extends Pick<HostAddressLookup, 'addresses'> {
  /**
   * Set while a lookup is running that is worth waiting for. It resolves within `WAIT_MS`; then
   * call `of` again.
   */
  readonly updated: Promise<void> | undefined
}

interface ResolvedName {
  addresses?: readonly string[] | undefined
  resolvedAtMs: number
  failedAtMs: number
  freshUntilMs: number
  updated?: Promise<void> | undefined
}

const NEW: ResolvedName = {
  resolvedAtMs: -Infinity,
  failedAtMs: -Infinity,
  freshUntilMs: -Infinity,
}

export class HostAddresses {
  readonly #resolve: Resolve | undefined
  readonly #clock: Clock
  readonly #log: Logger
  /** Uses `maxSize`, because with `max` the library would preallocate all entries. */
  readonly #entries = new LRUCache<string, ResolvedName>({
    maxSize: NAMES_MAX,
    sizeCalculation: () => 1,
  })
  #lookups = 0

  constructor({ resolve, clock, log }: HostAddressesOptions) {
    this.#resolve = resolve
    this.#clock = clock
    this.#log = withoutRepeats(log, clock)
  }

  /**
   * Returns the cached addresses, and starts a lookup if they are too old. Pass only the host name
   * of an instance.
   */
  of(name: string, family: Family): KnownAddresses {
    const resolve = this.#resolve
    if (!resolve) return { addresses: undefined, updated: undefined }
    const key = `${family} ${name}`
    const entry = this.#entries.get(key) ?? { ...NEW }
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= entry.freshUntilMs && this.#lookups < LOOKUPS_MAX) {
      this.#entries.set(key, entry)
      const ended = this.#lookUp(entry, name, resolve(name, family))
      if (nowMs >= entry.failedAtMs + DISTRUST_MS) this.#offerToWait(entry, ended)
    }
    const addresses = nowMs < entry.resolvedAtMs + STALE_MAX_MS ? entry.addresses : undefined
    return { addresses, updated: entry.updated }
  }

  /** Never rejects. */
  async #lookUp(
    entry: ResolvedName,
    name: string,
    resolving: Promise<HostAddressLookup>,
  ): Promise<void> {
    entry.freshUntilMs = Infinity
    this.#lookups += 1
    let keepMs = KEEP_MIN_MS
    try {
      const { addresses, ttlMs } = await resolving
      entry.addresses = addresses?.slice(0, ADDRESSES_MAX).sort()
      entry.resolvedAtMs = this.#clock.monotonicMs()
      entry.failedAtMs = -Infinity
      keepMs = Math.min(Math.max(ttlMs, KEEP_MIN_MS), KEEP_MAX_MS)
    } catch (error) {
      entry.failedAtMs = this.#clock.monotonicMs()
      const reason = messageOf(error)
      this.#log.warn({ host: name, reason }, 'failed to resolve the host name of an instance')
    }
    this.#lookups -= 1
    entry.freshUntilMs = this.#clock.monotonicMs() + keepMs
  }

  #offerToWait(entry: ResolvedName, ended: Promise<void>): void {
    const waited = within(ended, { clock: this.#clock, ms: WAIT_MS, kind: 'background' })
    entry.updated = waited.then(() => (entry.updated = undefined))
  }
}
