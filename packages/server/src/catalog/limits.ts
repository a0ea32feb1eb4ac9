/**
 * Limits and timeouts of the catalog.
 *
 * @module
 */

export const KV_LIMITS = {
  /**
   * UTF-8 bytes of a key, also inside a lease. The key of a version has 41 more, and must fit
   * `COMMIT_LIMITS.keyBytes`.
   */
  keyBytes: 1_900,
  valueBytes: 1_024 * 1_024,
  /** Keys that one page of a search reads. */
  searchedKeys: 5_000,
  searchedValues: 1_000,
  /** Keys in a page that says when each was changed, which reads their histories. */
  detailedKeys: 250,
  /** A page of a search in values ends with the value that exceeds this. */
  searchedBytes: 256 * 1_024,
  /** Each put is compared with all of them. */
  syntaxRules: 256,
} as const

export const HISTORY_LIMITS = {
  prefixes: 100,
  /** Earlier versions of one key. */
  versions: 100,
  /** The size of all versions. Every node holds them in memory. */
  bytes: 64 * 1_024 * 1_024,
  /** Counted for each version besides its record, for its key and its place in the view. A longer key counts in full. */
  bytesEach: 1_024,
} as const

export const SENTINEL_RULE_LIMITS = {
  /** The stored size of the rules of one kind of one application. They are one value. */
  bytes: KV_LIMITS.valueBytes,
  /** The size of the rules of all applications. Every node holds them in memory. */
  totalBytes: 128 * 1_024 * 1_024,
  apps: 20_000,
  /** Earlier versions of one kind. */
  versions: 20,
} as const

export const TXN_LIMITS = {
  /** In both branches together. */
  operations: 4_000,
} as const

export const MARKED_LIMITS = {
  /** In one write. Each needs a compare. */
  steps: 64,
  /** The keys and bytes of one list, which has no pages. */
  listedKeys: 250_000,
  listedBytes: 128 * 1_024 * 1_024,
  /** The keys of all lists of one transaction. */
  allListedKeys: 1_000_000,
  allListedBytes: 384 * 1_024 * 1_024,
  /** Deleted keys whose revisions a node remembers. */
  deletes: 100_000,
  /** Conflicts before a write is rejected. Its client has set no condition that it could check. */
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
  ttlMs: 86_400_000,
  /** UTF-8 bytes. */
  nameBytes: 512,
  /** Leases in one keep-alive. */
  idsPerKeepAlive: 10_000,
  /** Keys inside one raftd lease. */
  keysPerLease: 1_000,
} as const

/** Counted for the place of a record in memory, besides its texts, in the share of a principal. */
export const RECORD_BYTES = 512

/** What a list of holders names of each holder. */
export const HOLDINGS_LISTED = 10

/** Holders of one owner that a call ends. */
export const HOLDERS_ENDED = 500

export const ELECTION_LIMITS = {
  nameBytes: 512,
  /** After `%` and `/` are escaped. */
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
  /** In all groups together, from all sources. */
  totalShards: 500_000,
  /** UTF-8 bytes in JSON, as stored. */
  shardIdBytes: 256,
  payloadBytes: 256,
  members: 1_000,
  /** Drained members that a group remembers. */
  drained: 1_000,
  /** The shards of a member are stored in one value. */
  shardsPerMember: 1_000,
  weight: 1_000,
  labels: 16,
  checkpointBytes: 64 * 1_024,
  /** Also the longest grace and cooldown. */
  waitMs: 86_400_000,
  debounceMs: 60_000,
  /** Publications that are kept for display. */
  recent: 10,
} as const

/** For the checkpoints of instances and machines that are gone. */
export const ABSENT_CHECKPOINT_LIMITS = {
  /** Sentinel keeps six files of its metric log, and begins at least one each day. */
  keepMs: 7 * 86_400_000,
  /** These two are for one group. */
  count: 10_000,
  bytes: 32 * 1_024 * 1_024,
  totalBytes: 128 * 1_024 * 1_024,
} as const

export const NAMESPACE_LIMITS = {
  nameCharacters: 64,
  /** Levels below the root. A move compares each of them. */
  depth: 32,
  /** In one answer. */
  treeNodes: 10_000,
  /** UTF-8 bytes. */
  commentBytes: 1_024,
} as const

export const RESOURCE_LIMITS = {
  /** In one write, also if it has many operations or replaces a list. */
  rows: 4_000,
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
  keyBytes: 512,
} as const

/**
 * JSON schemas of users. They are compiled to functions, which takes half a millisecond for each
 * part.
 */
export const SCHEMA_LIMITS = {
  bytes: 32 * 1_024,
  /** Objects and lists, counted after references are resolved. */
  parts: 256,
} as const

/** How long a hold lasts if its holder stops. */
export const HOLD_MS = 5_000

/** How often a write is retried after a conflict before it is rejected. */
export const LOST_RACES_MAX = 5

/** Patterns of users; see `patterns/patterns.ts`. */
export const PATTERN_LIMITS = {
  characters: 512,
  /** In a compiled pattern. */
  instructions: 1_000,
  /** Instructions times characters in one match: 40 ms at most. */
  steps: 1_000_000,
  /** Compiled patterns in the cache, in total and each. */
  kept: 2_000,
  keptInstructions: 100_000,
  keptBytes: 64 * 1_024,
} as const

export const SEARCH_LIMITS = {
  hits: 1_000,
  conditions: 16,
  /** Patterns have a limit of their own. */
  valueCharacters: 4_096,
  /** Steps before a search queues with other long ones: a millisecond or less. */
  stepsAtOnce: 2_000,
  /** Changes that a search adds to the index before it starts. With more, it is rejected. */
  behind: 100_000,
  /** Long searches in the queue. */
  waiting: 256,
  /** The whole duration, with time in the queue. */
  tookMs: 10_000,
} as const

/** Changes that are kept for watchers that resume. */
export const CHANGE_RING_LIMITS = { changes: 100_000, bytes: 64 * 1_024 * 1_024 } as const

export const IDEMPOTENCY_LIMITS = {
  keyCharacters: 64,
  /**
   * A longer answer is not stored. A repeated request then learns that the first one was done, but
   * not its answer.
   */
  answerBytes: 1_024 * 1_024,
} as const

/** Each keeps a snapshot of the engine open. */
export const BACKUPS_AT_ONCE = 8

/** The restore of one subtree. */
export const SUBTREE_LIMITS = {
  /** In memory: the subtree, all namespaces and types, and the keys of all other resources. */
  bytes: 512 * 1_024 * 1_024,
  /** Added for each of them. */
  entryBytes: 100,
  /** Changes of each action that the answer lists. */
  listed: 1_000,
} as const

/** How long a restore waits for the view to show the new content. */
export const RESTORE_WAIT_MS = 60_000
/** How long a write waits for the view before it is answered anyway. */
export const WRITE_WAIT_MS = 1_000
/** How long a read waits for the view to be as fresh as requested. */
export const READ_WAIT_MS = 5_000
