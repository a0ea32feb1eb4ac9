/**
 * The Rollcall SDK. `connect` registers services and finds others; `RollcallClient` has all calls of
 * the registry. `docs/sdk.md` describes both.
 *
 * ```ts
 * const registry = connect()
 * await registry.register('orders', { port: 8080 })
 * const { address } = await registry.service('billing').pick()
 * ```
 *
 * @module
 */

export { RegistryError, hasCode } from '@rollcall/protocol'
export type {
  ErrorCode,
  Explanation,
  HeldKey,
  Holder,
  Identity,
  Instance,
  InstanceCheck,
  InstanceStatus,
  KeySession,
  Namespace,
  NamespacePatch,
  NamespaceTree,
  NewNamespace,
  NewResource,
  RegisterBody,
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
  Resource,
  ResourceType,
  SearchCondition,
  SearchHit,
  SentinelAdoption,
  SentinelApp,
  SentinelAppList,
  SentinelMachine,
  SentinelMetrics,
  SentinelResources,
  SentinelRule,
  SentinelRuleKind,
  SentinelRules,
  SentinelRulesHistory,
  ServiceSummary,
  ServiceView,
  SessionView,
} from '@rollcall/protocol'
export type { Logger } from '@rollcall/runtime'
export type { Deleted } from './catalog/absence.ts'
export type { BackupDownload, Backups, RestoreFile } from './backups/backups.ts'
export type { ReadOptions, WriteOptions } from './catalog/catalog-calls.ts'
export { RollcallClient, type ClientOptions, type ServiceQuery } from './client.ts'
export type {
  Campaign,
  CampaignRequest,
  CandidateToken,
  Election,
  ElectionListQuery,
  Elections,
  Leader,
} from './coordination/elections.ts'
export type {
  Kv,
  KvDeleteOptions,
  KvEntry,
  KvListQuery,
  KvPage,
  KvPutOptions,
  KvVersionValue,
  ListedKey,
} from './kv/kv.ts'
export type { KvRetention } from './kv/kv-retention.ts'
export type { KvRollbackOptions, KvRolledBack } from './kv/kv-rollback.ts'
export type { KvPutEvent, KvWatchEvent, KvWatchQuery } from './kv/kv-watch.ts'
export type {
  AssignmentQuery,
  Checkpoint,
  GroupListQuery,
  Groups,
  MemberAt,
  ShardListQuery,
} from './work/groups.ts'
export type { LeadOptions, OwnLead } from './coordination/lead.ts'
export { LeaseKeeper, type LeaseKeeperOptions } from './coordination/lease-keeper.ts'
export type { HeldKeyQuery, HolderQuery, Holders } from './coordination/holders.ts'
export type { KeepAliveOptions, LeaseListQuery, Leases } from './coordination/leases.ts'
export type { LockListQuery, LockRequest, Locks } from './coordination/locks.ts'
export type { NamespaceReadOptions, Namespaces } from './resources/namespaces.ts'
export type {
  NamespaceChange,
  NamespaceWatchEvent,
  NamespaceWatchQuery,
} from './resources/ns-watch.ts'
export type { Filters, InstanceAt, Where } from './http/paths.ts'
export type { RegistrarOptions } from './registrar/registrar-options.ts'
export { Registrar } from './registrar/registrar.ts'
export type { Registration } from './registrar/registration-table.ts'
export type { ResourceTypes } from './resources/resource-types.ts'
export type {
  IfRevision,
  PropertiesPatch,
  ResourceAt,
  ResourceListQuery,
  ResourcePlace,
  Resources,
} from './resources/resources.ts'
export { connect, type ConnectOptions } from './registry/connect.ts'
export { ownAddress } from './registry/own-address.ts'
export type { Registered, RegisterOptions, UpdateOptions } from './registry/registrations.ts'
export type { Registry } from './registry/registry.ts'
export type { ChangeListener, Picked, Service } from './registry/service.ts'
export type { SearchQuery } from './resources/search.ts'
export type { Sentinel, SentinelQuery, SentinelRulesAt, SentinelWriteOptions } from './sentinel.ts'
export type { TlsOptions } from './http/tls-options.ts'
export type { Txn, TxnAnswer, TxnCompare, TxnOperation, TxnResult } from './kv/txn.ts'
export type { Value } from './catalog/values.ts'
export type { WatchEvent, WatchQuery } from './services/watch.ts'
export type { WholeBackup } from './backups/whole-backup.ts'
export type { OwnLock, WithLockOptions } from './coordination/with-lock.ts'
export type { OwnShard, WorkMember, WorkOptions, WorkShard } from './work/work.ts'
export type { BackupOptions, RestoreOptions } from './backups/backup-calls.ts'
export type { OverviewEvent } from './services/overview.ts'
