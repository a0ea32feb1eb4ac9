/**
 * The constants of the specification.
 *
 * @module
 */

/** Interval of the sweeps. It limits how late the plane notices a lapse or a stall. */
export const TICK_MS = 250

/**
 * If a tick is late by more than this, the process has stalled, and every deadline moves by the
 * delay.
 */
export const STALL_MS = 1_000

/**
 * After a stall longer than this, the node starts a new incarnation, which is not yet the home of
 * any instance.
 */
export const LOST_MS = 5_000

/**
 * The horizon: tombstones, and live records that no node has refreshed, are dropped at this age.
 */
export const HORIZON_MS = 7_200_000

/**
 * A record leaves the digest this long before the horizon. Nodes drop it at slightly different
 * times, and a sync would otherwise copy it back to the node that dropped it first.
 */
export const QUIET_MS = HORIZON_MS / 10

/** A node that has been silent for this long is removed from the member list. */
export const MEMBER_HORIZON_MS = 86_400_000

/**
 * When the version of a record reaches this age, a renewal at its home creates a new version, long
 * before the record would reach the horizon.
 */
export const REFRESH_MS = HORIZON_MS / 4

/** Stamps further ahead of the wall clock are merged, but do not advance the hybrid clock. */
export const FOLLOW_MS = 60_000

/** Records with stamps further ahead of the wall clock are rejected. */
export const REFUSE_MS = 86_400_000

/**
 * If no peer is ready, a node treats its instance list as complete after this long. The value
 * equals the default ttl.
 */
export const COMPLETE_AFTER_MS = 90_000

/** Changes of one service within this time are delivered together. */
export const COALESCE_MS = 20

/** Share of a set that can be removed at once, or per ttl while the set is protected. */
export const LOSS_RATIO = 0.15

/** A net loss of up to this many instances is always removed at once. */
export const LOSS_FREE = 3

/** A set with fewer instances than this has no protection of its own. */
export const PROTECTED_SIZE_MIN = 10

/** While a member is lost, a client that uses several nodes may be silent for this many ttls. */
export const GRACE_TTLS = 3

/** A node that is catching up with its peers delays hiding an instance by at most this long. */
export const CATCH_UP_MAX_MS = 600_000

/** After this many renewals at one node, a client no longer counts as using several nodes. */
export const ROAMING_RENEWALS = 30

/** Maximum duration of the protection of the whole node. */
export const NODE_CEILING_MS = 3_600_000

/** Maximum duration of the protection of a single service, in ttls. */
export const SERVICE_CEILING_TTLS = 10

/** When protection reaches its maximum duration, the held instances are removed over this time. */
export const RELEASE_MS = 60_000

/** Events that are kept per instance for `explain`. */
export const HISTORY_MAX = 64

/** Maximum number of entries that a walk through a table handles in one tick. */
export const VISITS_PER_TICK = 20_000

/** A sweep gives the event loop a turn after this time, so that a mass lapse delays no request. */
export const SLICE_MS = 8

/** Entries that a sweep handles between two readings of the clock. */
export const STEP_ENTRIES = 64

/** Protection decides after a sweep has visited this many entries, even if more are due. */
export const SWEEP_VISITS_MAX = 262_144

/** A cancel is answered when a peer has acknowledged it, or after this time. */
export const SHIP_WAIT_MS = 200

/** Stands for a plane time that is not known. */
export const UNKNOWN = -1
