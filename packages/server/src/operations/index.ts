/**
 * All that a caller can do, without a protocol. Fronts reach the planes only through this folder.
 *
 * @module
 */

import type { Operations } from './operations.ts'

export { createOperations, oncePerRights, type Operations } from './operations.ts'
export { healthOf } from './cluster-view.ts'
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

// Their arguments and results, and pure functions of these.
export { directAddress } from '../security/index.ts'
export { aliasesOf, hasAlias, isDefinition, SENTINEL_ENV } from '../bridges/index.ts'
export type { Heartbeat, ListedMachine, SentinelApp, ShardCounts } from '../bridges/index.ts'
export type { LookUps, OverdueService, ReadingProtocol, WatchTargets } from '../bridges/index.ts'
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
} from '../catalog/index.ts'
export type {
  Assignment,
  Candidacy,
  EngineCluster,
  EngineMember,
  Grant,
  GroupEntry,
  GroupSpec,
  HolderPlace,
  CopyState,
  Idempotency,
  KeyedLeaseEntry,
  KeyValue,
  KvChanges,
  KvCondition,
  LeaseSummary,
  WorkerEntry,
  WorkerMembership,
  Namespace,
  NamespaceChange,
  NamespaceChanges,
  NamespaceKind,
  NamespaceTree,
  NewResource,
  Properties,
  QueueSummary,
  ReadPoint,
  ReadQuery,
  Resource,
  ResourceOperation,
  ResourcePlace,
  ResourceType,
  ResourceWritten,
  RestoreAnswer,
  SubtreeAnswer,
  SearchHit,
  SearchMode,
  SearchQuery,
  Transfer,
  Txn,
  TxnCompare,
  TxnOperation,
  TxnResult,
  LastChange,
  Version,
  WriteOutcome,
} from '../catalog/index.ts'
export {
  checksOf,
  clientValuesOf,
  effectiveStatus,
  exactWeightOf,
  metadataWithAnyWeight,
  metadataWithWeight,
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
} from '../instances/index.ts'
export type {
  FactsRequest,
  InstanceKey,
  InstanceRef,
  Patch,
  ProtectionState,
  Registered,
  ServiceChanges,
  ServiceKey,
  ServiceSnapshot,
  ServiceSummary,
  ShownInstance,
  SiteScope,
  WriteContext,
} from '../instances/index.ts'
export {
  hostAndPortOf,
  hostsOfMachine,
  machineNameOf,
  placesOf,
  type HostAndPort,
  type ListenPlace,
} from '../bridges/index.ts'
export type { CalledCheck } from '../catalog/index.ts'
export { machineNotFound, reportedIps, type AgentReport } from '../bridges/index.ts'
export type { ClusterHealth, ClusterNode } from './cluster-view.ts'
export type { KeyStep, MarkedKey, NewSession, Session, StepFailure } from '../catalog/index.ts'
export type { RulesWritten } from '../catalog/index.ts'
