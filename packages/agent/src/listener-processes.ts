/**
 * Remembers the process behind each listener, and whether the agent must leave that process
 * unlisted. Only the agent knows when a process exits, so it keeps this state, and not the nodes.
 *
 * @module
 */

import type { Registration } from '@rollcall/client'
import {
  isAgentListener,
  isDiscovered,
  type DiscoveryAges,
  type RegistryError,
} from '@rollcall/protocol'
import { keyOf, type Offer } from './registrations.ts'

interface ListenerProcess {
  /** Changes with the process, and when a rule adds or removes the tag `keep-listed`. */
  readonly identity: string
  readonly ages: () => DiscoveryAges
  isWithdrawn: boolean
}

export class ListenerProcesses {
  readonly #uptimeMs: () => number
  #current = new Map<string, ListenerProcess>()
  /** The process for which each registration was sent. An answer may arrive after that process has exited. */
  readonly #sent = new WeakMap<Registration, ListenerProcess>()
  /** The last registration of each listener that the registry has confirmed. */
  readonly #confirmed = new Map<string, Registration>()

  /** `uptimeMs` returns the time since the machine booted. */
  constructor(uptimeMs: () => number) {
    this.#uptimeMs = uptimeMs
  }

  /** Replaces all listeners. A listener keeps its state for as long as its process is the same. */
  set(offers: readonly Offer[]): void {
    const before = this.#current
    this.#current = new Map(
      offers.map(({ registration, process }) => {
        const key = keyOf(registration)
        const identity = [
          process?.pid,
          process?.startUptimeMs,
          isDiscovered(registration.body),
        ].join()
        const known = before.get(key)
        if (known?.identity === identity) return [key, known]
        return [key, { identity, ages: this.#agesOf(process?.startUptimeMs), isWithdrawn: false }]
      }),
    )
    for (const key of this.#confirmed.keys())
      if (!this.#current.has(key)) this.#confirmed.delete(key)
  }

  /** Returns the registration to send: for a discovered listener, with the ages of its process. */
  prepare({ service, id, body }: Registration): Registration {
    const plain = { service, id, body }
    const process = this.#current.get(keyOf(plain))
    if (!process) return plain
    const prepared = isDiscovered(body) ? { ...plain, discovery: process.ages } : plain
    this.#sent.set(prepared, process)
    return prepared
  }

  confirm(registration: Registration): void {
    this.#confirmed.set(keyOf(registration), registration)
  }

  /** Stops listing the process for which this registration was prepared. */
  withdraw(registration: Registration): void {
    const process = this.#sent.get(registration)
    if (process) process.isWithdrawn = true
    this.#confirmed.delete(keyOf(registration))
  }

  /**
   * Stops listing the process whose instance somebody else has taken or cancelled. The agent may
   * learn of that only when it registers the next process, which is not affected.
   */
  withdrawConfirmed(registration: Registration): void {
    this.withdraw(this.#confirmed.get(keyOf(registration)) ?? registration)
  }

  isWithdrawn(registration: Registration): boolean {
    return this.#current.get(keyOf(registration))?.isWithdrawn === true
  }

  #agesOf(startUptimeMs = Infinity): () => DiscoveryAges {
    const foundMs = this.#uptimeMs()
    // In some containers, the uptime is that of the container, and start times are those of the host.
    const startMs = Math.min(startUptimeMs, foundMs)
    return () => {
      const nowMs = this.#uptimeMs()
      return {
        processAgeMs: Math.round(nowMs - startMs),
        listenerAgeMs: Math.round(nowMs - foundMs),
      }
    }
  }
}

/** Whether the agent has lost a listener to another registration, which is expected and no fault. */
export function isDisplacedBy({ code, details }: RegistryError, { body }: Registration): boolean {
  if (code === 'superseded') return isAgentListener(body) && details['cancelled'] !== true
  return details['displacement'] !== undefined
}
