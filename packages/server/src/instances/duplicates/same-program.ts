/**
 * Decides whether a registration describes a listener that an agent has discovered, and derives the
 * keys under which the two find each other. Pure.
 *
 * @module
 */

import { isLoopback, PORTS_METADATA_KEY, statedMachine } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import type { Facts } from '../record/facts.ts'
import { registrantOf } from '../record/registrant.ts'
import {
  endpointsOf,
  firstLabelOf,
  isSameHostName,
  isSameLocalHost,
  type Endpoint,
  type ForeignIpOf,
} from './endpoints.ts'

/** The facts of an instance, and the node that received them from its client. */
export interface ReceivedFacts {
  readonly facts: Facts
  readonly node: string
}

/** What the agents have reported about their machines. */
interface KnownMachines {
  addressesOf(hostname: string): readonly string[]
  /** Whether several machines have this address, as with a container bridge. */
  isShared(ip: string): boolean
}

export interface ComparisonContext {
  readonly machines: KnownMachines
  readonly foreignIpOf: ForeignIpOf | undefined
}

/** Stands for the source of all requests from the machine of a node. */
const LOOPBACK_SOURCE = 'localhost'
/** Agents list at most this many ports. The limit bounds the keys of one instance. */
const PORTS_MAX = 16

/** Whether an address of `registration` leads to the process of `listener`. Ignores their services. */
export function isRegistrationOf(
  registration: ReceivedFacts,
  listener: ReceivedFacts,
  { machines, foreignIpOf }: ComparisonContext,
): boolean {
  const { hostname, metadata } = listener.facts
  const listening = endpointsOf(listener.facts, undefined)
  const bound = metadata['bind']?.split(',') ?? []
  const isOnMachine = (): boolean => runsBeside(registration, listener, machines)
  return claimedEndpoints(registration.facts, foreignIpOf).some(({ kind, host, port }) => {
    const isOtherPort = port !== listening[0]?.port
    if (isOtherPort && !portsOfProcess(listener.facts).includes(port)) return false
    if (kind === 'name') return isSameHostName(host, hostname)
    // The listener does not say to which addresses the other ports of its process are bound.
    if (kind === 'local')
      return (
        (isOtherPort || bound.some((one) => isSameLocalHost(normalIp(one) ?? one, host))) &&
        isOnMachine()
      )
    const isBound =
      listening.some((one) => one.host === host) ||
      (isOtherPort && machines.addressesOf(hostname).includes(host))
    return isBound && (!machines.isShared(host) || isOnMachine())
  })
}

function portsOfProcess({ metadata }: Facts): number[] {
  return metadata[PORTS_METADATA_KEY]?.split(',', PORTS_MAX).map(Number) ?? []
}

/** Whether a registration has the port of the listener itself, and not only another port of its process. */
export function hasPortOf(registration: Facts, listener: Facts): boolean {
  const [own] = endpointsOf(listener, undefined)
  return endpointsOf(registration, undefined).some(({ port }) => port === own?.port)
}

/** Whether a registration comes from the listener's machine. Used where its address does not tell. */
function runsBeside(
  registration: ReceivedFacts,
  listener: ReceivedFacts,
  machines: KnownMachines,
): boolean {
  const { hostname } = listener.facts
  const stated = statedMachine(registration.facts)
  if (stated !== undefined) return isSameHostName(stated, hostname)
  if (isSameHostName(registration.facts.hostname, hostname)) return true
  const source = sourceOf(registration.facts)
  if (source !== sourceOf(listener.facts)) return false
  if (source === LOOPBACK_SOURCE) return registration.node === listener.node
  // Behind a proxy or a NAT, all machines have the same source, which is none of their addresses.
  return machines.addressesOf(hostname).includes(source)
}

/**
 * Returns the endpoints of a registration. A program that is starting may not listen yet, so its
 * registered address is a guess, and it claims the port on its whole machine.
 */
function claimedEndpoints(facts: Facts, foreignIpOf: ForeignIpOf | undefined): Endpoint[] {
  const endpoints = endpointsOf(facts, foreignIpOf)
  if (facts.status !== 'starting') return endpoints
  return endpoints.flatMap((one) => [one, { kind: 'name', host: facts.hostname, port: one.port }])
}

/** Returns the address from which an instance was registered; empty if it is unknown. */
export function sourceOf(facts: Facts): string {
  const { address = '' } = registrantOf(facts)
  return isLoopback(address) ? LOOPBACK_SOURCE : (normalIp(address) ?? '')
}

/** Returns index keys. A registration is compared with the listeners that share one of them. */
export function keysOfRegistration(facts: Facts, foreignIpOf: ForeignIpOf | undefined): string[] {
  const keys: string[] = []
  for (const { kind, host, port } of claimedEndpoints(facts, foreignIpOf)) {
    if (kind === 'local') keys.push(...machineHintsOf(facts).map((hint) => `${hint} ${port}`))
    else keys.push(`${kind === 'ip' ? host : firstLabelOf(host)} ${port}`)
  }
  return keys
}

export function keysOfListener(facts: Facts): string[] {
  const endpoints = endpointsOf(facts, undefined)
  const hosts = [
    firstLabelOf(facts.hostname),
    sourceOf(facts),
    ...endpoints.map(({ host }) => host),
  ]
  const ports = [...new Set([endpoints[0]?.port, ...portsOfProcess(facts)])]
  return [...new Set(hosts)].flatMap((host) => ports.map((port) => `${host} ${port}`))
}

/** Returns what `runsBeside` compares of a registration. */
function machineHintsOf(facts: Facts): string[] {
  const stated = statedMachine(facts)
  return stated === undefined
    ? [firstLabelOf(facts.hostname), sourceOf(facts)]
    : [firstLabelOf(stated)]
}
