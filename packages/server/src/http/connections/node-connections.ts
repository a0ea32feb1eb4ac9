/**
 * The TLS connections of other nodes, on the same port as the clients. Both ends have a certificate
 * from the cluster's CA, which proves that they know the cluster secret
 * (`security/tls/between-nodes.ts`). Their requests are handled like all others.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import { RegistryError } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { TLS_REASONS, tlsBetweenNodes, type NodeCertificate } from '../../security/index.ts'
import { AbandonedHandshakes, type AbandonedHandshakesOptions } from './abandoned-handshakes.ts'
import { addressOf } from './plain-socket.ts'

export interface NodeConnectionsOptions extends AbandonedHandshakesOptions {
  /** Returns the certificate of this node. Undefined: the node has no cluster secret. */
  readonly certificate?: (() => Promise<NodeCertificate>) | undefined
  readonly handshakeWithinMs: number
  readonly log: Logger
}

/** The TLS alerts that tell the other node why it was refused (`security/tls/between-nodes.ts`). */
const ALERTS = { access_denied: 49, unknown_ca: 48 } as const

const NO_SECRET =
  'the connection uses TLS, which nodes with a --cluster-secret do, and this node has none; if the other end is a client, use http:// instead of https://, or set --tls-cert'
const NO_CERTIFICATE =
  'the connection uses TLS without the certificate of a node; clients must use http:// instead of https://, unless the node has --tls-cert'
/**
 * The reason when the other end closes at once, which means that it does not trust this node's
 * certificate.
 */
const ENDED =
  'the other end closed the connection during the TLS handshake; if it is a node, start both with the same --cluster-secret; if it is a client, use http:// instead of https://, or set --tls-cert'
const STALLED = 'the TLS handshake was not complete in time; check the network between the nodes'

/**
 * The sockets that were verified by the server that trusts only the cluster's CA.
 * `socket.authorized` is no substitute, since it can be true for a client too.
 */
const verified = new WeakSet<Socket>()

/** Whether a request comes from a node that has proved the cluster secret with its certificate. */
export function isNode({ socket }: Pick<IncomingMessage, 'socket'>): boolean {
  return verified.has(socket)
}

export class NodeConnections {
  readonly #options: NodeConnectionsOptions
  readonly #serve: (socket: Socket) => void
  readonly #abandoned: AbandonedHandshakes
  #server: Promise<Server> | undefined

  /** Passes each connection to `serve` after its handshake. */
  constructor(options: NodeConnectionsOptions, serve: (socket: Socket) => void) {
    this.#options = options
    this.#serve = serve
    this.#abandoned = new AbandonedHandshakes(options)
  }

  /** Takes over a paused connection that starts with TLS. */
  accept(socket: Socket): void {
    const { certificate } = this.#options
    this.#abandoned.begin(socket)
    if (certificate) void this.#shakeHands(socket, certificate)
    else this.#refuse(socket, 'access_denied', NO_SECRET)
  }

  async #shakeHands(
    socket: Socket,
    certificate: NonNullable<NodeConnectionsOptions['certificate']>,
  ): Promise<void> {
    this.#server ??= certificate().then((own) => this.#createServer(own))
    try {
      const server = await this.#server
      if (!socket.destroyed) server.emit('connection', socket)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      this.#refuse(socket, 'unknown_ca', error.message)
    }
  }

  #createServer(certificate: NodeCertificate): Server {
    const server = createServer(
      {
        ...tlsBetweenNodes(certificate),
        requestCert: true,
        handshakeTimeout: this.#options.handshakeWithinMs,
      },
      (socket) => {
        socket.allowHalfOpen = true
        verified.add(socket)
        this.#serve(socket)
      },
    )
    server.on('tlsClientError', (error, socket) => {
      this.#reportFailure(error, socket)
      // Node.js reports a handshake that has timed out, but does not close its socket.
      socket.destroy()
    })
    return server
  }

  #refuse(socket: Socket, alert: keyof typeof ALERTS, reason: string): void {
    this.#report(socket, reason)
    // A TLS record with a fatal alert, in the protocol version with which every handshake starts.
    socket.write(Buffer.from([0x15, 3, 1, 0, 2, 2, ALERTS[alert]]))
    socket.destroySoon()
  }

  #reportFailure(error: NodeJS.ErrnoException, socket: TLSSocket): void {
    const failure = handshakeFailureOf(error, socket)
    const reason = failure === ENDED ? this.#abandoned.reasonOf(error, socket) : undefined
    if (reason === undefined) return this.#report(socket, failure)
    const from = addressOf(socket)
    this.#options.log.warn({ reason, from }, 'a peer gave up waiting for the TLS handshake')
  }

  #report(socket: Socket, reason: string): void {
    this.#options.log.warn({ reason, from: addressOf(socket) }, 'refused a peer connection')
  }
}

function handshakeFailureOf(error: NodeJS.ErrnoException, socket: TLSSocket): string {
  if (error.code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return NO_CERTIFICATE
  if (error.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') return STALLED
  // Node.js sets this property when it rejects the certificate of the other end.
  return socket.authorizationError ? TLS_REASONS.other_secret : ENDED
}
