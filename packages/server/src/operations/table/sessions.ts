/**
 * The operations on keys with marks, and on sessions. A session has the rights of a lease.
 *
 * @module
 */

import { isWriteStep, type KeyStep, type MarkedKeys, type Sessions } from '../../catalog/index.ts'
import { growthOfLease, growthOfSteps, NEW_SESSION, costOfPut, costOfSteps } from '../costs.ts'
import {
  area,
  checkedLater,
  oneName,
  someBelow,
  type RowNeed,
  type Rows,
  type Scope,
} from '../rows.ts'
import { smallPut, smallSteps } from '../small-writes.ts'
import { readableKeys } from './key-views.ts'
import { demandLeases, managedLeases, usableLeases } from './lease-rights.ts'

const { reads, writes, removes, writesRoutinely } = area('keys')

const markedOf = ({ planes }: Scope): MarkedKeys => planes.catalog.marked
const sessionsOf = ({ planes }: Scope): Sessions => planes.catalog.sessions
const readable = (scope: Scope) => ({ readable: readableKeys(scope) })

export const marked = {
  agree: reads(checkedLater, (scope) => catalogForReader(scope).marked.agree()),
  get: reads(oneName),
  changedAt: reads(oneName),
  list: reads(someBelow, (scope, prefix) => markedOf(scope).list(prefix, readable(scope))),
  names: reads(someBelow, (scope, prefix, separator) =>
    markedOf(scope).names(prefix, separator, readable(scope)),
  ),
  changedBelow: reads(someBelow, (scope, prefix) =>
    markedOf(scope).changedBelow(prefix, readable(scope)),
  ),
  watchedFor: reads(someBelow, (scope, prefix) =>
    markedOf(scope).watchedFor(prefix, readable(scope)),
  ),
  put: writes(oneName, {
    signedArgIndex: 2,
    cost: (planes, key, { value }) => costOfPut(planes, key, value),
    smallWrites: (planes, key, { value }) => smallPut(planes, { key, value }),
  }),
  apply: writes(
    (steps) =>
      steps.length > 0 ? steps.map(needOfStep) : { name: '', below: 'some', may: 'read' },
    {
      forLimitedRights: (scope, steps, options) =>
        markedOf(scope).apply(steps, {
          ...options,
          ...readable(scope),
          among: usableLeases(scope),
        }),
      audit: ([steps], answer) =>
        answer?.hasWritten === false
          ? []
          : steps.filter(isWriteStep).map(({ key, kind }) => ({ name: key, action: kind })),
      signedArgIndex: 1,
      cost: costOfSteps,
      growth: growthOfSteps,
      smallWrites: smallSteps,
    },
  ),
} satisfies Rows<MarkedKeys>

export const sessions = {
  create: writes(checkedLater, {
    forLimitedRights: (scope, request, signed) => {
      demandLeases(scope, 'write')
      return sessionsOf(scope).create(request, signed)
    },
    audit: (_, session) => [{ id: session?.id }],
    signedArgIndex: 1,
    cost: () => NEW_SESSION,
    growth: growthOfLease,
  }),
  renew: writesRoutinely(checkedLater, (scope, id) => {
    demandLeases(scope, 'write')
    return sessionsOf(scope).renew(id, { among: usableLeases(scope) })
  }),
  destroy: removes(checkedLater, {
    forLimitedRights: (scope, id) =>
      sessionsOf(scope).destroy(id, { among: managedLeases(scope, 'write') }),
    audit: ([id], hasEnded) => (hasEnded === false ? [] : [{ id }]),
  }),
  get: reads(checkedLater, (scope, id) =>
    sessionsOf(scope).get(id, { among: managedLeases(scope, 'read') }),
  ),
  list: reads(checkedLater, (scope) =>
    sessionsOf(scope).list({ among: managedLeases(scope, 'read') }),
  ),
  // These reveal only that something has changed, as the revision of the catalog does.
  changedAt: reads(checkedLater, (scope) => catalogForReader(scope).sessions.changedAt()),
  subscribe: reads(checkedLater, (scope, listener) =>
    catalogForReader(scope).sessions.subscribe(listener),
  ),
} satisfies Rows<Sessions>

/** Refuses a caller who may read no key and no session. */
function catalogForReader(scope: Scope): Scope['planes']['catalog'] {
  managedLeases(scope, 'read')
  return scope.planes.catalog
}

function needOfStep({ kind, key: name }: KeyStep): RowNeed {
  if (kind === 'list') return { name, below: 'some', may: 'read' }
  if (kind === 'deletePrefix') return { name, below: 'all' }
  return isWriteStep({ kind }) ? name : { name, may: 'read' }
}
