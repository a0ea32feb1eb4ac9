/**
 * Remembers the process behind each listener, and whether the agent must leave that process
 * unlisted. Only the agent knows when a process exits, so it keeps this state, and not the nodes.
 * It hands the state to the next agent in the metadata of its machine.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import type { Registration } from '@rollcall/client'
import {
  DISPLACED_METADATA_KEY,
  isAgentListener,
  isDiscovered,
  PORT_ROLE_METADATA_KEY,
  PORTS_METADATA_KEY,
  type DiscoveryAges,
  type PortRole,
  type RegistryError,
} from '@rollcall/protocol'
import { keyOf, type Offer } from './registrations.ts'

/** Keeps the metadata within the limit of all releases. */
const DISPLACED_MAX = 256

/** Why a process stays unlisted. A new agent lists it again after an operator's cancel. */
type Withdrawal = 'displaced' | 'cancelled'

interface ListenerProcess {
  /** A hash that changes with the process, and when a rule adds or removes the tag `keep-listed`. */
  readonly identity: string
  readonly ages: () => DiscoveryAges
  withdrawal: Withdrawal | undefined
}

export class ListenerProcesses {
  readonly #uptimeMs: () => number
  readonly #inherited: ReadonlySet<string>
  #current = new Map<string, ListenerProcess>()
  /** The process for which each registration was sent. An answer may arrive after that process has exited. */
  readonly #sent = new WeakMap<Registration, ListenerProcess>()
  /** The last registration of each listener that the registry has confirmed. */
  readonly #confirmed = new Map<string, Registration>()

  /**
   * `uptimeMs` returns the time since the machine booted. `inherited` is the value of
   * `DISPLACED_METADATA_KEY` that the previous agent has left.
   */
  constructor(uptimeMs: () => number, inherited = '') {
    this.#inherited = new Set(inherited.split(','))
    this.#uptimeMs = uptimeMs
  }

  /** Replaces all listeners. A listener keeps its state for as long as its process is the same. */
  set(offers: readonly Offer[]): void {
    const before = this.#current
    this.#current = new Map(
      offers.map(({ registration, process }) => {
        const key = keyOf(registration)
        const parts = [key, process?.pid, process?.startUptimeMs, isDiscovered(registration.body)]
        const identity = crc32(parts.join()).toString(36)
        const known = before.get(key)
        if (known?.identity === identity) return [key, known]
        const withdrawal = this.#inherited.has(identity) ? 'displaced' : undefined
        return [key, { identity, ages: this.#agesOf(process?.startUptimeMs), withdrawal }]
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
  withdraw(registration: Registration, withdrawal: Withdrawal): void {
    const process = this.#sent.get(registration)
    if (process) process.withdrawal = withdrawal
    this.#confirmed.delete(keyOf(registration))
  }

  /**
   * Stops listing the process whose instance somebody else has taken or cancelled. The agent may
   * learn of that only when it registers the next process, which is not affected.
   */
  withdrawConfirmed(registration: Registration, withdrawal: Withdrawal): void {
    this.withdraw(this.#confirmed.get(keyOf(registration)) ?? registration, withdrawal)
  }

  isWithdrawn(registration: Registration): boolean {
    return this.#current.get(keyOf(registration))?.withdrawal !== undefined
  }

  /** Adds the displaced listeners, if there are any, to the registration of the machine. */
  withDisplaced(machine: Registration): Registration {
    const displaced = [...this.#current.values()].filter((one) => one.withdrawal === 'displaced')
    if (displaced.length === 0) return machine
    const identities = displaced.slice(0, DISPLACED_MAX).map(({ identity }) => identity)
    const metadata = { ...machine.body.metadata, [DISPLACED_METADATA_KEY]: identities.join(',') }
    return { ...machine, body: { ...machine.body, metadata } }
  }

  /**
   * Marks a listener as auxiliary if a registration has displaced another port of its process. The
   * nodes forget that registration when it moves to another address, or some time after its end.
   */
  withPortRole(listener: Registration): Registration {
    const { id, body } = listener
    if (body.metadata?.[PORT_ROLE_METADATA_KEY] !== ('unnamed' satisfies PortRole)) return listener
    const isDisplaced = (port: string): boolean =>
      this.#current.get(keyOf({ ...listener, id: id.replace(/\d+$/, port) }))?.withdrawal ===
      'displaced'
    if (body.metadata[PORTS_METADATA_KEY]?.split(',').some(isDisplaced) !== true) return listener
    const metadata = { ...body.metadata, [PORT_ROLE_METADATA_KEY]: 'auxiliary' satisfies PortRole }
    return { ...listener, body: { ...body, metadata } }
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
