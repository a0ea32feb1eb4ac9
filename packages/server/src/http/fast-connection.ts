/**
 * Divides the requests of one connection between the fast path and Node's parser.
 *
 * All bytes pass through here, in order: the parser never reads from the system itself. The fast path
 * gets a request only while the parser is between two requests and all its answers are sent.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'
import type { Clock } from '@rollcall/runtime'
import type { CatchUp } from './catch-up.ts'
import { writeLong, type LongWire } from './long-wire.ts'
import { parsePlainHead, type PlainHead } from './plain-head.ts'
import { failNext, latestAnswer } from './request-order.ts'
import { startsTls } from './tls-connections.ts'

/** A complete answer. */
export type Wire = Buffer | string | LongWire
/** Runs the handler, and may throw or reject. Returns undefined if it has done nothing. */
export type Respond = (body: Buffer | undefined) => Wire | Promise<Wire> | undefined

export interface FastConnectionOptions {
  /** Returns undefined for a request that the parser must get. */
  readonly accept: (head: PlainHead, socket: Socket) => Respond | undefined
  /** Gives the socket to the HTTP server, which adds a listener for its data. */
  readonly attachParser: (socket: Socket) => void
  /** Takes over a paused connection that starts with TLS. Omitted inside of TLS. */
  readonly acceptTls?: (socket: Socket) => void
  readonly catchUp: CatchUp
  readonly clock: Pick<Clock, 'after'>
}

/** How long a connection may be idle between requests. */
export const KEEP_ALIVE_MS = 75_000
/** The limit for a connection that has not sent anything yet. */
const SILENCE_MAX_MS = 15_000
/** A slower body goes to the parser, which has the time limits and their errors. */
const BODY_WAIT_MS = 1_000
const HELD_MAX_BYTES = 16_384
/** The length of a request whose end only the parser knows. */
const UNKNOWN = Number.POSITIVE_INFINITY
const EMPTY_LINE = 0x0d_0a_0d_0a
/** More answers in a batch would keep their clients idle. */
const BATCH_MAX = 32

/** A frequent call whose body is still arriving. */
interface Unfinished {
  readonly chunks: Buffer[]
  missingBytes: number
  readonly head: PlainHead
  readonly respond: Respond
  readonly cancelTimer: () => void
}

/** Sockets with answers that wait for the end of this turn of the event loop. */
const batch: Socket[] = []

/** Writing answers in a row wakes their readers less often than writing each between two requests. */
function joinBatch(socket: Socket): void {
  if (batch.length === BATCH_MAX) writeBatch()
  if (batch.push(socket) === 1) setImmediate(writeBatch)
  socket.cork()
}

function writeBatch(): void {
  for (const socket of batch.splice(0)) socket.uncork()
}

export class FastConnection {
  readonly #socket: Socket
  readonly #options: FastConnectionOptions
  #parse: ((bytes: Buffer) => void) | undefined
  /** The rest of the request that the parser is reading. */
  #parserBytes = 0
  #unfinished: Unfinished | undefined
  #hasAsked = false
  #isReleased = false
  /** Whether a request or an answer of the fast path is pending. */
  #isBusy = false
  /** The bytes that wait for it. Reading continues meanwhile, to notice that the client has left. */
  #held: Buffer | undefined
  /** Whether to close the connection after the pending answer. */
  #isLast = false
  #whenSettled: (() => void) | undefined

  constructor(socket: Socket, options: FastConnectionOptions) {
    this.#socket = socket
    this.#options = options
    socket.setTimeout(SILENCE_MAX_MS)
    socket.on('data', this.#onData).on('end', this.#onEnd)
    socket.on('timeout', this.cutOff).on('error', this.cutOff)
  }

  /** Closes the connection after its pending answer, and resolves when the fast path has none. */
  async close(): Promise<void> {
    this.#isLast = true
    writeBatch()
    this.#stopWaitingForBody()
    if (this.#isBusy) {
      await new Promise<void>((resolve) => {
        this.#whenSettled = resolve
        this.#socket.once('close', resolve)
      })
    } else if (!this.#parse) this.#socket.destroySoon()
  }

  readonly cutOff = (): void => {
    this.#socket.destroy()
  }

  /** Leaves the socket to another protocol. */
  release(): void {
    this.#isReleased = true
    this.#removeListeners()
  }

  #removeListeners(): void {
    this.#socket.off('data', this.#onData)
    this.#socket.off('end', this.#onEnd).off('timeout', this.cutOff).off('error', this.cutOff)
    this.#socket.setTimeout(0)
  }

  readonly #onEnd = (): void => {
    this.#isLast = true
    if (this.#unfinished) {
      this.#stopWaitingForBody()
      // The parser reports the incomplete request, but was attached too late for this event.
      this.#socket.emit('end')
    } else if (!this.#isBusy) this.#socket.destroySoon()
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
      // Traffic extends the timeout by itself, and setting it again would cost a timer.
      this.#socket.setTimeout(KEEP_ALIVE_MS)
    }
    this.#take(chunk)
  }

