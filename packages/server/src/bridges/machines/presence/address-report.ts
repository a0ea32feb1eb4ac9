/**
 * Converts the instance of Rollcall's agent to the `ip` of its machine. Pure.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { normalIp } from '@rollcall/runtime/normal-ip'
import type { AddressReport } from '../../../catalog/index.ts'
import {
  reportedAddresses,
  sourceOf,
  wallMsOf,
  withoutBridges,
  type ShownInstance,
} from '../../../instances/index.ts'

type Metadata = Readonly<Record<string, string>>
type Addresses = Omit<AddressReport, 'hostname' | 'id' | 'atMs' | 'source'>

/** Every review reads all agents, and their metadata rarely changes. */
const PARSED = new WeakMap<Metadata, Addresses>()

/**
 * Returns undefined if the agent reports no address, or if lodastack's agent reports for the
 * machine, because its reports say themselves when `ip` changes.
 */
export function addressReportOf(
  hostname: string,
  { id, record }: ShownInstance,
): AddressReport | undefined {
  const { metadata, contentVersion } = record.content
  if (metadata['ip'] !== undefined) return undefined
  const addresses = getOrAdd(PARSED, metadata, () => addressesOf(metadata))
  if (addresses.ip === '') return undefined
  return {
    ...addresses,
    hostname,
    id,
    atMs: wallMsOf(contentVersion),
    source: sourceOf(record.content),
  }
}

function addressesOf(metadata: Metadata): Addresses {
  const { all, bridges } = reportedAddresses(metadata)
  const own = withoutBridges({ all, bridges })
  // A machine whose network is down has only its bridges. The agent reports 127.0.0.1 without them.
  const ip = own.length === 0 && all.length > 0 ? '127.0.0.1' : own.join()
  const listOf = (stored: string): string[] => stored.split(',').map((one) => normalIp(one) ?? one)
  return {
    ip,
    isReachable: own.some((one) => !isLoopback(one)),
    isListedIn: (stored) =>
      withoutBridges({ all: listOf(stored), bridges }).join() === own.join() && stored !== '',
  }
}
