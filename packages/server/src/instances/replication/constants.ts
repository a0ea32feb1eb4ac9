/**
 * The constants of replication. `../constants.ts` has the constants of the plane.
 *
 * @module
 */

/** Interval of heartbeats. Several must fit into `LOST_MS`. */
export const BEAT_MS = 1_000

/** Minimum interval of batches, so that one batch contains a burst of changes. */
export const BATCH_EVERY_MS = 5

/** Records without an acknowledgement are sent again after this time, or later if the peer is slow. */
export const RESEND_MS = 300

/** The longest wait for a slow peer before a message is sent again. */
export const RESEND_MAX_MS = 2_000

/** A direct route counts as working for this time after an acknowledgement. */
export const ACK_FRESH_MS = 3_000

/** A request of a sync is repeated after this time without an answer, or later if the peer is slow. */
export const SYNC_RETRY_MS = 400

/** The longest wait for a page before its request is repeated. */
export const SYNC_RETRY_MAX_MS = 4_000

/** A sync fails after this time without an answer. */
export const SYNC_DEAD_MS = 5_000

/**
 * Minimum interval between digest comparisons with a peer while records change constantly, so that
 * the digests always differ.
 */
export const COMPARE_EVERY_MS = 10_000

/**
 * While records change constantly, a digest comparison skips the buckets that changed within this
 * time.
 */
export const RESTING_MS = 5_000

/** How long a booting node waits for further peers after a sync. */
export const BOOT_OTHERS_MS = 2_000

/** How long a booting node waits for a first peer. */
export const BOOT_ALONE_MS = 5_000

/** How long a booting node waits for connected peers that do not answer. Each page of a sync restarts this time. */
export const BOOT_MAX_MS = 30_000

/** The node claims an instance when it could not deliver a renewal within ttl / `FORWARD_SHARE`. */
export const FORWARD_SHARE = 3

/**
 * Maximum number of queued renewals that become claims in one tick. When a large node is lost, the
 * queue holds several seconds of its clients' renewals.
 */
export const CLAIMS_PER_TICK = 4_000

/**
 * Maximum number of claimed instances whose renewals still go to their former homes. The renewals
 * of many more could fill a slow link, and so delay the claims that would end them.
 */
export const TAKEOVERS_MAX = 500

/** Maximum number of nodes that forward a renewal. */
export const HOPS_MAX = 2

/** A node is not ready when its wall clock differs from its peers by more than this. */
export const CLOCK_ALARM_MS = 900_000

/** Maximum number of records in one batch. A peer may merge all batches in flight in one turn of its event loop. */
export const BATCH_RECORDS_MAX = 500

/** Approximate maximum size of a message with records. One record always fits. */
export const BATCH_BYTES = 524_288

/** Maximum number of batches with records on a route that are neither acknowledged nor lost. */
export const BATCHES_IN_FLIGHT_MAX = 4

/** The delay that the batches in flight may add to the other messages on their route. */
export const QUEUEING_MS = 1_000

/**
 * A node has a backlog for a peer when its batches have been full for this long. On a fast route, the
 * small first batches of a burst are full too, and a backlog keeps dead instances visible.
 */
export const BACKLOG_AFTER_MS = 1_000

/** The bytes that may be in flight at the start of a burst, and on the slowest route. */
export const WINDOW_MIN_BYTES = 131_072

/** The bytes that may be in flight on the fastest route. */
export const WINDOW_MAX_BYTES = BATCHES_IN_FLIGHT_MAX * BATCH_BYTES

/**
 * Maximum number of records that are queued for one peer. Beyond this limit, the node drops the
 * queue and starts a sync, which visits the whole table. The limit is therefore high enough for the
 * claims that follow the loss of a large node.
 */
export const OUTBOX_MAX = 500_000

/** Maximum number of renewals in one message. */
export const FORWARD_RENEWALS_MAX = 4_000

/** Maximum number of records in one page of a sync. A page has at least one bucket. */
export const PAGE_RECORDS_MAX = 1_000

/**
 * Maximum number of buckets in the request for one page. The answer lists the buckets that did not
 * fit.
 */
export const PAGE_BUCKETS_MAX = 1_024

/**
 * A request asks for this multiple of the number of buckets that fitted into the previous page.
 * Pages should be full, since the retry timeout assumes answers of a similar size.
 */
export const PAGE_GROWTH = 2

/** Minimum number of buckets in a sync, since the peer may have far more records. */
export const SYNC_BUCKETS_MIN = 1_024

/** A lane of a digest is shown as eight hexadecimal digits. */
export const HEX = 16
export const LANE_DIGITS = 8
