/**
 * The table of everything that a caller can do. Each row names a method of a plane, its area,
 * whether it writes, the names for which it needs rights, and what the audit log says about it.
 * Arguments and results are those of the method. `rows.ts` explains the helpers, and `table/` has
 * the rows for user data.
 *
 * @module
 */

import type { Area, CatalogPart } from '@rollcall/protocol'
import type { Planes } from './planes.ts'
import {
  allNames,
  area,
  checkedLater,
  oneName,
  OPEN_METHOD,
  OPEN_PROPERTY,
  type Rows,
} from './rows.ts'
import { changes } from './table/changes.ts'
import { queuesAndGroups } from './table/coordination.ts'
import { keysAndLeases } from './table/keys.ts'
import { machineInstances, machineReports } from './table/machines.ts'
import { tree } from './table/namespaces.ts'
import {
  sentinel,
  sentinelHistory,
  sentinelMachines,
  sentinelRules,
  sentinelTraffic,
} from './table/sentinel.ts'
import {
  connected,
  consumers,
  instances,
  locations,
  overdue,
  persistent,
} from './table/services.ts'

const operator = area('operator')

/**
 * A caller is notified of changes in a part of the catalog if it may read some name in one of these
 * areas.
 */
const AREAS_OF: Readonly<Record<CatalogPart, readonly Area[]>> = {
  keys: ['keys'],
  leases: ['keys', 'coordination', 'operator'],
  elections: ['coordination'],
  groups: ['coordination'],
  namespaces: ['namespaces'],
}

/** What every caller learns about the catalog. Answers of many routes contain it. */
const catalogState = {
  readNow: OPEN_METHOD,
  readable: OPEN_METHOD,
  isShared: OPEN_PROPERTY,
  // A count or size is reported as 0 to a caller who may not read everything that it counts.
  status: operator.reads(checkedLater, ({ planes, may }) => {
    const status = planes.catalog.status()
    if (may({ name: '', below: 'all' })) return status
    const keys = may({ area: 'keys', name: '', below: 'all' }) ? status.keys : 0
    return { ...status, keys, leases: 0, sessions: 0, sizeBytes: 0 }
  }),
  subscribe: operator.reads(checkedLater, (scope, listener) =>
    scope.planes.catalog.subscribe((part) => {
      if (AREAS_OF[part].some((one) => scope.may({ area: one, name: '', below: 'some' })))
        listener(part)
    }),
  ),
} satisfies Rows<Planes['catalog']>

export const TABLE = {
  instances,
  persistent,
  connected,
  sentinel,
  sentinelTraffic,
  sentinelHistory,
  sentinelMachines,
  machineReports,
  machineInstances,
  catalog: {
    ...catalogState,
    ...keysAndLeases,
    ...queuesAndGroups,
    ...tree,
    sentinelRules,
    backups: {
      restore: operator.writes(allNames, {
        audit: ([, options]) => (options?.isDryRun === true ? [] : [{}]),
      }),
      // A backup is the only read that gets an audit line, because it copies every value.
      open: operator.reads(allNames, { audit: () => [{}] }),
      status: operator.reads(allNames),
    },
  },
  locations,
  consumers,
  overdue,
  changes,
  // Needs no right, since it returns nothing. Only `diagnose` shows what was noted.
  shortfalls: { note: OPEN_METHOD },
  // These need no right, because they only compute from a group that the caller has already read.
  coordinator: { node: OPEN_PROPERTY, planOf: OPEN_METHOD, countsOf: OPEN_METHOD },
  health: OPEN_METHOD,
  cluster: {
    hasOthers: OPEN_PROPERTY,
    removeMember: operator.writes(oneName),
    removeZone: operator.writes(oneName),
    status: operator.reads(allNames),
    members: operator.reads(allNames),
    zones: operator.reads(allNames),
  },
  catalogMembers: {
    identity: OPEN_PROPERTY,
    own: OPEN_PROPERTY,
    absence: OPEN_PROPERTY,
    isSecretRequired: OPEN_PROPERTY,
    copyOf: operator.reads(allNames),
    add: operator.writes(({ id }) => id),
    promote: operator.writes(oneName),
    remove: operator.writes(oneName),
    transfer: operator.writes(allNames, { audit: ([to], leader) => [{ to: leader ?? to }] }),
    recover: operator.writes(allNames),
  },
  audit: { recent: operator.reads(allNames) },
  clusterAudit: { read: operator.reads(allNames) },
  principals: { list: operator.reads(allNames) },
  limits: { useOf: operator.reads(allNames), sharesOf: operator.reads(allNames) },
  diagnose: operator.reads(allNames),
  diagnoseCluster: operator.reads(allNames),
  metrics: { text: area('metrics').reads(allNames) },
} satisfies Rows<Planes>

/** Returns the area of a row, such as `catalog.kv.put`; undefined if the table has no such row. */
export function areaOfOperation(operation: string): Area | undefined {
  type Branch = Readonly<Record<string, unknown>> | undefined
  const row = operation.split('.').reduce<Branch>((above, name) => above?.[name] as Branch, TABLE)
  return row?.['area'] as Area | undefined
}
