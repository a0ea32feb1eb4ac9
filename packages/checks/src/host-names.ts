/**
 * Resolves the names of targets.
 *
 * Node.js resolves only two names at a time, and cannot cancel a lookup. So that a name whose server
 * hangs delays no other, each name has one lookup at most. While the resolver is slow or fails, its
 * last answer holds.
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

/** No addresses: the name does not exist. */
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
    // glibc reports an unknown name if it has no file left for its settings. This then throws.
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

  /** Never rejects. Waits for `patienceMs` if there is an earlier answer, and else without a limit. */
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
