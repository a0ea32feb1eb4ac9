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

export { AgentRuleList } from '../resources/resource.ts'
export { AuditAnswer, AuditLine, AuditPage } from '../access/audit.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from '../cluster/backup.ts'
export { Check } from '../services/check.ts'
export {
  CatalogAdmission,
  CatalogMember,
  CatalogView,
  Cluster,
  ClusterLeader,
} from '../cluster/cluster.ts'
export { EtcdMemberView, Member, MemberList, MemberRemoval, NewLeader } from '../cluster/cluster.ts'
export { OwnMemberView } from '../cluster/cluster.ts'
export { Consumer, ConsumerSummary, KeyWatchers, Neighbour } from '../services/consumers.ts'
export { ServiceConsumers, ServiceDependencies } from '../services/consumers.ts'
export { Diagnosis, Risk } from '../cluster/diagnosis.ts'
export {
  CampaignAnswer,
  CampaignBody,
  ElectionList,
  ElectionSummary,
} from '../coordination/election.ts'
export {
  ElectionView,
  Leader,
  ProclaimAnswer,
  ProclaimBody,
  ResignBody,
} from '../coordination/election.ts'
export { Explanation, SimilarName } from '../services/explain.ts'
export {
  AckBody,
  AssignmentView,
  CheckpointBody,
  CheckpointView,
  GroupList,
} from '../coordination/group.ts'
export {
  GroupMember,
  GroupSettings,
  GroupSummary,
  GroupView,
  JoinedMember,
} from '../coordination/group.ts'
export {
  MemberBody,
  MemberPatch,
  ReportBody,
  ShardFailure,
  ShardList,
} from '../coordination/group.ts'
export { ShardSource, ShardView } from '../coordination/group.ts'
export {
  HeartbeatItem,
  HeartbeatsAnswer,
  HeartbeatsBody,
  InstanceRef,
} from '../services/heartbeat.ts'
export {
  EndedHolders,
  HeldKey,
  HeldKeyList,
  Holder,
  HolderKind,
  HolderList,
} from '../keys/holder.ts'
export { SessionView } from '../keys/holder.ts'
export {
  Instance,
  InstanceCheck,
  InstanceStatus,
  PatchBody,
  RegisterBody,
} from '../services/instance.ts'
export {
  KeySession,
  KvChange,
  KvDeleted,
  KvEntry,
  KvHistory,
  KvList,
  KvPutAnswer,
} from '../keys/kv.ts'
export { KvRetention, KvRetentionBody, KvRetentionRule, KvVersion } from '../keys/kv.ts'
export { GrantAnswer, GrantBody, KeepAliveAnswer, KeepAliveBody, LeaseList } from '../keys/lease.ts'
export { LeaseSummary, LeaseView, RenewedLease } from '../keys/lease.ts'
export {
  AcquireBody,
  CheckAnswer,
  CheckBody,
  LockList,
  LockSummary,
  LockView,
} from '../coordination/lock.ts'
export { ReleaseBody } from '../coordination/lock.ts'
export { Namespace, NamespacePatch, NamespaceTree, NewNamespace } from '../resources/namespace.ts'
export { OverdueInstance, OverdueList } from '../services/overdue.ts'
export { FoundInstances } from '../cluster/overview.ts'
export { LimitUse } from '../access/principal-limits.ts'
export { PrincipalPage, PrincipalView, TokenView } from '../access/principals.ts'
export { Health, NotReady, Problem } from '../problem.ts'
export {
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
} from '../services/registrations.ts'
export { RegistrationsBody } from '../services/registrations.ts'
export {
  ResourceField,
  ResourceType,
  ResourceTypeList,
  TypeBody,
} from '../resources/resource-type.ts'
export {
  BatchAnswer,
  BatchBody,
  BatchCheck,
  FieldFault,
  NewResource,
} from '../resources/resource.ts'
export {
  PlacementAnswer,
  PlacementBody,
  ReplaceAnswer,
  ReplaceBody,
} from '../resources/resource.ts'
export { Resource, ResourceList, ResourceOperation, ResourcePatch } from '../resources/resource.ts'
export { TransferAnswer, TransferBody } from '../resources/resource.ts'
export { SearchAnswer, SearchHit } from '../resources/search.ts'
export {
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelApp,
  SentinelAppList,
} from '../sentinel/sentinel.ts'
export {
  SentinelMachine,
  SentinelMetrics,
  SentinelPoint,
  SentinelResources,
} from '../sentinel/sentinel.ts'
export { SentinelRollbackBody, SentinelRules, SentinelRulesBody } from '../sentinel/sentinel.ts'
export { SentinelRulesHistory } from '../sentinel/sentinel.ts'
export { Protected, ProtectionAnswer, ProtectionBody, ServiceList } from '../services/service.ts'
export { ServiceSummary, ServiceView } from '../services/service.ts'
export { SignInIssuers } from '../access/sign-in.ts'
export { ServiceTimeline, TimelineEvent } from '../services/timeline.ts'
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from '../keys/txn.ts'
export { Identity } from '../access/whoami.ts'
export { ZoneView } from '../cluster/cluster.ts'
