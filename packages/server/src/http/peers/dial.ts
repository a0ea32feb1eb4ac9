/**
 * The outgoing channel to one address, which is dialled again when it breaks.
 *
 * @module
 */

import { Backoff, type Actor, type Surroundings } from '@rollcall/runtime'
import { WebSocket, type ClientOptions } from 'ws'
import {
  peerName,
  TLS_PEER_VERSION,
  encodeMessage,
  type PeerIdentity,
  type PeerListener,
  type PeerMessage,
} from '../../instances/index.ts'
import { tlsToNode, type NodeCertificate } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { Channel, type ChannelEnd } from './channel.ts'
import {
  FULL_AT_BYTES,
  HANDSHAKE_MAX_BYTES,
  ID_TAKEN_MS,
  MESSAGE_MAX_BYTES,
  PEER_PATH,
  REDIAL_FIRST_MS,
  REDIAL_MAX_MS,
} from './constants.ts'
import { Handshake, type HandshakeStep, type SecretRule } from './handshake.ts'
import type { PeerRefusal } from './refusals.ts'

/** The events of a dial. */
export type DialListener = Omit<PeerListener, 'accepted' | 'received'>

/** How a node dials. */
interface DialRule extends SecretRule {
  /** Returns the certificate of this node. Undefined: it dials without TLS. */
  readonly certificate?: (() => Promise<NodeCertificate>) | undefined
  /** Whether it dials again without TLS if the other node cannot use it. */
  readonly mayFallBack?: boolean
  /**
   * Reports a node whose release predates `--tls-cert`. If it has sent no greeting, it may also be
   * some other HTTP server.
   */
  readonly onOlder?: ((address: string, hasGreeted: boolean) => void) | undefined
}

export interface DialOptions extends DialRule, Surroundings {
  readonly listener: DialListener
  readonly metrics: Metrics
}

/** `host:port`; a host in brackets may contain colons. */
const ADDRESS = /^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/

/** The refusals that may be temporary. */
const MAY_PASS: ReadonlySet<PeerRefusal> = new Set(['silent', 'id_taken'])

export class Dial implements Actor {
  readonly #address: string
  readonly #options: DialOptions
  #open:
    | { readonly name: string; readonly peer: PeerIdentity; readonly channel: Channel }
    | undefined
  /** The last refusal that was reported, to report each only once. */
  #reported: string | undefined
  /** Since when the other node reports that the id of this node is taken. */
  #takenSinceMs: number | undefined

  constructor(address: string, options: DialOptions) {
    this.#address = address
    this.#options = options
  }

  /** The `peerName` of the other end, while the channel is open. */
  get node(): string | undefined {
    return this.#open?.name
  }

  /** Sends a message. Returns false if the channel is full or the message is too large. */
  send(message: PeerMessage): boolean {
    if (!this.#open || this.#open.channel.waitingBytes > FULL_AT_BYTES) return false
    const { channel, peer, name } = this.#open
    const text = encodeMessage(message, peer.version)
    const bytes = Buffer.byteLength(text)
    if (bytes > MESSAGE_MAX_BYTES) {
      this.#options.log.error(
        { kind: message.kind, bytes },
        'a message exceeds the size limit and was not sent',
      )
      return false
    }
    channel.send(text)
    if (name !== peer.node) {
      this.#options.metrics.zoneMessagesSent.inc()
      this.#options.metrics.zoneBytesSent.inc(bytes)
    }
    return true
  }

