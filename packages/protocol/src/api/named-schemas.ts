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
export { LimitUse } from '../access/principal-limits.ts'
export { PrincipalPage, PrincipalView, TokenView } from '../access/principals.ts'
export { Identity, SignInIssuers } from '../access/whoami.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from '../cluster/backup.ts'
export { CatalogAdmission, CatalogMember, CatalogView, Cluster } from '../cluster/cluster.ts'
export { ClusterLeader, EtcdMemberView, Member, MemberList } from '../cluster/cluster.ts'
export { MemberRemoval, NewLeader, OwnMemberView, ZoneView } from '../cluster/cluster.ts'
export { Diagnosis, Risk } from '../cluster/diagnosis.ts'
export { FoundInstances } from '../cluster/overview.ts'
export { CampaignAnswer, CampaignBody, ElectionList } from '../coordination/election.ts'
export { ElectionSummary, ElectionView, Leader, ProclaimAnswer } from '../coordination/election.ts'
export { ProclaimBody, ResignBody } from '../coordination/election.ts'
export { AckBody, AssignmentView, CheckpointBody, CheckpointView } from '../coordination/group.ts'
export { GroupList, GroupMember, GroupSettings, GroupSummary } from '../coordination/group.ts'
export { GroupView, JoinedMember, MemberBody, MemberPatch } from '../coordination/group.ts'
export { ReportBody, ShardFailure, ShardList, ShardSource } from '../coordination/group.ts'
export { ShardView } from '../coordination/group.ts'
export { AcquireBody, CheckAnswer, CheckBody, LockList, LockSummary } from '../coordination/lock.ts'
export { LockView, ReleaseBody } from '../coordination/lock.ts'
export { EndedHolders, HeldKey, HeldKeyList, Holder, HolderKind } from '../keys/holder.ts'
export { HolderList, SessionView } from '../keys/holder.ts'
export { KeySession, KvChange, KvDeleted, KvEntry, KvHistory, KvList } from '../keys/kv.ts'
export { KvPutAnswer, KvRetention, KvRetentionBody, KvRetentionRule, KvSyntax } from '../keys/kv.ts'
export { KvVersion } from '../keys/kv.ts'
export { GrantAnswer, GrantBody, KeepAliveAnswer, KeepAliveBody, LeaseList } from '../keys/lease.ts'
export { LeaseSummary, LeaseView, RenewedLease } from '../keys/lease.ts'
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from '../keys/txn.ts'
export { Namespace, NamespacePatch, NamespaceTree, NewNamespace } from '../resources/namespace.ts'
export { ResourceField, ResourceType, ResourceTypeList } from '../resources/resource-type.ts'
export { TypeBody } from '../resources/resource-type.ts'
export { AgentRuleList, BatchAnswer, BatchBody, BatchCheck } from '../resources/resource.ts'
export { FieldFault, NewResource, PlacementAnswer, PlacementBody } from '../resources/resource.ts'
export { ReplaceAnswer, ReplaceBody, Resource, ResourceList } from '../resources/resource.ts'
export { ResourceOperation, ResourcePatch, SearchAnswer, SearchHit } from '../resources/resource.ts'
export { TransferAnswer, TransferBody } from '../resources/resource.ts'
export { SentinelAdoptBody, SentinelAdoption, SentinelApp } from '../sentinel/sentinel.ts'
export { SentinelRemoval } from '../sentinel/sentinel.ts'
export { SentinelAppList, SentinelMachine, SentinelMetrics } from '../sentinel/sentinel.ts'
export { SentinelHistory } from '../sentinel/sentinel.ts'
export { SentinelPoint, SentinelResources, SentinelRollbackBody } from '../sentinel/sentinel.ts'
export { SentinelRules, SentinelRulesBody, SentinelRulesHistory } from '../sentinel/sentinel.ts'
export { Check } from '../services/check.ts'
export { Consumer, ConsumerSummary, KeyWatchers, Neighbour } from '../services/consumers.ts'
export { ServiceConsumers, ServiceDependencies } from '../services/consumers.ts'
export { Explanation, SimilarName } from '../services/explain.ts'
export { HeartbeatItem, HeartbeatsAnswer, HeartbeatsBody } from '../services/batches.ts'
export { InstanceRef, RegistrationItem, RegistrationResult } from '../services/batches.ts'
export { RegistrationsAnswer, RegistrationsBody } from '../services/batches.ts'
export { Instance, InstanceCheck, InstanceStatus, PatchBody } from '../services/instance.ts'
export { RegisterBody } from '../services/instance.ts'
export { OverdueInstance, OverdueList, Protected, ProtectionAnswer } from '../services/service.ts'
export {
  ProtectionBody,
  ServiceList,
  ServiceSummary,
  ServiceView,
  SiteChoice,
} from '../services/service.ts'
export { ServiceTimeline, TimelineEvent } from '../services/timeline.ts'
