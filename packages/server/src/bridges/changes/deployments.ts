/**
 * Recognises a deployment: one version gains instances while another loses them, in either order.
 * Instances that only restart, or a canary that has left again, are no gain and no loss. Pure.
 *
 * @module
 */

import type { ChangeEvent } from './events.ts'
import { arrivalSlot, hasCounted, openOf, type Open, type Slots } from './open-record.ts'

export interface Pairing {
  /** The event that a record must count. Undefined if the deployment's record is enough. */
  readonly event: ChangeEvent | undefined
  /** Whether the event adds to `net` of its record. */
  readonly isNet: boolean
  /** The deployment that a departure belongs to. */
  readonly deployment?: Open
}

/** Relates an event to the open records of its service, and updates those. */
export function pair(slots: Slots, event: ChangeEvent): Pairing {
  if (!event.version) return { event, isNet: false }
  return event.action === 'deregistered' ? pairDeparture(slots, event) : pairArrival(slots, event)
}

function pairDeparture(slots: Slots, event: ChangeEvent): Pairing {
  const { version, instance = '', up } = event
  const own = slots.get(arrivalSlot(version))
  if (own && own.net > 0) {
    own.net -= 1
    // An instance of the same version has arrived in its place.
    if (!hasCounted(own, instance)) return { event, isNet: false }
  }
  // Only a version that has arrived after this one can replace it.
  const deployment = [...slots.values()].findLast(
    ({ record, net }) =>
      net > 0 &&
      record.action !== 'deregistered' &&
      record.version !== version &&
      Number(record.id) > Number(own?.record.id ?? 0),
  )
  if (!deployment) return { event, isNet: true }
  slots.delete(arrivalSlot(version))
  const { record } = deployment
  record.action = 'deployed'
  record.earlierVersion ??= version ?? ''
  record.removed = (record.removed ?? 0) + 1
  // An outage also gets a row of its own.
  return { event: up === 0 ? event : undefined, isNet: false, deployment }
}

function pairArrival(slots: Slots, event: ChangeEvent): Pairing {
  const { action, version, earlierVersion } = event
  // A return to the earlier version is another deployment.
  if (earlierVersion) slots.delete(arrivalSlot(earlierVersion))
  const losses = [...slots].filter(
    ([, { record, net }]) => net > 0 && record.action === 'deregistered',
  )
  const [, own] = losses.find(([, { record }]) => record.version === version) ?? []
  if (own && action === 'registered') {
    own.net -= 1
    return { event, isNet: false }
  }
  const [slot, stopped] = losses.findLast(([, open]) => open !== own) ?? []
  if (slot === undefined || !stopped || slots.has(arrivalSlot(version)))
    return { event, isNet: true }
  const { record } = stopped
  slots.delete(slot)
  slots.delete(arrivalSlot(record.version))
  const deployed = {
    action: 'deployed',
    earlierVersion: record.version ?? '',
    removed: record.count,
  } as const
  // An outage keeps its row.
  if (record.up === 0) return { event: { ...event, ...deployed }, isNet: true }
  // Whoever has deregistered the old instances may not be the one who deploys.
  for (const field of ['principal', 'subject', 'user', 'ids', 'repeats'] as const)
    delete record[field]
  Object.assign(record, deployed, { version, count: 0 })
  slots.set(arrivalSlot(version), openOf(record))
  return { event, isNet: true }
}
