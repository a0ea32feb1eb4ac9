/**
 * The instance plane: service instances, their liveness and their changes. `DESIGN.md` has the
 * reasons, `SPEC.md` the rules and their tests.
 *
 * @module
 */

export type { ServiceChanges } from './changes/change-feed.ts'
export type { Silence } from './liveness/overdue.ts'
export { instanceKeyOf, trafficFactsOf, type ShownInstance } from './table/entry.ts'
export { cancelledRevision } from './writes/persistent.ts'
export { ConnectedRecords, type Tenancy } from './writes/connected.ts'
export {
  hasOwnDrain,
  MachineDrains,
  type DrainOutcome,
  type RecordedInstance,
} from './machines/machine-drains.ts'
export type {
  MachineDecision,
  MachineDrainFacts,
  MachineRule,
  RecordChange,
} from './machines/machine-rule.ts'
export {
  hostKey,
  isOnBridge,
  reportedAddresses,
  unofferedAddresses,
  withoutBridges,
  type Bridge,
  type ReportedAddresses,
} from './machines/reported-addresses.ts'
export { PORT_SERVICE } from './duplicates/auxiliary-ports.ts'
export { isDefaultContainerIp, isUsualContainerIp } from './machines/private-addresses.ts'
export { sourceOf } from './duplicates/address-evidence.ts'
export { isSameHostName } from './duplicates/endpoints.ts'
export { isReleaseBefore } from './table/node-release.ts'
export { echoesDrain } from './record/echoed-drain.ts'
export { goneOf } from './reads/roll.ts'
export { fixedInstance } from './table/fixed-instance.ts'
export { inCapitals } from './names/service-names.ts'
export {
  foreignFact,
  foreignFields,
  isForeignOf,
  mayHaveField,
  TextFields,
} from './record/foreign.ts'
export type { Aliases } from './names/name-index.ts'
export {
  clientValuesOf,
  clientValuesText,
  metadataWithAnyWeight,
  metadataWithWeight,
  weightKeySourceOf,
} from './record/edits.ts'
export { LINK_ADVICE } from './zones/constants.ts'
export type { WeightKind } from './reads/traffic-text.ts'
export { exactWeightOf, WEIGHT_KEY, weighted } from './record/weight.ts'
export { overrideProtocol } from './record/override-origin.ts'
export { overrideSetBy, ownOverride, reasonsOf } from './record/reasons-codec.ts'
export {
  returned,
  statusBy,
  withDrain,
  type MachineReason,
  type Reasons,
} from './record/reasons.ts'
export { checksOf, checkStatusOf, type Checker, type CheckState } from './record/persistence.ts'
export {
  isSameRegistrant,
  protocolOf,
  registrantOf,
  registrantText,
  type RegistrantFields,
} from './record/registrant.ts'
export type { Facts, FactsRequest } from './record/facts.ts'
export { InstancePlane } from './plane.ts'
export type { PlaneLimits, StatusExpiry } from './plane-options.ts'
export type {
  CancelContext,
  CancelOutcome,
  WriteContext,
  ZoneWrite,
} from './writes/write-context.ts'
export type { ProtectionState } from './protection/protection.ts'
export {
  effectiveStatus,
  ownStatus,
  isLive,
  isPatched,
  statusOverride,
  statusReason,
  type InstanceRecord,
  type Patch,
} from './record/record.ts'
export { checkNewName, type RegisteredInstance, type RegisterRequest } from './writes/register.ts'
export type { ExpectedRegistration } from './writes/renew.ts'
export {
  ClusterStatusView,
  type ClusterStatus,
  type MemberStatus,
} from './replication/members/cluster-status.ts'
export type { BootEnd } from './replication/boot.ts'
export { encodeMessage, MessageDecoder } from './replication/wire/message-codec.ts'
export { commonVersion, PEER_VERSION, TLS_PEER_VERSION } from './replication/wire/peer-version.ts'
export type { PeerMessage } from './replication/wire/messages.ts'
export {
  peerName,
  type PeerIdentity,
  type PeerListener,
  type PeerTransport,
} from './replication/peer-transport.ts'
export { Replicator } from './replication/replicator.ts'
export type { ServiceSnapshot, ServiceSummary } from './reads/views.ts'
export { contentBytes } from './retention/sizes.ts'
export { isProcessStart, wallMsOf } from './record/stamp.ts'
export { checkComplete, checkStarted, hasStarted } from './reads/completeness.ts'
export { WarmStart } from './warm-start/warm-start.ts'
export {
  instanceKeyText,
  serviceKeyText,
  type InstanceKey,
  type InstanceRef,
  type ServiceKey,
} from './record/instance-key.ts'
export { whereToAsk } from './zones/selection.ts'
export { ZoneFile } from './zones/zone-file.ts'
export { principalText } from './reads/history.ts'
export type { Cancellation } from './reads/cancels.ts'
export { InstanceCounts } from './reads/census.ts'
export type { SiteScope } from './reads/sites.ts'
export type { Transition } from './changes/transition.ts'
export { countOfVersion, type Versions } from './table/versions.ts'
