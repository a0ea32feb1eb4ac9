/**
 * The operations on locks, elections and worker groups.
 *
 * @module
 */

import { EVERY_APP, SENTINEL_ENV } from '../../bridges/index.ts'
import type { Catalog, GroupEntry, Groups, Queues, ShardSource } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { costOfCandidacy, costOfCheckpoint } from '../costs.ts'
import {
  area,
  oneName,
  someBelow,
  someName,
  type FirstArg,
  type RowNeed,
  type Rows,
  type Scope,
} from '../rows.ts'
import { usableLeases } from './lease-rights.ts'

const { reads, removes, writesRoutinely, writes } = area('coordination')

const named = ({ name }: { readonly name: string }): RowNeed => name
const group = (place: { readonly group: string }): RowNeed => place.group
const groupsOf = ({ planes }: Scope): Groups => planes.catalog.groups

const candidateLine = ([{ name, candidate }]: FirstArg<
  Record<'name' | 'candidate', string>
>): AuditSubject[] => [{ name, id: candidate }]
const workerLine = ([{ group: name, member }]: FirstArg<
  Record<'group' | 'member', string>
>): AuditSubject[] => [{ name, id: member }]

const queues = (use: 'leaders' | 'locks') =>
  ({
    enter: writes(named, {
      forLimitedRights: (scope, request) =>
        scope.planes.catalog[use].enter({ ...request, among: usableLeases(scope) }),
      audit: candidateLine,
      cost: ({ catalog }, request) => costOfCandidacy(catalog[use], request),
    }),
    leave: removes(named, { audit: candidateLine }),
    first: reads(oneName),
    queue: reads(oneName),
    subscribe: reads(oneName),
    position: reads(named),
    isWaiting: reads(named),
    list: reads(
      ({ namePrefix }) => someBelow(namePrefix),
      ({ planes, may }, query) => planes.catalog[use].list({ ...query, among: may }),
    ),
  }) satisfies Rows<Queues>

const groups = {
  // The caller also needs the rights for the old source, because assignments and checkpoints
  // outlive a change of the source.
  put: writes(oneName, {
    forLimitedRights: (scope, ...[name, spec, options]) => {
      const checkSource = sourceCheck(scope)
      checkSource(spec.source)
      return groupsOf(scope).put(name, spec, { ...options, checkSource })
    },
    cost: ({ catalog }, name, spec) => ({ writes: 1, adds: catalog.usage.ofGroup(name, spec) }),
  }),
  delete: removes(oneName),
  saveCheckpoint: writesRoutinely(group, { cost: costOfCheckpoint }),
  deleteCheckpoint: removes(oneName, { audit: ([name, id]) => [{ name, id }] }),
  get: reads(oneName, readableGroup),
  drainsOf: reads(oneName),
  subscribe: reads(oneName),
  from: reads(someName, readableGroups),
  members: {
    join: writes(group, {
      forLimitedRights: (scope, request) =>
        groupsOf(scope).members.join({
          ...request,
          among: usableLeases(scope),
          checkSource: sourceCheck(scope),
        }),
      audit: workerLine,
    }),
    edit: writes(group, { audit: workerLine }),
    leave: removes(group, { audit: workerLine }),
    assignmentAfter: reads(group, (scope, membership, generation) => {
      readableGroup(scope, membership.group)
      return groupsOf(scope).members.assignmentAfter(membership, generation)
    }),
  },
  reports: { acknowledge: writesRoutinely(group), report: writesRoutinely(group) },
} satisfies Rows<Groups>

export const queuesAndGroups = {
  leaders: { ...queues('leaders'), proclaim: writes(named, { audit: candidateLine }) },
  locks: {
    ...queues('locks'),
    enterIfFree: writes(named, {
      forLimitedRights: (scope, request) =>
        scope.planes.catalog.locks.enterIfFree({ ...request, among: usableLeases(scope) }),
      audit: candidateLine,
      cost: ({ catalog }, request) => costOfCandidacy(catalog.locks, request),
    }),
    held: reads(oneName),
  },
  groups,
} satisfies Rows<Catalog>

function readableGroup(scope: Scope, name: string): GroupEntry {
  const entry = groupsOf(scope).get(name)
  if (entry.spec) sourceCheck(scope)(entry.spec.source)
  return entry
}

function* readableGroups(scope: Scope, from: string): Iterable<readonly [string, GroupEntry]> {
  for (const [name, entry] of groupsOf(scope).from(from)) {
    const needs = entry.spec ? needsOfSource(scope, entry.spec.source) : []
    if ([name, ...needs].every(scope.may)) yield [name, entry]
  }
}

function sourceCheck(scope: Scope): (source: ShardSource) => void {
  return (source) => {
    for (const need of needsOfSource(scope, source)) scope.demand(need)
  }
}

/**
 * Returns the rights needed for a shard source. Its shards reveal the ids and addresses of its
 * instances or machines.
 */
function needsOfSource({ planes }: Scope, source: ShardSource): readonly RowNeed[] {
  const may = 'read'
  if ('machines' in source)
    return [{ area: 'namespaces', may, name: source.machines, below: 'all' }]
  if ('service' in source) {
    const { service: name, env = planes.instances.place.env } = source
    return [{ area: 'services', may, name, env }]
  }
  if (!('sentinel' in source)) return []
  const app = { area: 'services', may, name: source.sentinel, env: SENTINEL_ENV } as const
  return [source.sentinel === EVERY_APP ? { ...app, name: '', below: 'all' } : app]
}
