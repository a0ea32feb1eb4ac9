/**
 * The HTTP server underneath the routes: its limits, and the fast path in front of its parser.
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
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { HEADERS, type RegistryError } from '@rollcall/protocol'
import { CatchUp } from './order/catch-up.ts'
import { refusalOfRequest, refusalOfUpgrade } from './connections/client-connections.ts'
import { CONNECTION_BYTES, type ConnectionRoom } from './connections/connection-room.ts'
import type { Use } from './connections/idle-connections.ts'
import { plainOf } from './connections/plain-socket.ts'
import type { RequestBodies } from './connections/request-bodies.ts'
import type { FastConnectionOptions } from './fast-path/connection-options.ts'
import { FastConnection } from './fast-path/fast-connection.ts'
import { KEEP_ALIVE_MS } from './fast-path/time-limits.ts'
import { isUploadingLong, isWorkingLong } from './long-requests.ts'
import { detachParser, findOtherInternals } from './fast-path/parser-hooks.ts'
import { PROBLEM_TYPE, problemOf, refusal } from './problem.ts'
import { logRefusal } from './callers/refusal-log.ts'
import { inOrder } from './order/request-order.ts'
import type { ServiceOrder } from './order/service-order.ts'
import { TlsConnections, type TlsConnectionsOptions } from './connections/tls-connections.ts'
import {
  endAfterAnswer,
  expectEarlyAnswer,
  inviteBodyWhenRead,
} from './connections/unread-bodies.ts'
import { upgradesOnlyAt, type PeerAcceptor } from './connections/upgrades.ts'
import { answerText, UPLOAD_STUCK, type AnswerWireError } from './connections/wire-errors.ts'

/** Enough for the longest URL: a poll of 1,500 apps with names of 40 characters. */
const HEADERS_MAX_BYTES = 131_072
const HOST = /^host$/i
const NOT_ONE_HOST = refusal('invalid_argument', 'Send exactly one "Host" header.')

export interface HttpServerOptions extends Omit<TlsConnectionsOptions, 'catchUp'> {
  readonly room: ConnectionRoom
  readonly requestBodies: Pick<RequestBodies, 'count'>
  readonly order: Pick<ServiceOrder, 'accepted' | 'hasTime' | 'queue' | 'lastTurnMs'>
  readonly classOf: FastConnectionOptions['classOf']
  readonly unread: FastConnectionOptions['unread']
  /**
   * A connection without traffic for this long is closed, since its client no longer reads. The
   * value must exceed the longest time that an answer may wait.
   */
  readonly stuckAfterMs: number
  readonly clock: TlsConnectionsOptions['clock'] & FastConnectionOptions['clock']
  /** The id of this node. */
  readonly node: string
  /** The time since this process was last paused. */
  readonly sinceStallMs: () => number
  readonly accept: FastConnectionOptions['accept']
  /** The acceptors for connections from other nodes. Without any, the server ignores upgrades. */
  readonly peers: readonly PeerAcceptor[]
  readonly answerWireError: AnswerWireError
}

/**
 * Creates a server that passes every request to `listener` unless the fast path answers it. The
 * server does not listen yet.
 */
