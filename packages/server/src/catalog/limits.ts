/**
 * Limits and timeouts of the catalog. Those that clients or schemas also need are defined in
 * `protocol`.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol/limits'

export const KV_LIMITS = {
  /**
   * UTF-8 bytes of a key, including a key inside a lease. The stored key of a version is 41 bytes
   * longer, and must fit `COMMIT_LIMITS.keyBytes`.
   */
  keyBytes: LIMITS.kvKeyMaxBytes,
  valueBytes: LIMITS.kvValueMaxBytes,
  /** Keys that one page of a search reads. */
  searchedKeys: 5_000,
  searchedValues: 1_000,
  /**
   * Keys in a page that includes each key's last change, which requires reading their histories.
   */
  detailedKeys: 250,
  /** A page of a value search ends after the value that brings the bytes read above this limit. */
  searchedBytes: 256 * 1_024,
  /** The number of syntax rules. Every put is checked against all of them. */
  syntaxRules: 256,
} as const

export const HISTORY_LIMITS = {
  prefixes: 100,
  /** Earlier versions of one key. */
  versions: LIMITS.kvVersionsMax,
  /** The size of all versions. Every node holds them in memory. */
  bytes: 64 * 1_024 * 1_024,
  /**
   * The overhead counted for each version in addition to its record, to cover its key and its entry
   * in the view. If the key is longer than this, the key's length is counted instead.
   */
  bytesEach: 1_024,
} as const

export const SENTINEL_RULE_LIMITS = {
  /** The stored size of the rules of one kind of one application. They are one value. */
  bytes: KV_LIMITS.valueBytes,
  /** The size of the rules of all applications. Every node holds them in memory. */
  totalBytes: 128 * 1_024 * 1_024,
  apps: 20_000,
  /** Earlier versions kept of one kind of rules. */
  versions: 20,
} as const

export const TXN_LIMITS = {
  /** Operations in both branches together. */
  operations: LIMITS.txnOperationsMax,
} as const

export const MARKED_LIMITS = {
  /** Steps in one write. Each step needs a compare. */
  steps: 64,
  /** The keys and bytes in one listing, which is not paginated. */
  listedKeys: 250_000,
  listedBytes: 128 * 1_024 * 1_024,
  /** The keys of all lists of one transaction. */
  allListedKeys: 1_000_000,
  allListedBytes: 384 * 1_024 * 1_024,
  /** Deleted keys whose revisions a node remembers. */
  deletes: 100_000,
  /**
   * Conflicts before a write is rejected. The client has set no precondition of its own that it
   * could check.
   */
  losses: 50,
} as const

export const SESSION_LIMITS = {
  sessions: 100_000,
  /** UTF-8 bytes. */
  noteBytes: 4_096,
  ttlMs: 2 * 86_400_000,
  lockDelayMs: 60_000,
} as const

export const LEASE_LIMITS = {
  ttlMs: LIMITS.leaseTtlMaxMs,
  /** UTF-8 bytes. */
  nameBytes: LIMITS.leaseNameMaxBytes,
  /** Leases in one keep-alive. */
  idsPerKeepAlive: LIMITS.keepAliveMax,
  /** Keys inside one raftd lease. */
  keysPerLease: 1_000,
} as const

/**
 * The memory overhead of a record, apart from its strings, that counts against a principal's share.
 */
export const RECORD_BYTES = 512

/** How many held items a list of holders shows for each holder. */
export const HOLDINGS_LISTED = 10

/** How many leases and sessions of one owner a single call revokes. */
export const HOLDERS_ENDED = 500

export const ELECTION_LIMITS = {
  nameBytes: 512,
  /** The size of the name after `%` and `/` are escaped. */
  escapedNameBytes: 600,
  candidateBytes: 512,
  candidates: 1_000,
} as const

/** The shortest ttl of the lease of a candidate or member, if the catalog is a cluster. */
export const HOLDER_CLUSTER_TTL_MS = 5_000

export const GROUP_LIMITS = {
  groups: 1_000,
  /** UTF-8 bytes of the name of a group or a member, and of a label. */
  nameBytes: 128,
  shards: 20_000,
  /** Shards in all groups together, from all sources. */
  totalShards: 500_000,
  /** UTF-8 bytes in JSON, as stored. */
  shardIdBytes: 256,
  payloadBytes: 256,
  members: 1_000,
  /** Drained members that a group remembers. */
  drained: 1_000,
  /** Limited because all shards of a member are stored in one value. */
  shardsPerMember: 1_000,
  weight: 1_000,
  labels: 16,
  checkpointBytes: LIMITS.checkpointMaxBytes,
  /** The longest grace period and the longest cooldown. */
  waitMs: LIMITS.groupWaitMaxMs,
  debounceMs: 60_000,
  /** Publications that are kept for display. */
  recent: 10,
} as const

