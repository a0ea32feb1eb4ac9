/**
 * Which maintenance a registration takes over from the one that it replaces, and from its node. Pure.
 *
 * @module
 */

import { MAINTENANCE_KEY, NODE_MAINTENANCE_KEY } from '@rollcall/protocol'
import { maintenanceOf } from './maintenance.ts'
import type { IndexedRegistration } from './registration-index.ts'
import type { Registration } from './registration.ts'

/** `neighbourOn` returns any registration on a node, since each has the node's maintenance. */
export function inheritedMaintenance(
  registration: Registration,
  old: IndexedRegistration | undefined,
  neighbourOn: (node: string) => IndexedRegistration | undefined,
): ReturnType<typeof maintenanceOf> {
  const own = old ? maintenanceOf(old.instance) : []
  if (old && isSameNode(old.registration, registration)) return own
  const neighbour = neighbourOn(registration.node)
  const ofNode = neighbour ? maintenanceOf(neighbour.instance) : []
  return [
    ...own.filter(([kind]) => kind === MAINTENANCE_KEY),
    ...ofNode.filter(([kind]) => kind === NODE_MAINTENANCE_KEY),
  ]
}

export function isSameNode(left: Registration, right: Registration): boolean {
  return left.node === right.node && left.via === right.via
}

export function hasNodeMaintenance({ instance }: IndexedRegistration): boolean {
  return NODE_MAINTENANCE_KEY in instance.record.content.metadata
}
