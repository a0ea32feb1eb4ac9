/**
 * Everything that a caller can do, independent of any protocol. Fronts reach the planes only
 * through this folder.
 *
 * @module
 */

import type { Operations } from './operations.ts'

export { createOperations, oncePerRights, type Operations } from './operations.ts'
export { healthOf, type ClusterHealth, type ClusterNode } from './cluster-view.ts'
export { toOperate, toReadSome, toWrite, toWriteSome } from './needs.ts'
export type { Planes } from './planes.ts'
export { areaOfOperation } from './table.ts'

// The parts of the operations.
export type Instances = Operations['instances']
export type Catalog = Operations['catalog']
export type Kv = Catalog['kv']
export type NativeLeases = Catalog['leases']
export type Queues = Omit<Catalog['leaders'], 'proclaim'>
export type Namespaces = Catalog['namespaces']
export type Resources = Catalog['resources']
export type SentinelDirectory = Operations['sentinel']
export type ClusterView = Operations['cluster']
export type CatalogMembers = NonNullable<Operations['catalogMembers']>

// The types of the operations' arguments and results, and pure functions on them.
export { directAddress } from '../security/index.ts'
export {
  aliasesOf,
  hasAlias,
  isDefinition,
  SENTINEL_ENV,
  hostAndPortOf,
  drainMachine,
  hostsOfMachine,
  MACHINE_LIST_MAX,
  machineNameOf,
  presentDrain,
  undrainMachine,
  placesOf,
  isSameMachine,
  machineNotFound,
  reportedIps,
  type Heartbeat,
  type ListedMachine,
  type SentinelApp,
  type ShardCounts,
  type LookUps,
  type OverdueService,
  type ReadingProtocol,
  type WatchTargets,
  type ListenPlace,
  type AgentReport,
} from '../bridges/index.ts'
export {
  changesKey,
  ackOf,
  bufferOf,
  compareKeys,
  compilePattern,
  failingOf,
  HOSTNAME,
  isWriteStep,
  keyNotFound,
  leaseNotFound,
  MACHINE,
  noteFields,
  OWN_TYPES,
  reportOf,
  sessionNotFound,
  unreleased,
  type Assignment,
  type Candidacy,
  type EngineCluster,
  type EngineMember,
  type Grant,
  type GroupEntry,
  type GroupSpec,
  type HolderPlace,
  type CopyState,
  type Idempotency,
  type KeyedLeaseEntry,
  type KeyValue,
  type KvChanges,
  type KvCondition,
  type LeaseSummary,
  type WorkerEntry,
  type WorkerMembership,
  type Namespace,
  type NamespaceChange,
  type NamespaceChanges,
  type NamespaceKind,
  type NamespaceTree,
  type NewResource,
  type Properties,
  type QueueSummary,
  type ReadPoint,
  type ReadQuery,
  type Resource,
  type ResourceOperation,
  type ResourcePlace,
  type ResourceType,
  type ResourceWritten,
  type RestoreAnswer,
  type SubtreeAnswer,
  type SearchHit,
  type SearchMode,
  type SearchQuery,
  type Transfer,
  type Txn,
  type TxnCompare,
  type TxnOperation,
  type TxnResult,
  type LastChange,
  type Version,
  type WriteOutcome,
  type CalledCheck,
  type KeyStep,
  type MarkedKey,
  type NewSession,
  type Session,
  type StepFailure,
  type RulesWritten,
} from '../catalog/index.ts'
export {
  checksOf,
  clientValuesOf,
  effectiveStatus,
  exactWeightOf,
  fixedInstance,
  metadataWithAnyWeight,
  metadataWithWeight,
  weightKeySourceOf,
  ownOverride,
  echoesDrain,
  ownStatus,
  trafficFactsOf,
  WEIGHT_KEY,
  weighted,
  foreignFact,
  foreignFields,
  checkComplete,
  checkStarted,
  contentBytes,
  hasStarted,
  inCapitals,
  protocolOf,
  registrantOf,
  serviceKeyText,
  statusOverride,
  instanceKeyOf,
  statusReason,
  wallMsOf,
  whereToAsk,
  type FactsRequest,
  type InstanceKey,
  type InstanceRef,
  type Patch,
  type ProtectionState,
  type RegisteredInstance,
  type ServiceChanges,
  type ServiceKey,
  type ServiceSnapshot,
  type ServiceSummary,
  type ShownInstance,
  type SiteScope,
  type WriteContext,
} from '../instances/index.ts'
