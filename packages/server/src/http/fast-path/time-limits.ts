/**
 * The time limits of a connection on the fast path.
 *
 * @module
 */

/** How long a connection may be idle between requests. */
export const KEEP_ALIVE_MS = 75_000
/** The limit for a connection that has not sent anything yet. */
export const SILENCE_MAX_MS = 15_000
/** The same limit while the node stops. */
export const SILENCE_AT_STOP_MAX_MS = 1_000
/**
 * If a body takes longer, the request goes to the parser, which enforces the time limits and sends
 * their errors.
 */
export const BODY_WAIT_MS = 1_000
/** A client that half-closes the connection this long after its request has given up. */
export const GIVEN_UP_MS = 500
