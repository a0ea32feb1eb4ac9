/**
 * All that a caller can do. Each row names a method of a plane, its area, whether it writes, the
 * names that it touches, and what the audit log says about it. Arguments and results are those of
 * the method. `table/` has the rows for the data of users.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import type { Planes } from './planes.ts'
import { all, area, FACT, itself, OPEN, type Rules } from './rules.ts'
import { connected } from './table/connected.ts'
import { consumers } from './table/consumers.ts'
import { queuesAndGroups } from './table/coordination.ts'
import { keysAndLeases } from './table/keys.ts'
import { machineReports } from './table/machines.ts'
import { tree } from './table/namespaces.ts'
import { catalogState } from './table/node.ts'
import { sentinelMachines, sentinelRules, sentinelTraffic } from './table/sentinel-rules.ts'
import { instances, locations, overdue, persistent, sentinel } from './table/services.ts'

const operator = area('operator')

export const TABLE = {
  instances,
  persistent,
  connected,
  sentinel,
  sentinelTraffic,
  sentinelMachines,
  machineReports,
  catalog: {
    ...catalogState,
    ...keysAndLeases,
    ...queuesAndGroups,
    ...tree,
    sentinelRules,
    backups: {
      restore: operator.writes(all, {
        audit: ([, options]) => (options?.isDryRun === true ? [] : [{}]),
      }),
      // The only read with a line, since it copies every value.
      open: operator.reads(all, { audit: () => [{}] }),
      status: operator.reads(all),
    },
  },
  locations,
  consumers,
  overdue,
  // Needs no right, since it returns nothing. Only `diagnose` shows what was noted.
  shortfalls: { note: OPEN },
  // These only compute from a group that the caller has read.
  coordinator: { node: FACT, planOf: OPEN, countsOf: OPEN },
  health: OPEN,
  cluster: {
    hasOthers: FACT,
    removeMember: operator.writes(itself),
    removeZone: operator.writes(itself),
    status: operator.reads(all),
    members: operator.reads(all),
    zones: operator.reads(all),
  },
  catalogMembers: {
    identity: FACT,
    own: FACT,
    absence: FACT,
    isSecretRequired: FACT,
    add: operator.writes(({ id }) => id),
    promote: operator.writes(itself),
    remove: operator.writes(itself),
    transfer: operator.writes(all, { audit: ([to], leader) => [{ to: leader ?? to }] }),
    recover: operator.writes(all),
  },
  audit: { recent: operator.reads(all) },
  clusterAudit: { read: operator.reads(all) },
  principals: { list: operator.reads(all) },
  limits: { useOf: operator.reads(all), sharesOf: operator.reads(all) },
  diagnose: operator.reads(all),
  metrics: { text: area('metrics').reads(all) },
} satisfies Rules<Planes>

/** Returns the area of a row, such as `catalog.kv.put`; undefined if the table has no such row. */
export function areaOfOperation(operation: string): Area | undefined {
  type Branch = Readonly<Record<string, unknown>> | undefined
  const row = operation.split('.').reduce<Branch>((above, name) => above?.[name] as Branch, TABLE)
  return row?.['area'] as Area | undefined
}
