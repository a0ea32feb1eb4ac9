/**
 * Resumes a watcher after an interruption.
 *
 * @module
 */

import type { ServiceKey } from '../record/instance-key.ts'
import type { ServiceChanges } from './change-feed.ts'
import type { PlaneCore } from '../plane-core.ts'
import { formatToken, parseToken } from './resume-token.ts'
import type { ServiceTable } from '../table/entry.ts'

/** `changes`: the changes since the token, possibly none; `start_over`: the watcher needs a snapshot. */
export type Resumption =
  | { readonly kind: 'changes'; readonly changes: ServiceChanges }
  | { readonly kind: 'start_over'; readonly reason: 'other_node' | 'too_old' }

/** Throws `invalid_argument` for an invalid token. */
export function resume(core: PlaneCore, key: ServiceKey, token: string): Resumption {
  const { origin, revision } = parseToken(token)
  const { node, inc } = core.feedOrigin
  if (origin.node !== node || origin.inc !== inc || revision > core.feed.revision) {
    return { kind: 'start_over', reason: 'other_node' }
  }
  const service = core.table.service(key)
  const changed = core.feed.since(key, service, revision)
  if (!changed) return { kind: 'start_over', reason: 'too_old' }
  const latest = changed.size > 0 ? latestOf(core, service, revision) : revision
  return { kind: 'changes', changes: { revision: latest, changed } }
}

/** The revision of the service. A service that was dropped and created again may not have one yet. */
function latestOf({ feed }: PlaneCore, service: ServiceTable | undefined, after: number): number {
  return service && service.revision > after ? service.revision : feed.revision
}

export function tokenOf(core: PlaneCore, revision: number): string {
  return formatToken(core.feedOrigin, revision)
}
