/**
 * Shows remote instances, which are instances that the nodes of another zone hold. Readers see a
 * remote instance like any other. But it has no deadline on this node, and the writes, the
 * protection and the digest of this zone ignore it.
 *
 * @module
 */

import { transitionOf } from '../changes/transition.ts'
import { shownStatus, type RemoteEntry, type HomeZone, type EntryPlace } from '../table/entry.ts'
import { cancelText, overrideNote } from '../reads/history.ts'
import type { ChangeNote } from '../change-note.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isSameToClients, statusOverride, type InstanceRecord } from '../record/record.ts'

/**
 * Updates what readers see under one key. When a client moves between sites, two sites hold its
 * instance for a while. Readers then see the instance of this site, or else the best remote
 * instance.
 */
export function showRemotes(core: PlaneCore, { service, zone, id }: EntryPlace): void {
  const remotes = service.remotes?.get(id)?.filter((remote) => remote.zone === zone)
  if (!remotes) return
  const isOwn = service.get(zone, id)?.isShown() === true
  const [best] = isOwn ? [] : remotes.filter(mayBeShown).sort(bestFirst)
  const others = isOwn || best ? 'replaced' : 'gone'
  for (const remote of remotes) if (remote !== best) present(core, remote, others)
  if (best) present(core, best, 'shown')
}

function mayBeShown({ copy, replica: { homeZone } }: RemoteEntry): boolean {
  return copy.isListed && (homeZone.state === 'reachable' || homeZone.state === 'unreachable')
}

function bestFirst(left: RemoteEntry, right: RemoteEntry): number {
  const isReachable = ({ replica }: RemoteEntry): number =>
    Number(replica.homeZone.state === 'reachable')
  const version = ({ copy }: RemoteEntry): number => copy.record.content?.contentVersion.at ?? 0
  return isReachable(right) - isReachable(left) || version(right) - version(left)
}

function present(core: PlaneCore, remote: RemoteEntry, as: 'shown' | 'replaced' | 'gone'): void {
  const { copy, replica, record, homeZone, heldSinceMs } = remote
  const statusBefore = shownStatus(remote)
  const wasShown = statusBefore !== undefined
  const isShown = as === 'shown'
  const isHeld = isShown && copy.heldSinceMs > 0
  core.recount(remote, () => {
    remote.record = copy.record
    remote.hidden = !isShown
    // Keep the first time, since each node of the other zone reports a different time for the same
    // hold.
    remote.heldSinceMs = isHeld ? heldSinceMs || copy.heldSinceMs : 0
    remote.homeZone = replica.homeZone
  })
  replica.shownCount += Number(isShown) - Number(wasShown)
  const isEquallyHeld = heldSinceMs === remote.heldSinceMs && homeZone === remote.homeZone
  if (isShown === wasShown && (!isShown || (isEquallyHeld && isSameToClients(record, copy.record))))
    return
  const note = isShown ? changeNote(remote, { record, wasShown }) : removalNote(remote, as)
  core.remember(remote, note)
  if (shownStatus(remote) !== statusBefore) core.statusChanges.notify(remote, statusBefore, note)
  if (as === 'replaced') return
  core.feed.append(remote, note.reason)
  const before = { record, status: statusBefore, heldMs: heldSinceMs }
  core.transitions.notify(transitionOf(remote, before, note))
  core.options.metrics.changes.inc()
}

function changeNote(
  { record, homeZone, heldSinceMs }: RemoteEntry,
  before: { readonly record: InstanceRecord; readonly wasShown: boolean },
): ChangeNote {
  const detail = `in site "${homeZone.zone}"`
  const isSame = isSameToClients(before.record, record)
  if (!before.wasShown) return { event: isSame ? 'shown' : 'registered', detail }
  if (statusOverride(record) !== statusOverride(before.record))
    return record.override ? overrideNote(record.override) : { event: 'override_lifted' }
  if (!isSame) return { event: 'content_set', detail }
  if (homeZone.state === 'unreachable')
    return { event: 'held', detail: `site "${homeZone.zone}" is unreachable` }
  return { event: heldSinceMs > 0 ? 'held' : 'released', detail }
}

function removalNote({ record: { life }, homeZone }: RemoteEntry, as: string): ChangeNote {
  const detail = `in site "${homeZone.zone}"`
  if (life?.cancelled)
    return { event: 'cancelled', detail: cancelText(life, detail), reason: 'cancelled' }
  if (life?.evicted) return { event: 'evicted', detail, reason: 'evicted' }
  const why = as === 'replaced' ? 'its client has registered at another site' : whyAbsent(homeZone)
  return { event: 'hidden', detail: why, reason: 'hidden' }
}

/** Why a remote instance is hidden although its life has not ended. */
export function whyAbsent({ zone, state, unreachableSinceMs }: HomeZone): string {
  if (state === 'removed') return `site "${zone}" was removed`
  if (state !== 'expired') return `site "${zone}" no longer lists it`
  return `site "${zone}" has been unreachable since ${new Date(unreachableSinceMs).toISOString()}`
}
