/**
 * The types, schemas and rules of services and instances that the package exports.
 *
 * @module
 */

export {
  Check,
  CHECK_DEFAULTS,
  checksText,
  endpointOf,
  hasOwnHost,
  shownTarget,
  type Endpoint,
} from './check.ts'
export { arrivalText, consumersText } from './consumers-text.ts'
export {
  Consumer,
  ConsumerSummary,
  Coverage,
  KeyWatchers,
  Neighbour,
  ServiceConsumers,
  ServiceDependencies,
} from './consumers.ts'
export {
  EVENT_WORDS,
  Explanation,
  HISTORY_EVENTS,
  SimilarName,
  VERDICTS,
  type HistoryEventName,
  type Verdict,
} from './explain.ts'
export {
  HeartbeatItem,
  HeartbeatsAnswer,
  HeartbeatsBody,
  InstanceRef,
  RegistrationItem,
  RegistrationResult,
  RegistrationsAnswer,
  RegistrationsBody,
} from './batches.ts'
export {
  CHECK_STATUSES,
  Instance,
  INSTANCE_STATUSES,
  InstanceCheck,
  InstanceStatus,
  Name,
  PatchBody,
  PROTOCOLS,
  RegisterBody,
  type DiscoveryAges,
  type CheckStatus,
  type Protocol,
} from './instance.ts'
export {
  OverdueInstance,
  OverdueList,
  Protected,
  PROTECTION_ACTIONS,
  ProtectionAnswer,
  ServiceList,
  ServiceSummary,
  ServiceView,
  SiteChoice,
  type ProtectionAction,
} from './service.ts'
export { offeredWeightOf, offerOf, sharesOf, type OfferFacts } from './offer.ts'
export {
  FAILING_STATES,
  hasUnequalWeights,
  shareText,
  TRAFFIC_STATES,
  trafficRankOf,
  trafficStateOf,
  type TrafficFacts,
  type TrafficState,
} from './traffic.ts'
export { ServiceTimeline, TimelineEvent } from './timeline.ts'
export {
  needsDefaultKey,
  weightKeyIn,
  weightKeySource,
  wholeWeight,
  withDefaultKey,
  withOperatorWeight,
  withRegisteredWeight,
  type WeightKeySource,
} from './weight-key.ts'
export {
  multipliedWeight,
  scaleWarningOf,
  weightPatchesOf,
  type WeightChange,
} from './weight-scales.ts'
export { zoneAndIdOf } from './zone-and-id.ts'
