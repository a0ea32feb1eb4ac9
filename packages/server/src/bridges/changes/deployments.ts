/**
 * Recognises a deployment: one version gains instances while another loses them, in either order.
 * Instances that only restart, or a canary that has left again, are no gain and no loss. Pure.
 *
 * @module
 */

import type { ChangeEvent } from './events.ts'
import { arrivalSlot, hasCounted, openOf, type Open, type Slots } from './open-record.ts'

export interface Pairing {
  /** The event that a record must count, unless it is a departure in a deployment. */
  readonly event?: ChangeEvent
  /** Whether the event adds to `net` of its record. */
  readonly isNet?: boolean
  /** The deployment that a departure belongs to. */
  readonly deployment?: Open
  /** The record of the departure that an arrival has made up for. */
  readonly offset?: Open
}

/** Relates an event to the open records of its service, and updates those. */
export function pair(slots: Slots, event: ChangeEvent): Pairing {
  if (!event.version) return { event }
  return event.action === 'deregistered' ? pairDeparture(slots, event) : pairArrival(slots, event)
}

function pairDeparture(slots: Slots, event: ChangeEvent): Pairing {
  const { version = '', instance = '', total = 0 } = event
  const own = slots.get(arrivalSlot(version))
  const gains = [...slots.values()].filter(({ record }) => record.action !== 'deregistered')
  if (own && own.net > 0) {
    own.net -= 1
    const isReplacedBySameVersion = !hasCounted(own, instance)
    const isCanary = total > gains.reduce((sum, { net }) => sum + net, 0)
    if (isReplacedBySameVersion || isCanary) return { event }
  }
  // Only a version that has arrived after this one can replace it.
  const deployment = gains.findLast(
    ({ record, net }) => net > 0 && Number(record.id) > Number(own?.record.id ?? 0),
  )
  if (!deployment) return { event, isNet: true }
  slots.delete(arrivalSlot(version))
  const { record } = deployment
  record.action = 'deployed'
  record.earlierVersion ??= version
  record.removed = (record.removed ?? 0) + 1
  return { deployment }
}

function pairArrival(slots: Slots, event: ChangeEvent): Pairing {
  const { action, version, earlierVersion } = event
  const offset = action === 'registered' ? offsetDeparture(slots, event) : undefined
  if (offset) return { event: { ...event, isReturn: true }, offset }
  // A return to the earlier version is another deployment.
  if (earlierVersion) slots.delete(arrivalSlot(earlierVersion))
  const [slot, stopped] =
    [...slots].findLast(([, open]) => isLoss(open) && open.record.version !== version) ?? []
  if (slot === undefined || !stopped || slots.has(arrivalSlot(version)))
    return { event, isNet: true }
  const { record, net: removed } = stopped
  slots.delete(slot)
  slots.delete(arrivalSlot(record.version))
  const deployed = { action: 'deployed', earlierVersion: record.version ?? '', removed } as const
  // An outage, or departures that were restarts, keep their row.
  if (record.hadOutage === true || removed !== (record.repeats ?? record.count))
    return { event: { ...event, ...deployed }, isNet: true }
  // Whoever has deregistered the old instances may not be the one who deploys.
  for (const field of ['principal', 'subject', 'user', 'ids'] as const) delete record[field]
  Object.assign(record, deployed, { version, count: 0 })
  slots.set(arrivalSlot(version), openOf(record))
  return { event, isNet: true }
}

/**
 * Lets an arrival make up for a departure of its version, and returns the record of that departure.
 * If only restarts have made a canary look like a deployment, it becomes a registration again.
 */
function offsetDeparture(slots: Slots, { version }: ChangeEvent): Open | undefined {
  const all = [...slots.values()]
  const loss = all.find((open) => isLoss(open) && open.record.version === version)
  if (loss) {
    loss.net -= 1
    return loss
  }
  const partial = all.find(
    ({ record: { earlierVersion, removed = 0, total = 0, count } }) =>
      earlierVersion === version && removed > 0 && total > count,
  )
  if (!partial) return undefined
  const { record } = partial
  record.removed = (record.removed ?? 0) - 1
  record.replaced = (record.replaced ?? 0) + 1
  if (record.removed === 0) {
    record.action = 'registered'
    delete record.earlierVersion
  }
  return partial
}

function isLoss({ record, net }: Open): boolean {
  return net > 0 && record.action === 'deregistered'
}
