/**
 * The parts of a node that operations call.
 *
 * @module
 */

import type { ClusterDiagnosis, Diagnosis } from '@rollcall/protocol'
import type {
  AppMachines,
  Changes,
  ClusterAudit,
  ConnectedInstances,
  Consumers,
  GroupCoordinator,
  MachineInstances,
  MachineReports,
  Limits,
  Locations,
  MemoryRoom,
  OverdueHeartbeats,
  PersistentInstances,
  Principals,
  SentinelDirectory,
  SentinelHistories,
  SentinelTraffic,
  Shortfalls,
} from '../bridges/index.ts'
import type { Catalog } from '../catalog/index.ts'
import type { InstancePlane } from '../instances/index.ts'
import type { Audit } from '../security/index.ts'
import type { NodeMetrics } from '../telemetry/index.ts'
import type { CatalogMembers } from './catalog-members.ts'
import type { ClusterHealth, ClusterView } from './cluster-view.ts'

export interface Planes {
  readonly instances: InstancePlane
  readonly catalog: Catalog
  readonly persistent: Pick<
    PersistentInstances,
    'register' | 'setHealth' | 'validate' | 'report' | 'bodyOf' | 'replaceForeign'
  >
  readonly connected: Omit<ConnectedInstances, 'run'>
  readonly machineReports: Pick<MachineReports, 'report' | 'renew' | 'envs'>
  readonly limits: Limits
  readonly memory: Pick<MemoryRoom, 'refuses' | 'check'>
  readonly locations: Locations
  readonly machineInstances: MachineInstances
  readonly consumers: Omit<Consumers, 'run'>
  readonly changes: Pick<Changes, 'list'>
  readonly overdue: Pick<OverdueHeartbeats, 'of' | 'all'>
  readonly shortfalls: Pick<Shortfalls, 'note'>
  readonly sentinel: SentinelDirectory
  readonly sentinelTraffic: Pick<SentinelTraffic, 'resources' | 'metrics' | 'activity'>
  readonly sentinelHistory: Pick<SentinelHistories, 'read'>
  readonly sentinelMachines: Pick<AppMachines, 'show' | 'held'>
  readonly coordinator: Pick<GroupCoordinator, 'node' | 'planOf' | 'countsOf'>
  readonly cluster: ClusterView
  readonly health: () => ClusterHealth
  /** Undefined unless the nodes run the members of the catalog. */
  readonly catalogMembers: CatalogMembers | undefined
  /** Checks the node and its cluster for risks. */
  readonly diagnose: () => Promise<Diagnosis>
  /** Checks all nodes of the site. */
  readonly diagnoseCluster: () => Promise<ClusterDiagnosis>
  readonly principals: Pick<Principals, 'list'>
  readonly audit: Audit
  readonly metrics: Pick<NodeMetrics, 'text'>
  readonly clusterAudit: Pick<ClusterAudit, 'read'>
}
