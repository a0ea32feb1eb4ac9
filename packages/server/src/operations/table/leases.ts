/**
 * The operations on leases and holders. Their rights depend on the stored lease; see `lease-rights.ts`.
 *
 * @module
 */

import type { Holders, HolderView, KeyedLeases, NativeLeases } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { growthOfLease, NEW_LEASE, costOfLeaseEntry } from '../costs.ts'
import {
  area,
  checkedLater,
  someBelow,
  someName,
  type FirstArg,
  type Rows,
  type Scope,
} from '../rows.ts'
import { smallLeaseEntry } from '../small-writes.ts'
import { readableKeys } from './key-views.ts'
import { AREA_OF, demandLeases, isPublished, managedLeases, usableLeases } from './lease-rights.ts'

const { reads, writes, removes, writesRoutinely } = area('keys')

const nativeOf = ({ planes }: Scope): NativeLeases => planes.catalog.leases
const keyedOf = ({ planes }: Scope): KeyedLeases => planes.catalog.keyedLeases
const holdersOf = ({ planes }: Scope): Holders => planes.catalog.holders

const grantLine = (
  [{ name }]: FirstArg<{ readonly name?: string | undefined }>,
  lease: { readonly id: number } | undefined,
): AuditSubject[] => [{ name, id: lease?.id.toString() }]
const revokeLine = ([id]: FirstArg<number>): AuditSubject[] => [{ id: String(id) }]

export const leases = {
  grant: writes(checkedLater, {
    forLimitedRights: (scope, request) => {
      demandLeases(scope, 'write')
      return nativeOf(scope).grant(request)
    },
    audit: grantLine,
    cost: () => NEW_LEASE,
    growth: growthOfLease,
  }),
  keepAlive: writesRoutinely(checkedLater, (scope, ids) => {
    demandLeases(scope, 'write')
    return nativeOf(scope).keepAlive(ids, { among: usableLeases(scope) })
  }),
  revoke: removes(checkedLater, {
    forLimitedRights: (scope, id) =>
      nativeOf(scope).revoke(id, { among: managedLeases(scope, 'write') }),
    audit: revokeLine,
  }),
  get: reads(checkedLater, (scope, id) =>
    nativeOf(scope)
      .get(id, { among: managedLeases(scope, 'read') })
      .then((lease) =>
        lease.kind === 'raftd'
          ? lease
          : { ...lease, keys: lease.keys.filter(readableKeys(scope).has) },
      ),
  ),
  list: reads(checkedLater, (scope, query) =>
    nativeOf(scope).list({ ...query, among: managedLeases(scope, 'read') }),
  ),
} satisfies Rows<NativeLeases>

export const keyedLeases = {
  grant: writes(({ name }) => name, {
    audit: grantLine,
    cost: () => NEW_LEASE,
    growth: growthOfLease,
  }),
  keepAlive: writesRoutinely(someName, {
    forLimitedRights: (scope, id, entry) =>
      keyedOf(scope).keepAlive(id, entry, { among: usableLeases(scope) }),
    // The heartbeat of raftd clients also sets their key.
    audit: ([id, { key }], hasWritten) => (hasWritten ? [{ name: key, id: String(id) }] : []),
    cost: costOfLeaseEntry,
    smallWrites: smallLeaseEntry,
  }),
  refreshAll: writesRoutinely(someName, (scope, id) =>
    keyedOf(scope).refreshAll(id, { among: usableLeases(scope) }),
  ),
  revoke: removes(checkedLater, {
    forLimitedRights: (scope, id) =>
      keyedOf(scope).revoke(id, { among: managedLeases(scope, 'write') }),
    audit: revokeLine,
  }),
  get: reads(checkedLater, (scope, id) =>
    keyedOf(scope).get(id, { among: managedLeases(scope, 'read') }),
  ),
  find: reads(
    ({ namePrefix }) => someBelow(namePrefix),
    (scope, query) => keyedOf(scope).find({ ...query, among: (one) => isPublished(scope, one) }),
  ),
} satisfies Rows<KeyedLeases>

/**
 * A caller sees the leases and sessions that it may read. Of the things that they hold, it sees
 * only the names that it may read.
 */
export const holders = {
  list: reads(checkedLater, (scope, query) =>
    holdersOf(scope).list({ ...query, ...viewOf(scope) }),
  ),
  keys: reads(checkedLater, (scope, query) =>
    holdersOf(scope).keys({ ...query, ...viewOf(scope) }),
  ),
  session: reads(checkedLater, (scope, id) => holdersOf(scope).session(id, viewOf(scope))),
  end: removes(checkedLater, {
    forLimitedRights: (scope, query) =>
      holdersOf(scope).end({ ...query, among: managedLeases(scope, 'write') }),
    audit: ([{ owner: name, kind }], ended) =>
      ended?.items.map(({ kind: type, id }) => ({ name, type, id })) ?? [{ name, type: kind }],
  }),
} satisfies Rows<Holders>

function viewOf(scope: Scope): HolderView {
  return {
    among: managedLeases(scope, 'read'),
    mayRead: ({ kind, name }) => scope.may({ area: AREA_OF[kind], name }),
  }
}
