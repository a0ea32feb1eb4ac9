/**
 * Routes messages to peers: directly, or through another peer when the direct link is broken.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import type { Metrics } from '../../telemetry/index.ts'
import { RESEND_MS } from './constants.ts'
import type { DirectMessage } from './wire/messages.ts'
import { FIRST_PEER_VERSION } from './wire/peer-version.ts'
import { PeerLink } from './peer-link.ts'
import type { PeerIdentity, PeerTransport } from './peer-transport.ts'

/** How a message was sent; `none`: it was dropped. */
export type Route = 'direct' | 'relayed' | 'none'

export interface RoutesOptions {
  readonly node: string
  readonly transport: Pick<PeerTransport, 'send'>
  readonly metrics: Metrics
  /** A limit for the records that are queued for one peer. It can only lower `OUTBOX_MAX`. */
  readonly outboxMax?: number
}

export class Routes {
  readonly links = new Map<string, PeerLink>()
  readonly #options: RoutesOptions

  constructor(options: RoutesOptions) {
    this.#options = options
  }

  /** The memory of all outboxes. */
  get heldBytes(): number {
    let bytes = 0
    for (const { outbox } of this.links.values()) bytes += outbox.heldBytes
    return bytes
  }

  /** Returns the link to a node, and creates it if it is new. */
  linkTo(node: string, nowMs: number): PeerLink {
    return getOrAdd(this.links, node, () => new PeerLink(node, nowMs, this.#options.outboxMax))
  }

  /**
   * Returns the address of another running process that has the same id as a node, if there is one.
   */
  takenAt({ node, inc }: PeerIdentity, nowMs: number): string | undefined {
    const link = this.links.get(node)
    return link?.isProved(nowMs) && link.peer?.inc !== inc ? link.peer?.address : undefined
  }

  /** Returns the node at the other end of the channel to an address. */
  nodeAt(address: string): string | undefined {
    for (const { node, open } of this.links.values()) if (open.has(address)) return node
    return undefined
  }

  /** Sends a message directly or through a relay. Tries the direct route when neither is known to work. */
  send(to: string, message: DirectMessage, nowMs: number): Route {
    const relay = this.firstHop(to, nowMs)
    if (relay === to) return this.sendDirect(to, message)
    const { node, transport, metrics } = this.#options
    metrics.peerMessagesSent.relay.inc()
    return transport.send(relay, { kind: 'relay', from: node, to, message }) ? 'relayed' : 'none'
  }

  sendDirect(to: string, message: DirectMessage): Route {
    const { transport, metrics } = this.#options
    if (!transport.send(to, message)) return 'none'
    metrics.peerMessagesSent[message.kind].inc()
    return 'direct'
  }

  /** Relays a message for a node that cannot reach the receiver. */
  passOn(from: string, to: string, message: DirectMessage): void {
    const { transport, metrics } = this.#options
    if (transport.send(to, { kind: 'relay', from, to, message }))
      metrics.peerMessagesSent.relay.inc()
  }

  /** True when a node can be reached, directly or through a relay. */
  hasRoute(to: string, nowMs: number): boolean {
    return this.links.get(to)?.isDirect(nowMs) === true || this.#relayTo(to, nowMs) !== undefined
  }

  /** Returns the latest version of messages that a node and its relay, if it needs one, can read. */
  versionTo(to: string, nowMs: number): number {
    const versionOf = (node: string): number =>
      this.links.get(node)?.peer?.version ?? FIRST_PEER_VERSION
    return Math.min(versionOf(to), versionOf(this.firstHop(to, nowMs)))
  }

  /** Returns how long to wait for an answer of a node before a message is sent again. */
  resendMs(to: string): number {
    return this.links.get(to)?.outbox.resendMs ?? RESEND_MS
  }

  /** Nodes that recently acknowledged a direct message. */
  direct(nowMs: number): string[] {
    return [...this.links.values()].filter((link) => link.isProved(nowMs)).map(({ node }) => node)
  }

  /** Returns the relay for a node; the node itself if the direct route works, or no relay does. */
  firstHop(to: string, nowMs: number): string {
    return this.links.get(to)?.isDirect(nowMs) === true ? to : (this.#relayTo(to, nowMs) ?? to)
  }

  #relayTo(to: string, nowMs: number): string | undefined {
    for (const link of this.links.values()) {
      if (link.node !== to && link.isProved(nowMs) && link.direct.has(to)) return link.node
    }
    return undefined
  }
}
