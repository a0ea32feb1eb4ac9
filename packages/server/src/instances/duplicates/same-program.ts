/**
 * Decides whether a registration describes a listener that an agent has discovered, and derives the
 * keys under which the two find each other. Pure.
 *
 * @module
 */

import { PORTS_METADATA_KEY, statedMachine } from '@rollcall/protocol'
import { LOOPBACK_SOURCE } from '../machines/private-addresses.ts'
import type { Facts } from '../record/facts.ts'
import {
  mayFloat,
  meansMachine,
  runsBeside,
  sourceOf,
  type KnownMachines,
  type ReceivedFacts,
} from './address-evidence.ts'
import {
  boundHostsOf,
  endpointsOf,
  firstLabelOf,
  isSameHostName,
  isSameLocalHost,
  type Endpoint,
  type ForeignIpOf,
} from './endpoints.ts'

/** `floating`: only through an address that may move to another machine. */
export type Match = 'firm' | 'floating'

export interface ComparisonContext {
  readonly machines: KnownMachines
  readonly foreignIpOf: ForeignIpOf | undefined
}

/** Agents list at most this many ports. The limit bounds the keys of one instance. */
const PORTS_MAX = 16

/**
 * Returns how an address of `registration` leads to the process of `listener`; undefined if none
 * does. Ignores their services.
 */
export function matchOf(
  registration: ReceivedFacts,
  listener: ReceivedFacts,
  { machines, foreignIpOf }: ComparisonContext,
): Match | undefined {
  const comparison = { registration, listener, machines }
  const { hostname } = listener.facts
  const listening = endpointsOf(listener.facts, undefined)
  const bound = boundHostsOf(listener.facts)
  const matches = claimedEndpoints(registration.facts, foreignIpOf).filter(
    ({ kind, host, port }) => {
      const isOtherPort = port !== listening[0]?.port
      if (isOtherPort && !portsOfProcess(listener.facts).includes(port)) return false
      if (kind === 'name') return isSameHostName(host, hostname)
      // The listener does not say to which addresses the other ports of its process are bound.
      const accepts = isOtherPort || bound.some((one) => isSameLocalHost(one, host))
      if (kind === 'local') return accepts && runsBeside(comparison)
      const isBound =
        listening.some((one) => one.host === host) ||
        (isOtherPort && machines.addressesOf(hostname).includes(host)) ||
        (accepts && machines.bridgesOf(hostname).some(({ ip }) => ip === host))
      return isBound && meansMachine(host, comparison)
    },
  )
  if (matches.length === 0) return undefined
  const isFloating = matches.every(({ kind, host }) => kind === 'ip' && mayFloat(host, comparison))
  return isFloating ? 'floating' : 'firm'
}

function portsOfProcess({ metadata }: Facts): number[] {
  return metadata[PORTS_METADATA_KEY]?.split(',', PORTS_MAX).map(Number) ?? []
}

/** Whether a registration has the port of the listener itself, and not only another port of its process. */
export function hasPortOf(registration: Facts, listener: Facts): boolean {
  const [own] = endpointsOf(listener, undefined)
  return endpointsOf(registration, undefined).some(({ port }) => port === own?.port)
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
  const hosts = endpointsOf(facts, undefined).map(({ host }) => host)
  return keysAt(facts, [firstLabelOf(facts.hostname), sourceOf(facts), ...hosts])
}

/**
 * Returns further keys for a search. A listener omits the bridges of its machine, but a program may
 * register their addresses. The index does not store these keys, since bridges come and go.
 */
export function bridgeKeysOfListener(facts: Facts, machines: KnownMachines): string[] {
  return keysAt(
    facts,
    machines.bridgesOf(facts.hostname).map(({ ip }) => ip),
  )
}

/** The counterpart of `bridgeKeysOfListener`. */
export function bridgeKeysOfRegistration(
  facts: Facts,
  { machines, foreignIpOf }: ComparisonContext,
): string[] {
  // A container on the machine of the node has neither the name nor the source of the agent.
  const hints = [...machineHintsOf(facts), LOOPBACK_SOURCE]
  return endpointsOf(facts, foreignIpOf)
    .filter(({ kind, host }) => kind === 'ip' && machines.isShared(host))
    .flatMap(({ port }) => hints.map((hint) => `${hint} ${port}`))
}

function keysAt(listener: Facts, hosts: readonly string[]): string[] {
  const [own] = endpointsOf(listener, undefined)
  const ports = [...new Set([own?.port, ...portsOfProcess(listener)])]
  return [...new Set(hosts)].flatMap((host) => ports.map((port) => `${host} ${port}`))
}

/** Returns what `runsBeside` compares of a registration. */
function machineHintsOf(facts: Facts): string[] {
  const stated = statedMachine(facts)
  return stated === undefined
    ? [firstLabelOf(facts.hostname), sourceOf(facts)]
    : [firstLabelOf(stated)]
}
