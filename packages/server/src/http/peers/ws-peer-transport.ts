/**
 * The transport between nodes over WebSockets on their HTTP ports. It dials the requested addresses
 * and accepts nodes that prove to belong to the cluster.
 *
 * @module
 */

import { deferred, untilAborted, type Actor } from '@rollcall/runtime'
import {
  peerName,
  MessageDecoder,
  type PeerIdentity,
  type PeerListener,
  type PeerMessage,
  type PeerTransport,
} from '../../instances/index.ts'
import { Dial, type DialOptions } from './dial.ts'
import type { Requester } from '../callers/requester.ts'
import { ChannelAcceptor } from './channel-acceptor.ts'
import type { Channel } from './channel.ts'
import { PEER_PATH } from './constants.ts'

export interface PeerTransportOptions extends DialOptions {
  readonly listener: PeerListener
}

/**
 * The WebSocket transport. It can dial before `run` is called, but only `run` stops it. When it
 * stops, it closes every channel, and `connect` no longer has an effect.
 */
export class WsPeerTransport implements PeerTransport, Actor {
  readonly #options: PeerTransportOptions
  /** Accepts other nodes; the HTTP server needs it. */
  readonly acceptor: ChannelAcceptor
  readonly #dials = new Map<string, { readonly dial: Dial; readonly stopping: AbortController }>()
  /** The promises for the end of each dial, including dials that are stopping. */
  readonly #ends = new Set<Promise<void>>()
  #isStopped = false
  /** Resolves with the error of the first dial that fails. */
  readonly #failure = deferred<{ readonly error: unknown }>()

  constructor(options: PeerTransportOptions) {
    this.#options = options
    this.acceptor = new ChannelAcceptor({
      ...options,
      path: PEER_PATH,
      open: (...opened) => this.#receiver(...opened),
    })
  }

  connect(address: string): void {
    if (this.#isStopped || this.#dials.has(address)) return
    const dial = new Dial(address, this.#options)
    const stopping = new AbortController()
    this.#dials.set(address, { dial, stopping })
    const ended = dial
      .run(stopping.signal)
      .catch((error: unknown) => this.#failure.resolve({ error }))
      .finally(() => {
        this.#ends.delete(ended)
      })
    this.#ends.add(ended)
  }

  disconnect(address: string): void {
    this.#dials.get(address)?.stopping.abort()
    this.#dials.delete(address)
  }

  send(node: string, message: PeerMessage): boolean {
    for (const { dial } of this.#dials.values()) {
      if (dial.node === node) return dial.send(message)
    }
    return false
  }

  /** Runs until `signal` aborts and every channel is closed. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      const failure = await Promise.race([untilAborted(signal), this.#failure.promise])
      if (failure) throw failure.error
    } finally {
      this.#isStopped = true
      this.acceptor.close()
      for (const address of this.#dials.keys()) this.disconnect(address)
      await Promise.all([...this.#ends, this.acceptor.empty()])
    }
  }

  #receiver(channel: Channel, peer: PeerIdentity, { from }: Requester): (text: string) => void {
    const { listener } = this.#options
    const self = listener.identity()
    // Ignore messages with our own identity: an attacker could relay our proofs back to us.
    if (peerName(peer, self.zone) === self.node && peer.inc === self.inc) return () => {}
    const decoder = new MessageDecoder()
    listener.accepted(peer, from)
    return (text) => {
      const message = decoder.decode(text)
      if (message) listener.received(peer, message)
      else channel.refuse('garbage')
    }
  }
}
