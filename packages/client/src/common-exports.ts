/**
 * What the SDK exports both in Node.js and in browsers.
 *
 * @module
 */

export {
  RegistryError,
  hasCode,
  type ChangeKind,
  type ChangeList,
  type ChangeQuery,
  type ChangeRow,
  type Consumer,
  type ErrorCode,
  type Explanation,
  type HeldKey,
  type Holder,
  type Identity,
  type PrincipalList,
  type Instance,
  type InstanceCheck,
  type InstanceStatus,
  type KeySession,
  type KeyWatchers,
  type Namespace,
  type NamespacePatch,
  type NamespaceTree,
  type NewNamespace,
  type NewResource,
  type RegisterBody,
  type RegistrationItem,
  type DrainedMachine,
  type MachineCounts,
  type MachineDrain,
  type MachineView,
  type RegistrationResult,
  type RegistrationsAnswer,
  type Resource,
  type ResourceChange,
  type ResourceChangeList,
  type ResourceChangePage,
  type ResourceEdit,
  type ResourceType,
  type SearchCondition,
  type SearchHit,
  type ServiceConsumers,
  type ServiceDependencies,
  type ServiceSummary,
  type ServiceView,
  type SessionView,
  type SiteChoice,
} from '@rollcall/protocol'
export type { Logger } from '@rollcall/runtime'
export type { Deleted, ReadOptions, WriteOptions } from './catalog/catalog-calls.ts'
export type { Value } from './catalog/values.ts'
export type { ServiceQuery } from './common-client.ts'
export type {
  Campaign,
  CampaignRequest,
  CandidateToken,
  Election,
  ElectionListQuery,
  Elections,
  Leader,
} from './coordination/elections.ts'
export type { MachineDrainOptions, Machines, MachineUndrainOptions } from './services/machines.ts'
export type { HeldKeyQuery, HolderQuery, Holders } from './coordination/holders.ts'
export type { KeepAliveOptions, LeaseListQuery, Leases } from './coordination/leases.ts'
export type { LockListQuery, LockRequest, Locks } from './coordination/locks.ts'
export type { Filters, InstanceAt, Where } from './http/paths.ts'
export type {
  Kv,
  KvDeleteOptions,
  KvEntry,
  KvListQuery,
  KvPage,
  KvPutOptions,
  KvRetention,
  KvSyntax,
  KvSyntaxOptions,
  KvVersionValue,
  ListedKey,
} from './kv/kv.ts'
export type { KvRollbackOptions, KvRolledBack } from './kv/kv-rollback.ts'
export type { KvPutEvent, KvWatchEvent, KvWatchQuery } from './kv/kv-watch.ts'
export type { Txn, TxnAnswer, TxnCompare, TxnOperation, TxnResult } from './kv/txn.ts'
export type { ChangeListener, Picked, Service } from './registry/service.ts'
export type { NamespaceReadOptions, Namespaces } from './resources/namespaces.ts'
export type {
  NamespaceChange,
  NamespaceWatchEvent,
  NamespaceWatchQuery,
} from './resources/ns-watch.ts'
export type { ResourceTypes } from './resources/resource-types.ts'
export type {
  ChangeOptions,
  ChangePageQuery,
  IfRevision,
  PropertiesPatch,
  ResourceAt,
  ResourceHistoryQuery,
  ResourceListQuery,
  ResourcePlace,
  Resources,
  SearchQuery,
} from './resources/resources.ts'
export type { OverviewEvent } from './services/overview.ts'
export type { WatchEvent, WatchQuery } from './services/watch.ts'
export type {
  AssignmentQuery,
  Checkpoint,
  GroupListQuery,
  Groups,
  MemberAt,
  ShardListQuery,
} from './work/groups.ts'
export type { ServerList } from './registry/connect-options.ts'
