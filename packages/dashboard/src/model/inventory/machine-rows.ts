/**
 * The rows of machines in a table, and what their state says besides the property `status`.
 *
 * @module
 */

import {
  foldName,
  isLoopback,
  MACHINE_SERVICE,
  originalName,
  type Resource,
  type ServiceRoll,
} from '@rollcall/protocol'
import { machinesOf } from '../machines.ts'
import { nameOf } from '../names.ts'
import { STATUS } from './columns.ts'
import { propertyOf, valuesOf, type TableRow } from './rows.ts'

export interface MachineNotes {
  /** Returns the services that have a failing instance on the machine. */
  readonly failingOn: (row: Resource) => readonly string[]
  /** Says that the machine's agent is silent or missing, if its status does not say so. */
  readonly agentNoteOf: (row: Resource) => AgentNote | undefined
  /** Returns the notes as a filter finds them. */
  readonly textsOf: (row: Resource) => readonly string[]
}

export const NO_AGENT = 'no agent'
export const AGENT_SILENT = 'agent silent'
type AgentNote = typeof NO_AGENT | typeof AGENT_SILENT
/** These statuses do not claim that the machine runs. */
const STATUSES_WITHOUT_NOTE: ReadonlySet<string> = new Set(['', 'dead', 'offline'])

export function rowForEachMachine(resources: readonly Resource[]): TableRow[] {
  return machinesOf(resources).flatMap(({ status = '', resources: copies }) => {
    const [first] = copies
    if (!first) return []
    return { ...first, properties: { ...first.properties, [STATUS]: status }, copies }
  })
}

/** Folds the spellings of a hostname into one key. */
export function hostKeyOf(hostname: string): string {
  return foldName(hostname.replace(/\.$/, ''))
}

/** Returns whether a machine has a status such as `online` or `active`, which stays after its agent has gone. */
export function hidesAgent(row: Resource): boolean {
  return !STATUSES_WITHOUT_NOTE.has(propertyOf(row, STATUS) ?? '')
}

/** Returns the names of the failing services, by the hostname of their instances in lowercase. */
export function failuresIn(services: Iterable<ServiceRoll>): Map<string, string[]> {
  const failures = new Map<string, string[]>()
  for (const { service, groups } of services) {
    for (const hostname of groups.flatMap(({ hostnames = [] }) => hostnames)) {
      const key = hostname.toLowerCase()
      failures.set(key, [...(failures.get(key) ?? []), originalName(service)])
    }
  }
  return failures
}

/**
 * Returns the keys of the machines whose agent is listed without heartbeats (`late`), or has lately
 * disappeared without a cancel (`lost`).
 */
export function silentAgentsIn(
  services: Iterable<ServiceRoll>,
): Readonly<Record<'late' | 'lost', readonly string[]>> {
  const rolls = [...services].filter(({ service }) => service === MACHINE_SERVICE)
  const late = rolls.flatMap(({ overdue, groups }) => [
    ...(overdue?.instances.map(({ id }) => id) ?? []),
    ...groups.flatMap(({ state, ids, hostnames = [] }) =>
      state === 'held' ? [...ids, ...hostnames] : [],
    ),
  ])
  const lost = rolls.flatMap(({ gone }) => gone.filter(({ reason }) => reason !== 'cancelled'))
  return { late: late.map(hostKeyOf), lost: lost.map(({ id }) => hostKeyOf(id)) }
}

/**
 * Adds to an outdated set of agents the machines that have appeared or returned since, because
 * their agents may have registered after the read.
 */
export function withNewMachines(
  agents: ReadonlySet<string>,
  before: readonly Resource[],
  now: readonly Resource[],
): Set<string> {
  const keysOf = (rows: readonly Resource[]): string[] =>
    rows.filter(hidesAgent).map((row) => hostKeyOf(nameOf(row)))
  const known = new Set(keysOf(before))
  return new Set([...agents, ...keysOf(now).filter((key) => !known.has(key))])
}

/** `agents` has the hostnames of all agents, folded by `hostKeyOf`, or is undefined if they are unknown. */
export function notesOf(
  machines: readonly TableRow[],
  services: readonly ServiceRoll[],
  agents?: ReadonlySet<string>,
): MachineNotes {
  const failing = failingByMachine(machines, failuresIn(services))
  const failingOn = (row: Resource): readonly string[] => failing.get(nameOf(row)) ?? []
  const silent = silentAgentsIn(services)
  const [late, lost] = [new Set(silent.late), new Set(silent.lost)]
  const agentNoteOf = (row: Resource): AgentNote | undefined => {
    if (!hidesAgent(row)) return undefined
    const key = hostKeyOf(nameOf(row))
    if (late.has(key)) return AGENT_SILENT
    if (agents?.has(key)) return undefined
    return lost.has(key) ? AGENT_SILENT : agents && NO_AGENT
  }
  const textsOf = (row: Resource): string[] => [
    ...failingOn(row).map((service) => `failing: ${service}`),
    ...[agentNoteOf(row) ?? []].flat(),
  ]
  return { failingOn, agentNoteOf, textsOf }
}

function failingByMachine(
  machines: readonly TableRow[],
  failures: ReadonlyMap<string, readonly string[]>,
): Map<string, string[]> {
  const failing = new Map<string, string[]>()
  if (failures.size === 0) return failing
  const add = (hostname: string, host: string): void => {
    const services = failures.get(host.toLowerCase())
    if (services)
      failing.set(hostname, [...new Set([...(failing.get(hostname) ?? []), ...services])].sort())
  }
  // Nacos and Consul clients register an IP address as their hostname.
  const owners = new Map<string, Set<string>>()
  for (const row of machines) {
    add(nameOf(row), nameOf(row))
    for (const ip of valuesOf(row, 'ip').flatMap((list) => list.split(/[\s,]+/))) {
      if (failures.has(ip.toLowerCase()) && !isLoopback(ip))
        owners.set(ip, (owners.get(ip) ?? new Set<string>()).add(nameOf(row)))
    }
  }
  for (const [ip, [hostname = '', ...others]] of owners) if (others.length === 0) add(hostname, ip)
  return failing
}

/** Machines with failing services or a silent agent come first, then dead ones. */
export function rankOfMachine(row: Resource, { failingOn, agentNoteOf }: MachineNotes): number {
  const note = agentNoteOf(row)
  if (failingOn(row).length > 0 || note === AGENT_SILENT) return 0
  const status = propertyOf(row, STATUS)
  // A machine that is `online` without an agent is about to become dead.
  return status === 'dead' || (status === 'online' && note) ? 1 : 2
}
