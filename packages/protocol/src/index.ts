/**
 * The HTTP API of a Rollcall node: types, JSON schemas, limits, names.
 *
 * @module
 */

export { AREAS, LEVELS, type AccessRule, type Area, type Level } from './access/rights.ts'
export { AgentRuleList } from './resources/resource.ts'
export { Policy, Rights, type Decision, type Need } from './access/rights.ts'
export {
  LIMIT_NAMES,
  LimitUse,
  SHARE_NAMES,
  type LimitName,
  type ShareName,
} from './access/principal-limits.ts'
export type { SignInIssuer, SignInIssuers } from './access/sign-in.ts'
export { Identity } from './access/whoami.ts'
export { API_BASE, BACKUP_TYPE, CONSUMER_MAX_LENGTH, HEADERS, NO_CONSUMER } from './headers.ts'
export {
  Consumer,
  ConsumerSummary,
  Coverage,
  KeyWatchers,
  Neighbour,
} from './services/consumers.ts'
export { ServiceConsumers, ServiceDependencies } from './services/consumers.ts'
export { PrincipalList, PrincipalView, TokenView } from './access/principals.ts'
export { tokenDateMsOf, tokenDateText } from './text/times.ts'
export { consumersText } from './services/consumers-text.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from './cluster/backup.ts'
export { restoreEffects, restoreWarnings, STALE_BACKUP } from './cluster/restore-text.ts'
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
} from './cluster/cluster.ts'
/** @public The SDK's bundled types refer to it. */
export type { CatalogState } from './cluster/cluster.ts'
export {
  Check,
  CHECK_DEFAULTS,
  checksText,
  endpointOf,
  hasOwnHost,
  shownTarget,
  type Endpoint,
} from './services/check.ts'
export { durationMsOf } from './text/times.ts'
export { AUDIT_AREAS, AUDIT_LINES_MAX, AuditLine, type AuditArea } from './access/audit.ts'
export type { AuditFilter, AuditPage, AuditQuery, ClusterAuditQuery } from './access/audit.ts'
export { CHECKS, Diagnosis, Risk, type CheckName } from './cluster/diagnosis.ts'
export { ElectionList, ElectionSummary, ElectionView, Leader } from './coordination/election.ts'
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
export {
  EVENT_WORDS,
  Explanation,
  HISTORY_EVENTS,
  SimilarName,
  VERDICTS,
} from './services/explain.ts'
export type { HistoryEventName, Verdict } from './services/explain.ts'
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
} from './coordination/group.ts'
export { FAILURE_LIMITS } from './limits.ts'
export {
  droppedSettings,
  GROUP_DEFAULTS,
  settingChanges,
  settingTexts,
  shellWord,
  type SettingChange,
} from './coordination/group-setting-texts.ts'
export {
  HeartbeatItem,
  HeartbeatsAnswer,
  HeartbeatsBody,
  InstanceRef,
} from './services/heartbeat.ts'
export { Holder, HolderKind, HolderList, HeldKey, HeldKeyList, SessionView } from './keys/holder.ts'
export {
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
  RegistrationsBody,
} from './services/registrations.ts'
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
} from './services/instance.ts'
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
} from './keys/kv.ts'
export {
  GrantAnswer,
  GrantBody,
  KeepAliveAnswer,
  LeaseList,
  LeaseSummary,
  LeaseView,
  RenewedLease,
} from './keys/lease.ts'
export { LIMITS, NAME_MAX_LENGTH, PAGE_MAX, PORT_MAX, WATCH_SERVICES_MAX } from './limits.ts'
export {
  AcquireBody,
  CheckAnswer,
  HeldLock,
  LockList,
  LockSummary,
  LockView,
  QueuedLock,
} from './coordination/lock.ts'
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
  MAINTENANCE_KEY,
  markedProtocol,
  NODE_MAINTENANCE_KEY,
  isForApplications,
  isName,
  isOpenToChanges,
  isReserved,
  reservedName,
} from './names.ts'
export { exampleOf, fieldsOf, formOf, formOfPattern, FORMS, type Shape } from './text/forms.ts'
export { isObject, mismatchOf } from './text/mismatch.ts'
export {
  KIND_WORDS,
  Namespace,
  NamespacePatch,
  NamespaceTree,
  NewNamespace,
  type NamespaceKind,
} from './resources/namespace.ts'
export {
  isLoopback,
  isLoopbackAddress,
  MACHINE_METADATA_KEY,
  reachableAddresses,
  statedMachine,
  type Whereabouts,
} from './services/reach.ts'
export { OverdueInstance, OverdueList } from './services/overdue.ts'
export { checkPorts } from './services/ports.ts'
export { NotReady, Problem } from './problem.ts'
export {
  ALARM,
  BUILT_IN_FIELDS,
  COLLECT,
  incompleteOf,
  withDerived,
} from './resources/built-in-fields.ts'
export {
  addedFaults,
  faultsText,
  fieldFaults,
  IS_MISSING,
  isFieldRequired,
} from './resources/field-faults.ts'
export {
  ResourceField,
  ResourceType,
  ResourceTypeList,
  TypeBody,
} from './resources/resource-type.ts'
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
} from './resources/resource.ts'
export { SearchAnswer, SearchHit } from './resources/search.ts'
export {
  formatCondition,
  parseCondition,
  SEARCH_MODES,
  type SearchCondition,
  type SearchMode,
} from './resources/search-conditions.ts'
export {
  PROTECTION_ACTIONS,
  Protected,
  ProtectionAnswer,
  ServiceList,
  ServiceSummary,
  ServiceView,
  type ProtectionAction,
} from './services/service.ts'
export { serverUrl } from './text/server-url.ts'
export { parseJsonText, withFlagsAsText } from './text/json-text.ts'
export { certificateBlocks, decodePem, decodeText } from './text/text-file.ts'
export { ServiceTimeline, TimelineEvent } from './services/timeline.ts'
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from './keys/txn.ts'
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
export { ZoneView } from './cluster/cluster.ts'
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
} from './cluster/overview.ts'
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
} from './sentinel/sentinel.ts'
export { capitalized, countText } from './text/words.ts'
export { closest } from './text/closest.ts'
export {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelField,
  type SentinelFields,
} from './sentinel/fields.ts'
export { readSentinelRules } from './sentinel/rules.ts'
export { signatureOf, signerOf, signerText } from './access/signer.ts'
export { NACOS_HISTORY, nacosFlagsOf, nacosKey, nacosTypeOf } from './nacos/config.ts'
export type { NacosConfigType } from './nacos/config.ts'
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
} from './nacos/names.ts'
