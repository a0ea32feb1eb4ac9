/**
 * The port for messages between nodes. The real transport keeps a connection to each peer. The
 * simulated one loses, delays and repeats messages.
 *
 * Channels have one direction: a node sends on the connections that it dialled, and receives on the
 * connections that its peers dialled. This makes a failure in one direction visible.
 *
 * Nothing is promised about delivery: messages may be lost, late, repeated or out of order.
 * `DESIGN.md` explains how the protocol handles that.
 *
 * @module
 */

import type { PeerMessage } from './wire/messages.ts'

/** The identity of a peer, from a handshake that the cluster secret has authenticated. */
export interface PeerIdentity {
  readonly node: string
  readonly zone: string
  /** The first incarnation of its process, which distinguishes two processes with the same id. */
  readonly inc: number
  /** `host:port` at which other nodes reach it. */
  readonly address: string
  /** The latest message version that the peer can read; see `peer-version.ts`. */
  readonly version: number
}

/** The name of a peer in `send` and `disconnected`. Ids are unique only within a zone. */
export function peerName(
  { zone, node }: Pick<PeerIdentity, 'zone' | 'node'>,
  ownZone: string,
): string {
  return zone === ownZone ? node : `${zone} ${node}`
}

export interface PeerTransport {
  /** Opens a channel to an address (`host:port`), and dials again whenever it breaks. */
  connect(address: string): void
  /** Closes the channel to an address, and does not dial it again. */
  disconnect(address: string): void
  /**
   * Sends a message to a node that was reported as `connected`. Drops the message and returns false
   * when there is no channel, or when its buffer is full.
   */
  send(node: string, message: PeerMessage): boolean
}

/** The events of a transport. */
export interface PeerListener {
  /** Returns the identity of this node, at each handshake. */
  identity(): PeerIdentity
  /**
   * Reports whether a process accepts connections at an address. A process that accepts them may
   * still be too busy to answer.
   */
  reached(address: string, isReached: boolean): void
  /** A channel to a peer is open. */
  connected(address: string, peer: PeerIdentity): void
  /** A channel to a peer broke. The transport dials again, unless `disconnect` was called. */
  disconnected(address: string, node: string): void
  /**
   * If another running process already has the id of an authenticated node, returns the address of
   * that process. The authenticated node is then refused, whichever side has dialled.
   */
  takenAt(peer: PeerIdentity): string | undefined
  /** Other nodes refuse this node, since the process at `address` has the same id. */
  idTaken(address: string): void
  /** An authenticated node has opened a channel to this node. `from` is its IP address. */
  accepted(peer: PeerIdentity, from: string | undefined): void
  /** An authenticated node has sent a message. */
  received(peer: PeerIdentity, message: PeerMessage): void
  /**
   * The node at an address is not a peer, or was rejected. `reason` is a text for operators.
   * `isBusy` means that the node did not answer in time, and may still be a peer.
   */
  refused(address: string, reason: string, isBusy?: boolean): void
}
