/**
 * Reviews all machines in the catalog, and lists what to write.
 *
 * @module
 */

import {
  HOSTNAME,
  MACHINE,
  type Machines,
  type Resource,
  type Resources,
} from '../../../catalog/index.ts'
import type { Absences } from './absences.ts'
import {
  DEATHS_WINDOW_MS,
  deathsAllowed,
  judge,
  machineStateOf,
  type MachineState,
  type PresenceSettings,
  type Sight,
  type PresenceVerdict,
} from './judgement.ts'
import type { MachineAgents } from './machine-agents.ts'

/** The parts of the catalog that the bridge uses. */
export interface MachineCatalog {
  readonly resources: Pick<Resources, 'list'>
  readonly machines: Pick<
    Machines,
    | 'hasTeams'
    | 'nameOf'
    | 'findExact'
    | 'register'
    | 'missedLeaves'
    | 'addToMissedLeaves'
    | 'merge'
    | 'remove'
    | 'addresses'
  >
}

/**
 * A change of one machine. `revision` is the revision of its resources at the time of the review.
 */
export interface Task {
  readonly hostname: string
  /** The namespace of the resource to change. Undefined means all namespaces. */
  readonly ns: string | undefined
  readonly verdict: Exclude<PresenceVerdict, 'keep'>
  readonly revision: number
}

export interface Review {
  readonly tasks: readonly Task[]
  /**
   * The number of machines that would have been declared dead without the limit of `deathsAllowed`.
   */
  readonly heldBack: number
}

export interface ReviewOptions {
  readonly catalog: MachineCatalog
  readonly agents: MachineAgents
  readonly absences: Absences
  readonly settings: PresenceSettings
  readonly wallMs: number
}

/** The tasks that declare one machine dead. */
interface Dying {
  readonly hostname: string
  readonly absentMs: number
  readonly tasks: readonly Task[]
}

/** Resources of a machine that share one status. */
interface Reviewed extends Pick<Task, 'hostname' | 'ns'> {
  readonly state: MachineState
  readonly sight: Sight
  readonly verdict: PresenceVerdict
}

/** The number of machines in a page. Reviewing a page takes a few milliseconds. */
const PAGE = 250

/** Reviews every machine, in pages. Returns undefined once `yieldTurn` resolves to false. */
export async function reviewAll(
  options: ReviewOptions,
  yieldTurn: () => Promise<boolean>,
): Promise<Review | undefined> {
  const { catalog, absences } = options
  const hostnames = new Set<string>()
  const subjects = new Set<string>()
  const dying: Dying[] = []
  const tasks: Task[] = []
  const fleet = { online: 0, diedLately: 0 }
  let after: string | undefined
  do {
    const page = catalog.resources.list({ type: MACHINE, ns: '', after, limit: PAGE })
    for (const { properties } of page.resources) {
      const hostname = properties[HOSTNAME] ?? ''
      if (hostname === '' || hostnames.has(hostname)) continue
      hostnames.add(hostname)
      const parts = review(hostname, catalog.machines.findExact(hostname), options)
      for (const part of parts) subjects.add(subjectOf(part))
      if (parts.some(({ state }) => isOnline(state))) fleet.online += 1
      else if (parts.some(({ state }) => hasDiedLately(state, options.wallMs)))
        fleet.diedLately += 1
      tasks.push(...parts.filter(({ verdict }) => verdict !== 'die').flatMap(tasksOf))
      const deaths = parts.filter(({ verdict }) => verdict === 'die')
      const sight = deaths[0]?.sight
      if (sight?.kind !== 'absent') continue
      dying.push({ hostname, absentMs: sight.forMs, tasks: deaths.flatMap(tasksOf) })
    }
    after = page.next
    if (!(await yieldTurn())) return undefined
  } while (after !== undefined)
  absences.keep(subjects)
  const allowed = dying.sort(longestAbsentFirst).slice(0, deathsAllowed(fleet))
  return {
    tasks: [...tasks, ...allowed.flatMap((one) => one.tasks)],
    heldBack: dying.length - allowed.length,
  }
}

/** Returns what to write for one machine that is present. */
export function reviewSeen(
  hostname: string,
  rows: readonly Resource[],
  options: ReviewOptions,
): readonly Task[] {
  return review(hostname, rows, options)
    .filter(({ verdict }) => verdict !== 'die')
    .flatMap(tasksOf)
}

/** Returns the name under which `Absences` knows some resources of a machine. */
export function subjectOf({ hostname, ns }: Pick<Task, 'hostname' | 'ns'>): string {
  return ns === undefined ? hostname : `${ns} ${hostname}`
}

/**
 * Reviews one machine. With teams, each resource has its own status, so that no team changes the
 * status of another team's resource.
 */
function review(
  hostname: string,
  rows: readonly Resource[],
  options: ReviewOptions,
): readonly Reviewed[] {
  const { catalog, settings, wallMs } = options
  const parts = catalog.machines.hasTeams
    ? rows.map((row) => ({ ns: row.ns, state: machineStateOf([row]) }))
    : [{ ns: undefined, state: machineStateOf(rows) }]
  return parts.map(({ ns, state }) => {
    const sight = sightOf({ hostname, ns }, options)
    return { hostname, ns, state, sight, verdict: judge(state, sight, { ...settings, wallMs }) }
  })
}

function tasksOf({ hostname, ns, verdict, state: { revision } }: Reviewed): readonly Task[] {
  return verdict === 'keep' ? [] : [{ hostname, ns, verdict, revision }]
}

function sightOf(
  part: Pick<Task, 'hostname' | 'ns'>,
  { agents, absences }: Pick<ReviewOptions, 'agents' | 'absences'>,
): Sight {
  const sightings = agents.of(part.hostname)
  const subject = subjectOf(part)
  if (sightings.length === 0) return { kind: 'absent', forMs: absences.absent(subject) }
  if (sightings.every(({ isHeld }) => isHeld)) {
    // It is unknown how long the machine has been silent, so it gets a grace period when protection
    // ends.
    absences.forget(subject)
    return { kind: 'held' }
  }
  absences.present(subject)
  return { kind: 'present' }
}

function isOnline({ status }: MachineState): boolean {
  return status === 'online' || status === 'mixed'
}

function hasDiedLately({ status, deadSinceS }: MachineState, wallMs: number): boolean {
  if (status !== 'dead' || deadSinceS === undefined) return false
  return wallMs - deadSinceS * 1_000 < DEATHS_WINDOW_MS
}

/** Sorts by hostname if the times are equal, so that all nodes choose the same machines. */
function longestAbsentFirst(left: Dying, right: Dying): number {
  return right.absentMs - left.absentMs || (left.hostname < right.hostname ? -1 : 1)
}
