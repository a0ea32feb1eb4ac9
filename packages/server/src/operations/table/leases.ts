/**
 * The operations on leases. Their rights depend on the stored lease; see `lease-rights.ts`.
 *
 * @module
 */

import type { KeyedLeases, NativeLeases } from '../../catalog/index.ts'
import { area, some, someBelow, type Rules, type Scope, type Touched } from '../rules.ts'
import { readableKeys } from './key-views.ts'
import { demandLeases, isPublished, managed, usable } from './lease-rights.ts'

const { reads, writes, renews } = area('keys')

const byLease = (): readonly Touched[] => []
const nativeOf = ({ planes }: Scope): NativeLeases => planes.catalog.leases
const keyedOf = ({ planes }: Scope): KeyedLeases => planes.catalog.keyedLeases

export const leases = {
  grant: writes(byLease, (scope, request) => {
    demandLeases(scope, 'write')
    return nativeOf(scope).grant(request)
  }),
  keepAlive: renews(byLease, (scope, ids) => {
    demandLeases(scope, 'write')
    return nativeOf(scope).keepAlive(ids, { among: usable(scope) })
  }),
  revoke: writes(byLease, (scope, id) =>
    nativeOf(scope).revoke(id, { among: managed(scope, 'write') }),
  ),
  get: reads(byLease, (scope, id) =>
    nativeOf(scope)
      .get(id, { among: managed(scope, 'read') })
      .then((lease) =>
        lease.kind === 'raftd'
          ? lease
          : { ...lease, keys: lease.keys.filter(readableKeys(scope).has) },
      ),
  ),
  list: reads(byLease, (scope, query) =>
    nativeOf(scope).list({ ...query, among: managed(scope, 'read') }),
  ),
} satisfies Rules<NativeLeases>

export const keyedLeases = {
  grant: writes(({ name }) => name),
  keepAlive: renews(some, (scope, id, entry) =>
    keyedOf(scope).keepAlive(id, entry, { among: usable(scope) }),
  ),
  refreshAll: renews(some, (scope, id) => keyedOf(scope).refreshAll(id, { among: usable(scope) })),
  revoke: writes(byLease, (scope, id) =>
    keyedOf(scope).revoke(id, { among: managed(scope, 'write') }),
  ),
  get: reads(byLease, (scope, id) => keyedOf(scope).get(id, { among: managed(scope, 'read') })),
  find: reads(
    ({ namePrefix }) => someBelow(namePrefix),
    (scope, query) => keyedOf(scope).find({ ...query, among: (one) => isPublished(scope, one) }),
  ),
} satisfies Rules<KeyedLeases>
