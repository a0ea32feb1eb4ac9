/**
 * Cancels an instance, and resolves only when the catalog, a peer, or the site that holds the
 * instance has received the cancel.
 *
 * @module
 */

import { deferred, within } from '@rollcall/runtime'
import { SHIP_WAIT_MS } from '../constants.ts'
import { NO_PEERS } from '../neighbours.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { disablingProtocol } from '../record/override-origin.ts'
import type { RemoteEntry } from '../table/entry.ts'
import { find, findRemotes, resolve } from '../table/find.ts'
import { cancel, type CancelRequest } from './cancel.ts'
import { hasOverrideOf, liftOwnOverride } from './overrides.ts'
import { cancelledRevision, type PersistentRecords } from './persistent.ts'
import { checkName } from './register.ts'
import type { CancelContext, CancelOutcome } from './write-context.ts'

interface Plane {
  readonly core: PlaneCore
  readonly persistent: PersistentRecords
}

/**
 * Returns the instances of other sites that a write refers to. Throws `forbidden` for a reserved
 * name.
 */
export function remotesOf(
  core: PlaneCore,
  ref: InstanceRef,
  context: CancelContext,
): RemoteEntry[] {
  checkName(ref, context.protocol)
  return ref.zone === undefined || context.local === true ? [] : findRemotes(core, ref)
}

export async function cancelAnywhere(
  plane: Plane,
  ref: InstanceRef,
  context: CancelRequest,
): Promise<CancelOutcome> {
  const { core, persistent } = plane
  const { processStartMs, principal } = context
  const remotes = remotesOf(core, ref, context)
  const cancelRemotes = (): Promise<unknown> =>
    Promise.all(
      remotes.map(async (remote) =>
        core.neighbours.zones?.writes.cancel(remote, processStartMs, principal),
      ),
    )
  if (remotes.some(({ hidden }) => !hidden)) {
    await cancelRemotes()
    return { hasLifted: false }
  }
  // Resolve the key first, since the zone is unknown once the instance is cancelled.
  const key = resolve(core, ref)
  const draining =
    processStartMs === undefined ? disablingProtocol(persistent.recordOf(key)) : undefined
  const removal = processStartMs === undefined ? persistent.undefine(key) : undefined
  if (removal) await removal
  const record = persistent.recordOf(key)
  // `cancel` throws for an instance that has already ended. That is not a failure if this call has
  // removed the instance's definition, or if this call ends an override that outlasted an
  // operator's cancel or a restore.
  const hasEffect = removal !== undefined || hasOverrideOf(record, context.protocol)
  if (!hasEffect) cancel(core, ref, context)
  else if (record.life?.cancelled === false) cancel(core, key, context)
  // A drain that represents the registered status ends with the registration, whoever cancels it.
  const hasLifted =
    liftOwnOverride(core, key, context) ||
    liftOwnOverride(core, key, { ...context, protocol: draining })
  // A site that the client has left may be unreachable. The instance lapses there by itself.
  if (context.local !== true) await Promise.allSettled([shipped(plane, key), cancelRemotes()])
  return { hasLifted }
}

export async function shipped({ core, persistent }: Plane, ref: InstanceRef): Promise<void> {
  const { neighbours, options } = core
  const entry = find(core, ref)
  const revision = entry && cancelledRevision(entry.record)
  if (revision !== undefined) await persistent.undefine(resolve(core, ref), revision)
  if (!entry || neighbours === NO_PEERS) return
  const shipped = deferred()
  let isShipped = false
  const forget = neighbours.whenShipped(entry, () => {
    isShipped = true
    shipped.resolve()
  })
  // A node without responding peers is done at once, and needs no timer.
  if (!isShipped) await within(shipped.promise, { clock: options.clock, ms: SHIP_WAIT_MS })
  forget()
}
