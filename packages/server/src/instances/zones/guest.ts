/**
 * A guest is an instance that the nodes of another zone hold. Readers see it like any other, but it
 * has no deadline here, and neither writes nor protection nor the digest of this zone find it.
 *
 * @module
 */

import { shownStatus, type Guest, type HomeZone, type Place } from '../table/entry.ts'
import { cancelText, overrideNote } from '../reads/history.ts'
import type { ChangeNote, PlaneCore } from '../plane-core.ts'
import { isSameToClients } from '../record/likeness.ts'
import { statusOverride, type InstanceRecord } from '../record/record.ts'

/**
 * Updates what readers see under one key. A client that moves between sites is held by two of them
 * for a while. Readers then see the instance of this site, or else the best guest.
 */
export function showGuests(core: PlaneCore, { service, zone, id }: Place): void {
  const guests = service.guests?.get(id)?.filter((guest) => guest.zone === zone)
  if (!guests) return
  const isOwn = service.get(zone, id)?.isShown() === true
  const [best] = isOwn ? [] : guests.filter(mayBeShown).sort(bestFirst)
  const others = isOwn || best ? 'replaced' : 'gone'
  for (const guest of guests) if (guest !== best) present(core, guest, others)
  if (best) present(core, best, 'shown')
}

function mayBeShown({ copy, mirror: { homeZone } }: Guest): boolean {
  return copy.isListed && (homeZone.state === 'reachable' || homeZone.state === 'unreachable')
}

function bestFirst(left: Guest, right: Guest): number {
  const isReachable = ({ mirror }: Guest): number => Number(mirror.homeZone.state === 'reachable')
  const version = ({ copy }: Guest): number => copy.record.content?.contentVersion.at ?? 0
  return isReachable(right) - isReachable(left) || version(right) - version(left)
}

function present(core: PlaneCore, guest: Guest, as: 'shown' | 'replaced' | 'gone'): void {
  const { copy, mirror, record, homeZone, heldSinceMs } = guest
  const statusBefore = shownStatus(guest)
  const [wasShown, isShown] = [statusBefore !== undefined, as === 'shown']
  const isHeld = isShown && copy.heldSinceMs > 0
  core.recount(guest, () => {
    guest.record = copy.record
    guest.hidden = !isShown
    // Keep the first time: each node of the other zone reports another one for the same hold.
    guest.heldSinceMs = isHeld ? heldSinceMs || copy.heldSinceMs : 0
    guest.homeZone = mirror.homeZone
  })
  mirror.shownCount += Number(isShown) - Number(wasShown)
  const isSameHold = heldSinceMs === guest.heldSinceMs && homeZone === guest.homeZone
  if (isShown === wasShown && (!isShown || (isSameHold && isSameToClients(record, copy.record))))
    return
  const note = isShown ? changeNote(guest, { record, wasShown }) : removalNote(guest, as)
  core.remember(guest, note)
  if (shownStatus(guest) !== statusBefore) core.statusChanges.notify(guest, statusBefore, note)
  if (as === 'replaced') return
  core.feed.append(guest, note.reason)
  core.options.metrics.changes.inc()
}

function changeNote(
  { record, homeZone, heldSinceMs }: Guest,
  before: { readonly record: InstanceRecord; readonly wasShown: boolean },
): ChangeNote {
  const detail = `in zone "${homeZone.zone}"`
  const isSame = isSameToClients(before.record, record)
  if (!before.wasShown) return { event: isSame ? 'shown' : 'registered', detail }
  if (statusOverride(record) !== statusOverride(before.record))
    return record.override ? overrideNote(record.override) : { event: 'override_lifted' }
  if (!isSame) return { event: 'content_set', detail }
  if (homeZone.state === 'unreachable')
    return { event: 'held', detail: `zone "${homeZone.zone}" is unreachable` }
  return { event: heldSinceMs > 0 ? 'held' : 'released', detail }
}

function removalNote({ record: { life }, homeZone }: Guest, as: string): ChangeNote {
  const detail = `in zone "${homeZone.zone}"`
  if (life?.cancelled)
    return { event: 'cancelled', detail: cancelText(life, detail), reason: 'cancelled' }
  if (life?.evicted) return { event: 'evicted', detail, reason: 'evicted' }
  const why = as === 'replaced' ? 'its client has registered at another site' : whyAbsent(homeZone)
  return { event: 'hidden', detail: why, reason: 'hidden' }
}

/** Why a guest is hidden although its life has not ended. */
export function whyAbsent({ zone, state, unreachableSinceMs }: HomeZone): string {
  if (state === 'removed') return `zone "${zone}" was removed`
  if (state !== 'expired') return `zone "${zone}" no longer lists it`
  return `zone "${zone}" has been unreachable since ${new Date(unreachableSinceMs).toISOString()}`
}
