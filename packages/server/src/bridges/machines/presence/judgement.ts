/**
 * Decides what to write for a machine, from its resources and its heartbeats.
 *
 * ```
 *                    seen                         absent for deadAfterMs
 *        ┌──────── online ◀──────────────┐    online ────────▶ dead ────────▶ (removed)
 *        ▼                               │ seen                     removeAfterMs
 *     offline: set by an operator ───────┘
 *                          sleep has ended
 * ```
 *
 * A pure function: time is an argument. `deathsAllowed` limits how many machines may die at once.
 *
 * @module
 */

import type { Resource } from '../../../catalog/index.ts'

export interface PresenceSettings {
  /** How long a machine is absent before it is declared dead. */
  readonly deadAfterMs: number
  /** How long a machine is dead before it is removed from all namespaces. Undefined: never. */
  readonly removeAfterMs: number | undefined
}

/** Whether a machine is present, held (it has expired, but protection retains it), or absent. */
export type Sight =
  | { readonly kind: 'present' }
  | { readonly kind: 'held' }
  | { readonly kind: 'absent'; readonly forMs: number }

/** What to do with all resources of a machine. */
export type PresenceVerdict = 'keep' | 'revive' | 'wake' | 'die' | 'remove'

/** The combined state of all resources with one hostname. */
export interface MachineState {
  /**
   * `mixed`: some resources are online, others dead or without a status. `other`: an unknown
   * status.
   */
  readonly status: 'online' | 'dead' | 'unknown' | 'mixed' | 'offline' | 'other'
  /** When an offline machine becomes online again, in epoch seconds. */
  readonly sleepUntilS: number | undefined
  /** When the machine was declared dead, in epoch seconds. */
  readonly deadSinceS: number | undefined
  /** The revision of its newest resource. */
  readonly revision: number
}

/** The properties of a machine that contain its presence. */
export const STATUS = 'status'
const SLEEP = 'sleep'
/** Not part of the original protocol. The time of death must survive a restart of the registry. */
const DEAD_SINCE = 'deadSince'

const MS_PER_S = 1_000
const SECONDS = /^[1-9]\d{0,11}$/

/** Decides for one machine. `wallMs` is in epoch milliseconds. */
export function judge(
  state: MachineState,
  sight: Sight,
  { wallMs, deadAfterMs, removeAfterMs }: PresenceSettings & { readonly wallMs: number },
): PresenceVerdict {
  if (state.status === 'offline') {
    const { sleepUntilS } = state
    return sleepUntilS !== undefined && sleepUntilS * MS_PER_S <= wallMs ? 'wake' : 'keep'
  }
  if (state.status === 'other' || sight.kind === 'held') return 'keep'
  if (sight.kind === 'present') return state.status === 'online' ? 'keep' : 'revive'
  // The machine was never reported as online, so nothing has changed.
  if (state.status === 'unknown' || sight.forMs < deadAfterMs) return 'keep'
  if (state.status !== 'dead') return 'die'
  if (removeAfterMs === undefined) return 'keep'
  const deadForMs =
    state.deadSinceS === undefined
      ? sight.forMs - deadAfterMs
      : wallMs - state.deadSinceS * MS_PER_S
  return deadForMs >= removeAfterMs ? 'remove' : 'keep'
}

/** Returns the properties to write into every resource of the machine. Null removes a property. */
export function writtenBy(
  verdict: 'revive' | 'wake' | 'die',
  wallMs: number,
): Readonly<Record<string, string | null>> {
  if (verdict === 'die') {
    return { [STATUS]: 'dead', [DEAD_SINCE]: String(Math.floor(wallMs / MS_PER_S)) }
  }
  const online = { [STATUS]: 'online', [DEAD_SINCE]: null }
  return verdict === 'wake' ? { ...online, [SLEEP]: null } : online
}

/**
 * Combines the resources of one machine. If an operator has set one of them offline, the whole
 * machine is offline.
 */
export function machineStateOf(rows: readonly Resource[]): MachineState {
  const of = (name: string) => rows.map(({ properties }) => properties[name] ?? '')
  const statuses = new Set(of(STATUS))
  return {
    status: combine(statuses),
    sleepUntilS: latest(
      rows.flatMap(({ properties }) =>
        properties[STATUS] === 'offline' ? [secondsOf(properties[SLEEP])] : [],
      ),
    ),
    deadSinceS: latest(of(DEAD_SINCE).map(secondsOf)),
    revision: Math.max(0, ...rows.map(({ revision }) => revision)),
  }
}

function combine(statuses: ReadonlySet<string>): MachineState['status'] {
  if (statuses.has('offline')) return 'offline'
  const [first = ''] = statuses
  for (const status of statuses) if (!OURS.has(status)) return 'other'
  if (statuses.size > 1) return 'mixed'
  return first === 'online' || first === 'dead' ? first : 'unknown'
}

/** The statuses that the bridge may overwrite, including a missing one. */
const OURS: ReadonlySet<string> = new Set(['', 'online', 'dead'])

/** Returns the latest time, or undefined if any time is missing. */
function latest(times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined)
  return known.length > 0 && known.length === times.length ? Math.max(...known) : undefined
}

function secondsOf(text = ''): number | undefined {
  return SECONDS.test(text) ? Number(text) : undefined
}

/** The window in which deaths are counted. */
export const DEATHS_WINDOW_MS = 3_600_000

/**
 * The fraction of the machines that may be declared dead within a window, relative to those online
 * at its start.
 */
const DEATHS_RATIO = 0.15

/** The number that may always be declared dead in a window. */
const DEATHS_FREE = 3

export interface Fleet {
  /** Machines with the status `online`, whether present or not. */
  readonly online: number
  /** Machines that were declared dead within the window. */
  readonly diedLately: number
}

/**
 * Returns how many more machines may be declared dead now.
 *
 * If many machines disappear together, the cause is more often the network or the registry than the
 * machines. The instance plane retains instances that expire within the same minutes. This limit
 * applies afterwards, when that protection has ended. Within an hour, at most 15 % of the machines
 * that were online are declared dead, but always up to three. Those that are absent the longest
 * come first; the others remain online. So a mistake affects few machines, and operators have time
 * to react.
 *
 * Recent deaths are counted from the resources (`deadSince`), not in memory. So a restart does not
 * reset the limit, and nodes that share a catalog share it.
 */
export function deathsAllowed({ online, diedLately }: Fleet): number {
  const bound = Math.max(DEATHS_FREE, Math.floor((online + diedLately) * DEATHS_RATIO))
  return Math.max(0, bound - diedLately)
}
