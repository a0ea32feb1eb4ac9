/**
 * The limits of a node (`limits.…`). They have no flags.
 *
 * @module
 */

import { closedObject, LIMITS, RESOURCE_HISTORY_DEFAULTS } from '@rollcall/protocol'
import { limit } from '../field-notes.ts'

const KIB = 1_024
const MIB = 1_024 * KIB
const HOUR_MS = 3_600_000

/** The longest string in Node.js. A body becomes one string before it is parsed. */
const STRING_MAX = 536_870_888

/**
 * Half of the 2^24 entries that a JavaScript map can hold, since live records and tombstones may
 * share one map.
 */
const HALF_MAP_MAX = 8_000_000

/** A longer timer in Node.js fires at once. */
const TIMER_MAX_MS = 2_147_483_647

export const LimitsSchema = closedObject({
  bodyMaxBytes: limit(1 * MIB, {
    agreement: 'should',
    maximum: STRING_MAX,
    description: 'Largest body of a request, except for bulk heartbeats and for keys.',
    unit: 'bytes',
    raising: 'One request can use that much memory, and blocks the event loop while it is parsed.',
    lowering: 'Larger requests are rejected with 413 `limit_exceeded`.',
  }),
  heartbeatsBodyMaxBytes: limit(4 * MIB, {
    agreement: 'should',
    maximum: STRING_MAX,
    description: 'Largest body of `POST /heartbeats`.',
    unit: 'bytes',
    raising: 'One request can use that much memory, and blocks the event loop while it is parsed.',
    lowering: 'Clients must send their 10,000 renewals in more requests.',
  }),
  catalogBodyMaxBytes: limit(LIMITS.catalogBodyMaxBytes, {
    agreement: 'should',
    maximum: STRING_MAX,
    description:
      'Largest body of a request to `/kv` or `/txn`. A value is at most 1 MiB regardless of this limit.',
    unit: 'bytes',
    raising: 'One request can use that much memory, and blocks the event loop while it is parsed.',
    lowering: 'Values and transactions beyond it are rejected with 413 `limit_exceeded`.',
  }),
  restoreBodyMaxBytes: limit(LIMITS.restoreBodyMaxBytes, {
    agreement: 'should',
    description: 'Largest backup that `POST /restore` accepts, compressed or not.',
    unit: 'bytes',
    raising: 'An upload can use that much disk space in the data directory while it is checked.',
    lowering: 'Larger backups are rejected with 413 `limit_exceeded`.',
  }),
  instancesMax: limit(2_000_000, {
    agreement: 'must',
    maximum: HALF_MAP_MAX,
    description:
      'Maximum number of live instances on this node, of all services and sites together.',
    unit: 'instances',
    raising: 'Memory grows with every instance and its metadata.',
    lowering: 'New registrations beyond it are rejected with 413 `limit_exceeded`.',
  }),
  persistentMax: limit(100_000, {
    agreement: 'must',
    maximum: HALF_MAP_MAX,
    description: 'Maximum number of persistent instances in the catalog.',
    unit: 'instances',
    raising: 'Each node holds all definitions in memory, and runs its share of their checks.',
    lowering: 'New persistent instances beyond it are rejected with 413 `limit_exceeded`.',
  }),
  checkSocketsMax: limit(8_192, {
    agreement: 'own',
    description:
      'Maximum number of health checks on this node that wait for an answer at the same time. The node caps this value at a quarter of its limit on open files.',
    unit: 'sockets',
    raising: 'Targets that hang use that many file descriptors.',
    lowering:
      'While many targets hang, checks are skipped, starting with those that have failed before.',
  }),
  consumersMax: limit(100_000, {
    agreement: 'should',
    minimum: 0,
    maximum: 500_000,
    description:
      'Maximum number of pairs of a caller and a service that a node remembers for `rollcall consumers`. 0 disables the tracking. The node allows an additional 10 % for look-ups of missing services, and an additional 25 % for watches of keys.',
    unit: 'pairs',
    raising:
      'Each takes about 200 bytes. A node keeps only as many as fit into 3 % of its memory limit.',
    lowering: 'New callers beyond it are not listed, and the answers say so.',
  }),
  tombstonesMax: limit(1_000_000, {
    agreement: 'should',
    maximum: HALF_MAP_MAX,
    description:
      'Maximum number of tombstones (records of cancelled and evicted instances) that this node keeps.',
    unit: 'tombstones',
    raising:
      'Each takes about 1 kB. A node keeps only as many as fit into 7 % of its memory limit.',
    lowering:
      'Tombstones may be dropped sooner, and a late message may then bring back a cancelled instance.',
  }),
  watchersMax: limit(50_000, {
    agreement: 'own',
    description:
      'Maximum number of concurrent watch streams and waiting long polls. While one address holds more than half of them, other addresses may exceed the limit by 10 %. A node that is short of memory serves fewer.',
    unit: 'watchers',
    raising:
      'Each watcher holds a connection and a queue, and the node writes a change to every watcher of the service.',
    lowering: 'More watchers than this are rejected with 429 `too_many_watchers` and have to poll.',
  }),
  watcherQueueMaxChanges: limit(1_000, {
    agreement: 'should',
    description:
      'Maximum number of changes that are queued for one slow watcher. When the queue is full, the watcher gets `resync` and a snapshot.',
    unit: 'changes',
    raising: 'Slow watchers can use more of the working memory of the node.',
    lowering: 'Slow watchers start over more often, and a snapshot costs more than changes.',
  }),
  watcherQueueMaxBytes: limit(1 * MIB, {
    agreement: 'should',
    description:
      'Maximum number of bytes that are queued for one slow watcher; one change always fits. When the queue is full, the watcher gets `resync` and a snapshot.',
    unit: 'bytes',
    raising: 'Slow watchers can use more of the working memory of the node.',
    lowering: 'Slow watchers start over more often, and a snapshot costs more than changes.',
  }),
  changeRingSize: limit(100_000, {
    agreement: 'should',
    maximum: HALF_MAP_MAX,
    description:
      'Number of recent changes that the node keeps for watchers that resume. A watcher with an older resume token gets a snapshot.',
    unit: 'changes',
    raising:
      'Each takes at least 72 bytes. A node keeps only as many as fit into 1.5 % of its memory limit.',
    lowering: 'Watchers have to start over after a shorter interruption.',
  }),
  timelineKeepMs: limit(24 * HOUR_MS, {
    agreement: 'should',
    description:
      'How long the node keeps the timeline, from which `rollcall explain --at` answers. The oldest part is dropped earlier if the timeline reaches `limits.timelineMaxBytes`.',
    unit: 'ms',
    raising: 'The timeline uses more space in the data directory.',
    lowering: '`rollcall explain --at` cannot look as far back.',
  }),
  timelineMaxBytes: limit(64 * MIB, {
    agreement: 'should',
    description:
      'Largest size of the timeline in the data directory. An event needs about 120 bytes.',
    unit: 'bytes',
    raising: 'The timeline uses more space in the data directory, and answers take longer.',
    lowering: 'Busy nodes drop events before `limits.timelineKeepMs`.',
  }),
  resourceHistoryKeepMs: limit(RESOURCE_HISTORY_DEFAULTS.maxAgeMs, {
    agreement: 'should',
    description:
      'How long the history of resources keeps a change. In a cluster, the lowest value applies.',
    unit: 'ms',
    raising: 'Old values stay readable for longer, as far as the size allows.',
    lowering: 'Older changes are deleted, and cannot be undone.',
  }),
  resourceHistoryMaxBytes: limit(RESOURCE_HISTORY_DEFAULTS.maxBytes, {
    agreement: 'should',
    minimum: 0,
    description:
      'Largest size of the history of resources in the catalog. A node caps this value at 3 % of its memory limit. 0 turns the history off, and deletes it. In a cluster, the lowest value applies.',
    unit: 'bytes',
    raising: 'The catalog and its backups grow, and each node needs more memory.',
    lowering: 'The oldest changes are deleted sooner, and cannot be undone.',
  }),
  auditMaxBytes: limit(256 * MIB, {
    agreement: 'should',
    minimum: 1 * MIB,
    description:
      'Largest size of all files of the audit log. Lines about refusals never push out lines about changes. A line needs about 200 bytes.',
    unit: 'bytes',
    raising: 'The audit log uses more disk space.',
    lowering: 'The node deletes old lines sooner.',
  }),
  waitMaxMs: limit(LIMITS.waitMaxMs, {
    agreement: 'should',
    maximum: TIMER_MAX_MS,
    description: 'Longest wait of a long poll. A request that asks for more waits this long.',
    unit: 'ms',
    raising: 'Idle requests last longer. A proxy with a shorter timeout ends them.',
    lowering: 'Clients repeat their requests more often.',
  }),
  pageMax: limit(LIMITS.pageMax, {
    agreement: 'should',
    description: 'Maximum number of entries on one page of a list.',
    unit: 'entries',
    raising: 'One request can block the event loop for longer, and its response is larger.',
    lowering: 'Clients need more requests to read a whole list.',
  }),
  connectionsMax: limit(65_536, {
    agreement: 'own',
    description:
      'Maximum number of open client connections. At this limit, a new connection replaces an idle connection, or else a connection from the address that has the most connections. A node that is short of memory keeps fewer.',
    unit: 'connections',
    raising:
      'Each connection uses a file descriptor and some memory. If the process may open fewer files (`ulimit -n`), the node lowers this value and `limits.watchersMax`. Below 4,096 files, it logs a warning.',
    lowering: 'Clients may fail to connect, although `limits.watchersMax` is not reached.',
  }),
  unreadMaxBytes: limit(128 * MIB, {
    agreement: 'should',
    description:
      'Maximum memory for large responses that clients have not read yet. A response that many clients share counts once. At this limit, the node disconnects slow readers, or refuses reads that have a large response. It does that earlier if it is short of memory.',
    unit: 'bytes',
    raising: 'Clients that stop reading can use more memory.',
    lowering: 'Fewer clients can read different large responses at the same time.',
  }),
  defaultTtlMs: limit(LIMITS.ttlDefaultMs, {
    agreement: 'must',
    minimum: LIMITS.ttlMinMs,
    maximum: LIMITS.ttlMaxMs,
    description:
      'Time to live of instances that register without one. Clients renew after a third of this time.',
    unit: 'ms',
    raising: 'An instance that crashed stays visible for longer.',
    lowering:
      'Clients send more heartbeats, and a shorter pause of a client is enough for its instance to expire.',
  }),
})
