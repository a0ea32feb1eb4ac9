/**
 * The error for an unknown service, with hints to the cause.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import {
  SENTINEL_ENV,
  whereToAsk,
  type Instances,
  type ServiceKey,
} from '../../../operations/index.ts'

/**
 * `details` contain a token to wait with, the other envs that have a service of this name, the zones
 * from which it is not copied, and `incomplete` if the service may not have arrived yet.
 */
export function serviceNotFound(
  instances: Instances,
  key: ServiceKey,
  token: string,
): RegistryError {
  // The machines of a Sentinel client are not its service.
  const elsewhere = instances.elsewhere(key).filter(({ env }) => env !== SENTINEL_ENV)
  const hint =
    elsewhere.length > 0
      ? `it is in env "${elsewhere.map(({ env }) => env).join('", "')}"`
      : 'register an instance, or wait for one with "wait"'
  const zones = instances.zonesWith(key)
  const message = `Service "${key.service}" is not known in env "${key.env}"; ${zones.length > 0 ? whereToAsk(zones) : hint}.`
  const { gap } = instances
  const details = {
    token,
    elsewhere,
    ...(zones.length > 0 && { zones: zones.map(({ zone, nodes }) => ({ zone, nodes })) }),
    ...(gap && { incomplete: gap }),
  }
  return new RegistryError('service_not_found', message, { details })
}
