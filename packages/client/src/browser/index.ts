/**
 * The Rollcall SDK for browsers: service discovery and watches, keys, transactions and leases,
 * namespaces and resources. It uses `fetch` and no modules of Node.js.
 *
 * ```ts
 * import { connect } from 'rollcall/browser'
 *
 * const registry = connect()
 * registry.service('billing').on('change', (instances) => show(instances))
 * for await (const { service } of registry.client.everyService()) console.log(service)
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
  ServiceSummary,
  ServiceView,
  SessionView,
} from '@rollcall/protocol'
export type { Logger } from '@rollcall/runtime'
export type { Deleted } from '../absence.ts'
export type { ReadOptions, WriteOptions } from '../catalog-calls.ts'
export type { ServiceQuery } from '../common-client.ts'
export type {
  Campaign,
  CampaignRequest,
  CandidateToken,
  Election,
  ElectionListQuery,
  Elections,
  Leader,
} from '../elections.ts'
export type {
  AssignmentQuery,
  Checkpoint,
  GroupListQuery,
  Groups,
  MemberAt,
  ShardListQuery,
} from '../groups.ts'
export type {
  Kv,
  KvDeleteOptions,
  KvEntry,
  KvListQuery,
  KvPage,
  KvPutOptions,
  KvVersionValue,
  ListedKey,
} from '../kv.ts'
export type { KvRetention } from '../kv-retention.ts'
export type { KvRollbackOptions, KvRolledBack } from '../kv-rollback.ts'
export type { KvPutEvent, KvWatchEvent, KvWatchQuery } from '../kv-watch.ts'
export type { HeldKeyQuery, HolderQuery, Holders } from '../holders.ts'
export type { KeepAliveOptions, LeaseListQuery, Leases } from '../leases.ts'
export type { LockListQuery, LockRequest, Locks } from '../locks.ts'
export type { NamespaceReadOptions, Namespaces } from '../namespaces.ts'
export type { NamespaceChange, NamespaceWatchEvent, NamespaceWatchQuery } from '../ns-watch.ts'
export type { Filters, InstanceAt, Where } from '../paths.ts'
export type { ChangeListener, Picked, Service } from '../registry/service.ts'
export type { ResourceTypes } from '../resource-types.ts'
export type {
  IfRevision,
  PropertiesPatch,
  ResourceAt,
  ResourceListQuery,
  ResourcePlace,
  Resources,
} from '../resources.ts'
export type { SearchQuery } from '../search.ts'
export type { Txn, TxnAnswer, TxnCompare, TxnOperation, TxnResult } from '../txn.ts'
export type { Value } from '../values.ts'
export type { WatchEvent, WatchQuery } from '../watch.ts'
export { RollcallClient, type ClientOptions } from './client.ts'
export { connect, type ConnectOptions, type Registry } from './registry.ts'
export type { OverviewEvent } from '../overview.ts'
