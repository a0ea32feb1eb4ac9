/**
 * Decides whether a registration with an address of a machine means that machine. Containers on
 * different machines have equal addresses, and a floating address moves between machines. Pure.
 *
 * @module
 */

import { isLoopback, statedMachine } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import { isOnBridge, type Bridge } from '../machines/reported-addresses.ts'
import type { Facts } from '../record/facts.ts'
import { registrantOf } from '../record/registrant.ts'
import { boundHostsOf, endpointsOf, isSameHostName } from './endpoints.ts'

/** The facts of an instance, and the node that received them from its client. */
export interface ReceivedFacts {
  readonly facts: Facts
  readonly node: string
}

/** What the agents have reported about their machines. */
export interface KnownMachines {
  addressesOf(hostname: string): readonly string[]
  bridgesOf(hostname: string): readonly Bridge[]
  /** Whether several machines have this address, as with a container bridge. */
  isShared(ip: string): boolean
}

export interface Comparison {
  readonly registration: ReceivedFacts
  readonly listener: ReceivedFacts
  readonly machines: KnownMachines
}

/** Stands for the source of all requests from the machine of a node. */
export const LOOPBACK_SOURCE = 'localhost'
/** Docker takes further networks from 172.16.0.0/12, but so do many data centres. */
const CONTAINER_POOL = /^172\.(?:1[6-9]|2\d|3[01])\.(?=0\.)/

/** Whether Docker or Podman assigns an address first, on every machine. */
export function isDefaultContainerIp(ip: string): boolean {
  return /^(?:172\.17|10\.88)\.0\.\d+$/.test(ip)
}

/** Whether an address is in a network that Docker or Podman creates, also for a Compose project. */
export function isUsualContainerIp(ip: string): boolean {
  return isDefaultContainerIp(ip) || CONTAINER_POOL.test(ip)
}

/** Whether a registration at `ip`, which is an address of the listener's machine, means that machine. */
export function meansMachine(ip: string, comparison: Comparison): boolean {
  const { registration, listener, machines } = comparison
  if (machines.isShared(ip)) return runsBeside(comparison)
  const name = machineNamedBy(registration.facts)
  if (isSameHostName(name ?? '', listener.facts.hostname) || isSentFromMachine(comparison))
    return true
  // A container with its own hostname may register its host, and a tool may register any machine.
  // So another name counts only if it is certain, or if the address may also be elsewhere.
  if (name !== undefined) {
    if (isDefaultContainerIp(ip)) return false
    const isCertain = statedMachine(registration.facts) !== undefined || mayFloat(ip, comparison)
    if (isCertain && machines.addressesOf(name).length > 0) return false
  }
  const source = sourceOf(registration.facts)
  if (source === '' || source === sourceOf(listener.facts)) return true
  if (isDefaultContainerIp(ip)) return false
  if (isInPooledContainer(ip, comparison)) return false
  // Tools register persistent instances, with any hostname.
  return name === undefined || registration.facts.persistence !== null || !mayFloat(ip, comparison)
}

/**
 * Whether an address may leave the machine while the listener stays. That is not expected of the
 * machine's first address, of the address from which its agent calls, or of a bridge.
 */
export function mayFloat(ip: string, comparison: Comparison): boolean {
  const { facts } = comparison.listener
  const isIpv6 = ip.includes(':')
  const fixed = [
    addressesOfMachine(comparison).find((one) => one.includes(':') === isIpv6),
    sourceOf(facts),
    ...boundHostsOf(facts),
    ...comparison.machines.bridgesOf(facts.hostname).map((bridge) => bridge.ip),
  ]
  return !fixed.includes(ip) && !isDefaultContainerIp(ip)
}

/** Whether a registration comes from the listener's machine. Used where its address does not tell. */
export function runsBeside(comparison: Comparison): boolean {
  const { facts } = comparison.registration
  const { hostname } = comparison.listener.facts
  const stated = statedMachine(facts)
  if (stated !== undefined) return isSameHostName(stated, hostname)
  return isSameHostName(facts.hostname, hostname) || isSentFromMachine(comparison)
}

/** Returns the address from which an instance was registered; empty if it is unknown. */
export function sourceOf(facts: Facts): string {
  const { address = '' } = registrantOf(facts)
  return isLoopback(address) ? LOOPBACK_SOURCE : (normalIp(address) ?? '')
}

function isSentFromMachine({ registration, listener, machines }: Comparison): boolean {
  const { hostname } = listener.facts
  const source = sourceOf(registration.facts)
  // Behind a proxy or a NAT, all machines have the same source, which is none of their addresses.
  if (sourceOf(listener.facts) !== LOOPBACK_SOURCE)
    return source === sourceOf(listener.facts) && machines.addressesOf(hostname).includes(source)
  // The node runs on the machine, so it sees the addresses of the machine's containers.
  const isLocal =
    source === LOOPBACK_SOURCE ||
    machines.bridgesOf(hostname).some((one) => isOnBridge(source, one))
  return isLocal && registration.node === listener.node
}

/**
 * Whether the agent's requests arrive from another network than that of `ip`, as they do through
 * the host of a container. A proxy in a data centre with such addresses is in the same network.
 */
function isInPooledContainer(ip: string, comparison: Comparison): boolean {
  const [network] = CONTAINER_POOL.exec(ip) ?? []
  const source = sourceOf(comparison.listener.facts)
  if (network === undefined || source === LOOPBACK_SOURCE) return false
  const sources = [source, sourceOf(comparison.registration.facts)]
  if (sources.some((one) => one !== ip && one.startsWith(network))) return false
  return !addressesOfMachine(comparison).includes(source)
}

/** The listener's own addresses stand in until its machine is registered. */
function addressesOfMachine({ listener: { facts }, machines }: Comparison): readonly string[] {
  const reported = machines.addressesOf(facts.hostname)
  return reported.length > 0 ? reported : endpointsOf(facts, undefined).map(({ host }) => host)
}

/** Many clients send no hostname, or an address in its place. */
function machineNamedBy(facts: Facts): string | undefined {
  const name = statedMachine(facts) ?? facts.hostname
  return name === '' || isLoopback(name) || normalIp(name) !== undefined ? undefined : name
}