  /** Dials until `signal` aborts, and reports no events after that. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options
    const backoff = new Backoff({ firstMs: REDIAL_FIRST_MS, maxMs: REDIAL_MAX_MS, random })
    // Report events only after the call that started the dial has returned.
    if (!(await clock.sleep(0, signal))) return
    const certificate = await this.#options.certificate?.()
    const url = `://${this.#address}${PEER_PATH}`
    if (!ADDRESS.test(this.#address) || !URL.canParse(`ws${url}`)) {
      this.#refused('the address does not have the form HOST:PORT')
      return
    }
    // The WebSocket library passes these options on to Node.js, but declares one of them with a
    // different type.
    const tls = certificate && (tlsToNode(certificate) as unknown as ClientOptions)
    do {
      let end = await this.#attempt({ url, tls }, signal)
      if (end === 'fall_back' && !signal.aborted) end = await this.#attempt({ url }, signal)
      if (end === 'was_open') backoff.reset()
    } while (await clock.sleep(backoff.nextMs(), signal))
  }

  /** Dials once and keeps the channel. Resolves when it has ended. */
  #attempt({ url, tls }: DialAddress, signal: AbortSignal): Promise<AttemptEnd> {
    const { listener, clock, metrics, mayFallBack } = this.#options
    let isReached = false
    let onStep = () => {}
    const onReached = () => {
      isReached = true
      onStep()
      if (!signal.aborted) listener.reached(this.#address, true)
    }
    const handshake = new Handshake('dialler', listener.identity(), this.#options)
    const socket = new WebSocket(`${tls ? 'wss' : 'ws'}${url}`, {
      ...tls,
      perMessageDeflate: false,
      maxPayload: HANDSHAKE_MAX_BYTES,
      // With a mask of zeros, both ends skip the masking. Masks exist so that a proxy cannot
      // mistake a payload for an HTTP request. JSON cannot contain a request, since it escapes line
      // breaks.
      generateMask: (mask) => void mask.fill(0),
      finishRequest(request) {
        request.once('socket', (tcp) => {
          tcp.once('connect', onReached).once('secureConnect', () => onStep())
        })
        request.end()
      },
    })
    return new Promise((resolve) => {
      const onAbort = () => {
        channel.close()
      }
      const ended = (end: ChannelEnd) => {
        signal.removeEventListener('abort', onAbort)
        const node = this.node
        this.#open = undefined
        const isRefused = end.kind === 'refused'
        if (isRefused && end.isInTls === true && mayFallBack === true) {
          resolve('fall_back')
          return
        }
        if (isRefused && !end.byOther) metrics.peerRefusals[end.reason].inc()
        if (!signal.aborted) {
          if (node !== undefined) listener.disconnected(this.#address, node)
          if (isRefused) this.#report(end, handshake)
          if (!isReached) listener.reached(this.#address, false)
        }
        resolve(node !== undefined && !isRefused ? 'was_open' : 'failed')
      }
      const received = (text: string) => {
        // An accepter sends its messages over its own outgoing channel, never over this one.
        if (this.#open) channel.refuse('garbage')
        else this.#take(handshake.take(text), channel, tls !== undefined)
      }
      const channel = new Channel(socket, clock, { received, ended })
      onStep = () => channel.heard()
      socket.on('open', () => {
        channel.send(handshake.greeting())
      })
      socket.on('unexpected-response', (_request, { statusCode }) => {
        channel.cutOff()
        isReached = false
        // A node that is shutting down answers 503.
        if (signal.aborted || statusCode === 503) return
        this.#refused(
          `the address answered with HTTP status ${statusCode ?? 'unknown'} instead of opening a channel; check that a node of this release runs there`,
        )
      })
      signal.addEventListener('abort', onAbort, { once: true })
    })
  }

  #take(step: HandshakeStep, channel: Channel, isSecure: boolean): void {
    if (step.kind === 'send') channel.send(step.text)
    else if (step.kind === 'refuse') channel.refuse(step.reason)
    // A channel to a second process with the id of a running peer would displace that peer.
    else if (this.#options.listener.takenAt(step.peer) !== undefined) channel.refuse('id_taken')
    else {
      const name = peerName(step.peer, this.#options.listener.identity().zone)
      this.#open = { name, peer: step.peer, channel }
      this.#reported = undefined
      this.#takenSinceMs = undefined
      channel.opened()
      const { certificate, onOlder, listener, log } = this.#options
      const address = this.#address
      if (certificate && !isSecure) log.info({ address }, 'the channel to a peer is not encrypted')
      if (step.peer.version < TLS_PEER_VERSION) onOlder?.(address, true)
      listener.connected(address, step.peer)
    }
  }

  #report(
    { reason, byOther, text = '' }: Extract<ChannelEnd, { kind: 'refused' }>,
    handshake: Handshake,
  ): void {
    if (reason === 'no_tls') this.#options.onOlder?.(this.#address, false)
    this.#refused(handshake.explain(reason), MAY_PASS.has(reason))
    if (reason === 'id_taken' && byOther) this.#idTaken(text)
  }

  #idTaken(address: string): void {
    const nowMs = this.#options.clock.monotonicMs()
    this.#takenSinceMs ??= nowMs
    if (nowMs - this.#takenSinceMs >= ID_TAKEN_MS) this.#options.listener.idTaken(address)
  }

  #refused(reason: string, isBusy = false): void {
    if (reason === this.#reported) return
    this.#reported = reason
    this.#options.listener.refused(this.#address, reason, isBusy)
  }
}

interface DialAddress {
  /** Without the scheme. */
  readonly url: string
  readonly tls?: ClientOptions | undefined
}

type AttemptEnd = 'was_open' | 'failed' | 'fall_back'
