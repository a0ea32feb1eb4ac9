/**
 * The query of a list of targets, and its filters.
 *
 * @module
 */

import {
  invalidArgument,
  limitExceeded,
  LIMITS,
  MACHINE_SERVICE,
  isAtOrBelow,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { METADATA_PREFIX } from '../../shared/requests/instance-filter.ts'
import type { Subject } from './groups.ts'

export type TargetsQuery = QueryOf<'GET /prometheus/targets'>

/** Throws for parameters that do not fit together, since an empty list would hide the mistake. */
export function checkQuery({ kind, port, service, prefix, ns, catalog }: TargetsQuery): void {
  const refuse = (name: string, message: string): never => {
    throw invalidArgument(message, { field: `query.${name}` })
  }
  const names = listOf(service)
  if (names.length > LIMITS.watchServicesMax) {
    throw limitExceeded('services in one list', LIMITS.watchServicesMax, names.length)
  }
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
  const { zone, version } = query
  const ns = query.ns?.normalize()
  const [statuses, tags] = [listOf(query.status), listOf(query.tag)]
  const pairs = Object.entries(query)
    .filter(([name]) => name.startsWith(METADATA_PREFIX))
    .map(([name, value]) => [name.slice(METADATA_PREFIX.length), value] as const)
  return (subject) =>
    (zone === undefined || subject.zone === zone) &&
    (version === undefined || subject.facts.version === version) &&
    (statuses.length === 0 || statuses.includes(subject.status)) &&
    tags.every((tag) => subject.facts.tags.includes(tag)) &&
    pairs.every(([name, value]) => subject.facts.metadata[name] === value) &&
    (ns === undefined || subject.namespaces.some((path) => isAtOrBelow(path, ns)))
}

export function listOf<T extends string>(given: T | readonly T[] | undefined): readonly T[] {
  return typeof given === 'string' ? [given] : (given ?? [])
}
