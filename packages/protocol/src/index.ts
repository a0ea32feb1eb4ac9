/**
 * The HTTP API of a Rollcall node: types, JSON schemas, limits, names.
 *
 * @module
 */

export { AREAS, LEVELS, type AccessRule, type Area, type Level } from './access.ts'
export { AgentRuleList } from './agent-rule-list.ts'
export { Policy, Rights, type Decision, type Need } from './rights.ts'
export {
  LIMIT_NAMES,
  LimitUse,
  SHARE_NAMES,
  type LimitName,
  type ShareName,
} from './principal-limits.ts'
export type { SignInIssuer, SignInIssuers } from './sign-in.ts'
export { Identity } from './whoami.ts'
export { API_BASE, BACKUP_TYPE, CONSUMER_MAX_LENGTH, HEADERS, NO_CONSUMER } from './headers.ts'
export { Consumer, ConsumerSummary, Coverage, KeyWatchers, Neighbour } from './consumers.ts'
export { ServiceConsumers, ServiceDependencies } from './consumers.ts'
export { PrincipalList, PrincipalView, TokenView } from './principals.ts'
export { tokenDateMsOf, tokenDateText } from './token-dates.ts'
export { consumersText } from './consumers-text.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from './backup.ts'
export { restoreEffects, restoreWarnings, STALE_BACKUP } from './restore-text.ts'
export {
  CatalogAdmission,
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
  type EtcdRole,
} from './cluster.ts'
/** @public The SDK's bundled types refer to it. */
export type { CatalogState } from './cluster.ts'
export {
  Check,
  CHECK_DEFAULTS,
  checksText,
  endpointOf,
  hasOwnHost,
  shownTarget,
  type Endpoint,
} from './check.ts'
export { durationMsOf } from './duration.ts'
export { AUDIT_AREAS, AUDIT_LINES_MAX, AuditLine, type AuditArea } from './audit.ts'
export type { AuditFilter, AuditPage, AuditQuery, ClusterAuditQuery } from './audit.ts'
export { CHECKS, Diagnosis, Risk, type CheckName } from './diagnosis.ts'
export { ElectionList, ElectionSummary, ElectionView, Leader } from './election.ts'
export {
  ERROR_CODES,
  RegistryError,
  hasCode,
  invalidArgument,
  limitExceeded,
  settingExceeded,
  type ErrorCode,
  type ErrorDetails,
  isRefusalCode,
  REFUSAL_CODES,
} from './errors.ts'
export {
  escapeName,
  foldedEnds,
  foldName,
  originalName,
  shownName,
  storedName,
  withShownNames,
} from './escaped-names.ts'
export { EVENT_WORDS, Explanation, HISTORY_EVENTS, SimilarName, VERDICTS } from './explain.ts'
export type { HistoryEventName, Verdict } from './explain.ts'
export {
  AckBody,
  AssignmentView,
  GroupList,
  GroupMember,
  GroupSettings,
  GroupSummary,
  GroupView,
  JoinedMember,
  MemberBody,
  MemberPatch,
  ShardList,
  ShardView,
  ReportBody,
  ShardFailure,
} from './group.ts'
export { FAILURE_LIMITS } from './group-limits.ts'
export {
  droppedSettings,
  GROUP_DEFAULTS,
  settingChanges,
  settingTexts,
  shellWord,
  type SettingChange,
} from './group-setting-texts.ts'
export { HeartbeatItem, HeartbeatsAnswer, HeartbeatsBody, InstanceRef } from './heartbeat.ts'
export { Holder, HolderKind, HolderList, HeldKey, HeldKeyList, SessionView } from './holder.ts'
export {
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
  RegistrationsBody,
} from './registrations.ts'
export {
  CHECK_STATUSES,
  type CheckStatus,
  INSTANCE_STATUSES,
  InstanceCheck,
  PROTOCOLS,
  type Protocol,
  Instance,
  InstanceStatus,
  Name,
  PatchBody,
  RegisterBody,
} from './instance.ts'
export {
  KeySession,
  KvChange,
  KvDeleted,
  KvEntry,
  KvHistory,
  KvList,
  KvPutAnswer,
  KvRetention,
  KvRetentionRule,
  KvVersion,
} from './kv.ts'
export {
  GrantAnswer,
  GrantBody,
  KeepAliveAnswer,
  LeaseList,
  LeaseSummary,
  LeaseView,
  RenewedLease,
} from './lease.ts'
export { LIMITS, NAME_MAX_LENGTH, PAGE_MAX, WATCH_SERVICES_MAX } from './limits.ts'
export {
  AcquireBody,
  CheckAnswer,
  HeldLock,
  LockList,
  LockSummary,
  LockView,
  QueuedLock,
} from './lock.ts'
export {
  ADDRESS_PATTERN,
  CHECKS_METADATA_KEY,
  CONSUL_NODE_SERVICE,
  DISCOVERY_SERVICE,
  MACHINE_SERVICE,
  HOST_NAME_PATTERN,
  LEASE_ID_PATTERN,
  NAME_PATTERN,
  WAIT_PATTERN,
  RESERVED_PREFIX,
  isForApplications,
  isName,
  isReserved,
  reservedName,
} from './names.ts'
export { exampleOf, fieldsOf, formOf, formOfPattern, FORMS, type Shape } from './forms.ts'
export { isObject, mismatchOf } from './mismatch.ts'
export {
  KIND_WORDS,
  Namespace,
  NamespacePatch,
  NamespaceTree,
  NewNamespace,
  type NamespaceKind,
} from './namespace.ts'
export {
  isLoopback,
  isLoopbackAddress,
  MACHINE_METADATA_KEY,
  reachableAddresses,
  statedMachine,
  type Whereabouts,
} from './reach.ts'
export { OverdueInstance, OverdueList } from './overdue.ts'
export { checkPorts } from './ports.ts'
export { NotReady, Problem } from './problem.ts'
export { ALARM, BUILT_IN_FIELDS, COLLECT, incompleteOf, withDerived } from './built-in-fields.ts'
export {
  addedFaults,
  faultsText,
  fieldFaults,
  IS_MISSING,
  isFieldRequired,
} from './field-faults.ts'
export { ResourceField, ResourceType, ResourceTypeList, TypeBody } from './resource-type.ts'
export {
  BatchAnswer,
  BatchCheck,
  FieldFault,
  NewResource,
  PlacementAnswer,
  ReplaceAnswer,
  Resource,
  ResourceList,
  ResourceOperation,
  ResourceRows,
  TransferAnswer,
  TransferBody,
} from './resource.ts'
export { SearchAnswer, SearchHit } from './search.ts'
export {
  formatCondition,
  parseCondition,
  SEARCH_MODES,
  type SearchCondition,
  type SearchMode,
} from './search-conditions.ts'
export {
  PROTECTION_ACTIONS,
  Protected,
  ProtectionAnswer,
  ServiceList,
  ServiceSummary,
  ServiceView,
  type ProtectionAction,
} from './service.ts'
export { serverUrl } from './server-url.ts'
export { parseJsonText, withFlagsAsText } from './json-text.ts'
export { certificateBlocks, decodePem, decodeText } from './text-file.ts'
export { ServiceTimeline, TimelineEvent } from './timeline.ts'
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from './txn.ts'
export {
  ChangeEvent,
  KvEvent,
  KvSnapshotEvent,
  NsEvent,
  NsSnapshotEvent,
  REMOVAL_REASONS,
  RESYNC_REASONS,
  Removal,
  ResyncEvent,
  SnapshotEvent,
  WatchedPut,
  type RemovalReason,
  type ResyncReason,
  type WatchPart,
} from './watch.ts'
export { ZoneView } from './zone.ts'
export {
  FoundInstances,
  type CatalogEvent,
  type CatalogPart,
  type GoneInstance,
  type KeyChange,
  type NodeStatus,
  type RollEvent,
  type RollGroup,
  type RollState,
  type ServiceRoll,
  type WarnedInstance,
} from './overview.ts'
export {
  isGatewayKind,
  SENTINEL_RULE_KINDS,
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelApp,
  SentinelAppList,
  SentinelMachine,
  SentinelMetrics,
  SentinelPoint,
  SentinelResources,
  SentinelRules,
  SentinelRulesHistory,
  type DeliveryState,
  type SentinelRule,
  type SentinelRuleKind,
} from './sentinel.ts'
export { closest } from './closest.ts'
export {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelField,
  type SentinelFields,
} from './sentinel-fields.ts'
export { readSentinelRules } from './sentinel-rules.ts'
export { signatureOf, signerOf, signerText } from './signer.ts'
export { NACOS_HISTORY, nacosFlagsOf, nacosKey, nacosTypeOf } from './nacos-config.ts'
export type { NacosConfigType } from './nacos-config.ts'
export {
  isNacosPublic,
  NACOS_BEAT_KEYS,
  NACOS_DEFAULT_GROUP,
  NACOS_PUBLIC,
  NACOS_SEPARATOR,
  NACOS_WEIGHT_MAX,
  nacosServiceName,
  withNacosGroup,
  type GroupAndName,
} from './nacos-names.ts'
