/**
 * The operations on leases. Their rights depend on the stored lease; see `lease-rights.ts`.
 *
 * @module
 */

import type { KeyedLeases, NativeLeases } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { NEW_LEASE, ofLeaseEntry } from '../costs.ts'
import { asLease } from '../growth.ts'
import {
  area,
  some,
  someBelow,
  type First,
  type Rules,
  type Scope,
  type Touched,
} from '../rules.ts'
import { readableKeys } from './key-views.ts'
import { demandLeases, isPublished, managed, usable } from './lease-rights.ts'

const { reads, writes, removes, renews } = area('keys')

const byLease = (): readonly Touched[] => []
const nativeOf = ({ planes }: Scope): NativeLeases => planes.catalog.leases
const keyedOf = ({ planes }: Scope): KeyedLeases => planes.catalog.keyedLeases

const granted = (
  [{ name }]: First<{ readonly name?: string | undefined }>,
  lease: { readonly id: number } | undefined,
): AuditSubject[] => [{ name, id: lease?.id.toString() }]
const revoked = ([id]: First<number>): AuditSubject[] => [{ id: String(id) }]

export const leases = {
  grant: writes(byLease, {
    limited: (scope, request) => {
      demandLeases(scope, 'write')
      return nativeOf(scope).grant(request)
    },
    audit: granted,
    costs: () => NEW_LEASE,
    grows: asLease,
  }),
  keepAlive: renews(byLease, (scope, ids) => {
    demandLeases(scope, 'write')
    return nativeOf(scope).keepAlive(ids, { among: usable(scope) })
  }),
  revoke: removes(byLease, {
    limited: (scope, id) => nativeOf(scope).revoke(id, { among: managed(scope, 'write') }),
    audit: revoked,
  }),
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
  grant: writes(({ name }) => name, { audit: granted, costs: () => NEW_LEASE, grows: asLease }),
  keepAlive: renews(some, {
    limited: (scope, id, entry) => keyedOf(scope).keepAlive(id, entry, { among: usable(scope) }),
    // The heartbeat of raftd's clients also sets their key.
    audit: ([id, { key }], hasWritten) => (hasWritten ? [{ name: key, id: String(id) }] : []),
    costs: ofLeaseEntry,
    grows: asLease,
  }),
  refreshAll: renews(some, (scope, id) => keyedOf(scope).refreshAll(id, { among: usable(scope) })),
  revoke: removes(byLease, {
    limited: (scope, id) => keyedOf(scope).revoke(id, { among: managed(scope, 'write') }),
    audit: revoked,
  }),
  get: reads(byLease, (scope, id) => keyedOf(scope).get(id, { among: managed(scope, 'read') })),
  find: reads(
    ({ namePrefix }) => someBelow(namePrefix),
    (scope, query) => keyedOf(scope).find({ ...query, among: (one) => isPublished(scope, one) }),
  ),
} satisfies Rules<KeyedLeases>
