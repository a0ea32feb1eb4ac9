/**
 * Resolves the names of targets.
 *
 * Node.js resolves only two names at a time, and cannot cancel a lookup. So that a name whose server
 * hangs delays no other, each name has one lookup at most, and a slow one yields its last addresses.
 *
 * @module
 */

import { lookup } from 'node:dns/promises'
import type { Clock } from '@rollcall/runtime'

const REMEMBERED_MAX = 65_536

export type Lookup = (name: string) => Promise<readonly string[]>

interface Entry {
  addresses?: readonly string[]
  pending?: Promise<readonly string[]> | undefined
}

/** IPv4 comes first, since programs listen on it more often. */
export const systemLookup: Lookup = async (name) => {
  const found = await lookup(name, { all: true })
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

  addressesOf(name: string, patienceMs: number): Promise<readonly string[]> {
    if (this.#entries.size === REMEMBERED_MAX) this.#entries.clear()
    const entry = this.#entries.get(name) ?? {}
    this.#entries.set(name, entry)
    const pending = (entry.pending ??= this.#lookup(name)
      .then((addresses) => (entry.addresses = addresses))
      .finally(() => (entry.pending = undefined)))
    const last = entry.addresses
    if (!last) return pending
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.after(patienceMs, () => resolve(last), 'background')
      void pending.then(resolve, reject).finally(cancel)
    })
  }
}
