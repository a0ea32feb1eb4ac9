/**
 * Manages one client connection from its first byte until it closes: the set-up, pushes, detecting
 * a silent client, and asking the client to move to another node.
 *
 * @module
 */

import { RegistryError, isObject } from '@rollcall/protocol'
import { ownText, type Clock, type Later, type Logger } from '@rollcall/runtime'
import type { Metrics } from '../../../telemetry/index.ts'
import { objectIn } from '../values.ts'
import type { Connection, ConnectionEnd } from './calls.ts'
import type { GrpcChannel, GrpcStatus, OpenChannel, Peer, Receiver } from './channel.ts'
import { encodePush, type MessageFields, type Push } from './messages.ts'
import { Outbox } from './outbox.ts'
import { decodePayload } from './payload.ts'

/** What all connections of a listener share. */
export interface ConnectionOptions {
  readonly answer: (connection: ClientConnection, message: Buffer) => Later<Buffer | GrpcStatus>
  readonly nextId: () => string
  /** Whether the node's health probes fail, so that load balancers may cut its connections. */
  readonly isLeaving: () => boolean
  readonly metrics: Pick<Metrics, 'nacosPushes' | 'nacosCloses'>
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly log: Logger
}

/** The listener calls `tick` at this interval. A node that was paused counts the pause as one tick. */
export const TICK_MS = 1_000
const SET_UP_WITHIN_TICKS = 15
/**
 * A client that is silent for this many ticks is sent a detection request. Clients check their
 * connection by themselves after five to ten seconds without a call.
 */
const DETECT_AFTER_TICKS = 20
const SILENT_MAX_TICKS = 30
/**
 * How long a client has to move before its connection is closed. A client keeps its connection
 * until it has a new one, so without another node it would try forever.
 */
const MOVE_WITHIN_MS = 1_000
const LABELS_MAX = 32
const LABEL_MAX_LENGTH = 200
const NO_LABELS: Connection['labels'] = Object.freeze({})

const SETUP_ACK = encodePush('SetupAckRequest', {
  abilityTable: {
    supportPersistentInstanceByGrpc: true,
    fuzzyWatch: false,
    lock: false,
    mcp: false,
    agent: false,
  },
})
const DETECTION = encodePush('ClientDetectionRequest', {})
const RESET = encodePush('ConnectResetRequest', {})

type Cause = keyof Metrics['nacosCloses']

export class ClientConnection implements Connection, Receiver {
  readonly id: string
  readonly address: string | undefined
  readonly peer: Peer
  readonly openedMs: number
  labels = NO_LABELS
  clientVersion = ''
  isSetUp = false
  /** Whether this node has begun to disconnect the client. */
  isReset = false
  readonly #options: ConnectionOptions
  readonly #channel: GrpcChannel
  readonly #listeners: ((end: ConnectionEnd) => void)[] = []
  #outbox: Outbox | undefined
  #silentTicks = 0
  /** Resolves the pending calls of `answers`, which wait for the client's next message. */
  #asking: ((isThere: boolean) => void)[] | undefined
  #end: ConnectionEnd | undefined

  constructor(peer: Peer, openChannel: OpenChannel, options: ConnectionOptions) {
    this.id = options.nextId()
    this.address = peer.address
    this.peer = peer
    this.openedMs = options.clock.monotonicMs()
    this.#options = options
    this.#channel = openChannel(this)
  }

  get isOpen(): boolean {
    return this.#end === undefined
  }

  push(subject: string, push: Push): void {
    if (this.isReset || !this.isOpen) return
    this.#outbox ??= new Outbox(this.#channel, this.#options.metrics.nacosPushes)
    this.#outbox.add(subject, push)
  }

  forget(subject: string): void {
    this.#outbox?.forget(subject)
  }

