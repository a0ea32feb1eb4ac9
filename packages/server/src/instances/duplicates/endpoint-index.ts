/**
 * Finds the registrations of a discovered listener, and the discovered listeners of a registration.
 * It includes ended instances for as long as they keep their content.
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
import {
  isRegistrationOf,
  keysOfListener,
  keysOfRegistration,
  type ReceivedFacts,
} from './same-program.ts'

type ServiceName = Pick<ServiceTable, 'env' | 'name'>

/** An instance that is in the table, or that an agent is about to register. */
export interface Candidate extends ReceivedFacts {
  readonly service: ServiceName
}

export class EndpointIndex {
  readonly #options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>
  readonly #registrations = new HashedEntries()
  readonly #listeners = new HashedEntries()
  readonly #agents: AgentIndex

  constructor(options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>, agents: AgentIndex) {
    this.#options = options
    this.#agents = agents
  }

  /** The number of keys. */
  get size(): number {
    return this.#registrations.size + this.#listeners.size
  }

  /** Adds an entry with its content. Adding it again has no effect. */
  add(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(facts)
    for (const key of this.#keysOf(entry.service, facts)) entries.add(key, entry)
  }

  /** Removes an entry. `facts` is the content with which it was added. */
  delete(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(facts)
    for (const key of this.#keysOf(entry.service, facts)) entries.delete(key, entry)
  }

  registrationsOf(listener: Candidate): Entry[] {
    return this.#find(this.#registrations, listener, (found) => this.#isPair(found, listener))
  }

  listenersOf(registration: Candidate): Entry[] {
    return this.#find(this.#listeners, registration, (found) => this.#isPair(registration, found))
  }

  #find(
    among: HashedEntries,
    { service, facts }: Candidate,
    fits: (found: Candidate) => boolean,
  ): Entry[] {
    const found: Entry[] = []
    for (const key of this.#keysOf(service, facts)) {
      for (const entry of among.get(key)) {
        const { content } = entry.record
        if (content && fits(candidateOf(entry, content))) found.push(entry)
      }
    }
    return found
  }

  #isPair(registration: Candidate, listener: Candidate): boolean {
    const { service, facts } = registration
    return (
      service.env === listener.service.env &&
      this.#namesOf(service, facts).includes(foldName(listener.service.name)) &&
      isRegistrationOf(registration, listener, {
        machines: this.#agents,
        foreignIpOf: this.#options.foreignIpOf,
      })
    )
  }

  #partFor(facts: Facts): HashedEntries {
    return isDiscovered(facts) ? this.#listeners : this.#registrations
  }

  #keysOf(service: ServiceName, facts: Facts): string[] {
    if (service.name === MACHINE_SERVICE) return []
    const places = isDiscovered(facts)
      ? keysOfListener(facts)
      : keysOfRegistration(facts, this.#options.foreignIpOf)
    const keys: string[] = []
    for (const name of this.#namesOf(service, facts)) {
      for (const place of places) keys.push(`${name} ${place}`)
    }
    return keys
  }

  /** Returns the folded names under which some protocol finds an instance. */
  #namesOf({ name }: ServiceName, { foreign }: Facts): string[] {
    return [name, ...this.#options.aliases.of(name, foreign)].map(foldName)
  }
}

export function candidateOf({ service }: Entry, content: Content): Candidate {
  return { service, facts: content, node: content.clientVersion.by.node }
}
