/**
 * Cancels an instance. Afterwards, no message of the same lifetime can bring it back.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { InstanceRef } from '../record/instance-key.ts'
import type { Entry } from '../table/entry.ts'
import { findMissedRemote, instanceNotFound, resolve } from '../table/find.ts'
import { byPrincipal, principalText } from '../reads/history.ts'
import { checkNewProcessStart, checkProcessStart, compareProcess } from '../record/lifetime.ts'
import { isLatest } from '../loading/memory.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { CancelContext } from './write-context.ts'
import { isLive, signed } from '../record/record.ts'
import { checkName } from './register.ts'
import { tombstoneOf, writeTombstone } from './tombstone.ts'
import { lifetimeOf, type Stamp } from '../record/stamp.ts'

export type CancelRequest = CancelContext & { readonly processStartMs: number | undefined }

/**
 * Cancels an instance. A request from a process that is older than the registered process has no
 * effect and does not throw. A request from a process that is not known yet leaves a tombstone,
 * which rejects a late registration from that process. Throws `instance_not_found`,
 * `ambiguous_zone` or `forbidden`.
 */
export function cancel(core: PlaneCore, ref: InstanceRef, context: CancelRequest): void {
  const { processStartMs, local, principal } = context
  checkName(ref)
  const nowMs = core.time.nowMs()
  checkProcessStart(processStartMs)
  const key = resolve(core, ref)
  const entry = core.table.find(key)
  const life = entry?.record.life ?? null
  const order = compareProcess(processStartMs, life)
  if (order === 'older') return
  if (processStartMs !== undefined && entry?.record.content?.persistence && isLive(entry.record)) {
    const message = `Instance "${key.id}" of "${key.service}" is persistent, and belongs to no session. Cancel it without one.`
    throw invalidArgument(message, { field: 'session' })
  }
  const end = (ended: Entry, lifetime: Stamp): void => {
    const tomb = signed(tombstoneOf(core, life, lifetime), principal)
    writeTombstone(core, ended, { tomb, nowMs, local, detail: detailOf(processStartMs, principal) })
  }
  if (processStartMs !== undefined && order === 'newer') {
    checkNewProcessStart(processStartMs, core.options.clock.wallMs())
    end(entry ?? core.table.take(key, core.feed.revision), lifetimeOf(processStartMs))
    if (!life) throw instanceNotFound(key)
    return
  }
  if (!entry || !life || life.cancelled) throw instanceNotFound(key, findMissedRemote(core, ref))
  // A peer that this node has not met may have a later lifetime. A cancel without a process start must
  // end that too, so it takes a new lifetime.
  const mayHaveLater = processStartMs === undefined && !isLatest(core, life.lifetime)
  end(entry, mayHaveLater ? core.stamps.next(life.lifetime) : life.lifetime)
}

const BY_CLIENT = 'by its client'
/** The SDK sends its process start; operators and clients of foreign protocols do not. */
const BY_OTHERS = 'by an operator, or by a client without a session'

function detailOf(processStartMs: number | undefined, principal: string | undefined): string {
  if (principal === undefined) return processStartMs === undefined ? BY_OTHERS : BY_CLIENT
  return processStartMs === undefined
    ? byPrincipal(principal)
    : `${BY_CLIENT}, ${principalText(principal)}`
}
