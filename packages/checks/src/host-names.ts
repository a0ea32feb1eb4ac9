/**
 * Resolves the names of targets.
 *
 * Node.js resolves only two names at a time, and cannot cancel a lookup. Each name therefore has at
 * most one pending lookup, so that a name whose DNS server hangs does not delay other names. While
 * the resolver is slow or fails, its last answer stays in use.
 *
 * @module
 */

import { lookup } from 'node:dns/promises'
import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { within, type Clock } from '@rollcall/runtime'
import { causeOf } from './problem.ts'

const REMEMBERED_MAX = 65_536
/** The name has no address, or cannot have one. Every other error is a failure of the resolver. */
const UNKNOWN_NAME = new Set(['ENOTFOUND', 'EINVAL'])

export type Lookup = (name: string) => Promise<readonly string[]>

/** The addresses of a name. An empty list means that the name does not exist. */
type Addresses = readonly string[]

export interface HostLookup {
  /** Undefined if the resolver has never answered for this name. */
  readonly addresses: Addresses | undefined
  /** Why the resolver has not answered this time. */
  readonly failure?: string
}

interface Entry {
  addresses?: Addresses
  pending?: Promise<HostLookup> | undefined
}

/** IPv4 comes first, since programs listen on it more often. */
export const systemLookup: Lookup = async (name) => {
  const found = await lookup(name, { all: true }).catch((error: unknown) => {
    // If glibc has no file descriptor left to read its settings, it reports an unknown name. In
    // that case, opening a file throws the real error.
    closeSync(openSync(devNull, 'r'))
    throw error
  })
  return found.toSorted((a, b) => a.family - b.family).map(({ address }) => address)
}

export class HostNames {
  readonly #entries = new Map<string, Entry>()
  readonly #clock: Clock
  readonly #lookup: Lookup

  constructor(clock: Clock, find: Lookup) {
    this.#clock = clock
    this.#lookup = find
  }

  /**
   * Resolves a name, and never rejects. If there is an earlier answer, waits up to `patienceMs` and
   * then returns that answer. Otherwise waits without a limit.
   */
  resolve(name: string, patienceMs: number): Promise<HostLookup> {
    if (this.#entries.size === REMEMBERED_MAX) this.#entries.clear()
    const entry = this.#entries.get(name) ?? {}
    this.#entries.set(name, entry)
    const pending = (entry.pending ??= this.#ask(name, entry).finally(() => {
      entry.pending = undefined
    }))
    const { addresses } = entry
    if (!addresses) return pending
    return within(pending, { clock: this.#clock, ms: patienceMs, kind: 'background' }).then(
      (resolved) => resolved ?? { addresses, failure: 'no answer in time' },
    )
  }

  async #ask(name: string, entry: Entry): Promise<HostLookup> {
    try {
      entry.addresses = await this.#lookup(name)
    } catch (error) {
      const failure = causeOf(error)
      if (!UNKNOWN_NAME.has(failure)) return { addresses: entry.addresses, failure }
      entry.addresses = []
    }
    return { addresses: entry.addresses }
  }
}
