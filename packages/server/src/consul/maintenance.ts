/**
 * Implements Consul's maintenance mode as a drain, plus a metadata key that contains the reason.
 *
 * @module
 */

import { LIMITS, MAINTENANCE_KEY, NODE_MAINTENANCE_KEY } from '@rollcall/protocol'
import type { Patch, ShownInstance } from '../instances/index.ts'

/** The ids of the checks that clients apply to every service of a node. */
export const NODE_CHECKS = { alive: 'serfHealth', maintenance: '_node_maintenance' } as const

/**
 * The prefix of the id of the check that shows a service's maintenance. The service id follows it.
 */
export const MAINTENANCE_CHECK = '_service_maintenance:'

export function isCheckOfNode(id: string): boolean {
  return id === NODE_CHECKS.alive || id === NODE_CHECKS.maintenance
}

const MAINTENANCE_KEYS = [MAINTENANCE_KEY, NODE_MAINTENANCE_KEY] as const
export type MaintenanceKey = (typeof MAINTENANCE_KEYS)[number]

/** `kind` tells the operations that the registrar has checked the rights for the services of the node. */
type MaintenancePatch = Patch & { readonly kind: MaintenanceKey }

/** Also removes the reason of a maintenance of `instance` that `rollcall undrain` has ended. */
export function beginMaintenance(
  key: MaintenanceKey,
  reason: string,
  instance?: ShownInstance,
): MaintenancePatch {
  const isIdle = instance !== undefined && maintenanceOf(instance).length === 0
  const ended = MAINTENANCE_KEYS.filter((one) => isIdle && one in instance.record.content.metadata)
  const text = reason.slice(0, LIMITS.statusReasonMaxLength).replace(/\p{Cs}$/u, '')
  return {
    kind: key,
    statusOverride: 'out_of_service',
    metadata: { ...Object.fromEntries(ended.map((one) => [one, null])), [key]: text },
    protocol: 'consul',
  }
}

/**
 * Returns the patch that ends one kind of maintenance. The drain remains while the other kind is
 * active.
 */
export function endMaintenance(key: MaintenanceKey, instance: ShownInstance): Patch {
  const isHeld = maintenanceOf(instance).some(([other]) => other !== key)
  return { ...(!isHeld && { statusOverride: null }), metadata: { [key]: null }, protocol: 'consul' }
}

/**
 * Returns the active kinds of maintenance, with their reasons. None is active after
 * `rollcall undrain`.
 */
export function maintenanceOf({ record }: ShownInstance): (readonly [MaintenanceKey, string])[] {
  if (record.override?.value !== 'out_of_service') return []
  return MAINTENANCE_KEYS.flatMap((key) => {
    const reason = record.content.metadata[key]
    return reason === undefined ? [] : [[key, reason] as const]
  })
}

/** Whether a check with this id shows the state of an agent or a maintenance, and has no definition. */
export function isMadeByAgent(id: string): boolean {
  return isCheckOfNode(id) || id.startsWith(MAINTENANCE_CHECK)
}
