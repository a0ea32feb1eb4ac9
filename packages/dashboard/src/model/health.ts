/**
 * The states of services and instances: their names, which of them come first, and the words that find them.
 *
 * @module
 */

import {
  CHECKS_METADATA_KEY,
  isLoopbackAddress,
  RESERVED_PREFIX,
  type Instance,
  type RollGroup,
  type RollState,
  type ServiceRoll,
} from '@rollcall/protocol'
import type { Texts } from './filter.ts'

/** `warning`: up, although a check warns. Sums count it as up. */
export type ShownState = RollState | 'warning'

/** In the order of the squares. */
export const STATE_NAMES: Readonly<Record<ShownState, string>> = {
  up: 'up',
  older: 'up, older version',
  warning: 'up, with a warning',
  starting: 'starting',
  held: 'kept by protection',
  unreachable: 'zone unreachable',
  out_of_service: 'out of service',
  down: 'down',
  gone: 'gone lately',
}
export const FAILING: readonly RollState[] = ['down', 'unreachable', 'held']
export const ON_LOOPBACK = 'loopback: only its own machine can use it'

const REASONS_MAX = 3
const WORST_FIRST: readonly ShownState[] = [
  ...FAILING,
  'warning',
  'starting',
  'out_of_service',
  'up',
]

export function total(groups: readonly RollGroup[], ...states: readonly RollState[]): number {
  return groups.reduce((sum, { state, count }) => sum + (states.includes(state) ? count : 0), 0)
}

export function listed(groups: readonly RollGroup[]): number {
  return groups.reduce((sum, { state, count }) => sum + (state === 'gone' ? 0 : count), 0)
}

/**
 * Failing without an instance that is up; failing in part; in doubt; healthy; a service of the
 * registry itself. A cancelled instance is no failure.
 */
export function rankOfService({ service, groups, gone, warnings }: ServiceRoll): number {
  const hasUp = total(groups, 'up', 'older') > 0
  const hasLost = gone.some(({ reason }) => reason !== 'cancelled')
  if (total(groups, ...FAILING) > 0) return hasUp ? 1 : 0
  if (!hasUp && hasLost) return 0
  if (hasLost || warnings || (!hasUp && listed(groups) > 0)) return 2
  return service.startsWith(RESERVED_PREFIX) ? 4 : 3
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
    ...versions,
    ...groups.flatMap(({ zone, state, reasons = [] }) => [zone, STATE_NAMES[state], ...reasons]),
  ]
}

export function stateOf({ status, heldSince, unreachableSince }: Instance): RollState {
  return unreachableSince ? 'unreachable' : heldSince ? 'held' : status
}

export function shownStateOf(instance: Instance): ShownState {
  const state = stateOf(instance)
  const warns = instance.checkStates?.some(({ status }) => status === 'warning')
  return state === 'up' && warns ? 'warning' : state
}

export function rankOfInstance(instance: Instance): number {
  return WORST_FIRST.indexOf(shownStateOf(instance))
}

/** The targets of the checks that the agent, `register` or the nodes run. */
export function checksOf({ metadata }: Instance): string[] {
  return metadata[CHECKS_METADATA_KEY]?.match(/\S+/g) ?? []
}

export function isOnLoopback({ addresses }: Instance): boolean {
  return addresses.length > 0 && addresses.every(isLoopbackAddress)
}

/** What sets an instance apart from those that a native client renews and that all machines reach. */
export function badgesOf(instance: Instance): string[] {
  const { protocol = 'native' } = instance
  return [
    ...(protocol === 'native' ? [] : [`through ${protocol}`]),
    ...(instance.persistent ? ['persistent'] : []),
    ...(isOnLoopback(instance) ? [ON_LOOPBACK] : []),
  ]
}

export function textsOfInstance(instance: Instance): Texts {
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
