/**
 * Merges the callers that the nodes have reported into one list, and finds the service of each
 * caller.
 *
 * @module
 */

import type { Consumer, ConsumerSummary, KeyWatchers, Neighbour } from '@rollcall/protocol'
import { compareText, type Steps } from '@rollcall/runtime'
import { serviceKeyText, type ServiceKey } from '../../instances/index.ts'
import { servicesClaimed } from './meanings.ts'
import { isRunning } from './running.ts'
import { WATCHING, type CallerGroup } from './shares.ts'

export interface CallerListOptions {
  readonly defaultEnv: string
  readonly servicesAt: (ip: string) => readonly ServiceKey[]
  /** Whether the reader may see the name of a service. */
  readonly among: (key: ServiceKey) => boolean
  readonly nowMs: number
  readonly limit: number
  /** For the watchers of a key: a revision since which the key has not changed. */
  readonly changedAt?: number | undefined
  /**
   * Whether the callers are the watchers of a key. If so, each listed caller has the field
   * `running`.
   */
  readonly isOfKey?: boolean
}

type ListedCaller = KeyWatchers['watchers'][number]
type Arrival = NonNullable<KeyWatchers['arrival']>

export interface CallerList extends Omit<ConsumerSummary, keyof ServiceKey> {
  /** The first `limit` callers, ordered by activity. */
  readonly callers: ListedCaller[]
  /**
   * How far the last change of a key has arrived, counted over all callers, including unlisted
   * callers. Only meaningful for the watchers of a key.
   */
  readonly arrival: Arrival
  readonly protocols: ReadonlySet<string>
}

interface Row extends Pick<CallerGroup, 'prefix'> {
  readonly address: string
  readonly principal: string
  readonly protocol: string
  readonly claimed: readonly ServiceKey[]
  readonly ageS: number
  readonly sent: number | undefined
  running: boolean
}

export const NEIGHBOURS_MAX = 1_000
const SERVICES_PER_CALLER_MAX = 20
/** The work for one caller: parsing its address, and checking rights. */
const STEPS_PER_CALLER = 4

export function* listCallers(
  groups: readonly CallerGroup[],
  naming: CallerListOptions,
): Steps<CallerList> {
  const rows = yield* joined(groups, naming.defaultEnv)
  const neighbours = new Map<string, Neighbour>()
  const protocols = new Set<string>()
  let first: CallerList['callers'] = []
  let unnamed = 0
  const arrival: Arrival = { running: 0, current: 0, unknown: 0 }
  for (const { claimed, ageS, sent, running, address, ...row } of rows.values()) {
    const by = claimed.length > 0 ? 'name' : 'address'
    const all = by === 'name' ? claimed : naming.servicesAt(address)
    const services = all.filter(naming.among)
    const activity = activityOf(ageS, naming.nowMs)
    for (const key of services) addCaller(neighbours, { ...key, by, callers: 1, ...activity })
    if (services.length === 0) unnamed += 1
    protocols.add(row.protocol)
    const current = sent === undefined ? undefined : sent >= (naming.changedAt ?? 0)
    if (running) addRunning(arrival, current)
    first.push({
      ...(address !== '' && { address }),
      ...row,
      services: services.slice(0, SERVICES_PER_CALLER_MAX),
      ...(services.length > 0 && { by }),
      ...activity,
      ...(current !== undefined && { current }),
      ...(naming.isOfKey && { running }),
    })
    // Sort and trim along the way, because one sort of all callers would block for too long.
    if (first.length === 2 * naming.limit) first = first.sort(byActivity).slice(0, naming.limit)
    yield STEPS_PER_CALLER + all.length
  }
  const services = [...neighbours.values()].sort((a, b) => b.callers - a.callers || byName(a, b))
  return {
    services: services.slice(0, NEIGHBOURS_MAX),
    total: rows.size,
    unnamed,
    callers: first.sort(byActivity).slice(0, naming.limit),
    arrival,
    protocols,
  }
}

export function activityOf(ageS: number, nowMs: number): Pick<Consumer, 'watching' | 'lastAt'> {
  return { watching: ageS === WATCHING, lastAt: nowMs - Math.max(ageS, 0) * 1_000 }
}

export function byName(one: ServiceKey, other: ServiceKey): number {
  return compareText(one.service, other.service) || compareText(one.env, other.env)
}

/**
 * Merges duplicates: a caller may have asked several nodes, and used several spellings of a name.
 */
function* joined(groups: readonly CallerGroup[], defaultEnv: string): Steps<Map<string, Row>> {
  const rows = new Map<string, Row>()
  for (const { claim, prefix, callers } of groups) {
    const claimed = servicesClaimed(claim, defaultEnv)
    const ofGroup = JSON.stringify([claimed, prefix])
    for (const [address, principal, protocol, ageS, sent, pauseS] of callers) {
      const id = `${address} ${protocol} ${principal} ${ofGroup}`
      const known = rows.get(id)
      // Each node knows only the pauses between the polls that it received, so the caller counts as
      // running if any node still expects it.
      const running = known?.running === true || isRunning(ageS, pauseS)
      // Of two open watches, use the watch that is further behind. Of two closed watches, use the
      // watch that is further ahead.
      const lead = ((sent ?? 0) - (known?.sent ?? 0)) * (ageS === WATCHING ? -1 : 1)
      if (!known || ageS < known.ageS || (ageS === known.ageS && lead > 0)) {
        rows.set(id, {
          address,
          principal,
          protocol,
          claimed,
          ageS,
          sent,
          running,
          ...(prefix !== undefined && { prefix }),
        })
      } else known.running = running
      yield 1
    }
  }
  return rows
}

function addRunning(arrival: Arrival, current: boolean | undefined): void {
  arrival.running += 1
  if (current === undefined) arrival.unknown += 1
  else if (current) arrival.current += 1
}

function addCaller(neighbours: Map<string, Neighbour>, one: Neighbour): void {
  const id = serviceKeyText(one)
  const sum = neighbours.get(id)
  if (!sum) return void neighbours.set(id, one)
  sum.callers += 1
  sum.watching ||= one.watching
  sum.lastAt = Math.max(sum.lastAt, one.lastAt)
  if (one.by === 'name') sum.by = 'name'
}

function byActivity(one: ListedCaller, other: ListedCaller): number {
  return (
    Number(other.watching) - Number(one.watching) ||
    Number(other.running === true) - Number(one.running === true) ||
    other.lastAt - one.lastAt ||
    compareText(one.address ?? '', other.address ?? '') ||
    compareText(one.protocol, other.protocol)
  )
}
