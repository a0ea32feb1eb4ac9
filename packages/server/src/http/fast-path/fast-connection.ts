/**
 * Divides the requests of one connection between the fast path and Node's parser.
 *
 * All bytes pass through here, in order: the parser never reads from the operating system itself.
 * The fast path gets a request only while the parser is between two requests and has sent all its
 * answers.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'
import type { FastConnectionOptions, Respond, Wire } from './connection-options.ts'
import { isLikeOthers, isWorkingLong, mayWorkLong } from '../long-requests.ts'
import { writeLong, writeUncounted, type LongWire } from './long-wire.ts'
import { isParserFull, takeHooks, type ParserHooks } from './parser-hooks.ts'
import { parsePlainHead, type PlainHead } from './plain-head.ts'
import { failNext, latestAnswer } from '../order/request-order.ts'
import type { Use } from '../connections/idle-connections.ts'
import { startsTls } from '../connections/tls-connections.ts'
import type { FastWaiting } from '../waiting.ts'
import {
  BODY_WAIT_MS,
  GIVEN_UP_MS,
  KEEP_ALIVE_MS,
  SILENCE_AT_STOP_MAX_MS,
  SILENCE_MAX_MS,
} from './time-limits.ts'
import { joinBatch, writeBatch } from './write-batch.ts'

const HELD_MAX_BYTES = 16_384
/** The length of a request whose end only the parser knows. */
const UNKNOWN = Number.POSITIVE_INFINITY
const EMPTY_LINE = 0x0d_0a_0d_0a
const ABANDONED = new Error('The fast path no longer serves this wait.')

/**
 * What the first request in some bytes has waited for: its turn in the queue, or the catch-up after
 * a pause (`ends`).
 */
type Waited = 'nothing' | 'turn' | 'ends'

/** A frequent call whose body is still arriving. */
interface Unfinished {
  readonly chunks: Buffer[]
  missingBytes: number
  readonly head: PlainHead
  readonly respond: Respond
  readonly cancelTimer: () => void
}

export class FastConnection {
  readonly #socket: Socket
  readonly #openedMs: number
  readonly #options: FastConnectionOptions
  #hasParser = false
  #hooks: ParserHooks | undefined
  /** The number of bytes left in the request that the parser is reading. */
  #parserBytes = 0
  #unfinished: Unfinished | undefined
  #hasAsked = false
  #isReleased = false
  /** Whether a request or an answer of the fast path is pending. */
  #isBusy = false
  /**
   * The bytes that wait while the connection is busy. Reading continues meanwhile, to notice when
   * the client disconnects.
   */
  #held: Buffer | undefined
  /** Whether to close the connection after the pending answer. */
  #isLast = false
  #whenSettled: (() => void) | undefined
  /** Since when the held bytes wait for their turn. */
  #queuedMs: number | undefined
  #waiting: FastWaiting | undefined

