/**
 * Translates the names of applications, and the ids and statuses of instances.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { RESERVED_PREFIX, INSTANCE_STATUSES, type InstanceStatus } from '@rollcall/protocol'
import { faultOfName, nameIn } from '../shared/requests/foreign-names.ts'

/** The statuses, in the order in which they appear in a list's hash. */
export const STATUSES = ['DOWN', 'OUT_OF_SERVICE', 'STARTING', 'UNKNOWN', 'UP'] as const
export type EurekaStatus = (typeof STATUSES)[number]

export const SHOWN: Readonly<Record<InstanceStatus, EurekaStatus>> = {
  up: 'UP',
  starting: 'STARTING',
  out_of_service: 'OUT_OF_SERVICE',
  down: 'DOWN',
}

/**
 * How many characters of a long id are kept, so that they fit into a name together with a digest.
 */
const KEPT_OF_ID = 95

/** Whether an application, given in uppercase, belongs to the registry itself. */
export function isReserved(app: string): boolean {
  return app.startsWith(RESERVED_PREFIX.toUpperCase())
}

/**
 * Returns the service name for a new instance of an application, which is given in uppercase.
 * Spring sends the name in the user's own spelling only in `vipAddress`. Throws `invalid_argument`.
 */
export function serviceOf(app: string, vipAddress: string = app): string {
  const name =
    vipAddress !== app && vipAddress.toUpperCase() === app ? vipAddress : app.toLowerCase()
  return nameIn('The name of the application', name.toUpperCase() === app ? name : app)
}

/**
 * Returns the stored form of an id, shortened if it is too long for a name. The `foreign` fact
 * keeps the original id.
 */
export function storedId(id: string): string {
  if (id === '' || faultOfName(id) === undefined) return nameIn('The id', id)
  const digest = createHash('sha256').update(id).digest('hex')
  return `${id.slice(0, KEPT_OF_ID).replaceAll(/[^A-Za-z0-9]/g, '-')}-${digest.slice(0, 32)}`
}

/** Converts a Eureka status. Returns undefined for `UNKNOWN` and for an invalid status. */
export function nativeStatus(text: string | undefined): InstanceStatus | undefined {
  return INSTANCE_STATUSES.find((status) => SHOWN[status] === text)
}
