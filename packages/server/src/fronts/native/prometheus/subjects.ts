/**
 * Checks a query, and reads the instances or the machines that it asks for.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  checkLimit,
  HOST_NAME,
  invalidArgument,
  isAtOrBelow,
  isLoopback,
  isReserved,
  LIMITS,
  MACHINE_SERVICE,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { getOrAdd, type Slices } from '@rollcall/runtime'
import {
  effectiveStatus,
  HOSTNAME,
  hostsOfMachine,
  MACHINE,
  machineNameOf,
  serviceKeyText,
  type Operations,
  type Resource,
  type ServiceKey,
  type ShownInstance,
} from '../../../operations/index.ts'
import { factsFilter, listOf } from '../../shared/requests/instance-filter.ts'
import type { Subject } from './groups.ts'

export interface TargetsRequest {
  readonly operations: Operations
  readonly query: TargetsQuery
  readonly slices: Slices
  /** Whether namespaces are read. */
  readonly hasCatalog: boolean
}

const PAGE = 500
/** A name that no env has, so `elsewhere` returns all envs. */
const NO_ENV = ''

type TargetsQuery = QueryOf<'GET /prometheus/targets'>

/**
 * Returns the services by env and name, and undefined for each service that a scan has skipped. If
 * the query names its services, the result can be read more than once. Throws `forbidden`.
 */
export function servicesOf({
  operations: { instances },
  query,
}: TargetsRequest): Iterable<ServiceKey | undefined> {
  const { env = instances.place.env, prefix = '' } = query
  const names = [...new Set(listOf(query.service))].sort()
  if (names.length > 0 && env !== '*') {
    const keys = names.map((service) => ({ env, service }))
    // Check the rights now, so that a refusal comes before the answer begins.
    for (const key of keys) instances.revisionOf(key)
    return keys
  }
  if (names.length > 0) {
    return names.flatMap((service) =>
      instances.elsewhere({ env: NO_ENV, service }).map((found) => ({ env: found.env, service })),
    )
  }
  const { withGaps } = instances.list({ env: env === '*' ? undefined : env, prefix })
  return isReserved(prefix) ? withGaps : withoutReserved(withGaps)
}

function* withoutReserved(
  services: Iterable<ServiceKey | undefined>,
): Iterable<ServiceKey | undefined> {
  for (const key of services) yield key && isReserved(key.service) ? undefined : key
}

/** Returns the instances of a service, and those of its `ports` that are not also instances. */
export async function instancesOf(
  reading: TargetsRequest,
  key: ServiceKey,
  ports: readonly Subject[] = [],
): Promise<Subject[]> {
  const { operations, slices } = reading
  const subjects: Subject[] = []
  const unlisted = new Map(ports.map((port) => [`${port.zone} ${port.id}`, port]))
  for (const shown of operations.instances.snapshot(key).instances) {
    const { zone, id, record, homeZone } = shown
    const placed = { id, facts: record.content, isRemote: homeZone !== undefined }
    subjects.push(subjectOf(shown, namespacesOf(reading, placed)))
    if (unlisted.size > 0) unlisted.delete(`${zone} ${id}`)
    if (slices.isOver()) await slices.pause()
  }
  return subjects.concat([...unlisted.values()])
}

/**
 * Returns the auxiliary ports of the query's services, by `serviceKeyText`. Callers of a service do
 * not get these ports, but they often serve its metrics.
 */
export async function auxiliaryPortsOf(reading: TargetsRequest): Promise<Map<string, Subject[]>> {
  const { operations, query, slices } = reading
  const { env = operations.instances.place.env, prefix = '' } = query
  const names = new Set(listOf(query.service))
  const isAsked = (key: ServiceKey): boolean =>
    (env === '*' || key.env === env) &&
    (names.size > 0 ? names.has(key.service) : key.service.startsWith(prefix))
  const ports = new Map<string, Subject[]>()
  for (const port of operations.instances.auxiliaryPorts()) {
    if (port && isAsked(port)) {
      const subject = { ...port, namespaces: namespacesOf(reading, port) }
      getOrAdd(ports, serviceKeyText(port), (): Subject[] => []).push(subject)
    }
    if (slices.isOver()) await slices.pause()
  }
  return ports
}

function namespacesOf(
  { operations, hasCatalog }: TargetsRequest,
  placed: Pick<Subject, 'id' | 'facts'> & { readonly isRemote: boolean },
): string[] {
  // Each site has its own catalog.
  if (!hasCatalog || placed.isRemote) return []
  return operations.catalog.machines
    .find(machineNameOf(placed))
    .map(({ ns }) => ns)
    .sort()
}

