/**
 * Translates statuses.
 *
 * @module
 */

import { INSTANCE_STATUSES, type InstanceStatus } from '@rollcall/protocol'

/** Sorted as in the hash of a list. */
export const STATUSES = ['DOWN', 'OUT_OF_SERVICE', 'STARTING', 'UNKNOWN', 'UP'] as const
export type Status = (typeof STATUSES)[number]

export const SHOWN: Readonly<Record<InstanceStatus, Status>> = {
  up: 'UP',
  starting: 'STARTING',
  out_of_service: 'OUT_OF_SERVICE',
  down: 'DOWN',
}

/** Returns undefined for `UNKNOWN`, and for a text that is no status. */
export function nativeStatus(text: string | undefined): InstanceStatus | undefined {
  return INSTANCE_STATUSES.find((status) => SHOWN[status] === text)
}
