/**
 * The limits of channels between nodes.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'

/** The path at which a node accepts others. */
export const PEER_PATH = `${API_BASE}/cluster/peer`

/** The path at which a node answers a question of another. */
export const QUESTION_PATH = `${API_BASE}/cluster/question`

/**
 * The protocol in the greeting. It is the same in every release, and nodes refuse any other value.
 * The version of the messages is negotiated, see `PEER_VERSION`.
 */
export const PROTOCOL = 'rollcall-peer/2'

/** The maximum size of one message. A batch is about a sixteenth of this size. */
export const MESSAGE_MAX_BYTES = 8 * 1_024 * 1_024

/**
 * The maximum number of bytes from the other end before it has proved to be a peer. It also limits
 * every message that an accepter sends.
 */
export const HANDSHAKE_MAX_BYTES = 16_384

/**
 * The number of seconds that one step of the handshake may take. A handshake has five round trips,
 * so a single limit for all of them would keep busy nodes from connecting. Counting timer ticks,
 * instead of measuring the time, ignores stalls of this node.
 */
export const HANDSHAKE_STEP_SECONDS = 5

/** A channel with more unsent bytes accepts no messages. */
export const FULL_AT_BYTES = 4 * 1_024 * 1_024

/** The interval of pings from each end. */
export const PING_EVERY_MS = 5_000

/**
 * The number of ping intervals without data after which a channel counts as broken. Counting
 * intervals ignores stalls of this node.
 */
export const SILENT_INTERVALS_MAX = 3

/**
 * How long other nodes must keep reporting that this node's id is taken before this node stops. At
 * first, they may still believe that its previous process is running.
 */
export const ID_TAKEN_MS = 6_000

export const REDIAL_FIRST_MS = 100
export const REDIAL_MAX_MS = 2_000

/** How long to wait for the other end to confirm a close. It may have stopped reading. */
export const CLOSE_WITHIN_MS = 1_000
