/**
 * Registers an instance that the registry keeps without renewals.
 *
 * @module
 */

import { invalidArgument, type Instance, type RegisterBody } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import { defined, type InstanceAt } from '../http/paths.ts'
import { idOfAddress, withMachine } from './defaults.ts'
import type { Host } from './host.ts'
import { endpointOf } from './own-port.ts'

export interface PersistentWanted {
  readonly service: string
  readonly env?: string | undefined
  readonly zone?: string | undefined
  readonly id: string | undefined
  /** The registration, without the address that `port` adds. */
  readonly body: RegisterBody
  /** A port of this machine. */
  readonly port: number | undefined
}

export interface PersistentParts {
  readonly client: RollcallClient
  readonly host: Host
  readonly log: Logger
}

/**
 * Registers a persistent instance. Without `port`, the default id comes from the first address and
 * does not depend on the calling machine, so that a repeated call changes nothing.
 */
export async function registerPersistent(
  { service, id: given, port, body: content, env, zone }: PersistentWanted,
  { client, host, log }: PersistentParts,
): Promise<{ at: InstanceAt; instance: Instance }> {
  const { port: own, machine } = endpointOf(content.addresses, port, { host, log })
  // The first address is the one that is checked.
  const addresses = own
    ? [(await own.find()) ?? own.onCard, ...content.addresses]
    : content.addresses
  const id = given ?? (own ? `${host.hostname}:${own.number}` : addresses.map(idOfAddress)[0])
  if (id === undefined) {
    throw invalidArgument(`A persistent instance of "${service}" needs an address or an id.`)
  }
  const at = { service, id, ...defined({ env, zone }) }
  const body = { ...(own && { hostname: host.hostname }), ...content, addresses, persistent: true }
  return { at, instance: (await client.register(at, withMachine(body, machine))).instance }
}
