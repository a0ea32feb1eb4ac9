/**
 * The operations on keys with marks, and on sessions. A session has the rights of a lease.
 *
 * @module
 */

import { isWriteStep, type KeyStep, type MarkedKeys, type Sessions } from '../../catalog/index.ts'
import { NEW_SESSION, ofPut, ofSteps } from '../costs.ts'
import { asLease, growthOfSteps } from '../growth.ts'
import { area, itself, someBelow } from '../rules.ts'
import type { Rules, Scope, Touched } from '../rules.ts'
import { readableKeys } from './key-views.ts'
import { demandLeases, managed, usable } from './lease-rights.ts'

const { reads, writes, removes, renews } = area('keys')

const bySession = (): readonly Touched[] => []
const markedOf = ({ planes }: Scope): MarkedKeys => planes.catalog.marked
const sessionsOf = ({ planes }: Scope): Sessions => planes.catalog.sessions
const readable = (scope: Scope) => ({ readable: readableKeys(scope) })

export const marked = {
  agree: reads(bySession, (scope) => forReader(scope).marked.agree()),
  get: reads(itself),
  changedAt: reads(itself),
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
  put: writes(itself, { signs: 2, costs: (planes, key, { value }) => ofPut(planes, key, value) }),
  apply: writes(
    (steps) => (steps.length > 0 ? steps.map(needOf) : { name: '', below: 'some', may: 'read' }),
    {
      limited: (scope, steps, options) =>
        markedOf(scope).apply(steps, { ...options, ...readable(scope), among: usable(scope) }),
      audit: ([steps], answer) =>
        answer?.hasWritten === false
          ? []
          : steps.filter(isWriteStep).map(({ key, kind }) => ({ name: key, action: kind })),
      signs: 1,
      costs: ofSteps,
      grows: growthOfSteps,
    },
  ),
} satisfies Rules<MarkedKeys>

export const sessions = {
  create: writes(bySession, {
    limited: (scope, request, signed) => {
      demandLeases(scope, 'write')
      return sessionsOf(scope).create(request, signed)
    },
    audit: (_, session) => [{ id: session?.id }],
    signs: 1,
    costs: () => NEW_SESSION,
    grows: asLease,
  }),
  renew: renews(bySession, (scope, id) => {
    demandLeases(scope, 'write')
    return sessionsOf(scope).renew(id, { among: usable(scope) })
  }),
  destroy: removes(bySession, {
    limited: (scope, id) => sessionsOf(scope).destroy(id, { among: managed(scope, 'write') }),
    audit: ([id], hasEnded) => (hasEnded === false ? [] : [{ id }]),
  }),
  get: reads(bySession, (scope, id) =>
    sessionsOf(scope).get(id, { among: managed(scope, 'read') }),
  ),
  list: reads(bySession, (scope) => sessionsOf(scope).list({ among: managed(scope, 'read') })),
  // These show only that something has changed, as the revision of the catalog does.
  changedAt: reads(bySession, (scope) => forReader(scope).sessions.changedAt()),
  subscribe: reads(bySession, (scope, listener) => forReader(scope).sessions.subscribe(listener)),
} satisfies Rules<Sessions>

/** Refuses a caller who may read no key and no session. */
function forReader(scope: Scope): Scope['planes']['catalog'] {
  managed(scope, 'read')
  return scope.planes.catalog
}

function needOf({ kind, key: name }: KeyStep): Touched {
  if (kind === 'list') return { name, below: 'some', may: 'read' }
  if (kind === 'deletePrefix') return { name, below: 'all' }
  return isWriteStep({ kind }) ? name : { name, may: 'read' }
}
