/**
 * Features that belong to neither plane, since they need both planes, the other nodes or the access
 * rights.
 *
 * @module
 */

export { aliasesOf, hasAlias, omittedAliasesOf, withoutAliases } from './aliases.ts'
export { Changes } from './changes/changes.ts'
export { ChangeRecorder } from './changes/recorder.ts'
export type { ChangeViewer } from './changes/selection.ts'
export { ClusterAudit } from './cluster-audit.ts'
export { GroupCoordinator, type ShardCounts } from './groups/coordinator.ts'
export { Absences } from './machines/presence/absences.ts'
export type { Sightings } from './machines/presence/sightings.ts'
export { MachinePresence } from './machines/presence/presence.ts'
export {
  SentinelDirectory,
  type SentinelApp,
  type SentinelDirectoryOptions,
} from './sentinel/directory.ts'
export { SentinelHistories, type HistorySettings } from './sentinel/history/sentinel-histories.ts'
export type { ListedMachine } from './sentinel/listing.ts'
export { SENTINEL_ENV, sentinelIdOf, type Heartbeat } from './sentinel/machine.ts'
export { SentinelTraffic } from './sentinel/traffic/sentinel-traffic.ts'
export { EVERY_APP } from './groups/shard-lists.ts'
export { CallingNodes, rankFor, type CallingNodesOptions } from './calls/calling-nodes.ts'
export { NodeShares, type QuestionTransport, type Topic } from './calls/node-shares.ts'
export { Consumers } from './consumers/consumers.ts'
export type { LookUps, ReadingProtocol, WatchTargets } from './consumers/look-ups.ts'
export { OverdueHeartbeats, type OverdueService } from './overdue/overdue-heartbeats.ts'
export { Principals, type PrincipalsOptions } from './principals/principals.ts'
export { isDefinition, type PersistentBody } from './checks/define.ts'
export {
  PersistentInstances,
  type PersistentOptions,
  type PersistentRequest,
} from './checks/persistent-instances.ts'
export type { CheckReport } from './checks/reports.ts'
export {
  isSameMachine,
  machineNotFound,
  type AgentReport,
} from './machines/presence/machine-changes.ts'
export { isReport, MachineReports, reportedIps } from './machines/presence/machine-reports.ts'
export { callRefusal, SentinelCallers, type Callee, type MachinePort } from './sentinel/callers.ts'
export { Origins } from './sentinel/origin.ts'
export { AppMachines } from './sentinel/app-machines.ts'
export { RuleDelivery, type DeliveryOptions } from './sentinel/delivery.ts'
export type { Resolve, HostAddressLookup } from './locations/host-addresses.ts'
export { hostAndPortOf, placesOf, type ListenPlace } from './locations/host-and-port.ts'
export {
  drainMachine,
  MACHINE_LIST_MAX,
  presentDrain,
  undrainMachine,
} from './machines/drains/drain-machine.ts'
export { HoldFile } from './machines/drains/hold-file.ts'
export type { DrainAuthor } from './machines/drains/drain-log.ts'
export type { MachineViewer } from './machines/identity/machine-directory.ts'
export { MachineInstances } from './machines/drains/machine-instances.ts'
export { hostsOfMachine, Locations, machineNameOf } from './locations/locations.ts'
export type { Account, Growth } from './limits/account.ts'
export { Limits, type LimitsOptions, type OwnLimits } from './limits/limits.ts'
export { hasEarlierRelease, needsEtcdExpiry } from './releases.ts'
export { ConnectedInstances, type ConnectedRequest } from './connected/connected-instances.ts'
export type { Heap } from './memory/live-memory.ts'
export { GROWTHS, type GrowthKind } from './memory/marks.ts'
export { mebibytes } from './memory/describe-memory.ts'
export type { KeyGrowth } from './memory/key-reserve.ts'
export { MemoryRoom, type MemoryRoomOptions, type ReserveClaim } from './memory/memory-room.ts'
export { WORKING_PARTS, WorkingMemory } from './memory/working-memory.ts'
export { Shortfalls } from './shortfalls.ts'
