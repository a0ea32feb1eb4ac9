/**
 * Versions of the messages between nodes. Each channel uses the highest version that both nodes
 * support.
 *
 * - 2: the first release. A record has exactly the fields of that release.
 * - 3: content may have facts that were added later, known to the reader or not.
 * - 4: the messages of `../zones/`.
 * - 5: the answer to a digest has the memory of its node. A node names its protocol in the
 *   handshake of TLS. Cancels, overrides and the writes to other zones may name their principal.
 * - 6: a batch and the memory of a node may have the time of its leading clock.
 * - 7: the messages of `../copy/`.
 * - 8: a batch may report a backlog.
 *
 * @module
 */

export const FIRST_PEER_VERSION = 2
export const ZONES_PEER_VERSION = 4
export const MEMORY_PEER_VERSION = 5
export const TLS_PEER_VERSION = 5
export const PRINCIPALS_PEER_VERSION = 5
export const LEADING_PEER_VERSION = 6
export const COPY_PEER_VERSION = 7
export const BACKLOG_PEER_VERSION = 8
export const PEER_VERSION = 8

/**
 * Returns the version for a channel. `theirs` is the latest version of the peer, from its greeting.
 * The first release omits it.
 */
export function commonVersion(theirs: unknown): number {
  const isVersion = Number.isSafeInteger(theirs) && (theirs as number) > FIRST_PEER_VERSION
  return isVersion ? Math.min(theirs as number, PEER_VERSION) : FIRST_PEER_VERSION
}
