/**
 * Translates the names of applications, and the ids and statuses of instances.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { RESERVED_PREFIX, INSTANCE_STATUSES, type InstanceStatus } from '@rollcall/protocol'
import { faultOfName, nameIn } from '../shared/requests/foreign-names.ts'

/** Sorted as in the hash of a list. */
export const STATUSES = ['DOWN', 'OUT_OF_SERVICE', 'STARTING', 'UNKNOWN', 'UP'] as const
export type EurekaStatus = (typeof STATUSES)[number]

export const SHOWN: Readonly<Record<InstanceStatus, EurekaStatus>> = {
  up: 'UP',
  starting: 'STARTING',
  out_of_service: 'OUT_OF_SERVICE',
  down: 'DOWN',
}

/** Together with a digest, it fits into a name. */
const KEPT_OF_ID = 95

/** Whether an application, in capitals, belongs to the registry itself. */
export function isReserved(app: string): boolean {
  return app.startsWith(RESERVED_PREFIX.toUpperCase())
}

/**
 * Returns the service for a new instance of an application in capitals. Spring sends the name as the
 * user has written it only in `vipAddress`. Throws `invalid_argument`.
 */
export function serviceOf(app: string, vipAddress: string = app): string {
  const name =
    vipAddress !== app && vipAddress.toUpperCase() === app ? vipAddress : app.toLowerCase()
  return nameIn('The name of the application', name.toUpperCase() === app ? name : app)
}

/** Shortens an id that is too long for a name. The fact `foreign` has the original. */
export function storedId(id: string): string {
  if (id === '' || faultOfName(id) === undefined) return nameIn('The id', id)
  const digest = createHash('sha256').update(id).digest('hex')
  return `${id.slice(0, KEPT_OF_ID).replaceAll(/[^A-Za-z0-9]/g, '-')}-${digest.slice(0, 32)}`
}

/** Returns undefined for `UNKNOWN`, and for a text that is no status. */
export function nativeStatus(text: string | undefined): InstanceStatus | undefined {
  return INSTANCE_STATUSES.find((status) => SHOWN[status] === text)
}
