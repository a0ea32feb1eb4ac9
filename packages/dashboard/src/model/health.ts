/**
 * The states of services and instances: their display names, their sort order, and the texts that
 * filters search.
 *
 * @module
 */

import {
  CHECKS_METADATA_KEY,
  FAILING_STATES,
  isLoopbackAddress,
  isReserved,
  trafficStateOf,
  type Instance,
  type OverdueInstance,
  type RollGroup,
  type RollState,
  type ServiceRoll,
} from '@rollcall/protocol'
import type { Texts } from './filter.ts'

/**
 * States that are shown in place of an instance's status, without changing it. The node still lists
 * such an instance with its status, and totals count it under that status.
 */
export const DOUBTS = ['warning', 'overdue'] as const
export type Doubt = (typeof DOUBTS)[number]
export type ShownState = RollState | Doubt

/**
 * An instance with its overdue heartbeat, if any. Heartbeats are not part of `Instance`, so this
 * information comes from the stream.
 */
export type ShownInstance = Instance & { readonly overdue?: OverdueInstance | undefined }

/** The display name of each state, in the order in which the squares are drawn. */
export const STATE_NAMES: Readonly<Record<ShownState, string>> = {
  up: 'up',
  older: 'up, older version',
  warning: 'up, with a warning',
  overdue: 'heartbeat overdue',
  zero_weight: 'in reserve, weight 0',
  starting: 'starting',
  held: 'silent, kept by protection',
  unreachable: 'site unreachable',
  out_of_service: 'out of service',
  down: 'down',
  gone: 'gone lately',
}
export const FAILING: readonly RollState[] = FAILING_STATES
export const ON_LOOPBACK = 'loopback: only its own machine can use it'

const REASONS_MAX = 3
const WORST_FIRST: readonly ShownState[] = [
  ...FAILING,
  'overdue',
  'warning',
  'starting',
  'out_of_service',
  'zero_weight',
  'up',
]

export function total(groups: readonly RollGroup[], ...states: readonly RollState[]): number {
  return groups.reduce((sum, { state, count }) => sum + (states.includes(state) ? count : 0), 0)
}

export function listed(groups: readonly RollGroup[]): number {
  return groups.reduce((sum, { state, count }) => sum + (state === 'gone' ? 0 : count), 0)
}

export function upCountOf({ groups }: Pick<ServiceRoll, 'groups'>): number {
  return total(groups, 'up', 'older')
}

/**
 * Returns true if any instance is failing, or if the service has lost its last instance that was
 * up. A cancelled instance does not count as a failure.
 */
export function isFailing(roll: ServiceRoll): boolean {
  return total(roll.groups, ...FAILING) > 0 || (upCountOf(roll) === 0 && hasLost(roll))
}

function hasLost({ gone, lostAt }: ServiceRoll): boolean {
  return lostAt !== undefined || gone.some(({ reason }) => reason !== 'cancelled')
}

/**
 * Returns the sort rank of a service: 0 if it is failing with no instance up, 1 if it is partly
 * failing, 2 if its health is in doubt, 3 if it is healthy, and 4 if it is a healthy service of the
 * registry itself.
 */
export function rankOfService(roll: ServiceRoll): number {
  const hasUp = upCountOf(roll) > 0
  if (isFailing(roll)) return hasUp ? 1 : 0
  if (hasLost(roll) || roll.warnings || roll.overdue || (!hasUp && listed(roll.groups) > 0))
    return 2
  return isReserved(roll.service) ? 4 : 3
}

export function reasonsOf({ groups }: ServiceRoll): string[] {
  return [...new Set(groups.flatMap(({ reasons = [] }) => reasons))]
}

export function warningsOf({ warnings = [] }: ServiceRoll): string[] {
  return [...new Set(warnings.map(({ note }) => `warning: ${note}`))].slice(0, REASONS_MAX)
}

export function textsOfService(roll: ServiceRoll): Texts {
  const { service, versions, groups } = roll
  return [
    ...warningsOf(roll),
    service,
    roll.overdue && STATE_NAMES.overdue,
    ...versions,
    ...groups.flatMap(({ zone, state, reasons = [] }) => [zone, STATE_NAMES[state], ...reasons]),
  ]
}

export function withOverdue(instance: Instance, roll: ServiceRoll | undefined): ShownInstance {
  const overdue = roll?.overdue?.instances.find(
    ({ zone, id }) => id === instance.id && zone === instance.zone,
  )
  return overdue ? { ...instance, overdue } : instance
}

export function shownStateOf(instance: ShownInstance): ShownState {
  const state = trafficStateOf(instance)
  if (instance.overdue && !FAILING.includes(state)) return 'overdue'
  const warns = instance.checkStates?.some(({ status }) => status === 'warning')
  return state === 'up' && warns ? 'warning' : state
}

export function rankOfInstance(instance: ShownInstance): number {
  return WORST_FIRST.indexOf(shownStateOf(instance))
}

/** The targets of the checks that the agent, `register` or the nodes run. */
export function checksOf({ metadata }: Instance): string[] {
  return metadata[CHECKS_METADATA_KEY]?.match(/\S+/g) ?? []
}

export function isOnLoopback({ addresses }: Instance): boolean {
  return addresses.length > 0 && addresses.every(isLoopbackAddress)
}

/**
 * Returns the badges of an instance: its protocol unless that is native, whether it is persistent,
 * and whether it has only loopback addresses.
 */
export function badgesOf(instance: Instance): string[] {
  const { protocol = 'native' } = instance
  return [
    ...(protocol === 'native' ? [] : [`through ${protocol}`]),
    ...(instance.persistent ? ['persistent'] : []),
    ...(isOnLoopback(instance) ? [ON_LOOPBACK] : []),
  ]
}

export function textsOfInstance(instance: ShownInstance): Texts {
  const { id, hostname, zone, version, status, statusReason, addresses, tags } = instance
  return [
    [id, hostname, zone, version, status, statusReason, STATE_NAMES[shownStateOf(instance)]],
    instance.aliases ?? [],
    instance.checkStates?.flatMap((check) => [check.id, check.status, check.note]) ?? [],
    addresses,
    tags,
    checksOf(instance),
    badgesOf(instance),
  ].flat()
}