  answers(): Promise<boolean> {
    if (!this.isOpen) return Promise.resolve(false)
    if (!this.#asking) this.#channel.send(DETECTION.bytes)
    return new Promise((resolve) => (this.#asking ??= []).push(resolve))
  }

  onClose(listener: (end: ConnectionEnd) => void): void {
    if (this.#end) listener(this.#end)
    else this.#listeners.push(listener)
  }

  /**
   * Asks the client to reconnect, and closes the connection soon. The client gets no further
   * pushes.
   */
  reset(): void {
    if (this.isReset || !this.isOpen) return
    if (!this.isSetUp) return this.cutOff()
    this.#closeSoon()
    this.#channel.send(RESET.bytes)
  }

  /**
   * Closes the connection as soon as its calls are answered, because the node stops. Unlike `reset`,
   * this does not ask the client to move first: a Java client that finds no other node in time
   * would later reconnect twice, and could lose its listeners. `DESIGN.md` has the details.
   */
  dismiss(): void {
    this.#closeSoon()
    this.#channel.whenIdle(() => this.cutOff())
  }

  /** Closes the connection although the client is not at fault. */
  cutOff(reason?: string): void {
    if (reason !== undefined && this.isOpen) this.#warn(reason)
    this.#close('reset')
  }

  tick(detectsSilence: boolean): void {
    this.#outbox?.tick()
    if (!detectsSilence) return
    this.#silentTicks += 1
    if (this.#silentTicks > (this.isSetUp ? SILENT_MAX_TICKS : SET_UP_WITHIN_TICKS)) {
      if (this.isSetUp) this.#warn(`the client has been silent for ${SILENT_MAX_TICKS} s`)
      this.#close('silent')
    } else if (this.#silentTicks === DETECT_AFTER_TICKS) this.#channel.send(DETECTION.bytes)
  }

  call(message: Buffer): Later<Buffer | GrpcStatus> {
    this.#hear()
    return this.#options.answer(this, message)
  }

  receive(message: Buffer): void {
    try {
      const { type, json } = decodePayload(message)
      const body = objectIn('body', json.toString())
      if (type === 'ConnectionSetupRequest') this.#setUp(body)
      else if (type !== 'ErrorResponse' && body['resultCode'] !== 500) this.#acknowledge(body)
      this.#hear()
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      this.ended(error.message)
    }
  }

  drained(): void {
    this.#outbox?.flush()
  }

  ended(fault?: string): void {
    if (fault !== undefined && this.isOpen) this.#warn(fault)
    if (fault === undefined) this.#close('client', 'left')
    else this.#close('fault')
  }

  lost(): void {
    this.#close('client')
  }

  #closeSoon(): void {
    this.isReset = true
    this.#outbox = undefined
    this.onClose(this.#options.clock.after(MOVE_WITHIN_MS, () => this.cutOff()))
  }

  /**
   * Records that the client has sent a message. Calls do not extend the deadline for the set-up.
   */
  #hear(): void {
    if (this.isSetUp) this.#silentTicks = 0
    if (this.#asking) this.#tellAsking(true)
  }

  #tellAsking(isThere: boolean): void {
    for (const resolve of this.#asking ?? []) resolve(isThere)
    this.#asking = undefined
  }

  #setUp({ labels, clientVersion, abilityTable }: MessageFields): void {
    if (this.isSetUp) return
    this.isSetUp = true
    this.labels = labelsOf(labels)
    this.clientVersion = typeof clientVersion === 'string' ? cleaned(clientVersion) : ''
    // A client without abilities does not know this push, and logs an error for it.
    if (abilityTable) this.#channel.send(SETUP_ACK.bytes)
  }

  #acknowledge({ requestId }: MessageFields): void {
    if (typeof requestId === 'string') this.#outbox?.acknowledge(requestId)
  }

  #warn(reason: string): void {
    const facts = { reason, from: this.address, client: this.clientVersion || undefined }
    this.#options.log.warn(facts, 'closed a connection of a Nacos client')
  }

  #close(given: Cause, byClient: ConnectionEnd = 'lost'): void {
    if (!this.isOpen) return
    const cause = this.isReset || this.#options.isLeaving() ? 'reset' : given
    const end = cause === 'reset' ? 'reset' : byClient
    this.#end = end
    this.#outbox = undefined
    this.#options.metrics.nacosCloses[cause].inc()
    this.#channel.close()
    this.#tellAsking(false)
    for (const listener of this.#listeners.splice(0)) listener(end)
  }
}

function labelsOf(sent: unknown): Connection['labels'] {
  if (!isObject(sent)) return NO_LABELS
  const labels: [string, string][] = []
  for (const name in sent) {
    const value = sent[name]
    if (typeof value === 'string' && labels.push([cleaned(name), cleaned(value)]) === LABELS_MAX)
      break
  }
  return Object.fromEntries(labels)
}

/** Returns a shortened copy without control characters, for use in log lines. */
function cleaned(text: string): string {
  return ownText(text.slice(0, LABEL_MAX_LENGTH).replaceAll(/\p{C}/gu, ''))
}
