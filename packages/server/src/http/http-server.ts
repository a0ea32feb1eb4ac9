/**
 * The HTTP server below the routes: its limits, and the fast path before its parser.
 *
 * @module
 */

import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { DropArgument, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { HEADERS } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { CatchUp } from './catch-up.ts'
import { FastConnection, KEEP_ALIVE_MS, type FastConnectionOptions } from './fast-connection.ts'
import { isUploadingLong, isWorkingLong } from './long-requests.ts'
import { NodeConnections, type NodeConnectionsOptions } from './node-connections.ts'
import { PROBLEM_TYPE, problemOf, refusal } from './problem.ts'
import { inOrder } from './request-order.ts'
import { endAfterAnswer, expectEarlyAnswer, inviteBodyWhenRead } from './unread-bodies.ts'
import { upgradesOnlyAt, type PeerAcceptor } from './upgrades.ts'
import { UPLOAD_STUCK, type AnswerWireError } from './wire-errors.ts'

/** Enough for the longest URL: a watch of 256 services with long names. */
export const HEADERS_MAX_BYTES = 65_536
const HOST = /^host$/i

export interface HttpServerOptions extends NodeConnectionsOptions {
  readonly connectionsMax: number
  /**
   * Closes a connection without traffic for this time, since its client no longer reads. Must exceed
   * the longest wait of an answer.
   */
  readonly stuckAfterMs: number
  /** The id of this node. */
  readonly node: string
  /** The time since this process was last paused. */
  readonly sinceStallMs: () => number
  readonly accept: FastConnectionOptions['accept']
  /** Accept the connections of other nodes. Without them, the server ignores upgrades. */
  readonly peers: readonly PeerAcceptor[]
  readonly answerWireError: AnswerWireError
  readonly clock: Pick<Clock, 'after'>
}

/** Creates a server that passes to `listener` what the fast path does not answer. It does not listen yet. */
export function createHttpServer(options: HttpServerOptions, listener: RequestListener): Server {
  const { connectionsMax, stuckAfterMs, peers, answerWireError, log } = options
  const catchUp = new CatchUp(options)
  const take = inOrder(catchUp, (request, response) => {
    if (!hasOneHost(request)) refuseHost(options.node, response)
    else if (hasOtherExpectation(request)) response.writeHead(417).end()
    else listener(request, response)
  })
  const answer = (request: IncomingMessage, response: ServerResponse) => {
    expectEarlyAnswer(request, response)
    take(request, response)
  }
  const paths = new Set(peers.map(({ path }) => path))
  const server = createServer(
    {
      maxHeaderSize: HEADERS_MAX_BYTES,
      // These limit slow senders, not waiting answers.
      headersTimeout: 15_000,
      requestTimeout: 30_000,
      connectionsCheckingInterval: 5_000,
      keepAliveTimeout: KEEP_ALIVE_MS,
      noDelay: true,
      // The server must answer no request by itself, since `FastConnection` has to see each one.
      requireHostHeader: false,
      ...(paths.size > 0 && { IncomingMessage: upgradesOnlyAt(paths) }),
    },
    answer,
  )
  server.on('checkContinue', (request, response) => {
    inviteBodyWhenRead(request, response)
    answer(request, response)
  })
  server.on('checkExpectation', answer)
  server.maxConnections = connectionsMax
  server.on('drop', (dropped?: DropArgument) => {
    const reason = `The node already has ${connectionsMax} connections; raise limits.connectionsMax.`
    log.warn({ reason, from: dropped?.remoteAddress }, 'refused a connection')
  })
  server.timeout = stuckAfterMs
  takeConnections(server, { ...options, catchUp })
  server.on('timeout', (socket: Socket) => {
    if (isWorkingLong(socket)) return
    if (!isUploadingLong(socket)) socket.destroy()
    // The node paused the upload to process it.
    else if (socket.isPaused()) socket.setTimeout(socket.timeout ?? stuckAfterMs)
    else answerWireError(UPLOAD_STUCK, socket)
  })
  return server
}

/** Puts a `FastConnection` between each socket and the parser of the server. */
function takeConnections(
  server: Server,
  options: HttpServerOptions & { readonly catchUp: CatchUp },
): void {
  const { peers, clock } = options
  const [parse] = server.listeners('connection')
  server.removeAllListeners('connection')
  const attachParser = (socket: Socket) => {
    endAfterAnswer(socket, clock)
    parse?.call(server, socket)
  }
  const nodes = new NodeConnections(options, attachParser)
  const connections = new Map<Duplex, FastConnection>()
  const acceptTls = (socket: Socket) => {
    connections.delete(socket)
    nodes.accept(socket)
  }
  const shared = { ...options, attachParser, acceptTls }
  server.on('connection', (socket: Socket) => {
    connections.set(socket, new FastConnection(socket, shared))
    socket.on('close', () => connections.delete(socket))
  })
  if (peers.length > 0) {
    server.on('upgrade', (request, socket, head) => {
      connections.get(socket)?.release()
      connections.delete(socket)
      peers.find(({ path }) => path === request.url)?.accept(request, socket, head)
    })
  }
  const closeIdle = server.closeIdleConnections.bind(server)
  let closing: Promise<unknown> | undefined
  server.closeIdleConnections = () => {
    // The server would take a connection for idle while the fast path works on its answer.
    closing ??= Promise.all([...connections.values()].map((connection) => connection.close()))
    void closing.then(closeIdle)
  }
  const closeAll = server.closeAllConnections.bind(server)
  server.closeAllConnections = () => {
    for (const connection of connections.values()) connection.cutOff()
    nodes.cutOff()
    for (const acceptor of peers) acceptor.cutOff()
    closeAll()
  }
}

/** With two hosts, a proxy and the node could each check another one (RFC 9112 §3.2). */
function hasOneHost({ rawHeaders, httpVersion }: IncomingMessage): boolean {
  const { length } = rawHeaders.filter((text, at) => at % 2 === 0 && HOST.test(text))
  return length === 1 || (length === 0 && httpVersion !== '1.1')
}

function refuseHost(node: string, response: ServerResponse): void {
  const problem = problemOf(refusal('invalid_argument', 'Send exactly one "Host" header.'))
  const headers = { [HEADERS.node]: node, 'content-type': PROBLEM_TYPE, connection: 'close' }
  response.writeHead(problem.status, headers).end(JSON.stringify(problem))
}

function hasOtherExpectation({ headers: { expect }, httpVersion }: IncomingMessage): boolean {
  return expect !== undefined && httpVersion === '1.1' && !/\b100-continue\b/i.test(expect)
}
