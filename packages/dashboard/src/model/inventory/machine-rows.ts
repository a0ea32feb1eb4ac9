/**
 * The rows of machines in a table, and what their state says besides the property `status`.
 *
 * @module
 */

import {
  foldName,
  isLoopback,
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
  /** Returns whether the machine has no agent, although its status does not say so. */
  readonly lacksAgent: (row: Resource) => boolean
  /** Returns the notes as a filter finds them. */
  readonly textsOf: (row: Resource) => readonly string[]
}

export const NO_AGENT = 'no agent'
/** The node maintains the first three, and a machine that is `offline` needs no agent. */
const STATUSES_WITHOUT_NOTE: ReadonlySet<string> = new Set(['', 'online', 'dead', 'offline'])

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

/** Returns whether a machine has a status such as `active`, which stays after its agent has gone. */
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

/** `agents` has the hostnames of all agents, folded by `hostKeyOf`, or is undefined if they are unknown. */
export function notesOf(
  machines: readonly TableRow[],
  services: Iterable<ServiceRoll>,
  agents?: ReadonlySet<string>,
): MachineNotes {
  const failing = failingByMachine(machines, failuresIn(services))
  const failingOn = (row: Resource): readonly string[] => failing.get(nameOf(row)) ?? []
  const lacksAgent = (row: Resource): boolean =>
    agents !== undefined && hidesAgent(row) && !agents.has(hostKeyOf(nameOf(row)))
  const textsOf = (row: Resource): string[] => [
    ...failingOn(row).map((service) => `failing: ${service}`),
    ...(lacksAgent(row) ? [NO_AGENT] : []),
  ]
  return { failingOn, lacksAgent, textsOf }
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

/** Machines with failing services come first, then dead ones. */
export function rankOfMachine(row: Resource, { failingOn }: MachineNotes): number {
  if (failingOn(row).length > 0) return 0
  return propertyOf(row, STATUS) === 'dead' ? 1 : 2
}
