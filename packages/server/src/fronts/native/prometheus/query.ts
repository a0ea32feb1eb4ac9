/**
 * The query of a list of targets, and its filters.
 *
 * @module
 */

import {
  checkLimit,
  invalidArgument,
  LIMITS,
  MACHINE_SERVICE,
  isAtOrBelow,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { factsFilter, listOf } from '../../shared/requests/instance-filter.ts'
import type { Subject } from './groups.ts'

export type TargetsQuery = QueryOf<'GET /prometheus/targets'>

/** Throws for parameters that do not fit together, since an empty list would hide the mistake. */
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
