/**
 * The fixed limits of the API.
 *
 * @module
 */

// These constants are outside `LIMITS`, so that the browser SDK can omit that table.
export const NAME_MAX_LENGTH = 128
export const PAGE_MAX = 1_000
export const PORT_MAX = 65_535
export const WATCH_SERVICES_MAX = 256
/** Callers in one list of consumers or watchers. */
export const LISTED_CALLERS_MAX = 1_000

export const LIMITS = {
  /** Characters of a service, env, zone or instance id. */
  nameMaxLength: NAME_MAX_LENGTH,
  /** Characters of the token of an issuer. */
  tokenMaxLength: 32_768,
  ttlMinMs: 9_000,
  ttlMaxMs: 86_400_000,
  ttlDefaultMs: 90_000,
  metadataMaxPairs: 128,
  /** UTF-8 bytes of all keys and values together. Consul takes 40 KiB. */
  metadataMaxBytes: 49_152,
  /**
   * The metadata limits that nodes of every release accept. Clients add their own metadata only
   * within these limits.
   */
  portableMetadataMaxPairs: 64,
  portableMetadataMaxBytes: 4_096,
  tagsMax: 256,
  /** Large, because Traefik's routing rules are stored as tags. */
  tagMaxLength: 4_096,
  allTagsMaxLength: 49_152,
  /**
   * Characters of an instance's fields that belong to another protocol. A node of 0.2.0 does not
   * count these fields when it fills a message with 1,000 records.
   */
  foreignMaxLength: 6_144,
  addressesMax: 16,
  addressMaxLength: 512,
  hostnameMaxLength: 255,
  versionMaxLength: 128,
  statusReasonMaxLength: 256,
  /** The longest hold of a machine: 90 days. */
  holdMaxMs: 7_776_000_000,
  weightMax: 1_000_000,
  /** Checks of one instance. */
  checksMax: 8,
  checkTargetMaxLength: 1_024,
  checkIntervalMinMs: 1_000,
  checkIntervalMaxMs: 3_600_000,
  checkTimeoutMinMs: 100,
  checkTimeoutMaxMs: 60_000,
  checkThresholdMax: 100,
  /** Characters that a check with its own state shows of the output of its last report or run. */
  checkOutputMaxLength: 256,
  heartbeatsMax: 10_000,
  registrationsMax: 1_000,
  pageDefault: 100,
  pageMax: PAGE_MAX,
  waitMaxMs: 300_000,
  watchServicesMax: WATCH_SERVICES_MAX,
  /** September 2020. A smaller session cannot be epoch milliseconds. */
  sessionMin: 1_600_000_000_000,
  /**
   * How far a session may be ahead of the node's clock, since client clocks may be wrong. Nodes
   * accept timestamps up to a day ahead, and their own clocks differ too.
   */
  sessionAheadMaxMs: 23 * 3_600_000,

  /** UTF-8 bytes of a key. */
  kvKeyMaxBytes: 1_900,
  kvValueMaxBytes: 1_024 * 1_024,
  /** Earlier versions that are kept of one key. */
  kvVersionsMax: 100,
  /** Keys that one request deletes by prefix. */
  kvPrefixDeleteMax: 10_000,
  txnComparesMax: 96,
  /** For both branches together. */
  txnOperationsMax: 4_000,
  /** The body of a request to `/kv` or `/txn`. */
  catalogBodyMaxBytes: 2 * 1_024 * 1_024,
  /** The body of `/restore`, compressed or not. */
  restoreBodyMaxBytes: 8 * 1_024 * 1_024 * 1_024,
  /**
   * The registry raises a shorter ttl to this. It is etcd's minimum: one and a half election
   * timeouts, rounded up to whole seconds.
   */
  leaseTtlMinMs: 2_000,
  leaseTtlMaxMs: 86_400_000,
  /** UTF-8 bytes of a lease's name. */
  leaseNameMaxBytes: 512,
  /** Leases that one request keeps alive. */
  keepAliveMax: 10_000,
  watchPrefixesMax: 16,
  /** Namespaces in one watch. */
  watchPathsMax: 16,
  /** Resources, or operations on them, in one request. */
  resourcesPerRequestMax: 4_000,
  /** UTF-8 bytes of a resource's primary key, as stored. */
  primaryKeyMaxBytes: 512,
  checkpointMaxBytes: 64 * 1_024,
  /** The longest grace period and the longest cooldown of a worker group. */
  groupWaitMaxMs: 86_400_000,
  /** Characters of a resource name in Sentinel's metrics. */
  sentinelResourceMaxLength: 1_024,
  idempotencyKeyMaxLength: 64,
  /** How long the registry remembers the response for an idempotency key. */
  idempotencyKeptMs: 600_000,
  /** How long a read waits for its minimum revision. */
  minRevisionWaitMs: 5_000,
} as const

/**
 * How many errors of failing shards a worker group keeps. Its count of failing shards is not
 * limited.
 */
export const FAILURE_LIMITS = {
  /** The shards with their errors in the report of a member. */
  perMember: 20,
  /** The shards with their errors in the answer for a group. */
  perGroup: 100,
  errorCharacters: 300,
} as const

/** How much of the history of resources a node keeps by default. */
export const RESOURCE_HISTORY_DEFAULTS = {
  maxAgeMs: 90 * 86_400_000,
  maxBytes: 32 * 1_024 * 1_024,
} as const
