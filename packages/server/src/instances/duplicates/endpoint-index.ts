/**
 * Finds the registrations of a discovered listener, and the discovered listeners of a registration.
 * It includes ended instances for as long as they keep their content. A Sentinel machine counts as
 * a registration of its command port, and the record of an auxiliary port as a listener.
 *
 * @module
 */

import { foldName, isDiscovered, MACHINE_SERVICE } from '@rollcall/protocol'
import type { AgentIndex } from '../machines/agent-index.ts'
import type { PlaneOptions } from '../plane-options.ts'
import type { Facts } from '../record/facts.ts'
import type { Content } from '../record/record.ts'
import type { Entry, ServiceTable } from '../table/entry.ts'
import { HashedEntries } from '../table/hashed-entries.ts'
import type { ReceivedFacts } from './address-evidence.ts'
import {
  isSentinelMachine,
  mayBeCommandPort,
  originalListenerOf,
  PORT_SERVICE,
} from './auxiliary-ports.ts'
import {
  bridgeKeysOfListener,
  bridgeKeysOfRegistration,
  hasPortOf,
  keysOfListener,
  keysOfRegistration,
  matchOf,
  type ComparisonContext,
  type Match,
} from './same-program.ts'

type ServiceName = Pick<ServiceTable, 'env' | 'name'>

/** An instance that is in the table, or that an agent is about to register. */
export interface Candidate extends ReceivedFacts {
  readonly service: ServiceName
}

/** Replaces the service in the keys of command ports, since an application may have any name. */
const ANY_SERVICE = '*'

export class EndpointIndex {
  readonly #options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>
  readonly #registrations = new HashedEntries()
  readonly #listeners = new HashedEntries()
  readonly #context: ComparisonContext

  constructor(options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>, agents: AgentIndex) {
    this.#options = options
    this.#context = { machines: agents, foreignIpOf: options.foreignIpOf }
  }

  /** The number of keys. */
  get size(): number {
    return this.#registrations.size + this.#listeners.size
  }

  /** Adds an entry with its content. Adding it again has no effect. */
  add(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(facts)
    for (const key of this.#keysOf(serviceOf(entry, facts), facts)) entries.add(key, entry)
  }

  /** Removes an entry. `facts` is the content with which it was added. */
  delete(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(facts)
    for (const key of this.#keysOf(serviceOf(entry, facts), facts)) entries.delete(key, entry)
  }

  registrationsOf(listener: Candidate): Entry[] {
    const { service, facts } = listener
    const keys = this.#keysOf(service, facts, bridgeKeysOfListener(facts, this.#context.machines))
    return find(this.#registrations, keys, (found) => this.#isPair(found, listener))
  }

  listenersOf(registration: Candidate): Entry[] {
    if (this.#listeners.size === 0) return []
    const { service, facts } = registration
    const keys = this.#keysOf(service, facts, bridgeKeysOfRegistration(facts, this.#context))
    return find(this.#listeners, keys, (found) => this.#isPair(registration, found))
  }

  /** Compares the addresses of two instances, whatever their services. */
  matchOf(registration: ReceivedFacts, listener: ReceivedFacts): Match | undefined {
    return matchOf(registration, listener, this.#context)
  }

  #isPair(registration: Candidate, listener: Candidate): boolean {
    const { service, facts } = registration
    const isRelated = isSentinelMachine(facts)
      ? hasPortOf(facts, listener.facts)
      : service.env === listener.service.env &&
        this.#namesOf(service, facts).includes(foldName(listener.service.name))
    return isRelated && this.matchOf(registration, listener) !== undefined
  }

  #partFor(facts: Facts): HashedEntries {
    return isDiscovered(facts) ? this.#listeners : this.#registrations
  }

  #keysOf(service: ServiceName, facts: Facts, further: readonly string[] = []): string[] {
    if (service.name === MACHINE_SERVICE) return []
    const places = isDiscovered(facts)
      ? keysOfListener(facts)
      : keysOfRegistration(facts, this.#options.foreignIpOf)
    const keys: string[] = []
    for (const name of this.#namesOf(service, facts)) {
      for (const place of [...places, ...further]) keys.push(`${name} ${place}`)
    }
    return keys
  }

  /** Returns the folded names under which some protocol finds an instance. */
  #namesOf({ name }: ServiceName, facts: Facts): string[] {
    const isOfSentinel = isSentinelMachine(facts)
    const names = isOfSentinel ? [] : [name, ...this.#options.aliases.of(name, facts.foreign)]
    const isCommandPort = (isOfSentinel || isDiscovered(facts)) && mayBeCommandPort(facts)
    return [...names.map(foldName), ...(isCommandPort ? [ANY_SERVICE] : [])]
  }
}

function find(
  among: HashedEntries,
  keys: readonly string[],
  fits: (found: Candidate) => boolean,
): Entry[] {
  const found = new Set<Entry>()
  for (const key of keys) {
    for (const entry of among.get(key)) {
      const { content } = entry.record
      if (content && !found.has(entry) && fits(candidateOf(entry, content))) found.add(entry)
    }
  }
  return [...found]
}

export function candidateOf(entry: Entry, content: Content): Candidate {
  return { service: serviceOf(entry, content), facts: content, node: content.clientVersion.by.node }
}

function serviceOf({ service }: Entry, facts: Facts): ServiceName {
  if (service.name !== PORT_SERVICE) return service
  return { env: service.env, name: originalListenerOf(facts).service }
}