/** Joins the instances of `infra.machine` with the resources of the same hostname. */
export async function machinesOf(reading: TargetsRequest): Promise<Subject[]> {
  const { operations, query, slices } = reading
  const { instances } = operations
  const { env = '*', prefix = '' } = query
  const resources = await resourcesOf(reading)
  const machines = new Map<string, Subject>()
  const add = (key: string, subject: Subject, rows: readonly Resource[] = []): void => {
    if ([subject.id, key].some((name) => name.startsWith(prefix)) && !machines.has(key))
      machines.set(key, asMachine(subject, rows))
  }
  // The right to read the namespace tree is enough to see the machines in it.
  const envs = reading.hasCatalog
    ? operations.machineReports.envs()
    : instances.elsewhere({ env: NO_ENV, service: MACHINE_SERVICE })
  const isSkipped = envs === undefined
  const unlisted: Subject[] = []
  for (const found of envs?.filter((each) => env === '*' || each.env === env) ?? []) {
    for (const shown of instances.snapshot({ env: found.env, service: MACHINE_SERVICE })
      .instances) {
      if (shown.homeZone) add(`${shown.id} ${shown.zone}`, subjectOf(shown, []))
      else if (!resources.has(shown.id)) unlisted.push(subjectOf(shown, []))
      else add(shown.id, subjectOf(shown, []), resources.get(shown.id))
      if (slices.isOver()) await slices.pause()
    }
  }
  // The inventory may have a hostname in another letter case. Its exact agent has come first.
  for (const subject of unlisted) {
    const [row] = resources.size > 0 ? operations.catalog.machines.find(subject.id) : []
    const name = row?.properties[HOSTNAME] ?? subject.id
    const isFree = (machines.get(name)?.id ?? subject.id) === subject.id
    if (isFree) add(name, subject, resources.get(name))
    else add(subject.id, subject)
    if (slices.isOver()) await slices.pause()
  }
  const { zone } = instances.place
  for (const [id, rows] of env === '*' ? resources : []) {
    const facts = { hostname: id, version: '', addresses: [], tags: [], metadata: {} }
    const status = isSkipped && rows[0]?.properties['status'] === 'online' ? 'up' : 'down'
    add(id, { service: MACHINE_SERVICE, env: '', zone, id, status, facts, namespaces: [] }, rows)
    if (slices.isOver()) await slices.pause()
  }
  return [...machines.values()]
}

/** Returns the machine resources of each hostname, with those in guest leaves last. */
async function resourcesOf(reading: TargetsRequest): Promise<Map<string, readonly Resource[]>> {
  const { operations, slices, hasCatalog } = reading
  const rows = new Map<string, readonly Resource[]>()
  if (!hasCatalog) return rows
  let after: string | undefined
  do {
    const page = operations.catalog.resources.list({ type: MACHINE, ns: '', after, limit: PAGE })
    for (const row of page.resources) {
      const hostname = row.properties[HOSTNAME] ?? ''
      rows.set(
        hostname,
        rows.has(hostname) ? operations.catalog.machines.describe(hostname) : [row],
      )
    }
    after = page.next
    if (slices.isOver(PAGE)) await slices.pause()
  } while (after !== undefined)
  return rows
}

function subjectOf(shown: ShownInstance, namespaces: readonly string[]): Subject {
  const { service, zone, id, record } = shown
  const status = effectiveStatus(record)
  return {
    service: service.name,
    env: service.env,
    zone,
    id,
    status,
    facts: record.content,
    namespaces,
  }
}

/** Converts a subject to a machine. Its address has port 0, which the query's `port` replaces. */
function asMachine(subject: Subject, rows: readonly Resource[]): Subject {
  const { facts } = subject
  const properties = rows.reduceRight((all, row) => ({ ...all, ...row.properties }), {})
  const ips = [facts.metadata, properties].flatMap(hostsOfMachine).filter((ip) => isIP(ip) !== 0)
  const best = ips.find((ip) => !isLoopback(ip)) ?? ips[0] ?? HOST_NAME.exec(subject.id)?.[0]
  const addresses = best === undefined ? [] : [`tcp://${isIP(best) === 6 ? `[${best}]` : best}:0`]
  const namespaces = rows.map(({ ns }) => ns).sort()
  return { ...subject, facts: { ...facts, addresses }, namespaces, properties }
}

/** Throws for an invalid combination of parameters, since an empty list would hide the mistake. */
export function checkQuery({ kind, port, service, prefix, ns, catalog }: TargetsQuery): void {
  const refuse = (name: string, message: string): never => {
    throw invalidArgument(message, { field: `query.${name}` })
  }
  const names = listOf(service)
  checkLimit('services in one list', LIMITS.watchServicesMax, names.length)
  if (kind === 'machines' && port === undefined) {
    refuse('port', 'Machines have no port; add one, such as port=9100 for the node exporter.')
  }
  if (names.includes(MACHINE_SERVICE) || (kind === 'machines' && names.length > 0)) {
    refuse('service', 'For machines, send kind=machines and a port, without "service".')
  }
  if (names.length > 0 && prefix !== undefined) {
    refuse('prefix', 'Send either "service" or "prefix".')
  }
  if (ns !== undefined && catalog === false) refuse('ns', 'Send either "ns" or catalog=false.')
}

/** Returns the filter for all parameters that do not choose services. */
export function filterOf(query: TargetsQuery): (subject: Subject) => boolean {
  const { zone } = query
  const ns = query.ns?.normalize()
  const statuses = listOf(query.status)
  const facts = factsFilter(query)
  return (subject) =>
    (zone === undefined || subject.zone === zone) &&
    (statuses.length === 0 || statuses.includes(subject.status)) &&
    facts.fits(subject.facts) &&
    (ns === undefined || subject.namespaces.some((path) => isAtOrBelow(path, ns)))
}
