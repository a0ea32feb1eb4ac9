/**
 * Reads the addresses that an agent reports for its machine. Pure.
 *
 * @module
 */

import { BlockList, isIPv4 } from 'node:net'
import { BRIDGES_METADATA_KEY, foldName, LIMITS, UNOFFERED_METADATA_KEY } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { normalIp, withoutPrefixLength } from '@rollcall/runtime/normal-ip'

/** A host-only network of a machine, such as that of its containers. */
export interface Bridge {
  /** The machine's own address in that network. */
  readonly ip: string
  readonly prefixLength: number
}

/** IP addresses in their normal form, and in the agent's order. */
export interface ReportedAddresses {
  /** All addresses, including those of the bridges. */
  readonly all: readonly string[]
  readonly bridges: readonly Bridge[]
}

type Metadata = Readonly<Record<string, string>>

/** Bounds the work and the index keys for one machine. */
const ADDRESSES_MAX = 256

/** A survey compares all instances with the same bridges. */
const NETWORKS = new WeakMap<Bridge, BlockList>()

/** Returns a text that is equal for all spellings of a host name, or of an IP address. */
export function hostKey(host: string): string {
  return normalIp(host) ?? foldName(host.endsWith('.') ? host.slice(0, -1) : host)
}

/** Rollcall's agent reports `addresses`. lodastack's agent reports `ip`, as the inventory has it. */
export function reportedAddresses(metadata: Metadata): ReportedAddresses {
  const listed = itemsOf(`${metadata['addresses'] ?? ''},${metadata['ip'] ?? ''}`)
  return {
    all: [...new Set(listed.flatMap((text) => normalIp(withoutPrefixLength(text)) ?? []))],
    bridges: itemsOf(metadata[BRIDGES_METADATA_KEY] ?? '').flatMap((text) => bridgeOf(text) ?? []),
  }
}

/** Omits the addresses of the machine's bridges, since other machines have them too. */
export function withoutBridges({ all, bridges }: ReportedAddresses): string[] {
  return all.filter((ip) => !bridges.some((bridge) => bridge.ip === ip))
}

/** Returns the addresses of a machine or a listener that its agent does not offer to callers. */
export function unofferedAddresses(metadata: Metadata): string[] {
  const list = metadata[UNOFFERED_METADATA_KEY]
  if (list === undefined) return []
  return list.split(',', LIMITS.addressesMax).flatMap((text) => normalIp(text) ?? [])
}

/** Whether an IP address in its normal form belongs to the network of a bridge. */
export function isOnBridge(ip: string, bridge: Bridge): boolean {
  const family = isIPv4(bridge.ip) ? 'ipv4' : 'ipv6'
  const network = getOrAdd(NETWORKS, bridge, () => {
    const created = new BlockList()
    created.addSubnet(bridge.ip, bridge.prefixLength, family)
    return created
  })
  return network.check(ip, family)
}

function itemsOf(list: string): string[] {
  return list.split(/[\s,]+/, ADDRESSES_MAX)
}

/** Parses a text such as `172.17.0.1/16`. */
function bridgeOf(text: string): Bridge | undefined {
  const [, address = '', length] = /^(.+)\/(\d{1,3})$/.exec(text) ?? []
  const ip = normalIp(address)
  const prefixLength = Number(length)
  if (ip === undefined || prefixLength > (isIPv4(ip) ? 32 : 128)) return undefined
  return { ip, prefixLength }
}
