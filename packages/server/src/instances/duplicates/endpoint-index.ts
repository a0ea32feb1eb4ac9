/**
 * Finds the registrations of a discovered listener, the discovered listeners of a registration, and
 * the machines of agents. It includes ended instances for as long as they keep their content.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { foldName, isDiscovered, LIMITS, MACHINE_SERVICE } from '@rollcall/protocol'
import type { PlaneOptions } from '../plane-options.ts'
import type { Facts } from '../record/facts.ts'
import type { Content } from '../record/record.ts'
import type { Entry, ServiceTable } from '../table/entry.ts'
import { firstLabelOf, isSameHostName } from './endpoints.ts'
import {
  isRegistrationOf,
  keysOfListener,
  keysOfRegistration,
  type KnownMachines,
  type ReceivedFacts,
} from './same-program.ts'

type ServiceName = Pick<ServiceTable, 'env' | 'name'>

/** An instance that is in the table, or that an agent is about to register. */
export interface Candidate extends ReceivedFacts {
  readonly service: ServiceName
}

/** Maps keys to entries. It stores only a hash of each key, so callers must check what it returns. */
class HashedEntries {
  /** Nearly every key has a single entry. */
  readonly #buckets = new Map<number, Entry | Set<Entry>>()

  add(key: string, entry: Entry): void {
    const hash = hashOf(key)
    const bucket = this.#buckets.get(hash) ?? entry
    if (bucket instanceof Set) bucket.add(entry)
    else this.#buckets.set(hash, bucket === entry ? entry : new Set([bucket, entry]))
  }

  delete(key: string, entry: Entry): void {
    const hash = hashOf(key)
    const bucket = this.#buckets.get(hash)
    const isLast =
      bucket instanceof Set ? bucket.delete(entry) && bucket.size === 0 : bucket === entry
    if (isLast) this.#buckets.delete(hash)
  }

  get(key: string): Iterable<Entry> {
    const bucket = this.#buckets.get(hashOf(key))
    if (bucket instanceof Set) return bucket
    return bucket ? [bucket] : []
  }

  get size(): number {
    return this.#buckets.size
  }
}

export class EndpointIndex implements KnownMachines {
  readonly #options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>
  readonly #registrations = new HashedEntries()
  readonly #listeners = new HashedEntries()
  /** The instances of `infra.machine`, by each address and by the first label of the hostname. */
  readonly #machines = new HashedEntries()

  constructor(options: Pick<PlaneOptions, 'aliases' | 'foreignIpOf'>) {
    this.#options = options
  }

  /** The number of keys. */
  get size(): number {
    return this.#registrations.size + this.#listeners.size + this.#machines.size
  }

  /** Adds an entry with its content. Adding it again has no effect. */
  add(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(entry.service, facts)
    for (const key of this.#keysOf(entry.service, facts)) entries.add(key, entry)
  }

  /** Removes an entry. `facts` is the content with which it was added. */
  delete(entry: Entry, facts: Facts): void {
    const entries = this.#partFor(entry.service, facts)
    for (const key of this.#keysOf(entry.service, facts)) entries.delete(key, entry)
  }

  registrationsOf(listener: Candidate): Entry[] {
    return this.#find(this.#registrations, listener, (found) => this.#isPair(found, listener))
  }

  listenersOf(registration: Candidate): Entry[] {
    return this.#find(this.#listeners, registration, (found) => this.#isPair(registration, found))
  }

  /** Returns the content of a machine whose agent is running. */
  machineNamed(hostname: string): Content | undefined {
    for (const machine of this.#liveMachines(firstLabelOf(hostname))) {
      if (isSameHostName(machine.hostname, hostname)) return machine
    }
    return undefined
  }

  addressesOf(hostname: string): readonly string[] {
    const machine = this.machineNamed(hostname)
    return machine ? addressesIn(machine) : []
  }

  isShared(ip: string): boolean {
    let first: string | undefined
    for (const machine of this.#liveMachines(ip)) {
      if (!addressesIn(machine).includes(ip)) continue
      first ??= machine.hostname
      if (machine.hostname !== first) return true
    }
    return false
  }

  *#liveMachines(key: string): Iterable<Content> {
    for (const entry of this.#machines.get(key)) if (entry.isShown()) yield entry.record.content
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
        machines: this,
        foreignIpOf: this.#options.foreignIpOf,
      })
    )
  }

  #partFor({ name }: ServiceName, facts: Facts): HashedEntries {
    if (name === MACHINE_SERVICE) return this.#machines
    return isDiscovered(facts) ? this.#listeners : this.#registrations
  }

  #keysOf(service: ServiceName, facts: Facts): string[] {
    if (service.name === MACHINE_SERVICE)
      return facts.tags.includes('agent')
        ? [firstLabelOf(facts.hostname), ...addressesIn(facts)]
        : []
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

function addressesIn({ metadata }: Facts): string[] {
  return metadata['addresses']?.split(',', LIMITS.addressesMax) ?? []
}

/** Returns a hash that is small enough for V8 to store it unboxed. */
function hashOf(key: string): number {
  return crc32(key) >>> 2
}
