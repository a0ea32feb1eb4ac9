/**
 * The schemas that OpenAPI lists under their names. Generated clients give their types these names,
 * so a released name must stay.
 *
 * @module
 */

import { Problem } from '../problem.ts'
import { SentinelRules } from '../sentinel/sentinel.ts'

export const ErrorCode = Problem.properties.code
export const SentinelRuleKind = SentinelRules.properties.kind

export { Health, NotReady, Problem } from '../problem.ts'
export { AuditAnswer, AuditLine, AuditPage } from '../access/audit.ts'
export { ChangeEffect, ChangeList, ChangeRow, ChangeSource } from '../changes/change.ts'
export { LimitUse } from '../access/principal-limits.ts'
export { PrincipalPage, PrincipalView, TokenView } from '../access/principals.ts'
export { Identity, SignInIssuers } from '../access/whoami.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from '../cluster/backup.ts'
export {
  CatalogAdmission,
  CatalogCopy,
  CatalogMember,
  CatalogView,
  Cluster,
  ClusterLeader,
  EtcdMemberView,
  Member,
  MemberList,
  MemberRemoval,
  NewLeader,
  OwnMemberView,
  ZoneView,
} from '../cluster/cluster.ts'
export { Risk } from '../cluster/checks.ts'
export { ClusterDiagnosis, Diagnosis, Finding, UnexaminedNode } from '../cluster/diagnosis.ts'
export { LinkState, NodeObservations, ObservedPeer } from '../cluster/observations.ts'
export { FoundInstances } from '../cluster/overview.ts'
export {
  CampaignAnswer,
  CampaignBody,
  ElectionList,
  ElectionSummary,
  ElectionView,
  Leader,
  ProclaimAnswer,
  ProclaimBody,
  ResignBody,
} from '../coordination/election.ts'
export {
  AckBody,
  AssignmentView,
  CheckpointBody,
  CheckpointView,
  GroupList,
  GroupMember,
  GroupSettings,
  GroupSummary,
  GroupView,
  JoinedMember,
  MemberBody,
  MemberPatch,
  ReportBody,
  ShardFailure,
  ShardList,
  ShardSource,
  ShardView,
} from '../coordination/group.ts'
export {
  AcquireBody,
  CheckAnswer,
  CheckBody,
  LockList,
  LockSummary,
  LockView,
  ReleaseBody,
} from '../coordination/lock.ts'
export {
  EndedHolders,
  HeldKey,
  HeldKeyList,
  Holder,
  HolderKind,
  HolderList,
  SessionView,
} from '../keys/holder.ts'
export {
  KeySession,
  KvChange,
  KvDeleted,
  KvEntry,
  KvHistory,
  KvList,
  KvPutAnswer,
  KvRetention,
  KvRetentionBody,
  KvRetentionRule,
  KvSyntax,
  KvVersion,
} from '../keys/kv.ts'
export {
  GrantAnswer,
  GrantBody,
  KeepAliveAnswer,
  KeepAliveBody,
  LeaseList,
  LeaseSummary,
  LeaseView,
  RenewedLease,
} from '../keys/lease.ts'
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from '../keys/txn.ts'
export {
  ResourceChange,
  ResourceChangeList,
  ResourceChangePage,
  ResourceEdit,
} from '../resources/resource-change.ts'
export { Namespace, NamespacePatch, NamespaceTree, NewNamespace } from '../resources/namespace.ts'
export {
  ResourceField,
  ResourceType,
  ResourceTypeList,
  TypeBody,
} from '../resources/resource-type.ts'
export {
  AgentRuleList,
  BatchAnswer,
  BatchBody,
  BatchCheck,
  FieldFault,
  NewResource,
  PlacementAnswer,
  PlacementBody,
  ReplaceAnswer,
  ReplaceBody,
  Resource,
  ResourceList,
  ResourceOperation,
  ResourcePatch,
  SearchAnswer,
  SearchHit,
  TransferAnswer,
  TransferBody,
} from '../resources/resource.ts'
export { SentinelActivity } from '../sentinel/activity.ts'
export {
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelApp,
  SentinelRemoval,
  SentinelAppList,
  SentinelMachine,
  SentinelMetrics,
  SentinelHeldRules,
  SentinelHistory,
  SentinelPoint,
  SentinelResources,
  SentinelRollbackBody,
  SentinelRules,
  SentinelRulesBody,
  SentinelRulesHistory,
} from '../sentinel/sentinel.ts'
export { Check } from '../services/check.ts'
export {
  Consumer,
  ConsumerSummary,
  KeyWatchers,
  Neighbour,
  ServiceConsumers,
  ServiceDependencies,
} from '../services/consumers.ts'
export { Explanation, SimilarName } from '../services/explain.ts'
export {
  HeartbeatItem,
  HeartbeatsAnswer,
  HeartbeatsBody,
  InstanceRef,
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
  RegistrationsBody,
} from '../services/batches.ts'
export {
  Instance,
  InstanceCheck,
  InstanceStatus,
  PatchBody,
  RegisterBody,
} from '../services/instance.ts'
export {
  OverdueInstance,
  OverdueList,
  Protected,
  ProtectionAnswer,
  ProtectionBody,
  ServiceList,
  ServiceSummary,
  ServiceView,
  SiteChoice,
} from '../services/service.ts'
export { ServiceTimeline, TimelineEvent } from '../services/timeline.ts'
export {
  DrainCounts,
  DrainedInstance,
  DrainedMachine,
  DrainedMachines,
  DrainResult,
  MachineCount,
  MachineCounts,
  MachineDrain,
  MachineName,
  MachineView,
  UncertainInstance,
} from '../services/machine.ts'
