/**
 * Finds the host-only bridges of a machine, such as `docker0`. Their addresses do not lead to the
 * machine from other machines. A bridge counts as a real network unless the evidence says otherwise.
 *
 * @module
 */

import type { NetworkInterfaceInfo } from 'node:os'
import { isContainerBridgeName } from '@rollcall/protocol'
import type { ProcReader } from './proc-reader.ts'

export type InterfaceAddress = Pick<
  NetworkInterfaceInfo,
  'address' | 'family' | 'internal' | 'mac' | 'cidr'
>

/** The addresses of each network interface, by its name. */
export type Interfaces = Readonly<Record<string, readonly InterfaceAddress[] | undefined>>

export interface NetworkFiles {
  readonly proc: Pick<ProcReader, 'text'>
  /** Reads below `/sys/class/net`. */
  readonly devices: Pick<ProcReader, 'names' | 'text'>
}

/** `outer` is a network card, a bond, a VLAN or a tunnel. */
type PortKind = 'veth' | 'tap' | 'outer'

const RTF_GATEWAY = 0x2
const RTF_REJECT = 0x200

/** Half a minute, with a survey every two seconds. */
const REMEMBERED_CALLS = 15

/**
 * Returns `hostOnlyBridges` with a memory, since a machine may have thousands of routes and ports.
 * It reads the files again when an address changes, and otherwise only at every 15th call.
 */
export function rememberedBridges(files: NetworkFiles): (interfaces: Interfaces) => string[] {
  let last = { text: '', calls: 0, bridges: [] as string[] }
  return (interfaces) => {
    const text = JSON.stringify(interfaces)
    if (text !== last.text || last.calls === REMEMBERED_CALLS)
      last = { text, calls: 0, bridges: hostOnlyBridges(interfaces, files) }
    last.calls += 1
    return last.bridges
  }
}

/** Returns the names of the host-only bridges. */
export function hostOnlyBridges(interfaces: Interfaces, files: NetworkFiles): string[] {
  const candidates = Object.entries(interfaces).flatMap(([name, addresses = []]) => {
    const ports = portsOf(name, addresses, files)
    const isKnown = isContainerBridgeName(name) && ports?.includes('outer') !== true
    // A veth may also be the uplink. The owner of a private network takes its first address.
    const isLikely = ports?.every((kind) => kind === 'veth') === true && addresses.some(isFirstHost)
    return isKnown || isLikely ? [{ name, isKnown }] : []
  })
  if (candidates.length === 0) return []
  const uplinks = uplinksOf(files.proc)
  return candidates
    .filter(({ name, isKnown }) => !uplinks.has(name) && (isKnown || uplinks.size > 0))
    .map(({ name }) => name)
}

/**
 * Returns undefined if the interface is no bridge, or if `/sys` does not describe it. `/sys` shows
 * the network namespace in which it was mounted, which may have another interface of this name.
 */
function portsOf(
  name: string,
  addresses: readonly InterfaceAddress[],
  { devices }: NetworkFiles,
): PortKind[] | undefined {
  const ports = devices.names(`${name}/brif`)
  if (!ports || devices.text(`${name}/address`)?.trim() !== addresses[0]?.mac) return undefined
  return ports.map((port) => kindOf(port, devices))
}

function kindOf(port: string, devices: NetworkFiles['devices']): PortKind {
  const files = devices.names(port) ?? []
  if (files.includes('tun_flags')) return 'tap'
  const isOnDevice = files.some((file) => file === 'device' || file.startsWith('lower_'))
  const hasType = devices.text(`${port}/uevent`)?.includes('DEVTYPE=') === true
  return isOnDevice || hasType ? 'outer' : 'veth'
}

function isFirstHost({ family, address }: InterfaceAddress): boolean {
  return family === 'IPv4' && address.endsWith('.1')
}

/** Returns the interfaces that have a default route, or any route through a gateway. */
function uplinksOf(proc: NetworkFiles['proc']): Set<string> {
  const routes = [
    ...rowsOf(proc.text('net/route')).map((row) => ({
      name: row[0],
      flags: row[3],
      isDefault: row[7] === '00000000',
    })),
    ...rowsOf(proc.text('net/ipv6_route')).map((row) => ({
      name: row[9],
      flags: row[8],
      isDefault: row[1] === '00',
    })),
  ]
  const uplinks = new Set<string>()
  for (const { name, flags = '', isDefault } of routes) {
    const bits = Number(`0x${flags}`)
    const leadsOut = isDefault || (bits & RTF_GATEWAY) !== 0
    if (name !== undefined && leadsOut && (bits & RTF_REJECT) === 0) uplinks.add(name)
  }
  return uplinks
}

function rowsOf(table = ''): string[][] {
  return table.split('\n').map((line) => line.trim().split(/\s+/))
}