  constructor(socket: Socket, options: FastConnectionOptions) {
    this.#socket = socket
    this.#openedMs = options.clock.monotonicMs()
    this.#options = options
    socket.setTimeout(SILENCE_MAX_MS)
    socket.on('data', this.#onData).on('end', this.#onEnd)
    socket.on('timeout', this.#onTimeout).on('error', this.cutOff)
  }

  get use(): Use {
    if (!this.#hasAsked) return 'opening'
    const isReading = this.#unfinished !== undefined || this.#parserBytes > 0
    const isWorking = this.#isBusy || isReading || this.#socket.writableLength > 0
    return isWorking || !this.#isParserIdle() ? 'busy' : 'idle'
  }

  /** Lets the pending answer wait for a change, without a timeout. The request must be a read. */
  waitsWith(waiting: FastWaiting): void {
    this.#waiting = waiting
    mayWorkLong({ socket: this.#socket })
  }

  /** Call this when the socket has closed. */
  closed(): void {
    this.#waiting?.stop(ABANDONED)
  }

  /**
   * Closes the connection after its pending answer. Resolves when the fast path has no pending
   * answer. A new connection may still send its first request, since many clients repeat a request
   * only if it has failed on a reused connection.
   */
  async close(): Promise<void> {
    this.#isLast = true
    writeBatch()
    this.#stopWaitingForBody()
    if (this.#isBusy) {
      await new Promise<void>((resolve) => {
        this.#whenSettled = resolve
        this.#socket.once('close', resolve)
      })
    } else if (!this.#hasAsked) this.#socket.setTimeout(SILENCE_AT_STOP_MAX_MS)
    else if (!this.#hasParser) this.#socket.destroySoon()
  }

  readonly cutOff = (): void => {
    this.#socket.destroy()
  }

  /** Leaves the socket to another protocol. */
  release(): void {
    this.#isReleased = true
    this.#socket.off('end', this.#onEnd)
    this.#removeListeners()
  }

  #removeListeners(): void {
    this.#socket.off('data', this.#onData).off('timeout', this.#onTimeout)
    this.#socket.off('error', this.cutOff).setTimeout(0)
  }

  readonly #onTimeout = (): void => {
    if (!isWorkingLong(this.#socket)) this.cutOff()
  }

  readonly #onEnd = (): void => {
    if (this.#queuedMs !== undefined) {
      // Do not use the current time: it would include a long turn, during which the end was not
      // read.
      if (this.#options.order.lastTurnMs - this.#queuedMs >= GIVEN_UP_MS) return this.cutOff()
      this.#takeQueued()
      // The parser aborts its requests when the connection ends, so give them one turn to be
      // answered.
      return void setImmediate(this.#onEnd)
    }
    if (this.#isReleased) return
    if (this.#waiting) return this.cutOff()
    this.#isLast = true
    // The parser reports an incomplete request.
    this.#stopWaitingForBody()
    if (this.#hooks) this.#hooks.end()
    else if (!this.#isBusy) this.#socket.destroySoon()
  }

  readonly #onData = (chunk: Buffer): void => {
    if (!this.#hasAsked) {
      this.#hasAsked = true
      if (this.#options.acceptTls && startsTls(chunk)) {
        this.release()
        this.#socket.pause().unshift(chunk)
        this.#options.acceptTls(this.#socket)
        return
      }
      if (this.#options.isParserAlone) return this.#leaveToParser(chunk)
      // Traffic extends the timeout by itself, and setting it again would cost a timer.
      this.#socket.setTimeout(KEEP_ALIVE_MS)
    }
    this.#take(chunk)
  }

  #leaveToParser(first: Buffer): void {
    this.release()
    this.#hasParser = true
    this.#socket.pause().unshift(first)
    this.#options.attachParser(this.#socket)
    this.#socket.resume()
  }

  #take(chunk: Buffer, waited: Waited = 'nothing'): void {
    const socket = this.#socket
    for (let bytes = chunk; socket.writable && !this.#isReleased;) {
      // The next request must wait if the client does not take the previous answer.
      if (socket.writableNeedDrain && !this.#isBusy) writeBatch()
      if (socket.isPaused() || isParserFull(socket)) {
        socket.pause().unshift(bytes)
        return
      }
      if (this.#isBusy) {
        this.#held = this.#held ? Buffer.concat([this.#held, bytes]) : bytes
        if (this.#held.length > HELD_MAX_BYTES) socket.pause()
        // Only the parser can serve further requests while an earlier one waits.
        this.#waiting?.stop(ABANDONED)
        return
      }
      if ((waited === 'nothing' || bytes !== chunk) && this.#mustQueue()) return this.#queue(bytes)
      const taken = this.#step(bytes, waited === 'ends')
      if (taken === bytes.length) return
      bytes = bytes.subarray(taken)
    }
  }

  /** The rest of a started request is never queued, nor is a request after a half-close. */
  #mustQueue(): boolean {
    const isBetween = this.#parserBytes === 0 && !this.#unfinished
    return isBetween && !this.#options.order.hasTime() && !this.#socket.readableEnded
  }

  #queue(bytes: Buffer): void {
    const { order, classOf, clock } = this.#options
    this.#isBusy = true
    this.#held = bytes
    this.#queuedMs = clock.monotonicMs()
    order.queue(this.#takeQueued, classOf(bytes), this.#openedMs)
  }

  readonly #takeQueued = (): void => {
    if (this.#queuedMs === undefined) return
    this.#queuedMs = undefined
    this.#settle(undefined, 'turn')
  }

  /** Handles at most one request, and returns the number of bytes that it has taken. */
  #step(bytes: Buffer, hasCaughtUp: boolean): number {
    if (this.#parserBytes === UNKNOWN) return this.#findEnd(bytes)
    if (this.#parserBytes > 0) return this.#toParser(bytes, this.#parserBytes)
    if (this.#unfinished) return this.#addToBody(this.#unfinished, bytes)
    const head = parsePlainHead(bytes)
    if (!head) return this.#findEnd(bytes)
    const { accept, catchUp, clock } = this.#options
    const respond = this.#isParserIdle() ? accept(head, this.#socket) : undefined
    if (!respond) return this.#toParser(bytes, head.endAt)
    if (!hasCaughtUp && catchUp.isUnderWay) this.#takeAfterEnds(bytes)
    else if (bytes.length < head.endAt) {
      const cancelTimer = clock.after(BODY_WAIT_MS, () => this.#stopWaitingForBody())
      const missingBytes = head.endAt - bytes.length
      this.#unfinished = { chunks: [bytes], missingBytes, head, respond, cancelTimer }
    } else {
      this.#answer(bytes, head, respond)
      return head.endAt
    }
    return bytes.length
  }

  #takeAfterEnds(bytes: Buffer): void {
    this.#isBusy = true
    this.#held = bytes
    this.#options.catchUp.afterEnds(() => {
      if (this.#socket.readableEnded) this.#socket.destroy()
      this.#settle(undefined, 'ends')
    })
  }

  #addToBody(unfinished: Unfinished, bytes: Buffer): number {
    const { chunks, head, respond } = unfinished
    const taken = Math.min(bytes.length, unfinished.missingBytes)
    chunks.push(bytes.subarray(0, taken))
    unfinished.missingBytes -= taken
    if (unfinished.missingBytes === 0) {
      unfinished.cancelTimer()
      this.#unfinished = undefined
      const whole = Buffer.concat(chunks)
      if (this.#options.catchUp.isUnderWay) this.#takeAfterEnds(whole)
      else this.#answer(whole, head, respond)
    }
    return taken
  }

  #stopWaitingForBody(): void {
    if (!this.#unfinished) return
    const { chunks, head, cancelTimer } = this.#unfinished
    cancelTimer()
    this.#unfinished = undefined
    this.#toParser(Buffer.concat(chunks), head.endAt)
  }

  #answer(bytes: Buffer, head: PlainHead, respond: Respond): void {
    const { bodyAt, endAt, keepsAlive } = head
    let answer: ReturnType<Respond>
    try {
      answer = respond(endAt > bodyAt ? bytes.subarray(bodyAt, endAt) : undefined, this)
    } catch (error) {
      this.#fail(bytes, endAt, error)
      return
    }
    if (answer === undefined) this.#toParser(bytes, endAt)
    else if (answer instanceof Promise) {
      this.#isBusy = true
      answer.then(
        (wire) => this.#settle(() => this.#send(wire, keepsAlive)),
        (error: unknown) => this.#settle(() => this.#fail(bytes, endAt, error)),
      )
    } else this.#send(answer, keepsAlive)
  }

  /** Ends a wait of the fast path by running `act`, which may begin another wait. */
  #settle(act: (() => void) | undefined, waited: Waited = 'nothing'): void {
    const socket = this.#socket
    const held = this.#held
    if (this.#waiting) isLikeOthers({ socket })
    this.#waiting = undefined
    this.#held = undefined
    this.#isBusy = false
    if (socket.isPaused()) socket.resume()
    if (socket.writable) act?.()
    // Drop the held requests if the client has closed the connection, since it will retry them.
    if (held && (waited === 'turn' || !socket.readableEnded)) this.#take(held, waited)
    if (!this.#isBusy) this.#whenSettled?.()
  }

  #send(wire: Wire, keepsAlive: boolean): void {
    const socket = this.#socket
    if (typeof wire === 'object' && 'parts' in wire) return this.#sendLong(wire, keepsAlive)
    const isLast = this.#isLast || !keepsAlive
    if (!isLast) joinBatch(socket)
    const isAccepted = socket.write(wire)
    if (isLast) socket.destroySoon()
    if (isAccepted) return
    this.#isBusy = true
    socket
      .pause()
      .once('drain', () => this.#settle(this.#isLast ? () => socket.destroySoon() : undefined))
  }

  #sendLong(wire: LongWire, keepsAlive: boolean): void {
    const socket = this.#socket
    if (wire.release) return this.#awaitTaken(writeLong(socket, wire), keepsAlive)
    const onSlow = (taken: Promise<void>): void => this.#awaitTaken(taken, keepsAlive)
    writeUncounted(socket, wire, { unread: this.#options.unread, onSlow })
    if (this.#isLast || !keepsAlive) socket.destroySoon()
  }

  #awaitTaken(taken: Promise<void>, keepsAlive: boolean): void {
    const socket = this.#socket
    this.#isBusy = true
    taken.then(
      () => this.#settle(this.#isLast || !keepsAlive ? () => socket.destroySoon() : undefined),
      (error: unknown) => socket.destroy(error as Error),
    )
  }

  /** Lets the framework send the error in the front's format. Only an abandoned wait runs again. */
  #fail(bytes: Buffer, endAt: number, error: unknown): void {
    const socket = this.#socket
    if (error !== ABANDONED) failNext(socket, error)
    this.#toParser(bytes, endAt)
    if (this.#isLast) latestAnswer(socket)?.once('close', () => socket.destroySoon())
  }

  /** Gives the parser requests of unknown length, and detects when it is between two requests. */
  #findEnd(bytes: Buffer): number {
    const { length } = bytes
    const isComplete = () => latestAnswer(this.#socket)?.req.complete
    const wasInBody = isComplete() === false
    const isAtEmptyLine = length >= 4 && bytes.readUInt32BE(length - 4) === EMPTY_LINE
    if (!isAtEmptyLine && length > 1 && (wasInBody || parsePlainHead(bytes)?.endAt === length)) {
      // Pass the last byte separately, to see whether it completes a body.
      return this.#toParser(bytes.subarray(0, -1), UNKNOWN)
    }
    this.#toParser(bytes, UNKNOWN)
    // An empty line is never inside a head. If it is not inside a body either, no request has begun.
    if ((isAtEmptyLine || (wasInBody && length === 1)) && isComplete()) this.#parserBytes = 0
    return length
  }

  /** Gives the parser up to `restBytes` bytes of a request, and returns how many it gave. */
  #toParser(bytes: Buffer, restBytes: number): number {
    const taken = Math.min(bytes.length, restBytes)
    this.#parserBytes = restBytes - taken
    if (this.#socket.destroyed) return taken
    // Write the batch first: the parser may destroy the socket, and with it a waiting answer.
    if (this.#socket.writableCorked > 0) writeBatch()
    this.#hooks ??= this.#attachParser()
    this.#hooks.parse(bytes.subarray(0, taken))
    return taken
  }

  /** From now on, the HTTP server handles the errors and the timeouts of the socket. */
  #attachParser(): ParserHooks {
    const socket = this.#socket
    this.#removeListeners()
    this.#options.attachParser(socket)
    this.#hasParser = true
    const hooks = takeHooks(socket)
    socket.on('data', this.#onData)
    return hooks
  }

  #isParserIdle(): boolean {
    // An answer counts as destroyed once it is sent and has left its connection.
    return !this.#hasParser || latestAnswer(this.#socket)?.destroyed === true
  }
}
