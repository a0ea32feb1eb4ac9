/**
 * The accepting end of the tunnel, at a node that runs an etcd member. It connects other nodes to
 * that member.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import { connect, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { RegistryError } from '@rollcall/protocol'
import { withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'
import { isNode } from '../connections/node-connections.ts'
import { logRefusal } from '../callers/refusal-log.ts'
import type { PeerAcceptor } from '../connections/upgrades.ts'
import { shuttingDown } from '../waiters.ts'
import { answerText } from '../connections/wire-errors.ts'
import { refusal } from '../problem.ts'
import {
  CLUSTER_HEADER,
  TUNNEL_PATH,
  TUNNEL_PROTOCOL,
  ZONE_HEADER,
  type TunnelPlace,
} from './dial-tunnel.ts'
import { joinSockets } from './join-sockets.ts'

export interface TunnelAcceptorOptions {
  /** The id of this node. */
  readonly node: string
  readonly place: () => TunnelPlace
  /**
   * Returns the endpoint of this node's etcd member, `unix:/path`, while the member can serve
   * requests. When it no longer can, the connections to it are closed, so that the other nodes use
   * another member.
   */
  readonly member: () => string | undefined
  /** Whether other nodes need a certificate. True if the node has a token or a cluster secret. */
  readonly isCertificateRequired: boolean
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly log: Logger
}

/** The maximum number of tunnel connections. Each other node needs about one. */
const CONNECTIONS_MAX = 256
const CHECK_EVERY_MS = 1_000
/**
 * How long the member may keep answering after the other node has half-closed a connection. A
 * stopped member would never close the connection itself.
 */
const ENDS_WITHIN_MS = 10_000
const ACCEPTED = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${TUNNEL_PROTOCOL}\r\n\r\n`

const NOT_NODE = refusal(
  'forbidden',
  'Only nodes can connect to the catalog, with a certificate that proves the cluster secret; start the other node with the same --cluster-secret.',
)
const OTHER_CLUSTER = refusal(
  'precondition_failed',
  'This node is in another cluster, with a catalog of its own; use a node of your own cluster.',
)
const OTHER_PROTOCOL = refusal(
  'invalid_argument',
  `This route only supports the upgrade to ${TUNNEL_PROTOCOL}, which nodes use.`,
)
const FULL = refusal(
  'unavailable',
  `This node already carries ${CONNECTIONS_MAX} connections to the catalog; use another node.`,
  { limit: CONNECTIONS_MAX },
)
const NO_MEMBER = refusal(
  'unavailable',
  'This node has no running member of etcd; use another node.',
)

export class TunnelAcceptor implements PeerAcceptor {
  readonly path = TUNNEL_PATH
  readonly #options: TunnelAcceptorOptions
  readonly #log: Logger
  /** Maps the socket of each other node to its connection to the member. */
  readonly #open = new Map<Socket, Socket>()
  #isClosed = false
  #isChecking = false

  constructor(options: TunnelAcceptorOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  accept(request: IncomingMessage, _stream: Duplex, head: Buffer): void {
    const { socket } = request
    socket.on('error', () => socket.destroy())
    try {
      this.#connect(socket, this.#admit(request), head)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      logRefusal(this.#log, request, error)
      this.#refuse(socket, error)
    }
  }

  /** The number of open connections. */
  get count(): number {
    return this.#open.size
  }

  close(): void {
    this.#isClosed = true
    this.cutOff()
  }

  cutOff(): void {
    for (const [socket, member] of this.#open) {
      socket.destroy()
      member.destroy()
    }
  }

  /** Returns the endpoint of the member. Throws a `RegistryError` if the request is refused. */
  #admit(request: IncomingMessage): string {
    const { member, isCertificateRequired } = this.#options
    const { upgrade = '', origin, 'sec-fetch-site': site } = request.headers
    const own = this.#options.place()
    const { [CLUSTER_HEADER]: cluster = own.cluster, [ZONE_HEADER]: zone = own.zone } =
      request.headers
    if (origin !== undefined || site !== undefined) {
      throw new RegistryError('forbidden', 'The catalog does not accept connections from browsers.')
    }
    if (isCertificateRequired && !isNode(request)) throw NOT_NODE
    if (upgrade.toLowerCase() !== TUNNEL_PROTOCOL) throw OTHER_PROTOCOL
    if (zone !== own.zone) throw otherZone(own.zone)
    if (own.cluster !== '' && cluster !== own.cluster) throw OTHER_CLUSTER
    if (this.#isClosed) throw shuttingDown()
    if (this.#open.size >= CONNECTIONS_MAX) throw FULL
    const endpoint = member()
    if (endpoint === undefined) throw NO_MEMBER
    return endpoint
  }

  #connect(socket: Socket, endpoint: string, head: Buffer): void {
    const member = connect({ path: endpoint.replace(/^unix:/, ''), allowHalfOpen: true })
    this.#open.set(socket, member)
    this.#check()
    const forget = () => {
      this.#open.delete(socket)
    }
    const fail = () => {
      this.#refuse(socket, NO_MEMBER)
    }
    socket.once('close', forget).once('end', () => {
      const cancel = this.#options.clock.after(ENDS_WITHIN_MS, () => {
        socket.destroy()
        member.destroy()
      })
      member.once('close', cancel)
    })
    member.once('error', fail).once('connect', () => {
      member.off('error', fail)
      if (socket.destroyed) {
        member.destroy()
        return
      }
      socket.write(ACCEPTED)
      if (head.length > 0) socket.unshift(head)
      joinSockets(socket, member)
    })
  }

  /**
   * While any connection is open, checks regularly that the member still serves, and closes all
   * connections if it does not.
   */
  #check(): void {
    if (this.#isChecking) return
    this.#isChecking = true
    this.#options.clock.after(CHECK_EVERY_MS, () => {
      this.#isChecking = false
      if (this.#options.member() === undefined) this.cutOff()
      else if (this.#open.size > 0) this.#check()
    })
  }

  #refuse(socket: Socket, error: RegistryError): void {
    socket.end(answerText(this.#options.node, error))
    socket.once('finish', () => socket.destroy())
  }
}

function otherZone(zone: string): RegistryError {
  const message = `This node is in site "${zone}", and a cluster has nodes of one site; start the other node with --zone ${zone}, or create another cluster there.`
  return new RegistryError('precondition_failed', message)
}