export function createHttpServer(options: HttpServerOptions, listener: RequestListener): Server {
  const { stuckAfterMs, peers, answerWireError, log } = options
  const catchUp = new CatchUp(options)
  const take = inOrder(catchUp, (request, response) => {
    const unwanted = refusalOfRequest(request, options.tls)
    if (unwanted) logRefusal(log, request, unwanted)
    if (unwanted ?? !hasOneHost(request)) refuse(options.node, response, unwanted ?? NOT_ONE_HOST)
    else if (hasOtherExpectation(request)) response.writeHead(417).end()
    else listener(request, response)
  })
  const answer = (request: IncomingMessage, response: ServerResponse) => {
    expectEarlyAnswer(request, response)
    options.requestBodies.count(request, response)
    take(request, response)
  }
  const paths = new Set(peers.map(({ path }) => path))
  const server = createServer(
    {
      maxHeaderSize: HEADERS_MAX_BYTES,
      // These timeouts limit slow senders. They do not limit how long an answer may wait.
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
  server.on('listening', () => catchUp.listens())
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
  const { tls, room, order, clock } = options
  const parse = detachParser(server)
  const attachParser = (socket: Socket) => {
    endAfterAnswer(socket, clock)
    parse(socket)
  }
  /** The connections, keyed by their plain TCP socket, also for a connection inside TLS. */
  const connections = new Map<Duplex, FastConnection>()
  const ofNodes = new WeakSet<Duplex>()
  const serve = (socket: Socket, how: FastConnectionOptions) => {
    const plain = plainOf(socket)
    const connection = new FastConnection(socket, how)
    connections.set(plain, connection)
    socket.on('close', () => {
      connections.delete(plain)
      connection.closed()
    })
  }
  const inside = { ...options, attachParser, isParserAlone: !suitsFastPath(options) }
  const secure = new TlsConnections(options, {
    node: (socket) => {
      ofNodes.add(plainOf(socket))
      attachParser(socket)
    },
    client: (socket) => serve(socket, inside),
  })
  const outside: FastConnectionOptions = {
    ...inside,
    ...(tls?.allowsPlain === false && { accept: () => undefined }),
    acceptTls: (socket) => {
      connections.delete(socket)
      secure.accept(socket)
    },
  }
  const useOf = (socket: Socket): Use => {
    if (ofNodes.has(socket)) return 'peer'
    return connections.get(socket)?.use ?? 'busy'
  }
  const bytes = CONNECTION_BYTES.http + (tls ? CONNECTION_BYTES.furtherWithTls : 0)
  server.on('connection', (socket: Socket) => {
    order.accepted()
    if (room.admit(socket, () => useOf(socket), bytes)) serve(socket, outside)
  })
  if (options.peers.length > 0) {
    server.on('upgrade', (request, socket, head) => {
      const plain = plainOf(request.socket)
      connections.get(plain)?.release()
      connections.delete(plain)
      if (upgrade(options, { request, socket, head })) ofNodes.add(plain)
    })
  }
  const closeIdle = server.closeIdleConnections.bind(server)
  let closing: Promise<unknown> | undefined
  server.closeIdleConnections = () => {
    // Close the fast connections first. The server would consider a connection idle while the fast
    // path is still working on its answer.
    closing ??= Promise.all([...connections.values()].map((connection) => connection.close()))
    void closing.then(closeIdle)
  }
  const closeAll = server.closeAllConnections.bind(server)
  server.closeAllConnections = () => {
    for (const connection of connections.values()) connection.cutOff()
    secure.cutOff()
    for (const acceptor of options.peers) acceptor.cutOff()
    closeAll()
  }
}

function suitsFastPath({ log }: HttpServerOptions): boolean {
  const difference = findOtherInternals()
  if (difference === undefined) return true
  const reason = `The HTTP server of Node.js ${process.version} is not as expected: ${difference}. Requests are slower; use Node.js 20, 22, 24 or 26.`
  log.warn({ reason }, 'serving HTTP without the fast path')
  return false
}

/** Gives the connection to its acceptor. Returns false if it is refused. */
function upgrade(
  { peers, tls, node, log }: HttpServerOptions,
  { request, socket, head }: { request: IncomingMessage; socket: Duplex; head: Buffer },
): boolean {
  const refused = refusalOfUpgrade(request, tls)
  if (refused) {
    logRefusal(log, request, refused)
    socket
      .on('error', () => socket.destroy())
      .end(answerText(node, refused), () => socket.destroy())
  } else peers.find(({ path }) => path === request.url)?.accept(request, socket, head)
  return !refused
}

/**
 * Whether a request has exactly one `Host` header, or none if it is not HTTP/1.1. With two, a proxy
 * and the node could each check a different host (RFC 9112, section 3.2).
 */
function hasOneHost({ rawHeaders, httpVersion }: IncomingMessage): boolean {
  const { length } = rawHeaders.filter((text, at) => at % 2 === 0 && HOST.test(text))
  return length === 1 || (length === 0 && httpVersion !== '1.1')
}

function refuse(node: string, response: ServerResponse, error: RegistryError): void {
  const problem = problemOf(error)
  const headers = { [HEADERS.node]: node, 'content-type': PROBLEM_TYPE, connection: 'close' }
  response.writeHead(problem.status, headers).end(JSON.stringify(problem))
}

function hasOtherExpectation({ headers: { expect }, httpVersion }: IncomingMessage): boolean {
  return expect !== undefined && httpVersion === '1.1' && !/\b100-continue\b/i.test(expect)
}
