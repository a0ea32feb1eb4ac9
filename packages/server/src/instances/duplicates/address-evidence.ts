/**
 * Decides whether a registration with an address of a machine means that machine. Containers on
 * different machines have equal addresses, and a floating address moves between machines. Pure.
 *
 * @module
 */

import { isLoopback, statedMachine } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import {
  isDefaultContainerIp,
  isPrivate,
  LOOPBACK_SOURCE,
  type AddressUse,
} from '../machines/private-addresses.ts'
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
  /** Whether the agent of a machine says that it is not in a container. */
  isOutsideContainer(hostname: string): boolean
  /** Whether several machines have this address, as with a container bridge. */
  isShared(ip: string): boolean
}

export interface Comparison {
  readonly registration: ReceivedFacts
  readonly listener: ReceivedFacts
  readonly machines: KnownMachines
}

/** Whether a registration at `ip`, which is an address of the listener's machine, means that machine. */
export function meansMachine(ip: string, comparison: Comparison): boolean {
  const { registration, machines } = comparison
  if (runsBeside(comparison)) return true
  if (machines.isShared(ip)) return false
  const name = machineNamedBy(registration.facts)
  const use = useOf(comparison)
  const hasSameSender = use.source === '' || use.source === use.agentSource
  if (isPrivate(ip, use)) return name === undefined && hasSameSender
  if (name === undefined || isSentFromMachine(comparison)) return true
  // A container with its own hostname may register its host, and a tool may register any machine.
  // So another name counts only if it is certain, or if the address may also be elsewhere.
  const isKnown = machines.addressesOf(name).length > 0
  if (isKnown && statedMachine(registration.facts) !== undefined) return false
  // Tools register persistent instances, with any hostname.
  const isOfPeer = isKnown || (!hasSameSender && registration.facts.persistence === null)
  return !(isOfPeer && mayFloat(ip, comparison))
}

/**
 * Whether an address may leave the machine while the listener stays. That is not expected of the
 * machine's first address, of the address from which its agent calls, of a bridge, or of
 * the address that a container gets by default.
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
  return !fixed.includes(ip) && !(isDefaultContainerIp(ip) && isPrivate(ip, useOf(comparison)))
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

function useOf(comparison: Comparison): AddressUse {
  const { registration, listener, machines } = comparison
  return {
    isOutsideContainer: machines.isOutsideContainer(listener.facts.hostname),
    addresses: addressesOfMachine(comparison),
    agentSource: sourceOf(listener.facts),
    source: sourceOf(registration.facts),
  }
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
