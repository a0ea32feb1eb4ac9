/**
 * The order of pipelined requests, which a client sends without waiting for the answers.
 *
 * Node.js passes on each request as soon as it arrives. Reads run concurrently. A write waits for
 * the requests before it, and the requests after it wait for the write
 * (RFC 9112 §9.3.2), so that each read sees the writes before it and none after it.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { CatchUp } from './catch-up.ts'
import { whenGone } from '../when-gone.ts'

type Answer = (request: IncomingMessage, response: ServerResponse) => void

interface Waiting {
  readonly request: IncomingMessage
  readonly response: ServerResponse
}

/** The requests of one connection. */
interface Line {
  /** The answer to the newest request. */
  latest: ServerResponse
  /** The number of reads in progress. */
  reads: number
  writes: number
  readonly waiting: Waiting[]
  isAdvancing: boolean
}

const SAFE: ReadonlySet<string | undefined> = new Set(['GET', 'HEAD', 'OPTIONS'])
/** The node stops reading from the connection while this many requests wait. */
const WAITING_MAX = 64

const lines = new WeakMap<Socket, Line>()
/** Maps the answer to a read to a function that lets later writes proceed. */
const releases = new WeakMap<ServerResponse, () => void>()
const waitingOnPurpose = new WeakSet<ServerResponse>()
/**
 * The errors of requests that failed on the fast path. The key is the connection until its next
 * request is parsed, and then that request.
 */
const failures = new WeakMap<Socket | IncomingMessage, { readonly error: unknown }>()

/** Notes that the next request of a connection has already run on the fast path, and has failed. */
export function failNext(socket: Socket, error: unknown): void {
  failures.set(socket, { error })
}

/** Throws the error with which a request has failed on the fast path, if it has. */
export function throwIfFailed(request: IncomingMessage): void {
  const failure = failures.get(request)
  if (failure) throw failure.error
}

/** Returns the answer to the latest request on a connection, whether sent or not. */
export function latestAnswer(socket: Socket): ServerResponse | undefined {
  return lines.get(socket)?.latest
}

/** Marks an answer that waits for a change or takes long for another good reason. Later writes do not wait for it. */
export function waitOnPurpose(response: ServerResponse): void {
  waitingOnPurpose.add(response)
  releases.get(response)?.()
}

/** Whether the duration of this answer is excluded from the latency metrics. */
export function hasWaitedOnPurpose(response: ServerResponse): boolean {
  return waitingOnPurpose.has(response)
}

/** Calls `answer` for the requests of a connection in the order described above. */
export function inOrder(catchUp: CatchUp, answer: Answer): Answer {
  return (request, response) => {
    const { socket } = request
    const line = lineOf(socket, response)
    const failure = failures.get(socket)
    const { waiting } = line
    const asked = { request, response }
    if (failure) {
      failures.delete(socket)
      failures.set(request, failure)
      return begin(line, asked, answer)
    }
    // The client of a queued request may have half-closed the connection, and may still read the
    // answer.
    const isNext = waiting.length === 0 && !catchUp.isUnderWay && isItsTurn(line, asked)
    if (isNext && socket.readableEnded) return begin(line, asked, answer)
    waiting.push(asked)
    if (catchUp.isUnderWay) catchUp.afterEnds(() => advance(line, answer))
    else advance(line, answer)
    if (waiting.length === WAITING_MAX) stopReading(socket, waiting)
  }
}

function lineOf(socket: Socket, latest: ServerResponse): Line {
  let line = lines.get(socket)
  if (line) line.latest = latest
  else {
    line = { latest, reads: 0, writes: 0, waiting: [], isAdvancing: false }
    lines.set(socket, line)
  }
  return line
}

/** Starts all requests that need not wait. */
function advance(line: Line, answer: Answer): void {
  const { waiting } = line
  if (line.isAdvancing) return
  line.isAdvancing = true
  for (let [next] = waiting; next && isItsTurn(line, next); [next] = waiting) {
    waiting.shift()
    const { socket } = next.request
    // Skip the request if the connection is closed or lost, since the client will retry it.
    if (socket.destroyed || socket.readableEnded) continue
    // The body of the last request may not have arrived yet.
    if (waiting.length === 0 && socket.isPaused()) socket.resume()
    begin(line, next, answer)
  }
  line.isAdvancing = false
}

function isItsTurn({ reads, writes }: Line, { request }: Waiting): boolean {
  return writes === 0 && (reads === 0 || SAFE.has(request.method))
}

function begin(line: Line, { request, response }: Waiting, answer: Answer): void {
  const kind = SAFE.has(request.method) ? 'reads' : 'writes'
  let isOver = false
  let stopWaiting = () => {}
  const end = () => {
    if (isOver) return
    isOver = true
    stopWaiting()
    line[kind] -= 1
    advance(line, answer)
  }
  line[kind] += 1
  if (kind === 'reads') releases.set(response, end)
  answer(request, response)
  if (response.writableEnded) end()
  else if (!isOver) stopWaiting = whenGone(request, response, end)
}

/** Pauses the connection until no request waits. The parser resumes it after each request. */
function stopReading(socket: Socket, waiting: readonly unknown[]): void {
  const pause = () => {
    if (waiting.length > 0) socket.pause()
    else socket.off('resume', pause)
  }
  socket.on('resume', pause).pause()
}
