/**
 * Accepts the channels of other nodes on the HTTP port of this node.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'
import { WebSocketServer, type WebSocket } from 'ws'
import type { PeerIdentity, PeerListener } from '../../instances/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { PeerAcceptor } from '../connections/upgrades.ts'
import { PROBLEM_TYPE, problemOf, refusal } from '../problem.ts'
import { requesterOf, type Requester } from '../callers/requester.ts'
import { Channel } from './channel.ts'
import { HANDSHAKE_MAX_BYTES, MESSAGE_MAX_BYTES } from './constants.ts'
import { Handshake, type SecretRule } from './handshake.ts'
import { refusalSentence, type PeerRefusal } from './refusals.ts'

export interface ChannelAcceptorOptions extends SecretRule {
  readonly path: string
  readonly listener: Pick<PeerListener, 'identity' | 'takenAt'>
  /** Takes over a channel after its handshake. Returns the function that receives its messages. */
  readonly open: (channel: Channel, peer: PeerIdentity, by: Requester) => (text: string) => void
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly log: Logger
  readonly metrics: Metrics
}

/**
 * The maximum number of characters in a close reason. A close frame may have 123 bytes of text, and
 * a character needs up to three bytes.
 */
const CLOSE_TEXT_MAX = 41

const FROM_BROWSER = refusal(
  'forbidden',
  'The channel between nodes does not accept requests from browsers.',
)

export class ChannelAcceptor implements PeerAcceptor {
  readonly path: string
  readonly #options: ChannelAcceptorOptions
  readonly #channels = new Set<Channel>()
  readonly #log: Logger
  readonly #server = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: MESSAGE_MAX_BYTES,
    verifyClient: ({ req }, decide) => {
      if (!isFromBrowser(req)) {
        decide(true)
        return
      }
      this.#report('browser', refusalSentence('browser', 'self'), requesterOf(req))
      const problem = problemOf(FROM_BROWSER)
      decide(false, problem.status, JSON.stringify(problem), { 'Content-Type': PROBLEM_TYPE })
    },
  })
  #isClosed = false
  #whenEmpty: () => void = () => {}

  constructor(options: ChannelAcceptorOptions) {
    this.path = options.path
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  accept(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      this.#admit(webSocket, socket, requesterOf(request))
    })
  }

  close(): void {
    if (!this.#isClosed) this.#server.close()
    this.#isClosed = true
    for (const channel of this.#channels) channel.close()
  }

  cutOff(): void {
    for (const channel of this.#channels) channel.cutOff()
  }

  /** Resolves once no channel is open. */
  async empty(): Promise<void> {
    if (this.#channels.size === 0) return
    await new Promise<void>((resolve) => {
      this.#whenEmpty = resolve
    })
  }

  #admit(webSocket: WebSocket, socket: Duplex, requester: Requester): void {
    const { listener, clock } = this.#options
    const handshake = new Handshake('accepter', listener.identity(), this.#options)
    let receive: ((text: string) => void) | undefined
    const channel = new Channel(webSocket, clock, {
      received: (text) => {
        if (receive) {
          receive(text)
          return
        }
        const step = handshake.take(text)
        if (step.kind === 'refuse') channel.refuse(step.reason)
        if (step.kind === 'refuse' || step.text === undefined) return
        const other = step.kind === 'open' ? listener.takenAt(step.peer) : undefined
        if (other !== undefined) {
          channel.refuse('id_taken', other.slice(0, CLOSE_TEXT_MAX))
          return
        }
        channel.send(step.text)
        if (step.kind !== 'open') return
        trust()
        channel.opened()
        receive = this.#options.open(channel, step.peer, requester)
      },
      ended: (end) => {
        this.#channels.delete(channel)
        if (this.#channels.size === 0) this.#whenEmpty()
        if (end.kind !== 'refused' || end.byOther) return
        this.#report(end.reason, handshake.explain(end.reason), requester)
      },
    })
    const trust = limitBytes(socket, () => {
      channel.refuse('too_big')
    })
    this.#channels.add(channel)
  }

  #report(refused: PeerRefusal, reason: string, requester: Requester): void {
    this.#options.metrics.peerRefusals[refused].inc()
    this.#log.warn({ reason, ...requester }, 'refused a peer connection')
  }
}

/** Browsers add one of these headers to every WebSocket request; nodes send neither. */
function isFromBrowser({ headers }: IncomingMessage): boolean {
  return headers.origin !== undefined || headers['sec-fetch-site'] !== undefined
}

/** Calls `act` for every chunk beyond the limit of a handshake, until the returned function is called. */
function limitBytes(socket: Duplex, act: () => void): () => void {
  let bytes = 0
  const count = (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes > HANDSHAKE_MAX_BYTES) act()
  }
  socket.prependListener('data', count)
  return () => {
    socket.off('data', count)
  }
}
