/**
 * Connections that have sent only requests that `fast-path.ts` supports. At the first other bytes,
 * a connection is handed to the HTTP server.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { KEEP_ALIVE_MS } from './closing-lines.ts'
import type { CatchUp } from './catch-up.ts'

/** A complete answer as bytes or as latin1 text. The promise never rejects. */
export type FastAnswer = Buffer | string | Promise<Buffer | string>

/** Answers a chunk that is exactly one supported request; returns undefined for any other. */
export type AnswerTo = (chunk: Buffer) => FastAnswer | undefined

/**
 * Takes over a paused connection, which still contains the bytes that the connection sent last. They
 * are passed too.
 */
export type HandOver = (bytes: Buffer) => void

/** The limit for a connection that has not sent anything yet. */
const SILENCE_MAX_MS = 15_000

interface Served {
  /** Whether it has sent a request; then it may be idle for longer. */
  hasAsked: boolean
  /** Whether a request or its answer is pending. Later requests wait for it. */
  isBusy: boolean
  /** Whether to close the connection after the pending answer. */
  isLast: boolean
}

export class FastConnections {
  readonly #answerTo: AnswerTo
  readonly #catchUp: CatchUp
  readonly #served = new Map<Socket, Served>()

  constructor(answerTo: AnswerTo, catchUp: CatchUp) {
    this.#answerTo = answerTo
    this.#catchUp = catchUp
  }

  /** Serves a new connection until it sends an unsupported request, then calls `handOver`. */
  serve(socket: Socket, handOver: HandOver): void {
    const served: Served = { hasAsked: false, isBusy: false, isLast: false }
    const leave = () => {
      this.#served.delete(socket)
      socket.off('data', onData).off('timeout', cut).off('end', onEnd).off('error', cut)
      socket.off('close', leave).setTimeout(0)
    }
    const onEnd = () => {
      endSoon(socket, served)
    }
    const cut = () => {
      socket.destroy()
    }
    const onData = (chunk: Buffer) => {
      if (served.isBusy) socket.pause().unshift(chunk)
      else if (this.#catchUp.isUnderWay) takeLater(chunk)
      else take(chunk)
    }
    const takeLater = (chunk: Buffer) => {
      served.isBusy = true
      this.#catchUp.afterEnds(() => {
        served.isBusy = false
        if (socket.readableEnded) socket.destroy()
        else if (!socket.destroyed) take(chunk)
      })
    }
    const take = (chunk: Buffer) => {
      const answer = this.#answerTo(chunk)
      if (answer === undefined) {
        leave()
        putBack(socket, chunk)
        handOver(chunk)
        return
      }
      // Traffic extends the timeout by itself, and setting it again would cost a timer.
      if (!served.hasAsked) socket.setTimeout(KEEP_ALIVE_MS)
      served.hasAsked = true
      if (answer instanceof Promise) void sendLater(socket, served, answer)
      else send(socket, served, answer)
    }
    this.#served.set(socket, served)
    socket.setTimeout(SILENCE_MAX_MS)
    socket.on('data', onData).on('timeout', cut).on('end', onEnd).on('error', cut)
    socket.on('close', leave)
  }

  /** Closes the remaining connections after their pending answers. */
  close(): void {
    for (const [socket, served] of this.#served) endSoon(socket, served)
  }

  /** Closes them immediately. */
  cutOff(): void {
    for (const socket of this.#served.keys()) socket.destroy()
  }
}

/**
 * Leaves all unread bytes in the socket as one chunk. Node's parser reads from the system directly:
 * if it paused between two buffered chunks, newer bytes could overtake the second.
 */
function putBack(socket: Socket, chunk: Buffer): void {
  socket.pause()
  const hasMore = socket.readableLength > 0
  socket.unshift(hasMore ? Buffer.concat([chunk, socket.read() as Buffer]) : chunk)
}

/** Closes a connection after its pending answer. */
function endSoon(socket: Socket, served: Served): void {
  served.isLast = true
  if (!served.isBusy) socket.destroySoon()
}

async function sendLater(
  socket: Socket,
  served: Served,
  answer: Promise<Buffer | string>,
): Promise<void> {
  served.isBusy = true
  const bytes = await answer
  served.isBusy = false
  if (!socket.destroyed) send(socket, served, bytes)
}

/** Sends an answer, and stops reading from the connection while the client does not accept it. */
function send(socket: Socket, { isLast }: Served, bytes: Buffer | string): void {
  const isAccepted = typeof bytes === 'string' ? socket.write(bytes, 'latin1') : socket.write(bytes)
  if (isLast) socket.destroySoon()
  else if (!isAccepted) socket.pause().once('drain', () => socket.resume())
  else if (socket.isPaused()) socket.resume()
}
