/**
 * Serves one connection with `node:http2`, and adds the size and time limits that Node.js lacks.
 *
 * @module
 */

import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { versions } from 'node:process'
import { setImmediate } from 'node:timers'
import type { Clock } from '@rollcall/runtime'
import { CALL_PATH, CODES, GrpcStatus, STREAM_PATH } from '../channel.ts'
import { answerWith, failWith, hasStatus, isOver, PushWriter } from './answers.ts'
import { BacklogShare, type Backlog } from './backlog.ts'
import { Inflow } from './inflow.ts'
import type { Http2Receiver } from './receiver.ts'
import { endSession, openSession, STREAMS_MAX } from './session.ts'
import { hasFixedResetLimit, ResetAllowance } from './stream-resets.ts'

export interface ChannelOptions {
  readonly messageMaxBytes: number
  readonly backlog: Backlog
  readonly clock: Pick<Clock, 'monotonicMs'>
}

/** A call, or the stream of the connection. */
interface Flow {
  readonly stream: ServerHttp2Stream
  readonly inflow: Inflow
  /** The estimated memory that Node.js holds for the stream. */
  readonly ownBytes: number
  answer: Buffer | undefined
  /** Whether more of its request is expected. */
  isArriving: boolean
  refusal: GrpcStatus | undefined
}

const WAITING_MAX_BYTES = 16 * 1_024 * 1_024
/** Limits the bytes of unanswered requests, as a multiple of the largest message. */
const HELD_MAX_MESSAGES = 4
/**
 * A message up to this size is never refused for lack of memory, so that health checks and the
 * results of writes get through.
 */
const SMALL_BYTES = 4_096
const ARRIVE_WITHIN_TICKS = 30
/** After working for this long, a connection yields to the other connections. */
const TURN_MS = 2
/** The approximate memory that a stream uses inside Node.js, without its headers. */
const STREAM_BYTES = 2_048
/** The approximate time that a stream costs inside Node.js. */
const STREAM_MS = 0.05
/**
 * The most small frames per tick, not counting frames that begin a message. Each takes about 2 µs.
 */
const CRUMBS_MAX = 30_000
const CRUMB_BYTES = 1_024
/** The most calls that a client may cancel per tick. */
const CANCELS_MAX = 1_000
/** Only a client that cancels its calls can open more than `STREAMS_MAX` in one turn of the event loop. */
const OPENED_IN_TURN_MAX = STREAMS_MAX + CANCELS_MAX
const HAS_FIXED_RESET_LIMIT = hasFixedResetLimit(versions.node)

const UNKNOWN = new GrpcStatus(
  CODES.unimplemented,
  'This port serves only Nacos calls, with one stream per connection.',
)
const NOT_ONE = new GrpcStatus(CODES.internal, 'A call must have exactly one message.')
const TOO_MUCH = new GrpcStatus(
  CODES.exhausted,
  'Too much data is queued on this node; make fewer large calls at once, and try again.',
)
const TOO_MANY = new GrpcStatus(CODES.exhausted, `Make at most ${STREAMS_MAX} calls at once.`)
const TOO_MANY_CRUMBS = `the client has sent more than ${CRUMBS_MAX} small frames in a second`
const TOO_MANY_CANCELS = `the client has cancelled more than ${CANCELS_MAX} calls in a second`
const LATE = new GrpcStatus(CODES.late, `A message must arrive within ${ARRIVE_WITHIN_TICKS} s.`)

export class Http2Channel {
  readonly #socket: Socket
  readonly #receiver: Http2Receiver
  readonly #options: ChannelOptions
  readonly #session: ServerHttp2Session
  readonly #share: BacklogShare
  readonly #resets: ResetAllowance | undefined
  readonly #flows = new Set<Flow>()
  /**
   * The flows that have a complete message or a refusal, and wait for the connection's next turn.
   */
  readonly #due: Flow[] = []
  #pushing: Flow | undefined
  #writer: PushWriter | undefined
  /** The number of unanswered calls. A call still counts after its client has cancelled it. */
  #running = 0
  #runningBytes = 0
  #arrivingBytes = 0
  /**
   * The bytes of answers that the client has not read. Pushes are not counted, since all
   * subscribers share their bytes.
   */
  #unreadBytes = 0
  #ownBytes = 0
  #workedMs = 0
  #crumbs = 0
  #cancels = 0
  #opened = 0
  #isClosed = false

