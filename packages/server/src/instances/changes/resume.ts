/**
 * Resumes a watcher after an interruption. Its token is its position in the changes of one node, and
 * is opaque to clients.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { ServiceKey } from '../record/instance-key.ts'
import type { ServiceChanges } from './change-feed.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceTable } from '../table/entry.ts'

/** `changes`: the changes since the token, possibly none; `start_over`: the watcher needs a snapshot. */
export type Resumption =
  | { readonly kind: 'changes'; readonly changes: ServiceChanges }
  | { readonly kind: 'start_over'; readonly reason: 'other_node' | 'too_old' }

const TOKEN = /^([0-9a-z]{1,11})\.([0-9a-z]{1,11})\.(\S{1,128})$/

/**
 * Returns the changes of a service since `token`, or tells the watcher to start over. Accepts a
 * token from any node, and throws `invalid_argument` for any other text.
 */
export function resume(core: PlaneCore, key: ServiceKey, token: string): Resumption {
  const [, incText = '', revisionText = '', node] = TOKEN.exec(token) ?? []
  if (node === undefined)
    throw invalidArgument('The resume token is not valid; omit it to start over.')
  const inc = Number.parseInt(incText, 36)
  const revision = Number.parseInt(revisionText, 36)
  const { feedOrigin: own } = core
  if (node !== own.node || inc !== own.inc || revision > core.feed.revision) {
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

/** Returns the token for a revision of this process. */
export function tokenOf({ feedOrigin }: PlaneCore, revision: number): string {
  return `${feedOrigin.inc.toString(36)}.${revision.toString(36)}.${feedOrigin.node}`
}
