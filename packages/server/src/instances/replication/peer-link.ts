/**
 * The state of the connection to one peer, and the changes that are queued for it.
 *
 * @module
 */

import { LOST_MS, UNKNOWN } from '../constants.ts'
import { ACK_FRESH_MS } from './constants.ts'
import { Outbox } from './outbox.ts'
import type { PeerIdentity } from './peer-transport.ts'

export class PeerLink {
  readonly node: string
  /** Addresses with an open channel. A node may have several addresses. */
  readonly open = new Set<string>()
  /** The identity of the peer's process, from the last handshake. */
  peer: PeerIdentity | undefined
  readonly outbox: Outbox
  /** Plane time of the last acknowledgement of a direct message. */
  ackedAtMs = UNKNOWN
  /** Plane time of the last acknowledgement by any route. */
  heardAckAtMs: number
  /** Plane time at which the last batch was sent. */
  batchedAtMs = UNKNOWN
  /**
   * Plane time since which the unacknowledged changes have waited at most, including those that
   * were dropped while the peer is silent. Unknown if there are none.
   */
  waitingSinceMs = UNKNOWN
  /** The nodes that the peer reaches directly, from its last message. */
  direct: ReadonlySet<string> = new Set()
  /** Plane time since which the peer reports a backlog; unknown if its last batch reported none. */
  backlogSinceMs = UNKNOWN
  /** True when the peer may have missed changes. */
  needsSync = false
  /** Plane time before which no new sync starts, after a failed one. */
  syncAgainAtMs = 0
  /** True if the peer answered the last sync with the message that it is booting. */
  isBooting = false
  /** The number of consecutive comparisons in which the digests differed although no change was queued. */
  mismatches = 0
  /** The number of the peer's batch that arrived last. */
  heardSeq = 0
  digestEqual: boolean | undefined
  comparedAtMs = UNKNOWN
  /** The peer's wall clock minus this node's wall clock, measured at the peer's last batch. */
  clockOffsetMs: number | undefined
  readonly #sinceMs: number

  constructor(node: string, nowMs: number, outboxMax?: number) {
    this.node = node
    this.outbox = new Outbox(outboxMax)
    this.heardAckAtMs = nowMs
    this.#sinceMs = nowMs
  }

  get connected(): boolean {
    return this.open.size > 0
  }

  /** True while acknowledgements show that the direct route works, and for a new link. */
  isDirect(nowMs: number): boolean {
    if (!this.connected) return false
    const lastMs = this.ackedAtMs === UNKNOWN ? this.#sinceMs : this.ackedAtMs
    return nowMs - lastMs < (this.ackedAtMs === UNKNOWN ? LOST_MS : ACK_FRESH_MS)
  }

  /** True while a recent acknowledgement proves that the direct route works. */
  isProved(nowMs: number): boolean {
    return this.connected && this.ackedAtMs !== UNKNOWN && nowMs - this.ackedAtMs < ACK_FRESH_MS
  }

  /**
   * Handles a peer that does not answer. The peer needs a sync when it is back. While a channel is
   * open, the queue is kept and sent with the heartbeats, since the peer may still receive
   * messages.
   */
  giveUp(): void {
    this.needsSync = true
    if (!this.connected) this.outbox.clear()
  }

  /** How long the oldest unacknowledged change has waited at most; 0 without one. */
  waitedMs(nowMs: number): number {
    return this.waitingSinceMs === UNKNOWN ? 0 : nowMs - this.waitingSinceMs
  }

  /** Whether the peer has the same records; undefined if this node does not know. */
  isInSync(nowMs: number): boolean | undefined {
    const isBehind = this.backlogSinceMs !== UNKNOWN || this.outbox.hasBacklog(nowMs)
    return isBehind ? false : this.digestEqual
  }

  /** Forgets that the digests were equal, because changes are late in either direction. */
  forgetMatch(): void {
    if (this.digestEqual === true) this.digestEqual = undefined
  }

  /** True when the peer has not acknowledged anything for `LOST_MS`. */
  isSilent(nowMs: number): boolean {
    return nowMs - this.heardAckAtMs >= LOST_MS
  }
}
