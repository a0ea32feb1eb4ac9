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

/** The limit of one message. A batch is a sixteenth of it. */
export const MESSAGE_MAX_BYTES = 8 * 1_024 * 1_024

/** The limit for the other end before it has proved to be a peer, and for everything an accepter sends. */
export const HANDSHAKE_MAX_BYTES = 16_384

/**
 * Seconds that one step of the handshake may take. A handshake has five round trips, so a limit for
 * all of them would keep busy nodes apart. A count of seconds ignores stalls of this node.
 */
export const HANDSHAKE_STEP_SECONDS = 5

/** A channel with more unsent bytes accepts no messages. */
export const FULL_AT_BYTES = 4 * 1_024 * 1_024

/** The interval of pings from each end. */
export const PING_EVERY_MS = 5_000

/** Ping intervals without data until a channel is broken. A count ignores stalls of this node. */
export const SILENT_INTERVALS_MAX = 3

/**
 * How long other nodes must refuse this node until it stops, since its id is taken. They may still
 * take its previous process for running.
 */
export const ID_TAKEN_MS = 6_000

export const REDIAL_FIRST_MS = 100
export const REDIAL_MAX_MS = 2_000

/** How long to wait for the other end to confirm a close. It may have stopped reading. */
export const CLOSE_WITHIN_MS = 1_000
