/**
 * The times and limits of replication between zones.
 *
 * @module
 */

/** A request without an answer is repeated after this time. Sources answer within a second. */
export const REPEAT_MS = 1_500

/** A follower tries the next source when its source has been silent for this long. */
export const SOURCE_SILENT_MS = 3_500

/** Replaces `SOURCE_SILENT_MS` during a sync, whose large pages take long on a slow link. */
export const SYNC_SILENT_MS = 10_000

/**
 * A zone counts as unreachable when nothing has arrived from it for this long. The time is long
 * enough for a follower to switch to another source.
 */
export const UNREACHABLE_MS = 8_000

/**
 * The state of a new source must be this much more recent than the replica's last change, since the
 * nodes of the source's zone may lag behind each other.
 */
export const OVERLAP_MS = 1_000

/** A follower stays with an isolated source if all others have failed within this time. */
export const RETRY_SOURCE_MS = 15_000

/** Maximum number of other zones. */
export const ZONES_MAX = 64

/** Maximum number of items in a selection of services. */
export const SELECTED_MAX = 1_024

/** Maximum number of instances in one message. Receivers of all releases reject more. */
export const COPIES_MAX = 1_000

/** A node logs a warning if a zone has sent nothing for this long after it was linked. */
export const FIRST_ANSWER_MS = 30_000

export const LINK_ADVICE =
  "the nodes of both sites must reach each other in both directions. If their --advertise addresses work only within a site, as the names of Kubernetes do, give each node an address that the other site can reach, and list all of them in that site's --peers"
