/**
 * The HTTP API of a Rollcall node: types, JSON schemas, limits, names.
 *
 * @module
 */

export {
  checkLimit,
  ERROR_CODES,
  failureFacts,
  fileAdvice,
  hasCode,
  invalidArgument,
  isDiskFull,
  isRefusalCode,
  isRegistryError,
  limitExceeded,
  QUEUE_LIMIT,
  REFUSAL_CODES,
  RegistryError,
  settingExceeded,
  unlessBug,
  unlessCode,
  type ErrorCode,
  type ErrorDetails,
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
export { API_BASE, BACKUP_TYPE, CONSUMER_MAX_LENGTH, HEADERS, NO_CONSUMER } from './headers.ts'
export {
  FAILURE_LIMITS,
  LIMITS,
  LISTED_CALLERS_MAX,
  NAME_MAX_LENGTH,
  PAGE_MAX,
  PORT_MAX,
  WATCH_SERVICES_MAX,
  RESOURCE_HISTORY_DEFAULTS,
} from './limits.ts'
export {
  ADDRESS_PATTERN,
  CHECKS_METADATA_KEY,
  CONSUL_NODE_SERVICE,
  DISCOVERY_SERVICE,
  HOST_NAME,
  HOST_NAME_PATTERN,
  isAtOrBelow,
  isForApplications,
  isName,
  isOpenToChanges,
  isRegisteredByCommands,
  isReserved,
  KUBERNETES_KEYS,
  LEASE_ID_PATTERN,
  MACHINE_SERVICE,
  MAINTENANCE_KEY,
  markedProtocol,
  MIRROR_KEYS,
  MIRROR_SERVICE,
  ONCE_UNLABELLED_PROTOCOL,
  NAME_PATTERN,
  NODE_MAINTENANCE_KEY,
  PROBE_SERVICE,
  WAITING_KEYS,
  WAITING_SERVICE,
  RESERVED_PREFIX,
  reservedName,
  WAIT_PATTERN,
} from './names.ts'
export { present } from './present.ts'
export { type Health, NotReady, Problem } from './problem.ts'
export {
  ChangeEvent,
  KvEvent,
  KvSnapshotEvent,
  NsEvent,
  NsSnapshotEvent,
  Removal,
  REMOVAL_REASONS,
  RESYNC_REASONS,
  ResyncEvent,
  SnapshotEvent,
  WatchedPut,
  type RemovalReason,
  type ResyncReason,
  type WatchPart,
} from './watch.ts'
export { ChangeRow, type ChangeList, type ChangeSource } from './changes/change.ts'
export { CHANGE_KINDS, type ChangeAction, type ChangeKind } from './changes/change-kinds.ts'
export type { ChangeFilter, ChangeQuery } from './changes/change-query.ts'
export {
  changeSentence,
  changeSubject,
  envSuffix,
  hasDuration,
  isFailure,
} from './changes/change-words.ts'
export {
  AUDIT_AREAS,
  AUDIT_LINES_MAX,
  AuditLine,
  type AuditArea,
  type AuditFilter,
  type AuditPage,
  type AuditQuery,
  type ClusterAuditQuery,
} from './access/audit.ts'
export {
  LIMIT_NAMES,
  LimitUse,
  SHARE_NAMES,
  type LimitName,
  type ShareName,
} from './access/principal-limits.ts'
export { PrincipalList, PrincipalView, TokenView } from './access/principals.ts'
export { base64Of, bytesOf, fromBase64, type Value } from './keys/values.ts'
export {
  AREAS,
  LEVELS,
  Policy,
  Rights,
  rightsOf,
  type AccessRule,
  type Area,
  type Decision,
  type Level,
  type Need,
} from './access/rights.ts'
export { Identity, type SignInIssuer, type SignInIssuers } from './access/whoami.ts'
export { signatureOf, signerOf, signerText } from './access/signer.ts'
export { RestoreAnswer, RestoreStatus, SubtreeChange } from './cluster/backup.ts'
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
  ZoneView,
  type EtcdRole,
} from './cluster/cluster.ts'
/** @public The SDK's bundled types refer to it. */
export type { CatalogState } from './cluster/cluster.ts'
export { CHECKS, Risk, type CheckName } from './cluster/checks.ts'
export {
  Diagnosis,
  type ClusterDiagnosis,
  type Finding,
  type UnexaminedNode,
} from './cluster/diagnosis.ts'
export type {
  LinkState,
  NodeObservations,
  ObservedPeer,
  SharedOption,
} from './cluster/observations.ts'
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
export { RESTORE_REVERTS } from './cluster/restore-text.ts'
export { restoreEffects, restoreWarnings, STALE_BACKUP } from './cluster/restore-text.ts'
export { ElectionList, ElectionSummary, ElectionView, Leader } from './coordination/election.ts'
export {
  droppedSettings,
  GROUP_DEFAULTS,
  settingChanges,
  settingTexts,
  shellWord,
  type SettingChange,
} from './coordination/group-setting-texts.ts'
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
  ReportBody,
  ShardFailure,
  ShardList,
  ShardView,
} from './coordination/group.ts'
export {
  AcquireBody,
  CheckAnswer,
  HeldLock,
  LockList,
  LockSummary,
  LockView,
  QueuedLock,
} from './coordination/lock.ts'
export { HeldKey, HeldKeyList, Holder, HolderKind, HolderList, SessionView } from './keys/holder.ts'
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
  KvSyntax,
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
export { TxnAnswer, TxnBody, TxnCompare, TxnOperation, TxnResult } from './keys/txn.ts'
export {
  faultText,
  flagsToRestore,
  KEY_FORMATS,
  keyFormatOf,
  syntaxRuleOf,
  typeFlagsOf,
  type KeyFormat,
  type SyntaxFault,
} from './keys/format.ts'
export { lookAlikesIn, lookAlikeWarning } from './keys/look-alikes.ts'
export {
  NACOS_HISTORY,
  NACOS_PREFIX,
  NACOS_TYPES,
  nacosFlagsOf,
  nacosKey,
  nacosNameWarning,
  nacosTypeOf,
  type NacosConfigType,
} from './nacos/config.ts'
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
export * from './resources/change-text.ts'
export type * from './resources/resource-change.ts'
export { namespaceDoubt } from './resources/namespace-spelling.ts'
export { propertyDoubt, propertyWarnings } from './resources/property-doubts.ts'
export {
  KIND_WORDS,
  Namespace,
  NamespacePatch,
  NamespaceTree,
  NewNamespace,
  type NamespaceKind,
} from './resources/namespace.ts'
export {
  ResourceField,
  ResourceType,
  ResourceTypeList,
  TypeBody,
} from './resources/resource-type.ts'
export {
  AgentRuleList,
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
  SearchAnswer,
  SearchHit,
  TransferAnswer,
  TransferBody,
} from './resources/resource.ts'
export {
  formatCondition,
  parseCondition,
  SEARCH_MODES,
  type SearchCondition,
  type SearchMode,
} from './resources/search-conditions.ts'
export {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelField,
  type SentinelFields,
} from './sentinel/fields.ts'
export {
  SENTINEL_SORT_FIELDS,
  SentinelActivity,
  type SentinelFigures,
  type SentinelSortField,
} from './sentinel/activity.ts'
export { sentinelTotals } from './sentinel/totals.ts'
export { loggedName } from './sentinel/logged-name.ts'
export { sentinelNameWarnings } from './sentinel/name-warnings.ts'
export { ignoredSentinelFields, readSentinelRules } from './sentinel/rules.ts'
export {
  isGatewayKind,
  SENTINEL_OTHER_RESOURCES,
  SENTINEL_RULE_KINDS,
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelRemoval,
  SentinelApp,
  SentinelAppList,
  SentinelHeldRules,
  SentinelHistory,
  SentinelMachine,
  SentinelMetrics,
  type SentinelNotice,
  SentinelPoint,
  SentinelResources,
  SentinelRules,
  SentinelRulesHistory,
  type DeliveryState,
  type SentinelRule,
  type SentinelRuleKind,
} from './sentinel/sentinel.ts'
export {
  checkPorts,
  inBrackets,
  isLoopback,
  isLoopbackAddress,
  isWildcard,
  MACHINE_METADATA_KEY,
  reachableAddresses,
  serverUrl,
  splitAddress,
  statedMachine,
  withoutBrackets,
  type HostAndPort,
  type Whereabouts,
} from './addresses.ts'
export {
  BRIDGES_METADATA_KEY,
  CONTAINER_METADATA_KEY,
  DISPLACED_METADATA_KEY,
  MEMBER_ARGUMENT,
  NETWORKS_METADATA_KEY,
  NO_CHOSEN_NETWORK,
  RESTART_METADATA_KEY,
  type RestartNeed,
  isAgentListener,
  isContainerBridgeName,
  isDiscovered,
  KEEP_LISTED_TAG,
  PORT_ROLE_METADATA_KEY,
  PORTS_METADATA_KEY,
  STARTING_TITLE,
  UNOFFERED_METADATA_KEY,
  type PortRole,
} from './discovered.ts'
export { capitalized, closest, countText, groupedCountText, unicodeEscape } from './text/words.ts'
export { exampleOf, fieldsOf, formOf, formOfPattern, FORMS, type Shape } from './text/forms.ts'
export { parseJsonText, withFlagsAsText } from './text/json-text.ts'
export { isObject, mismatchOf } from './text/mismatch.ts'
export { likelyEncodings } from './text/likely-encodings.ts'
export {
  doubtText,
  keyDoubt,
  paddingDoubt,
  trimmedName,
  visiblyQuoted,
  type TextDoubt,
} from './text/pasted-text.ts'
export { certificateBlocks, decodePem, decodeText, encodingWarning } from './text/text-file.ts'
export { byteCountOf, byteText, durationMsOf, tokenDateMsOf, tokenDateText } from './text/times.ts'
export * from './services/index.ts'
export { closedObject } from './schemas.ts'
export type {
  DrainedInstance,
  DrainedMachine,
  DrainResult,
  EndedHold,
  EndedInstance,
  MachineCount,
  MachineCounts,
  MachineDoubt,
  MachineDrain,
  MachineGap,
  MachineView,
  UncertainInstance,
} from './services/machine.ts'
export { machineTimeMsOf } from './services/machine-times.ts'
export { MACHINE_DOUBT_TEXTS, MACHINE_GAP_TEXTS } from './services/machine-texts.ts'
export { tradedIdWarning } from './services/traded-ids.ts'
