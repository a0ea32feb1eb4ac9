/**
 * The names of the nodes that Consul's clients see, where no machine has that name.
 *
 * @module
 */

import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { isLoopback } from '@rollcall/protocol'
import type { ConsulCalls } from '../../bridges/consul/index.ts'
import type { Operations } from '../../operations/index.ts'
import { unlessRefused } from '../../security/index.ts'
import { serverNamed } from '../shared/servers.ts'
import { addressRecords, hostRecord, NO_RECORDS, parseHost, type RecordSet } from './records.ts'

export interface NodeNameOptions {
  readonly consul: ConsulCalls
  /** In seconds. */
  readonly ttl: number
  /** The address of this node, which `ns.DOMAIN` has. */
  readonly ownHost: string
}

/** The end of an IPv4 address, for which a resolver may ask before the whole name. */
const END_OF_ADDRESS = /^\d{1,3}(?:\.\d{1,3}){0,2}$/

/** Returns undefined if the node does not exist for the caller. */
export function consulNode(
  name: string,
  operations: Operations,
  { consul, ttl, ownHost }: NodeNameOptions,
): RecordSet | undefined {
  if (name === '') return NO_RECORDS
  const isLocal = isLoopback(operations.caller.address ?? '')
  const known = addressOf(name, operations, consul)
  // Clients on loopback have the name of this machine as their node.
  const isHere = name === hostname().toLowerCase() && (known === undefined || isLoopback(known))
  const address = isHere ? (isLocal ? '127.0.0.1' : ownHost) : known
  if (address === undefined) return END_OF_ADDRESS.test(name) ? NO_RECORDS : undefined
  const host = parseHost(address)
  if (!host || (isLoopback(host.text) && !isLocal)) return NO_RECORDS
  return host.type === 'cname' ? { cname: [[hostRecord(host, ttl)]] } : addressRecords([host], ttl)
}

/** The node of an agent is named by its address, and exists without a registration. */
function addressOf(name: string, operations: Operations, consul: ConsulCalls): string | undefined {
  const found = consul.resolver(operations).describing(name)?.registration
  if (found) return found.nodeAddress ?? found.node
  return isIP(name) === 0 ? unlessRefused(() => serverNamed(operations, name))?.host : name
}