  #take(chunk: Buffer, hasCaughtUp: boolean = false): void {
    const socket: Socket & { readonly _paused?: boolean } = this.#socket
    for (let bytes = chunk; socket.writable && !this.#isReleased;) {
      // The HTTP server sets `_paused` while its answers pile up, and accepts no bytes then.
      if (socket.isPaused() || socket._paused === true) {
        socket.pause().unshift(bytes)
        return
      }
      if (this.#isBusy) {
        this.#held = this.#held ? Buffer.concat([this.#held, bytes]) : bytes
        if (this.#held.length > HELD_MAX_BYTES) socket.pause()
        return
      }
      const taken = this.#step(bytes, hasCaughtUp)
      if (taken === bytes.length) return
      bytes = bytes.subarray(taken)
    }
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
      this.#settle(undefined, true)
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
      answer = respond(endAt > bodyAt ? bytes.subarray(bodyAt, endAt) : undefined)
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

  /** Ends a wait of the fast path with `act`, which may begin another one. */
  #settle(act: (() => void) | undefined, hasCaughtUp: boolean = false): void {
    const socket = this.#socket
    const held = this.#held
    this.#held = undefined
    this.#isBusy = false
    if (socket.isPaused()) socket.resume()
    if (socket.writable) act?.()
    // A client that has closed the connection retries the requests that had to wait.
    if (held && !socket.readableEnded) this.#take(held, hasCaughtUp)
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
    this.#isBusy = true
    writeLong(socket, wire).then(
      () => this.#settle(this.#isLast || !keepsAlive ? () => socket.destroySoon() : undefined),
      (error: unknown) => socket.destroy(error as Error),
    )
  }

  /** Has the framework answer with the error, in the form of the front. The handler does not run again. */
  #fail(bytes: Buffer, endAt: number, error: unknown): void {
    const socket = this.#socket
    failNext(socket, error)
    this.#toParser(bytes, endAt)
    if (this.#isLast) latestAnswer(socket)?.once('close', () => socket.destroySoon())
  }

  /** Passes on bytes of unknown requests, and notices when the parser is certainly between two. */
  #findEnd(bytes: Buffer): number {
    const { length } = bytes
    const isComplete = () => latestAnswer(this.#socket)?.req.complete
    const wasInBody = isComplete() === false
    const isAtEmptyLine = length >= 4 && bytes.readUInt32BE(length - 4) === EMPTY_LINE
    if (!isAtEmptyLine && length > 1 && (wasInBody || parsePlainHead(bytes)?.endAt === length)) {
      // The last byte goes alone, to see whether it completes a body.
      return this.#toParser(bytes.subarray(0, -1), UNKNOWN)
    }
    this.#toParser(bytes, UNKNOWN)
    // An empty line is never inside a head. If it is not inside a body either, no request has begun.
    if ((isAtEmptyLine || (wasInBody && length === 1)) && isComplete()) this.#parserBytes = 0
    return length
  }

  /** Passes on the bytes of a request of which `restBytes` remain, and returns their number. */
  #toParser(bytes: Buffer, restBytes: number): number {
    const taken = Math.min(bytes.length, restBytes)
    this.#parserBytes = restBytes - taken
    if (this.#socket.destroyed) return taken
    // The parser may destroy the socket, together with an answer that waits.
    if (this.#socket.writableCorked > 0) writeBatch()
    this.#parse ??= this.#attachParser()
    this.#parse(bytes.subarray(0, taken))
    return taken
  }

  /** From now on, the HTTP server handles the errors, the timeouts and the end of the socket. */
  #attachParser(): (bytes: Buffer) => void {
    const socket = this.#socket
    this.#removeListeners()
    this.#options.attachParser(socket)
    const parse = socket.listeners('data').at(-1) as (bytes: Buffer) => void
    // Adding a listener stops the parser from reading from the system directly.
    socket.off('data', parse).on('data', this.#onData)
    return parse
  }

  #isParserIdle(): boolean {
    // An answer counts as destroyed once it is sent and has left its connection.
    return !this.#parse || latestAnswer(this.#socket)?.destroyed === true
  }
}
