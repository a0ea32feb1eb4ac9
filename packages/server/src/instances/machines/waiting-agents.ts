/**
 * Finds the agents that wait while a newer agent, such as that of a clone, has their hostname.
 *
 * @module
 */

import { WAITING_KEYS, WAITING_SERVICE } from '@rollcall/protocol'
import type { Entry } from '../table/entry.ts'
import { HashedEntries } from '../table/hashed-entries.ts'
import { hostKey, reportedAddresses } from './reported-addresses.ts'

interface Waiting {
  readonly key: string
  readonly addresses: readonly string[]
}

export class WaitingAgents {
  readonly #byEntry = new Map<Entry, Waiting>()
  readonly #byName = new HashedEntries()

  /** Call it when an entry has appeared or disappeared, or its content has changed. */
  changed(entry: Entry): void {
    if (entry.service.name !== WAITING_SERVICE) return
    const before = this.#byEntry.get(entry)
    if (before) this.#byName.delete(before.key, entry)
    this.#byEntry.delete(entry)
    if (!entry.isShown()) return
    const { metadata } = entry.record.content
    const key = hostKey(metadata[WAITING_KEYS.machine] ?? '')
    this.#byEntry.set(entry, { key, addresses: reportedAddresses(metadata).all })
    this.#byName.add(key, entry)
  }

  /** Returns the addresses of the agents that wait for the name with this `hostKey`. */
  addressesOf(key: string): string[] {
    return [...this.#byName.get(key)].flatMap((entry) => {
      const waiting = this.#byEntry.get(entry)
      return waiting?.key === key ? waiting.addresses : []
    })
  }
}
