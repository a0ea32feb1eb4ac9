/**
 * The HTTP server below the routes: its limits, and the shortcut before the router.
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
import type { Clock } from '@rollcall/runtime'
import { KEEP_ALIVE_MS } from './closing-lines.ts'
import type { FastPath } from '../fronts/shared/fast-path.ts'
import { isUploadingLong, isWorkingLong } from './long-requests.ts'
import { NodeConnections, startsTls, type NodeConnectionsOptions } from './node-connections.ts'
import { inOrder } from './request-order.ts'
import { endAfterAnswer, expectEarlyAnswer, inviteBodyWhenRead } from './unread-bodies.ts'
import { upgradesOnlyAt, type PeerAcceptor } from './upgrades.ts'
import { UPLOAD_STUCK, type AnswerWireError } from './wire-errors.ts'

/** Enough for the longest URL: a watch of 256 services with long names. */
export const HEADERS_MAX_BYTES = 65_536

export interface HttpServerOptions extends NodeConnectionsOptions {
  readonly connectionsMax: number
  /**
   * Closes a connection without traffic for this time, since its client no longer reads. Must exceed
   * the longest wait of an answer.
   */
  readonly stuckAfterMs: number
  readonly fastPath: FastPath
  /** Accept the connections of other nodes. Without them, the server ignores upgrades. */
  readonly peers: readonly PeerAcceptor[]
  readonly answerWireError: AnswerWireError
  readonly clock: Pick<Clock, 'after'>
}

/** Creates a server that passes to `listener` what the fast path does not answer. It does not listen yet. */
export function createHttpServer(options: HttpServerOptions, listener: RequestListener): Server {
  const { connectionsMax, stuckAfterMs, fastPath, peers, answerWireError, clock, log } = options
  const take = inOrder(fastPath.catchUp, (request, response) => {
    if (!fastPath.answer(request, response)) listener(request, response)
  })
  const answer = (request: IncomingMessage, response: ServerResponse) => {
    expectEarlyAnswer(request, response)
    take(request, response)
  }
  const acceptors = new Map(peers.map((acceptor) => [acceptor.path, acceptor]))
  const server = createServer(
    {
      maxHeaderSize: HEADERS_MAX_BYTES,
      // These limit slow senders, not waiting answers.
      headersTimeout: 15_000,
      requestTimeout: 30_000,
      connectionsCheckingInterval: 5_000,
      keepAliveTimeout: KEEP_ALIVE_MS,
      noDelay: true,
      ...(acceptors.size > 0 && { IncomingMessage: upgradesOnlyAt(new Set(acceptors.keys())) }),
    },
    answer,
  )
  server.on('checkContinue', (request, response) => {
    inviteBodyWhenRead(request, response)
    answer(request, response)
  })
  server.maxConnections = connectionsMax
  server.on('drop', (dropped?: DropArgument) => {
    const reason = `The node already has ${connectionsMax} connections; raise limits.connectionsMax.`
    log.warn({ reason, from: dropped?.remoteAddress }, 'refused a connection')
  })
  server.timeout = stuckAfterMs
  const [parse] = server.listeners('connection')
  server.removeAllListeners('connection')
  const serve = (socket: Socket) => {
    endAfterAnswer(socket, clock)
    parse?.call(server, socket)
  }
  const nodes = new NodeConnections(options, serve)
  server.on('connection', (socket: Socket) => {
    fastPath.serve(socket, (bytes) => {
      if (startsTls(bytes)) {
        nodes.accept(socket)
        return
      }
      serve(socket)
      socket.resume()
    })
  })
  const closeAll = server.closeAllConnections.bind(server)
  server.closeAllConnections = () => {
    // The server does not know the connections of the fast path and of peers.
    fastPath.cutOff()
    nodes.cutOff()
    for (const acceptor of peers) acceptor.cutOff()
    closeAll()
  }
  if (peers.length > 0) {
    server.on('upgrade', (request, socket, head) => {
      acceptors.get(request.url ?? '')?.accept(request, socket, head)
    })
  }
  server.on('timeout', (socket: Socket) => {
    if (isWorkingLong(socket)) return
    if (!isUploadingLong(socket)) socket.destroy()
    // The node paused the upload to process it.
    else if (socket.isPaused()) socket.setTimeout(socket.timeout ?? stuckAfterMs)
    else answerWireError(UPLOAD_STUCK, socket)
  })
  return server
}