  constructor(socket: Socket, receiver: Http2Receiver, options: ChannelOptions) {
    this.#socket = socket
    this.#resets = HAS_FIXED_RESET_LIMIT ? new ResetAllowance(options.clock) : undefined
    this.#receiver = this.#resets?.guard(receiver) ?? receiver
    this.#options = options
    this.#share = new BacklogShare(options.backlog)
    this.#session = openSession(socket, this.#receiver)
    this.#session.on('stream', (stream, headers) => this.#accept(stream, headers))
  }

  /** Whether the channel has held many bytes for several ticks while the port is short of memory. */
  get isHoarding(): boolean {
    return this.#share.isHoarding
  }

  /** Advances the channel's timeouts by one second. */
  tick(): void {
    this.#workedMs = 0
    this.#crumbs = 0
    this.#cancels = 0
    for (const flow of this.#flows) {
      const { inflow, isArriving } = flow
      if (!isArriving || (flow === this.#pushing && inflow.length === 0)) continue
      if ((inflow.ticks += 1) > ARRIVE_WITHIN_TICKS) this.#refuse(flow, LATE)
    }
    this.#share.tick()
  }

  /** Sends a message, with its prefix, on the stream. */
  send(message: Buffer): void {
    if (this.#writer) this.#writer.send(message)
    else this.#receiver.released(message)
  }

  /** Ends the stream, and closes the connection without waiting for the client. */
  close(status: GrpcStatus): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#writer?.end(status)
    for (const flow of this.#flows) this.#drop(flow)
    void endSession(this.#session, this.#socket)
  }

  #accept(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    // Errors need no handling here: an error either closes the stream or is the session's error.
    stream.on('error', ignore)
    // A timer in every turn would slow down every call, so the count is reset only after it has
    // reached `STREAMS_MAX`.
    if ((this.#opened += 1) === STREAMS_MAX) setImmediate(() => (this.#opened = 0))
    if (this.#opened > OPENED_IN_TURN_MAX) return this.#stopFlood(TOO_MANY_CANCELS)
    if (this.#isClosed || isOver(stream)) return
    this.#resets?.count(headers['user-agent'])
    const { ':method': method, ':path': path, ':scheme': scheme = '' } = headers
    const flow: Flow = {
      stream,
      inflow: new Inflow(),
      ownBytes: STREAM_BYTES + scheme.length + (headers[':authority'] ?? headers.host ?? '').length,
      answer: undefined,
      isArriving: true,
      refusal: undefined,
    }
    this.#flows.add(flow)
    this.#ownBytes += flow.ownBytes
    this.#workedMs += STREAM_MS
    stream.on('data', (piece: Buffer) => this.#read(flow, piece))
    stream.on('end', () => this.#complete(flow)).on('close', () => this.#closed(flow))
    if (method === 'POST' && path === STREAM_PATH && !this.#pushing) {
      this.#pushing = flow
      this.#writer = new PushWriter(stream, (message) => this.#receiver.released(message))
    } else if (method !== 'POST' || path !== CALL_PATH) this.#refuse(flow, UNKNOWN)
    this.#count()
  }

  #read(flow: Flow, piece: Buffer): void {
    const { inflow, isArriving } = flow
    const isCrumb = piece.length < CRUMB_BYTES && (inflow.length > 0 || !isArriving)
    if (isCrumb && (this.#crumbs += 1) > CRUMBS_MAX) return this.#stopFlood(TOO_MANY_CRUMBS)
    if (!isArriving) return
    const wasWhole = inflow.surplus >= 0
    inflow.add(piece)
    this.#arrivingBytes += piece.length
    const refusal = this.#refusalOf(flow)
    if (refusal) this.#refuse(flow, refusal)
    else if (flow === this.#pushing && !wasWhole && inflow.surplus >= 0) this.#serve(flow)
    else this.#count()
  }

  /**
   * Disconnects a flooding client. Node.js reads up to 2 MiB from a socket before it serves other
   * sockets, and only destroying the socket stops that.
   */
  #stopFlood(fault: string): void {
    this.#receiver.ended(fault)
    // Destroy the socket, not the session: Node.js 20 aborts if the session is destroyed while it
    // handles a reset.
    this.#socket.destroy()
  }

  #refusalOf(flow: Flow): GrpcStatus | undefined {
    const { inflow } = flow
    const { messageMaxBytes } = this.#options
    const held = this.#arrivingBytes + this.#runningBytes
    const hasRoom = held <= messageMaxBytes * HELD_MAX_MESSAGES && this.#share.hasRoom(held)
    if (inflow.length > SMALL_BYTES && !hasRoom) return TOO_MUCH
    const hasSecond = flow !== this.#pushing && inflow.surplus > 0
    return inflow.refusal(messageMaxBytes) ?? (hasSecond ? NOT_ONE : undefined)
  }

  /**
   * Handles the end of a request. Node.js also reports an end after a stream reset, and when the
   * session ends.
   */
  #complete(flow: Flow): void {
    if (flow === this.#pushing || isOver(flow.stream)) this.#drop(flow)
    else if (flow.isArriving && flow.inflow.surplus < 0) this.#refuse(flow, NOT_ONE)
    else if (flow.isArriving) {
      flow.isArriving = false
      this.#serve(flow)
    }
  }

  #refuse(flow: Flow, status: GrpcStatus): void {
    this.#stopReading(flow)
    flow.refusal = status
    if (flow === this.#pushing) this.#receiver.ended(status.message)
    else this.#serve(flow)
  }

  #serve(flow: Flow): void {
    if (this.#due.push(flow) === 1) this.#work()
    else this.#count()
  }

  /**
   * Processes the queued flows. A flow stays in the queue during its step, so that no second loop
   * begins.
   */
  #work(): void {
    const { clock } = this.#options
    for (let flow = this.#due[0]; flow; flow = this.#due[0]) {
      if (this.#workedMs > TURN_MS) {
        setImmediate(() => {
          this.#workedMs = 0
          this.#work()
        })
        break
      }
      const startMs = clock.monotonicMs()
      if (this.#flows.has(flow) && !isOver(flow.stream)) this.#step(flow)
      this.#due.shift()
      this.#workedMs += clock.monotonicMs() - startMs
    }
    this.#count()
  }

  #step(flow: Flow): void {
    if (flow.refusal) return failWith(flow.stream, flow.refusal)
    const { inflow } = flow
    this.#arrivingBytes -= inflow.length
    const message = inflow.take()
    this.#arrivingBytes += inflow.length
    if (flow !== this.#pushing) return this.#call(flow, message)
    this.#receiver.receive(message)
    const refusal = inflow.refusal(this.#options.messageMaxBytes)
    if (refusal) this.#refuse(flow, refusal)
    else if (inflow.surplus >= 0) this.#due.push(flow)
  }

  #call(flow: Flow, message: Buffer): void {
    if (this.#running >= STREAMS_MAX) return failWith(flow.stream, TOO_MANY)
    const bytes = message.length
    this.#running += 1
    this.#runningBytes += bytes
    this.#receiver.call(message, (answer) => {
      this.#running -= 1
      this.#runningBytes -= bytes
      if (answer instanceof GrpcStatus) this.#fail(flow, answer)
      else this.#answer(flow, answer)
      this.#count()
    })
  }

  #answer(flow: Flow, answer: Buffer): void {
    const hasRoom = this.#unreadBytes <= WAITING_MAX_BYTES && this.#share.hasRoom(this.#unreadBytes)
    if (isOver(flow.stream) || (answer.length > SMALL_BYTES && !hasRoom)) {
      this.#receiver.released(answer)
      return this.#fail(flow, TOO_MUCH)
    }
    flow.answer = answer
    this.#unreadBytes += answer.length
    answerWith(flow.stream, answer)
  }

  #fail({ stream }: Flow, status: GrpcStatus): void {
    if (!isOver(stream)) failWith(stream, status)
  }

  #stopReading(flow: Flow): void {
    this.#arrivingBytes -= flow.inflow.length
    flow.inflow.clear()
    flow.isArriving = false
  }

  #closed(flow: Flow): void {
    this.#drop(flow)
    if (hasStatus(flow.stream) || this.#isClosed) return
    if ((this.#cancels += 1) > CANCELS_MAX) this.#stopFlood(TOO_MANY_CANCELS)
  }

  #drop(flow: Flow): void {
    if (!this.#flows.delete(flow)) return
    this.#stopReading(flow)
    this.#unreadBytes -= flow.answer?.length ?? 0
    if (flow.answer) this.#receiver.released(flow.answer)
    this.#ownBytes -= flow.ownBytes
    this.#count()
    // The session reports its own end, with the cause.
    const hasSession = !this.#isClosed && !this.#session.destroyed && !this.#socket.destroyed
    if (flow === this.#pushing && hasSession) this.#receiver.ended()
  }

  /** Tells the backlog what the connection holds. */
  #count(): void {
    const waiting = this.#isClosed ? 0 : this.#arrivingBytes + this.#unreadBytes + this.#ownBytes
    this.#share.set(waiting + this.#runningBytes)
  }
}

function ignore(): void {}