/** Limits for the checkpoints of instances and machines that have disappeared. */
export const ABSENT_CHECKPOINT_LIMITS = {
  /**
   * How long such a checkpoint is kept. Sentinel keeps six metric log files, and starts at least
   * one new file each day.
   */
  keepMs: 7 * 86_400_000,
  /** `count` and `bytes` apply to each group. */
  count: 10_000,
  bytes: 32 * 1_024 * 1_024,
  totalBytes: 128 * 1_024 * 1_024,
} as const

export const NAMESPACE_LIMITS = {
  nameCharacters: 64,
  /** Levels below the root. A move needs a compare for each level. */
  depth: 32,
  /** Namespaces in one response. */
  treeNodes: 10_000,
  /** UTF-8 bytes. */
  commentBytes: 1_024,
} as const

export const RESOURCE_LIMITS = {
  /** Rows in one write, including a write that has many operations or replaces a list. */
  rows: LIMITS.resourcesPerRequestMax,
  /** Rows in one write that move or get another primary key. Each needs a delete and a put. */
  rekeyedRows: 2_000,
  typeCharacters: 64,
  /** Characters of an id. */
  idCharacters: 64,
  properties: 256,
  /** UTF-8 bytes of the name of a property. */
  nameBytes: 256,
  /** UTF-8 bytes of a value. */
  valueBytes: 64 * 1_024,
  /** UTF-8 bytes of a primary key, as stored. */
  keyBytes: LIMITS.primaryKeyMaxBytes,
} as const

/**
 * Limits for users' JSON schemas. A schema is compiled to a function, which takes half a
 * millisecond per part.
 */
export const SCHEMA_LIMITS = {
  bytes: 32 * 1_024,
  /** Objects and lists, counted after references are resolved. */
  parts: 256,
} as const

/** How long the lock of a resource type lasts if its node stops. */
export const TYPE_LOCK_MS = 5_000

/** How often a write is retried after a conflict before it is rejected. */
export const LOST_RACES_MAX = 5

/** Limits for users' regular expressions; see `patterns/patterns.ts`. */
export const PATTERN_LIMITS = {
  characters: 512,
  /** Instructions in a compiled pattern. */
  instructions: 1_000,
  /** Instructions times characters in one match. At this limit, a match takes at most 40 ms. */
  steps: 1_000_000,
  /**
   * The cache of compiled patterns: their number, their total instructions, and the memory for each
   * pattern.
   */
  kept: 2_000,
  keptInstructions: 100_000,
  keptBytes: 64 * 1_024,
} as const

export const SEARCH_LIMITS = {
  hits: 1_000,
  conditions: 16,
  /** Characters in the value of a condition. Patterns have a separate limit. */
  valueCharacters: 4_096,
  /**
   * Steps that a search may take before it has to queue with other long searches. They take at most
   * a millisecond.
   */
  stepsAtOnce: 2_000,
  /**
   * Pending changes that a search may add to the index before it starts. If more are pending, the
   * search is rejected.
   */
  behind: 100_000,
  /** Long searches in the queue. */
  waiting: 256,
  /** The total duration of a search, including time in the queue. */
  tookMs: 10_000,
} as const

/** Changes that are kept for watchers that resume. */
export const CHANGE_RING_LIMITS = { changes: 100_000, bytes: 64 * 1_024 * 1_024 } as const

export const IDEMPOTENCY_LIMITS = {
  keyCharacters: LIMITS.idempotencyKeyMaxLength,
  /**
   * A longer answer is not stored. A retry then learns that the first request succeeded, but not
   * its answer.
   */
  answerBytes: 1_024 * 1_024,
} as const

/** The maximum number of concurrent backups. Each keeps an engine snapshot open. */
export const BACKUPS_AT_ONCE = 8

/** Limits for restoring one subtree. */
export const SUBTREE_LIMITS = {
  /** The memory for the subtree, all namespaces and types, and the keys of all other resources. */
  bytes: 512 * 1_024 * 1_024,
  /** The overhead counted for each entry in memory. */
  entryBytes: 100,
  /** Changes of each action that the answer lists. */
  listed: 1_000,
} as const

/** How long a restore waits for the view to show the new content. */
export const RESTORE_WAIT_MS = 60_000
/** How long a write waits for the view before it is answered anyway. */
export const WRITE_WAIT_MS = 1_000
/** How long a read waits for the view to be as fresh as requested. */
export const READ_WAIT_MS = LIMITS.minRevisionWaitMs
