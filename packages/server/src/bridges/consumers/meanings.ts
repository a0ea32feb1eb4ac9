/**
 * Finds the services at both ends of a look-up: the service that was looked up, and the service of
 * the caller. The table stores names as callers sent them, because a service or an alias may appear
 * only after a watch has begun.
 *
 * @module
 */

import { unescape } from 'node:querystring'
import { foldName, isName, storedName } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import {
  registrantOf,
  type InstancePlane,
  type ServiceKey,
  type ShownInstance,
} from '../../instances/index.ts'
import { ipsOf, type SecondFamilyOf } from '../locations/address-index.ts'
import type { AskedName } from './use-table.ts'

export type NamedInstances = Pick<InstancePlane, 'place' | 'names' | 'revisionOf'>

/** Returns the known services with this name or alias; none for a missing service. */
export function servicesMeant(
  instances: NamedInstances,
  { kind, env, name }: AskedName,
): ServiceKey[] {
  const { names } = instances
  const key = { env, service: name }
  // Revision 0: no instance has ever been visible.
  const isKnown = (one: ServiceKey): boolean => (instances.revisionOf(one) ?? 0) > 0
  if (kind === 'exact') return isKnown(key) ? [key] : []
  const sameButCase = names.inAnyCase(key).filter(isKnown)
  const isLoose = kind === 'anySpelling' && sameButCase.length === 0
  const named = isLoose ? names.inAnySpelling(key).filter(isKnown) : sameButCase
  return [...named, ...names.withAlias(key)]
}

/**
 * Returns the service key to show for a look-up that found no service. Case-insensitive protocols
 * register in lowercase.
 */
export function missingService({ kind, env, name }: AskedName): ServiceKey {
  return { env, service: kind === 'exact' ? name : name.toLowerCase() }
}

/** Whether a look-up finds a service, or would find it once it is registered. */
export function means(instances: NamedInstances, wanted: AskedName, key: ServiceKey): boolean {
  const { kind, env, name } = wanted
  if (kind === 'exact') return env === key.env && name === key.service
  const found = servicesMeant(instances, wanted)
  if (found.length > 0) return found.some((one) => isSame(one, key))
  if (kind === 'anyCase') return env === key.env && name.toLowerCase() === key.service.toLowerCase()
  // The first label of a name in DNS may be a tag.
  const readings = [name, name.slice(name.indexOf('.') + 1)].map(foldName)
  return foldName(env) === foldName(key.env) && readings.includes(foldName(key.service))
}

/** Parses the list of services that a caller has declared as its own, and skips invalid names. */
export function servicesClaimed(claim: string, defaultEnv: string): ServiceKey[] {
  // Node.js reads the bytes of a header as Latin-1.
  const parts = new Set(Buffer.from(claim, 'latin1').toString().split(','))
  return [...parts].flatMap((part) => {
    const names = part.split('@', 2).map((one) => storedName(unescape(one.trim())))
    const [service = '', env = defaultEnv] = names
    return isName(service) && isName(env) ? { env, service } : []
  })
}

/**
 * Returns the IP addresses from which an instance makes calls. Spring registers only a host name.
 * In that case the address that the registration came from is used, unless an operator has defined
 * the instance.
 */
export function sourcesOf(instance: ShownInstance, secondFamilyOf?: SecondFamilyOf): string[] {
  const ips = ipsOf(instance, secondFamilyOf)
  if (ips.length > 0) return ips
  const { content } = instance.record
  const { protocol, address = '' } = registrantOf(content)
  const ip = content.persistence && protocol !== 'consul' ? undefined : normalIp(address)
  return ip === undefined ? [] : [ip]
}

export function isSame(one: ServiceKey, other: ServiceKey): boolean {
  return one.service === other.service && one.env === other.env
}
