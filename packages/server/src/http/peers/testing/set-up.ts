/**
 * Nodes with only a transport behind an HTTP server on loopback, and a record of its events.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { seededRandom, silentLog, start, type Logger } from '@rollcall/runtime'
import { FakeClock, freePort } from '@rollcall/runtime/testing'
import { WebSocket, WebSocketServer, type RawData } from 'ws'
import {
  PEER_VERSION,
  type PeerIdentity,
  type PeerListener,
  type PeerMessage,
} from '../../../instances/index.ts'
import { countingLabels } from '../../../testing/observers/counted-labels.ts'
import { soon } from '../../../testing/index.ts'
import { PEER_PATH } from '../constants.ts'
import { WsPeerTransport } from '../index.ts'
import type { PeerRefusal } from '../refusals.ts'

export interface NodeSetUp {
  readonly node: string
  readonly zone?: string
  readonly secret?: string
  readonly isSecretRequired?: boolean
  readonly inc?: number
  /** Default: a free port, which stays reserved for a restart. */
  readonly port?: number
  /** The version of the messages that it reads. */
  readonly version?: number
  readonly log?: Logger
  /** The address of another node with the id of each node that connects. */
  readonly takenAt?: string
}

/** The events of a transport, in order. */
interface TransportEvents {
  readonly connected: (readonly [address: string, peer: PeerIdentity])[]
  readonly disconnected: (readonly [address: string, node: string])[]
  readonly accepted: PeerIdentity[]
  readonly received: (readonly [node: string, message: PeerMessage])[]
  readonly refused: (readonly [address: string, reason: string])[]
  readonly idTaken: string[]
  readonly reached: (readonly [address: string, isReached: boolean])[]
  readonly counted: PeerRefusal[]
}

interface TestNode extends AsyncDisposable {
  readonly address: string
  readonly port: number
  readonly clock: FakeClock
  readonly transport: WsPeerTransport
  readonly events: TransportEvents
  readonly identity: PeerIdentity
  /** The sockets of incoming connections. */
  readonly sockets: readonly Socket[]
  /** Requests a channel and waits until it is dialled. */
  connect(address: string): Promise<void>
}

/** Starts a node, by default of zone `z1`, that listens and runs. */
export async function startNode(setUp: NodeSetUp) {
  const {
    node,
    secret,
    isSecretRequired = false,
    inc = 1,
    port = await freePort(),
    log = silentLog,
    version = PEER_VERSION,
    takenAt,
  } = setUp
  const clock = new FakeClock()
  const events: TransportEvents = {
    connected: [],
    disconnected: [],
    accepted: [],
    received: [],
    refused: [],
    reached: [],
    idTaken: [],
    counted: [],
  }
  const server = createServer()
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket))
  server.listen(port, '127.0.0.1')
  await once(server, 'listening')
  const address = `127.0.0.1:${port}`
  const identity = { node, zone: setUp.zone ?? 'z1', inc, address, version }
  const listener: PeerListener = {
    identity: () => identity,
    connected: (...what) => events.connected.push(what),
    disconnected: (...what) => events.disconnected.push(what),
    accepted: (peer) => events.accepted.push(peer),
    received: (peer, message) => events.received.push([peer.node, message]),
    refused: (at, reason) => events.refused.push([at, reason]),
    takenAt: () => takenAt,
    idTaken: (at) => events.idTaken.push(at),
    reached: (...what) => events.reached.push(what),
  }
  const transport = new WsPeerTransport({
    listener,
    secret,
    isSecretRequired,
    clock,
    random: seededRandom(1),
    log,
    metrics: countingLabels('peerRefusals', events.counted),
  })
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    transport.acceptor.accept(request, socket, head)
  })
  const running = start(transport)
  return {
    address,
    port,
    clock,
    transport,
    events,
    identity,
    sockets,
    async connect(to) {
      transport.connect(to)
      await clock.advance(0)
    },
    async [Symbol.asyncDispose]() {
      server.close()
      const stopped = running[Symbol.asyncDispose]()
      // A channel that does not confirm its close is terminated after a while.
      const driver = drive(clock)
      await stopped
      driver.stop()
    },
  } satisfies TestNode
}

/** Two nodes, the first of which has a channel to the second. */
export async function startPair(secret?: string) {
  const withSecret = secret === undefined ? {} : { secret }
  const a = await startNode({ node: 'a', ...withSecret })
  const b = await startNode({ node: 'b', ...withSecret })
  await a.connect(b.address)
  await soon('a is connected', () => a.events.connected.length === 1)
  return {
    a,
    b,
    async [Symbol.asyncDispose]() {
      await a[Symbol.asyncDispose]()
      await b[Symbol.asyncDispose]()
    },
  }
}

/** Advances a clock while real sockets work. */
export function drive(clock: FakeClock): { stop(): void } {
  const stopping = new AbortController()
  const step = async () => {
    while (!stopping.signal.aborted) await clock.advance(50)
  }
  void step()
  return {
    stop() {
      stopping.abort()
    },
  }
}

/** A WebSocket that can send anything, and the messages that it received. */
export interface RawSocket {
  readonly socket: WebSocket
  readonly received: string[]
  /** The code of the close. */
  code(): number | undefined
}

/** Opens a WebSocket to a node, without a handshake. */
export async function dialRaw(address: string): Promise<RawSocket> {
  const socket = new WebSocket(`ws://${address}${PEER_PATH}`, { perMessageDeflate: false })
  const client = listenTo(socket)
  await once(socket, 'open')
  return client
}

/** Accepts WebSockets of nodes and answers each message with `answer`. */
export async function acceptRaw(answer: (text: string, socket: WebSocket) => void) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  await once(server, 'listening')
  const connections: RawSocket[] = []
  server.on('connection', (socket) => {
    connections.push(listenTo(socket))
    socket.on('message', (data: RawData) => {
      answer((data as Buffer).toString(), socket)
    })
  })
  const { port } = server.address() as AddressInfo
  return {
    address: `127.0.0.1:${port}`,
    connections,
    async [Symbol.asyncDispose]() {
      for (const client of server.clients) client.terminate()
      server.close()
      await once(server, 'close')
    },
  }
}

function listenTo(socket: WebSocket): RawSocket {
  const received: string[] = []
  let closedWith: number | undefined
  socket.on('message', (data: RawData) => received.push((data as Buffer).toString()))
  socket.on('close', (code) => {
    closedWith = code
  })
  socket.on('error', () => {})
  return { socket, received, code: () => closedWith }
}
