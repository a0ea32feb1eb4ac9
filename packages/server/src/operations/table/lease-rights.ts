/**
 * Decides which leases a caller with limited rights can see and use.
 *
 * @module
 */

import type { LeaseAttachment, LeaseFacts, LeaseFilter } from '../../catalog/index.ts'
import { ownerOf, type Need } from '../../security/index.ts'
import type { Scope } from '../rows.ts'

export const AREA_OF = {
  key: 'keys',
  lock: 'coordination',
  election: 'coordination',
  group: 'coordination',
  internal: 'operator',
} as const satisfies Record<LeaseAttachment['kind'], Need['area']>

/**
 * Refuses a caller who may not use leases at all. Leases serve keys and coordination, so a right
 * for any name in either area is enough.
 */
export function demandLeases(scope: Scope, may: Need['may']): void {
  if (!mayLease(scope, may)) scope.demand({ area: 'keys', may, name: '', below: 'some' })
}

/** The leases that the caller may renew, and attach something to. */
export function usableLeases(scope: Scope): LeaseFilter {
  const { rights } = scope.caller
  const own = ownerOf(scope.caller)
  return ({ kind, name, owner, holdings }) => {
    if (owner !== undefined && owner !== own) return false
    if (kind === 'raftd') return rights.allows({ area: 'keys', may: 'write', name })
    if (owner !== undefined) return true
    for (const held of holdings()) {
      if (!rights.allows({ area: AREA_OF[held.kind], may: 'write', name: held.name })) return false
    }
    return mayLease(scope, 'write')
  }
}

/**
 * Selects the leases that the caller may read, or revoke. Refuses a caller who may not use leases
 * at all.
 */
export function managedLeases(scope: Scope, may: Need['may']): LeaseFilter {
  if (scope.may({ area: 'operator', may, name: '', below: 'all' })) return () => true
  demandLeases(scope, may)
  const isUsable = usableLeases(scope)
  return may === 'write' ? isUsable : (lease) => isPublished(scope, lease) || isUsable(lease)
}

/**
 * Whether the caller may read a raftd lease by its name. raftd clients find each other by the names
 * of their leases, which count as keys.
 */
export function isPublished({ may }: Scope, { kind, name }: LeaseFacts): boolean {
  return kind === 'raftd' && may({ area: 'keys', may: 'read', name })
}

const MAY_LEASE = { read: new WeakMap<object, boolean>(), write: new WeakMap<object, boolean>() }

/**
 * The result is cached, because computing it reads all rules of the caller, and every keep-alive
 * needs it.
 */
function mayLease({ caller: { rights } }: Scope, may: Need['may']): boolean {
  const known = MAY_LEASE[may].get(rights)
  if (known !== undefined) return known
  const areas = ['keys', 'coordination'] as const
  const isAllowed = areas.some((area) => rights.allows({ area, may, name: '', below: 'some' }))
  MAY_LEASE[may].set(rights, isAllowed)
  return isAllowed
}
