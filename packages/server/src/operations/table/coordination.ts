/**
 * The operations on locks, elections and worker groups.
 *
 * @module
 */

import { EVERY_APP, SENTINEL_ENV } from '../../bridges/index.ts'
import type { Catalog, GroupEntry, Groups, Queues, ShardSource } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { ofCandidacy, ofCheckpoint } from '../costs.ts'
import {
  area,
  itself,
  some,
  someBelow,
  type First,
  type Rules,
  type Scope,
  type Touched,
} from '../rules.ts'
import { usable } from './lease-rights.ts'

const { reads, removes, renews, writes } = area('coordination')

const named = ({ name }: { readonly name: string }): Touched => name
const group = (place: { readonly group: string }): Touched => place.group
const groupsOf = ({ planes }: Scope): Groups => planes.catalog.groups

const queued = ([{ name, candidate }]: First<
  Record<'name' | 'candidate', string>
>): AuditSubject[] => [{ name, id: candidate }]
const worker = ([{ group: name, member }]: First<
  Record<'group' | 'member', string>
>): AuditSubject[] => [{ name, id: member }]

const queues = (use: 'leaders' | 'locks') =>
  ({
    enter: writes(named, {
      limited: (scope, request) =>
        scope.planes.catalog[use].enter({ ...request, among: usable(scope) }),
      audit: queued,
      costs: ({ catalog }, { name, candidate }) => ofCandidacy(catalog[use].queue(name), candidate),
    }),
    leave: removes(named, { audit: queued }),
    first: reads(itself),
    queue: reads(itself),
    subscribe: reads(itself),
    position: reads(named),
    isWaiting: reads(named),
    list: reads(
      ({ namePrefix }) => someBelow(namePrefix),
      ({ planes, may }, query) => planes.catalog[use].list({ ...query, among: may }),
    ),
  }) satisfies Rules<Queues>

const groups = {
  // Assignments and checkpoints outlive a change of the source, so the old source counts too.
  put: writes(itself, {
    limited: (scope, ...[name, spec, options]) => {
      const checkSource = sourceCheck(scope)
      checkSource(spec.source)
      return groupsOf(scope).put(name, spec, { ...options, checkSource })
    },
    costs: ({ catalog }, name, spec) => ({ writes: 1, grows: catalog.usage.ofGroup(name, spec) }),
  }),
  delete: removes(itself),
  saveCheckpoint: renews(group, { costs: ofCheckpoint }),
  get: reads(itself, readableGroup),
  drainsOf: reads(itself),
  subscribe: reads(itself),
  from: reads(some, readableGroups),
  members: {
    join: writes(group, {
      limited: (scope, request) =>
        groupsOf(scope).members.join({
          ...request,
          among: usable(scope),
          checkSource: sourceCheck(scope),
        }),
      audit: worker,
    }),
    edit: writes(group, { audit: worker }),
    leave: removes(group, { audit: worker }),
    assignmentAfter: reads(group, (scope, membership, generation) => {
      readableGroup(scope, membership.group)
      return groupsOf(scope).members.assignmentAfter(membership, generation)
    }),
  },
  reports: { acknowledge: renews(group), report: renews(group) },
} satisfies Rules<Groups>

export const queuesAndGroups = {
  leaders: { ...queues('leaders'), proclaim: writes(named, { audit: queued }) },
  locks: {
    ...queues('locks'),
    enterIfFree: writes(named, {
      limited: (scope, request) =>
        scope.planes.catalog.locks.enterIfFree({ ...request, among: usable(scope) }),
      audit: queued,
      costs: ({ catalog }, { name, candidate }) =>
        ofCandidacy(catalog.locks.queue(name), candidate),
    }),
    held: reads(itself),
  },
  groups,
} satisfies Rules<Catalog>

function readableGroup(scope: Scope, name: string): GroupEntry {
  const entry = groupsOf(scope).get(name)
  if (entry.spec) sourceCheck(scope)(entry.spec.source)
  return entry
}

function* readableGroups(scope: Scope, from: string): Iterable<readonly [string, GroupEntry]> {
  for (const [name, entry] of groupsOf(scope).from(from)) {
    const needs = entry.spec ? needsOf(scope, entry.spec.source) : []
    if ([name, ...needs].every(scope.may)) yield [name, entry]
  }
}

function sourceCheck(scope: Scope): (source: ShardSource) => void {
  return (source) => {
    for (const need of needsOf(scope, source)) scope.demand(need)
  }
}

/** The shards of a source show the ids and addresses of its instances or machines. */
function needsOf({ planes }: Scope, source: ShardSource): readonly Touched[] {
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
