/**
 * The catalog plane: keys, leases, elections, namespaces and resources, stored by an engine.
 *
 * @module
 */

export {
  type ReadPoint,
  type ReadQuery,
  type WriteOutcome,
  type CatalogNodes,
} from './catalog-core.ts'
export { Catalog } from './catalog.ts'
export type { Engine, EngineCluster, EngineMember, KeyValue } from './engine.ts'
export type { LastChange } from './history/kv-history.ts'
export type { Version } from './history/versions.ts'
export type { HolderPlace, HolderView } from './holders/holder.ts'
export type { Holders } from './holders/holders.ts'
export type { Idempotency } from './idempotency/idempotency.ts'
export { compareKeys } from './engine/key-order.ts'
export { KeySelection } from './kv/key-selection.ts'
export {
  GROUP_LIMITS,
  RECORD_BYTES,
  SEARCH_LIMITS,
  SENTINEL_RULE_LIMITS,
  SESSION_LIMITS,
} from './limits.ts'
export type { CheckpointRequest } from './groups/checkpoints.ts'
export { sizeOfKey } from './kv/key-sizes.ts'
export type { CopyState } from './kv/key-texts.ts'
export { changesKey, type KvChanges } from './kv/kv-feed.ts'
export type { CheckedValue } from './kv/syntax-table.ts'
export type { KvCondition } from './kv/kv.ts'
export { compilePattern } from './patterns/patterns.ts'
export { keyNotFound, sessionNotFound } from './refusals.ts'
export { leaseNotFound } from './engine/lease-terms.ts'
export type { Txn, TxnCompare, TxnOperation, TxnResult } from './kv/txn.ts'
export type { RestoreAnswer } from './backup/backups.ts'
export type { SubtreeAnswer } from './subtree/subtrees.ts'
export { checkBackup, type BackupContent } from './backup/backup-reader.ts'
export { lastingContent, survivesRevisionShift } from './backup/lasting-content.ts'
export { writeBackup } from './backup/write-backup.ts'
export type { Candidacy } from './elections/election-table.ts'
export type { Queues, QueueSummary } from './elections/queues.ts'
export { isPayload } from './groups/group-checks.ts'
export type { WorkerMembership } from './groups/group-members.ts'
export {
  fixedCount,
  ackOf,
  unreleased,
  type Assignment,
  type Grant,
  type GroupSpec,
  type WorkerRecord,
  type Shard,
  type ShardSource,
} from './groups/group-records.ts'
export { failingOf, reportOf, type GroupEntry, type WorkerEntry } from './groups/group-table.ts'
export type { Groups } from './groups/groups.ts'
export { AbsentCheckpoints, keptByOthers, type AbsentRoom } from './groups/absent-checkpoints.ts'
export { CancelledShards } from './groups/cancelled-shards.ts'
export { Demand } from './groups/desired-members.ts'
export {
  plan,
  unassignedUntil,
  type GroupPlan,
  type PlanRequest,
  type UnassignedReason,
} from './groups/plan.ts'
export { firstRevision } from './engine/first-revision.ts'
export type { LeaseAttachment, LeaseFacts, LeaseFilter } from './leases/find-lease.ts'
export type { KeyedLeases } from './leases/keyed-leases.ts'
export type { KeyedLeaseEntry } from './leases/keyed-lease.ts'
export type { LeaseSummary } from './leases/lease-meta.ts'
export type { NativeLeases } from './leases/native-leases.ts'
export type { AddressChange, AddressReport } from './machines/agent-addresses.ts'
export type { HostClaimOptions } from './machines/host-claims.ts'
export type { PathRights } from './machines/machine-reads.ts'
export type { Machines } from './machines/machines.ts'
export type { NamespacePatch } from './namespaces/change-namespace.ts'
export type { NamespaceChange } from './namespaces/kept-changes.ts'
export type { NamespaceChanges } from './namespaces/namespace-feed.ts'
export type { NamespaceTree } from './namespaces/namespace-reads.ts'
export type { Namespace } from './namespaces/namespace-table.ts'
export type { NamespaceKind } from './namespaces/namespace-record.ts'
export type { Namespaces } from './namespaces/namespaces.ts'
export type {
  HistoryOutline,
  OutlinedChange,
  OutlineQuery,
  ResourceHistory,
} from './resource-history/resource-history.ts'
export { HOSTNAME, MACHINE, OWN_TYPES } from './resource-types/known-types.ts'
export type { ResourceType } from './resource-types/type-table.ts'
export type { Resource, Properties } from './resources/resource-record.ts'
export type { NewResource, ResourceOperation, Transfer } from './resources/resource-writes.ts'
export type { ResourcePlace, Resources, ResourceTarget } from './resources/resources.ts'
export type { ResourceWritten } from './resources/row-writer.ts'
export type { SearchMode } from './search/matcher.ts'
export type { SearchQuery } from './search/resource-search.ts'
export type { SearchHit } from './search/search-run.ts'
export type { SentinelMachines } from './sentinel/sentinel-machines.ts'
export type { StoredRules } from './sentinel/rule-table.ts'
export type { RulesVersion, RulesWritten, SentinelRuleSets } from './sentinel/sentinel-rules.ts'
export { type SentinelRecord, type StoredMachine } from './sentinel/sentinel-table.ts'
export {
  Definition,
  type CalledCheck,
  type Edits,
  type ReportedCheck,
  type SelfRegistration,
} from './definitions/definition-record.ts'
export type { StoredDefinition } from './definitions/definition-table.ts'
export type { Definitions } from './definitions/definitions.ts'
export { isWriteStep, type KeyStep, type StepFailure } from './sessions/key-draft.ts'
export type { MarkedKey } from './sessions/mark-table.ts'
export type { MarkedKeys } from './sessions/marked-keys.ts'
export { noteFields } from './sessions/note.ts'
export type { Session } from './sessions/session-table.ts'
export type { NewSession, Sessions } from './sessions/sessions.ts'
export { WriteQueue } from './concurrency/write-queue.ts'
export type { ShardShares } from './groups/shard-budget.ts'
export { bufferOf } from './view/packed-value.ts'
export type { CatalogContents } from './usage/usage.ts'
export { machineDrainKey, slotOf, type MachineDrainPlace } from './machines/drain-keys.ts'
export type { DrainRecord, StoredDrain } from './machines/drain-table.ts'
export type { DrainRecords } from './machines/drained-machines.ts'
export type { AppliedDrain, AppliedWrite } from './view/applied-writes.ts'
