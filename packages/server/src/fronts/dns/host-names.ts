/**
 * Adds addresses to the answers for instances that have a host name instead of an IP address.
 *
 * The addresses are returned under the service's name, without a CNAME. A CNAME applies to all
 * record types of its name, so a resolver that has seen the CNAME would look for the SRV records at
 * the host name.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import type { Operations } from '../../operations/index.ts'
import {
  hostRecord,
  parseHost,
  subsetOf,
  tiersOf,
  type EncodedRecord,
  type RecordSet,
  type Tiers,
} from './records.ts'

/** The most host names that are picked from a service for one answer. */
const DRAWN_MAX = 8
/** Limits a chain of names within the node's own domains, and so ends a loop. */
const FOLLOWED_MAX = 16
/** The most SRV targets that get a glue address in one response. More addresses rarely fit. */
const GLUE_MAX = 256
const FAMILIES = { a: 4, aaaa: 6 } as const

export type AddressType = keyof typeof FAMILIES

export interface HostNamesOptions {
  readonly ttl: number
  readonly answersMax: number
  readonly random: Random
  readonly isOwn: (name: string) => boolean
  /**
   * Returns the records of a name in one of the node's domains, if the name exists for the caller.
   */
  readonly findOwn: (name: string, operations: Operations) => RecordSet | undefined
}

export interface FollowedHosts {
  /**
   * Returns the addresses: undefined if no host name is known to exist, and an empty list if no
   * host name has an address of the requested type.
   */
  readonly read: () => Tiers | undefined
  /** The pending lookups. Once they have resolved, `read` includes their results. */
  readonly updates: readonly Promise<void>[]
}

export class HostNames {
  readonly #options: HostNamesOptions

  constructor(options: HostNamesOptions) {
    this.#options = options
  }

  /** Finds the addresses of some of the nearest host names. */
  follow(cname: Tiers, type: AddressType, operations: Operations): FollowedHosts {
    const { isOwn, findOwn, answersMax, random } = this.#options
    const names = new Set(this.#drawn(cname))
    const own: Tiers[] = []
    const outside: string[] = []
    for (const name of names) {
      if (!isOwn(name)) outside.push(name)
      const found = findOwn(name, operations)
      if (found && !found.cname) own.push(subsetOf(found[type] ?? [], answersMax, random))
      for (const next of this.#drawn(found?.cname ?? [])) {
        if (names.size < FOLLOWED_MAX) names.add(next)
      }
    }
    const { hostAddresses } = operations.locations
    const read = (): Tiers | undefined => {
      const resolved = outside.map((name) => this.#resolved(name, type, operations))
      const sources = [...own, ...resolved.flatMap((records) => (records ? [[records]] : []))]
      return sources.length > 0 ? merged(sources) : undefined
    }
    const updates = outside.flatMap((name) => hostAddresses.of(name, FAMILIES[type]).updated ?? [])
    return { read, updates }
  }

  /**
   * Adds an already known address of each SRV target as glue, without waiting for any lookup.
   * HAProxy would otherwise ask this node to resolve the host name, which the node refuses.
   */
  withGlue(srv: Tiers, operations: Operations): Tiers {
    const glue = new Map<string, Buffer | undefined>()
    const completed = (record: EncodedRecord): EncodedRecord => {
      const { bytes, hostName: name } = record
      if (name === undefined || this.#options.isOwn(name)) return record
      if (!glue.has(name) && glue.size < GLUE_MAX) {
        const a = this.#resolved(name, 'a', operations)
        const records = a?.length === 0 ? this.#resolved(name, 'aaaa', operations) : a
        glue.set(name, records?.[0]?.bytes)
      }
      return { bytes, glue: glue.get(name) }
    }
    return srv.map((tier) => tier.map(completed))
  }

  #drawn(cname: Tiers): string[] {
    const [records = []] = subsetOf(cname.slice(0, 1), DRAWN_MAX, this.#options.random)
    return records.flatMap(({ hostName }) => hostName ?? [])
  }

  #resolved(name: string, type: AddressType, operations: Operations): EncodedRecord[] | undefined {
    const { locations, caller } = operations
    return locations.hostAddresses
      .of(name, FAMILIES[type])
      .addresses?.flatMap((address) => parseHost(address) ?? [])
      .filter((host) => host.type === type)
      .filter(({ text }) => !isLoopback(text) || isLoopback(caller.address ?? ''))
      .map((host) => hostRecord(host, this.#options.ttl))
  }
}

/** Merges the tiers of equal rank, and removes duplicate addresses. */
function merged(sources: readonly Tiers[]): Tiers {
  const seen = new Set<string>()
  const isNew = ({ bytes }: EncodedRecord): boolean =>
    seen.size < seen.add(bytes.toString('latin1')).size
  const length = Math.max(...sources.map((tiers) => tiers.length))
  const ofRank = (rank: number): EncodedRecord[] => sources.flatMap((tiers) => tiers[rank] ?? [])
  return tiersOf(Array.from({ length }, (_, rank) => ofRank(rank).filter(isNew))) ?? []
}
