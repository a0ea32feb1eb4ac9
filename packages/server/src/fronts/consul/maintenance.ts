/**
 * Maintenance is a drain, and metadata with its reason.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import type { Patch, ShownInstance } from '../../operations/index.ts'
import { MAINTENANCE_KEY, NODE_MAINTENANCE_KEY } from './registration.ts'

export const MAINTENANCE_KEYS = [MAINTENANCE_KEY, NODE_MAINTENANCE_KEY] as const
export type MaintenanceKey = (typeof MAINTENANCE_KEYS)[number]

export function beginMaintenance(key: MaintenanceKey, reason: string): Patch {
  const text = reason.slice(0, LIMITS.statusReasonMaxLength).replace(/\p{Cs}$/u, '')
  return { statusOverride: 'out_of_service', metadata: { [key]: text } }
}

/** The drain stays while the other kind of maintenance holds. */
export function endMaintenance(key: MaintenanceKey, instance: ShownInstance): Patch {
  const isHeld = maintenanceOf(instance).some(([other]) => other !== key)
  return { ...(!isHeld && { statusOverride: null }), metadata: { [key]: null } }
}

/** Returns the kinds that hold, with their reasons. None holds after `rollcall undrain`. */
export function maintenanceOf({ record }: ShownInstance): (readonly [MaintenanceKey, string])[] {
  if (record.override?.value !== 'out_of_service') return []
  return MAINTENANCE_KEYS.flatMap((key) => {
    const reason = record.content.metadata[key]
    return reason === undefined ? [] : [[key, reason] as const]
  })
}
