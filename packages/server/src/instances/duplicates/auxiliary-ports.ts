/**
 * Recognizes the listeners that are not meant for the callers of their service, such as a management
 * port. The node keeps a record of each in `infra.port`, so that Prometheus still finds it. Pure.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { foldName, PORT_ROLE_METADATA_KEY, PORTS_METADATA_KEY } from '@rollcall/protocol'
import type { Facts } from '../record/facts.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { protocolOf } from '../record/registrant.ts'
import { endpointsOf } from './endpoints.ts'
import { hasPortOf } from './same-program.ts'

/** The reserved service with the records of auxiliary ports. */
export const PORT_SERVICE = 'infra.port'

const SERVICE_KEY = 'rollcall.service'
const ID_KEY = 'rollcall.id'

/**
 * Sentinel takes the first free port from 8719 on. A heartbeat with another port proves nothing,
 * since the transport `spring-mvc` reports the port of the application itself.
 */
const COMMAND_PORT = { first: 8719, last: 8749 } as const

/** The facts of an instance, and the name of its service. */
export interface NamedFacts {
  readonly service: string
  readonly facts: Facts
}

/** An agent's instance, before it became a record of `PORT_SERVICE`. */
export interface OriginalListener extends NamedFacts {
  readonly id: string
}

/**
 * Whether a listener is an auxiliary port. `registrations` are the visible registrations of its
 * process in its service, and `heartbeats` the Sentinel machines at its address and port.
 */
export function isAuxiliary(
  { service, facts }: NamedFacts,
  registrations: readonly Facts[],
  heartbeats: readonly NamedFacts[],
): boolean {
  const { [PORT_ROLE_METADATA_KEY]: role, [PORTS_METADATA_KEY]: ports, command } = facts.metadata
  if (role === 'named' || registrations.some((one) => hasPortOf(one, facts))) return false
  // An agent that sends no role may have a rule that names this port.
  if (role === 'auxiliary' || (role === 'unnamed' && registrations.length > 0)) return true
  // A rule may have given the command port a service of its own.
  if (ports === undefined)
    return heartbeats.some((one) => foldName(one.service) === foldName(service))
  // Sentinel listens for some seconds before its first heartbeat.
  return heartbeats.length > 0 || (command === 'java' && portOf(facts) === COMMAND_PORT.first)
}

export function isSentinelMachine(facts: Facts): boolean {
  return protocolOf(facts) === 'sentinel'
}

/** Whether an instance has one of the ports that Sentinel chooses for its commands. */
export function mayBeCommandPort(facts: Facts): boolean {
  const port = portOf(facts)
  return port >= COMMAND_PORT.first && port <= COMMAND_PORT.last
}

function portOf(facts: Facts): number {
  return endpointsOf(facts, undefined)[0]?.port ?? 0
}

/** Returns the reference of a listener's record. A service and an id together may be too long for an id. */
export function portRefOf({ env, zone, service, id }: InstanceRef): InstanceRef {
  const hash = createHash('sha256').update(`${service} ${id}`).digest('hex')
  return { env, zone, service: PORT_SERVICE, id: hash.slice(0, 24) }
}

export function portFactsOf({ service, id, facts }: OriginalListener): Facts {
  return { ...facts, metadata: { ...facts.metadata, [SERVICE_KEY]: service, [ID_KEY]: id } }
}

/** Reverses `portFactsOf`. */
export function originalListenerOf(facts: Facts): OriginalListener {
  const { [SERVICE_KEY]: service = '', [ID_KEY]: id = '', ...metadata } = facts.metadata
  return { service, id, facts: { ...facts, metadata } }
}
