/**
 * The roll call of a service: its instances by zone and state, and those that have just disappeared.
 *
 * @module
 */

import {
  FAILING_STATES,
  trafficStateOf,
  zoneAndIdOf,
  type GoneInstance,
  type RollGroup,
  type RollState,
  type ServiceRoll,
} from '@rollcall/protocol'
import { displacementOf } from '../record/displacement.ts'
import { HORIZON_MS } from '../constants.ts'
import {
  trafficFactsOf,
  type Entry,
  type ShownInstance,
  type ServiceTable,
} from '../table/entry.ts'
import { statusReason } from '../record/record.ts'

const GONE_FOR_MS = 15 * 60_000
const IDS_MAX = 100
const VERSIONS_MAX = 3
const HOSTNAMES_MAX = 1_000
const REASONS_MAX = 3
const FAILING: ReadonlySet<RollState> = new Set(FAILING_STATES)

export interface Roll extends Pick<ServiceRoll, 'versions' | 'groups' | 'gone' | 'lostAt'> {
  /** The wall time at which the roll call changes even if no event occurs. */
  readonly expiresAtMs: number
}

interface Tally {
  readonly zone: string
  readonly state: RollState
  count: number
  readonly ids: string[]
  readonly failing: ShownInstance[]
}

export function rollOf(service: ServiceTable | undefined, wallMs: number): Roll {
  const groups = new Map<string, Tally>()
  const add = ({ zone, id }: Pick<Entry, 'zone' | 'id'>, state: RollState): Tally => {
    const key = `${zone} ${state}`
    const group = groups.get(key) ?? { zone, state, count: 0, ids: [], failing: [] }
    if (group.count === 0) groups.set(key, group)
    group.count += 1
    if (group.count <= IDS_MAX) group.ids.push(id)
    return group
  }
  const [shown, absent]: [ShownInstance[], Entry[]] = [[], []]
  for (const entry of service?.withRemotes() ?? []) {
    if (entry.isShown()) shown.push(entry)
    else absent.push(entry)
  }
  const versions = versionsOf(shown)
  for (const instance of shown) {
    const group = add(instance, stateOf(instance, versions[0]))
    if (FAILING.has(group.state)) group.failing.push(instance)
  }
  const ended = goneSince(absent, wallMs - (shown.length > 0 ? GONE_FOR_MS : HORIZON_MS))
  const [last] = ended
  // A service without instances is still a fault after 15 minutes, unless they were cancelled.
  const isLost = shown.length === 0 && last !== undefined && last.reason !== 'cancelled'
  const keptMs = isLost ? HORIZON_MS : GONE_FOR_MS
  const gone = ended.filter(({ at }) => at > wallMs - keptMs)
  for (const instance of gone) add(instance, 'gone')
  return {
    versions: versions.filter((version) => version !== '').slice(0, VERSIONS_MAX),
    groups: Array.from(groups.values(), groupOf),
    gone: gone.slice(0, IDS_MAX),
    ...(isLost && { lostAt: last.at }),
    expiresAtMs: (gone.at(-1)?.at ?? Infinity) + keptMs,
  }
}

function groupOf({ failing, ...group }: Tally): RollGroup {
  if (failing.length === 0) return group
  const distinct = (textOf: (instance: ShownInstance) => string): string[] =>
    [...new Set(failing.map(textOf))].filter((text) => text !== '')
  return {
    ...group,
    hostnames: distinct(({ record }) => record.content.hostname).slice(0, HOSTNAMES_MAX),
    reasons: distinct(({ record }) => statusReason(record)).slice(0, REASONS_MAX),
  }
}

/**
 * Returns the versions, newest first. A version may be any text, so the version whose first
 * instance appeared last counts as the newest.
 */
function versionsOf(shown: readonly ShownInstance[]): string[] {
  const firstAt = new Map<string, number>()
  for (const { record } of shown) {
    const { version, clientVersion } = record.content
    if (clientVersion.at < (firstAt.get(version) ?? Infinity))
      firstAt.set(version, clientVersion.at)
  }
  return [...firstAt].sort(([, left], [, right]) => right - left).map(([version]) => version)
}

function stateOf(instance: ShownInstance, newest: string | undefined): RollState {
  const state = trafficStateOf(trafficFactsOf(instance))
  return state === 'up' && instance.record.content.version !== newest ? 'older' : state
}

/** Returns the instances that disappeared after `sinceMs`, newest first. */
function goneSince(absent: readonly Entry[], sinceMs: number): GoneInstance[] {
  const gone = new Map<string, GoneInstance>()
  for (const entry of absent) {
    const one = goneOf(entry, sinceMs)
    if (one) gone.set(zoneAndIdOf(one), one)
  }
  return [...gone.values()].sort((left, right) => right.at - left.at)
}

/**
 * Returns when and why an instance that is not shown has disappeared, if that was after `sinceMs`.
 * An instance that has moved to another site, or has given way to a registration, does not count.
 */
export function goneOf(entry: Readonly<Entry>, sinceMs = 0): GoneInstance | undefined {
  const { service, zone, id, record, history } = entry
  const { life } = record
  const at = life?.tombAtMs || (history.at(-1)?.atMs ?? 0)
  if (!life || at <= sinceMs || displacementOf(life)) return undefined
  if (
    service.remotes &&
    [...service.shown(service.withRemotes(id))].some((other) => other.zone === zone)
  )
    return undefined
  const reason = life.cancelled ? 'cancelled' : life.evicted ? 'evicted' : 'hidden'
  return { zone, id, at, reason }
}
