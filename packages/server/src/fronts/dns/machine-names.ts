/**
 * DNS names of machines, of the namespaces that contain them, and of Consul nodes that are not
 * machines.
 *
 * @module
 */

import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { domainToUnicode } from 'node:url'
import { isLoopback } from '@rollcall/protocol'
import { withoutPrefixLength } from '@rollcall/runtime/normal-ip'
import { HOSTNAME, MACHINE, type Operations, type Resource } from '../../operations/index.ts'
import type { ConsulCalls } from '../../consul/index.ts'
import { serverNamed } from '../shared/servers.ts'
import { joinLabels } from './names.ts'
import {
  addressRecords,
  createRecordCache,
  hostRecord,
  NO_RECORDS,
  parseHost,
  type CacheMemory,
  type RecordCache,
  type DnsHost,
  type RecordSet,
} from './records.ts'
import { unlessRefused } from '../../security/index.ts'

/** The most machines in one namespace's records. More addresses would not fit into any message. */
const MACHINES_MAX = 4_096
const ABSENT: ReadonlySet<string | undefined> = new Set(['dead', 'offline'])

export interface NodeNameOptions {
  readonly consul: ConsulCalls
  /** The ttl of records, in seconds. */
  readonly ttl: number
  /** The address of this node, to which `ns.DOMAIN` resolves. */
  readonly ownHost: string
}

/**
 * Matches the last octets of an IPv4 address. A resolver may ask for those before it asks for the
 * whole name.
 */
const END_OF_ADDRESS = /^\d{1,3}(?:\.\d{1,3}){0,2}$/

export class MachineNames {
  readonly #ttl: number
  readonly #cache: RecordCache

  constructor(ttl: number, memory?: CacheMemory) {
    this.#cache = createRecordCache(memory)
    this.#ttl = ttl
  }

  /** Returns the records of a machine; undefined if the machine does not exist for the caller. */
  machine(head: readonly string[], operations: Operations): RecordSet | undefined {
    if (head.length === 0) return NO_RECORDS
    const { machines } = operations.catalog
    const asked = joinLabels(head)
    const rows = machines.lookUp(asked)
    if (rows.length > 0) return this.#recordsOf(rows, operations)
    return machines.hasBelow(asked) ? NO_RECORDS : undefined
  }

  /**
   * Returns the records of a namespace's machines. `head` has the names from the leaf upwards,
   * without the root.
   */
  namespace(head: readonly string[], operations: Operations): RecordSet | undefined {
    const found = this.#namespace(head, operations)
    // A namespace's name may itself begin with the Punycode prefix, so decoding is tried only
    // second.
    if (found || !head.some(isPunycode)) return found
    const names = head.map((label) => (isPunycode(label) && domainToUnicode(label)) || label)
    return this.#namespace(names, operations)
  }

  #namespace(head: readonly string[], operations: Operations): RecordSet | undefined {
    if (head.some((label) => label.includes('/'))) return undefined
    const ns = head.toReversed().join('/')
    const { catalog, caller, locations } = operations
    const id = `${caller.rights.digest} ${isLoopback(caller.address ?? '')} ${ns}`
    const missing = ns === '' ? NO_RECORDS : undefined
    const version = unlessRefused(catalog.namespaces.version)
    if (version === undefined) return missing
    // Both numbers only grow, so their sum changes with each of them.
    const revision = version + locations.offersVersion()
    const cached = this.#cache.get(id)
    if (cached?.revision === revision) return cached.records
    const list = (): readonly Resource[] | undefined =>
      catalog.namespaces.find(ns) &&
      catalog.resources.list({ type: MACHINE, ns, limit: MACHINES_MAX }).resources
    const rows = unlessRefused(list)
    if (!rows) return missing
    const present = rows.filter(({ properties }) => !ABSENT.has(properties['status']))
    const records = this.#recordsOf(present.length > 0 ? present : rows, operations)
    this.#cache.set(id, { revision, records })
    return records
  }

  #recordsOf(rows: readonly Resource[], { caller, locations }: Operations): RecordSet {
    const isOffered = ({ text }: DnsHost): boolean =>
      !isLoopback(text) || isLoopback(caller.address ?? '')
    const offeredHosts = (row: Resource): DnsHost[] => {
      const hosts = hostsOf(row).filter(isOffered)
      const unoffered = locations.unofferedOn(row.properties[HOSTNAME] ?? '')
      const kept = hosts.filter(({ text }) => !unoffered.includes(text))
      return kept.length > 0 ? kept : hosts
    }
    return addressRecords(
      rows.flatMap((row) => mainHosts(offeredHosts(row))),
      this.#ttl,
    )
  }
}

function isPunycode(label: string): boolean {
  return /^xn--[a-z0-9-]+$/.test(label)
}

function hostsOf({ properties }: Resource): DnsHost[] {
  return (properties['ip'] ?? '')
    .split(',')
    .flatMap((text) => parseHost(withoutPrefixLength(text.trim())) ?? [])
}

/**
 * Selects a machine's main addresses: the first of each family, and all in 10.0.0.0/8, which
 * lodastack returns. The others often belong to container bridges.
 */
function mainHosts(hosts: readonly DnsHost[]): DnsHost[] {
  return hosts.filter(
    (host) => host.text.startsWith('10.') || host === hosts.find(({ type }) => type === host.type),
  )
}

/** Returns the records of a Consul node; undefined if the node does not exist for the caller. */
export function consulNode(
  name: string,
  operations: Operations,
  { consul, ttl, ownHost }: NodeNameOptions,
): RecordSet | undefined {
  if (name === '') return NO_RECORDS
  const isLocal = isLoopback(operations.caller.address ?? '')
  const known = addressOf(name, operations, consul)
  // For clients on loopback, the Consul node is named after this machine.
  const isHere = name === hostname().toLowerCase() && (known === undefined || isLoopback(known))
  const address = isHere ? (isLocal ? '127.0.0.1' : ownHost) : known
  if (address === undefined) return END_OF_ADDRESS.test(name) ? NO_RECORDS : undefined
  const host = parseHost(address)
  if (!host || (isLoopback(host.text) && !isLocal)) return NO_RECORDS
  return host.type === 'cname' ? { cname: [[hostRecord(host, ttl)]] } : addressRecords([host], ttl)
}

/**
 * Returns the address of a Consul node. An agent's node is named after its address, and exists even
 * without a registration.
 */
function addressOf(name: string, operations: Operations, consul: ConsulCalls): string | undefined {
  const found = consul.resolver(operations).describing(name)?.registration
  if (found) return found.nodeAddress ?? found.node
  return isIP(name) === 0 ? unlessRefused(() => serverNamed(operations, name))?.host : name
}
