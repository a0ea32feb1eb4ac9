/**
 * The transport between peers over simulated links. It dials a channel until it opens, and again after
 * the other process has ended. A broken link loses messages, but keeps the channel open, like a real
 * network before a timeout.
 *
 * @module
 */

import type { PeerMessage } from '../../instances/replication/wire/messages.ts'
import {
  peerName,
  type PeerIdentity,
  type PeerListener,
  type PeerTransport,
} from '../../instances/replication/peer-transport.ts'
import type { EventQueue } from './event-queue.ts'
import type { Links } from './links.ts'
import type { SimProcess } from './sim-process.ts'

const DIAL_EVERY_MS = 500
/** How long other nodes must refuse a node with the id of a running one, until it stops. */
const ID_TAKEN_MS = 6_000
/** Time after which a channel to an ended process is closed, if the link is broken. */
const GIVE_UP_MS = 15_000

export interface SimNetworkOptions {
  readonly queue: EventQueue
  readonly links: Links
  /** Converts each message for the version of its reader, for example with the real codec. */
  readonly carry?: (message: PeerMessage, version: number) => PeerMessage
  /** Called for every sent message. */
  readonly onSent?: (from: string, to: string, message: PeerMessage) => void
  /** Called for every message that an intact link loses. */
  readonly onLost?: (from: string, to: string, message: PeerMessage) => void
}

/** The process of a node at its address. */
export interface SimPeer {
  readonly node: string
  /** `host:port`. */
  readonly address: string
  /** The message version that it can read; by default the current one. */
  readonly version?: number
  readonly process: SimProcess
}

export class SimNetwork {
  readonly options: SimNetworkOptions
  readonly #ends = new Map<string, End>()

  constructor(options: SimNetworkOptions) {
    this.options = options
  }

  /** Adds a process, and replaces the previous one at its address. */
  attach(peer: SimPeer, listener: PeerListener): PeerTransport {
    const end = new End(this, peer, listener)
    this.#ends.set(peer.address, end)
    return end
  }

  endAt(address: string): End | undefined {
    return this.#ends.get(address)
  }
}

interface Channel {
  readonly address: string
  /** The connected process, while the channel is open. */
  open: { readonly end: End; readonly peer: PeerIdentity; readonly name: string } | undefined
  isWanted: boolean
  /** Since when the other node refuses the id of this node. */
  takenSinceMs: number | undefined
}

class End implements PeerTransport {
  readonly #network: SimNetwork
  readonly peer: SimPeer
  readonly listener: PeerListener
  readonly #channels = new Map<string, Channel>()
  readonly #byNode = new Map<string, Channel>()

  constructor(network: SimNetwork, peer: SimPeer, listener: PeerListener) {
    this.#network = network
    this.peer = peer
    this.listener = listener
  }

  connect(address: string): void {
    if (this.#channels.has(address)) return
    const channel: Channel = { address, open: undefined, isWanted: true, takenSinceMs: undefined }
    this.#channels.set(address, channel)
    this.#dial(channel)
  }

  disconnect(address: string): void {
    const channel = this.#channels.get(address)
    if (!channel) return
    channel.isWanted = false
    this.#channels.delete(address)
    if (channel.open) this.#forget(channel, channel.open.name)
  }

  send(name: string, message: PeerMessage): boolean {
    const { queue, links, carry, onSent, onLost } = this.#network.options
    const open = this.#byNode.get(name)?.open
    if (!open) return false
    const [from, node, ours] = [this.peer.node, open.peer.node, this.listener.identity()]
    if (links.isFull(from, node)) return false
    onSent?.(from, node, message)
    const delaysMs = links.deliveries(from, node)
    if (delaysMs.length === 0 && !links.isCut(from, node)) onLost?.(from, node, message)
    for (const delayMs of delaysMs) {
      const carried = carry ? carry(message, open.peer.version) : message
      queue.after(delayMs, () => {
        open.end.peer.process.arrive(() => {
          open.end.listener.received(ours, carried)
        })
      })
    }
    return true
  }

  #identity(): PeerIdentity {
    const identity = this.listener.identity()
    return { ...identity, version: this.peer.version ?? identity.version }
  }

  /** Tries to open a channel until it succeeds. Accepts late answers. */
  #dial(channel: Channel): void {
    if (!channel.isWanted || channel.open || this.peer.process.isDead) return
    const { queue, links } = this.#network.options
    const end = this.#network.endAt(channel.address)
    queue.after(DIAL_EVERY_MS, () => {
      this.#dial(channel)
    })
    if (!end || end.peer.process.isDead || end === this) return
    const { node } = end.peer
    const ours = this.#identity()
    const [there] = links.deliveries(this.peer.node, node)
    if (there === undefined) return
    queue.after(there, () => {
      end.peer.process.arrive(() => {
        const identity = end.#identity()
        const other = end.listener.takenAt(ours)
        if (other === undefined) end.listener.accepted(ours, this.peer.address)
        const [back] = links.deliveries(node, this.peer.node)
        if (back === undefined) return
        queue.after(back, () => {
          this.peer.process.arrive(() => {
            if (other === undefined) this.#opened(channel, end, identity)
            else this.#refused(channel, other)
          })
        })
      })
    })
  }

  #refused(channel: Channel, other: string): void {
    const { nowMs } = this.#network.options.queue
    channel.takenSinceMs ??= nowMs
    if (nowMs - channel.takenSinceMs >= ID_TAKEN_MS) this.listener.idTaken(other)
  }

  #opened(channel: Channel, end: End, peer: PeerIdentity): void {
    if (!channel.isWanted || channel.open || end.peer.process.isDead) return
    if (this.listener.takenAt(peer) !== undefined) return
    const name = peerName(peer, this.listener.identity().zone)
    channel.open = { end, peer, name }
    channel.takenSinceMs = undefined
    this.#byNode.set(name, channel)
    this.listener.connected(channel.address, peer)
    this.#watch(channel, end, 0)
  }

  /** Detects the end of the other process after some time. */
  #watch(channel: Channel, end: End, deadForMs: number): void {
    const { queue, links } = this.#network.options
    queue.after(deadForMs === 0 ? 100 : DIAL_EVERY_MS, () => {
      if (channel.open?.end !== end || this.peer.process.isDead) return
      const isGone = end.peer.process.isDead
      const isNoticed = !links.isCut(end.peer.node, this.peer.node) || deadForMs >= GIVE_UP_MS
      if (!isGone || !isNoticed) this.#watch(channel, end, isGone ? deadForMs + DIAL_EVERY_MS : 0)
      else this.peer.process.arrive(() => this.#broke(channel, end))
    })
  }

  #broke(channel: Channel, end: End): void {
    if (channel.open?.end !== end) return
    const { name } = channel.open
    this.#forget(channel, name)
    this.listener.disconnected(channel.address, name)
    this.#dial(channel)
  }

  #forget(channel: Channel, node: string): void {
    channel.open = undefined
    if (this.#byNode.get(node) === channel) this.#byNode.delete(node)
  }
}
