/**
 * The TLS connections of clients. They share no CA and no TLS session with the connections of
 * nodes.
 *
 * @module
 */

import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { createServer, TLSSocket, type PeerCertificate, type Server } from 'node:tls'
import type { RegistryError } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { endOfChain, isIssuedBy, clientNamesOf, type TlsFiles } from '../../security/index.ts'
import { Expiries, type ExpiryClock } from '../callers/expiries.ts'
import { refusal } from '../problem.ts'
import { AbandonedHandshakes, type AbandonedHandshakesOptions } from './abandoned-handshakes.ts'
import { isNode } from './node-connections.ts'
import { addressOf } from './plain-socket.ts'

/**
 * Probes are allowed without TLS: they need no credentials and return no data, and many probes
 * cannot verify a certificate.
 */
const PROBE = /^\/(?:healthz|readyz)(?:\?|$)/

const PLAIN = refusal(
  'invalid_argument',
  'This node accepts only TLS; use https:// instead of http://, or start the node with --tls-allow-plain.',
)
const NOT_A_NODE = refusal(
  'forbidden',
  'Only nodes can open this connection, and a client certificate does not identify a node.',
)

/** How a node with `--tls-cert` serves its clients. */
export interface ClientTls {
  readonly files: { readonly current: TlsFiles; onChange(listener: () => void): void }
  readonly allowsPlain: boolean
}

export interface ClientConnectionsOptions extends AbandonedHandshakesOptions {
  readonly files: ClientTls['files']
  readonly handshakeWithinMs: number
  /** The names of the protocols that the handshake offers (ALPN). */
  readonly protocols?: string[]
  readonly clock: ExpiryClock & AbandonedHandshakesOptions['clock']
  readonly log: Logger
}

const DISTRUST =
  'a client must trust the CA of --tls-cert and use one of the names in that certificate, and a node must run release 0.3.0 or later'
const REISSUE = 'give the client a current client certificate from a CA in --tls-client-ca'

const TICKET_KEYS_BYTES = 48
/** The longest common name that X.509 allows. An unverified certificate may have a longer one. */
const NAME_MAX_LENGTH = 64

const namesBySocket = new WeakMap<Socket, readonly string[]>()

/**
 * Returns the names in the client certificate of a connection; undefined unless a client CA has
 * issued the certificate.
 */
export function certificateNamesOf(socket: Socket): readonly string[] | undefined {
  return namesBySocket.get(socket)
}

export class ClientConnections {
  readonly #options: ClientConnectionsOptions
  readonly #serve: (socket: Socket) => void
  /** The connections with a verified certificate. */
  readonly #certified = new Set<TLSSocket>()
  readonly #expiries: Expiries
  readonly #abandoned: AbandonedHandshakes
  #server: Server

  /** Passes each connection to `serve` after its handshake. */
  constructor(options: ClientConnectionsOptions, serve: (socket: Socket) => void) {
    const { files } = options
    this.#options = options
    this.#serve = serve
    this.#expiries = new Expiries(options.clock)
    this.#abandoned = new AbandonedHandshakes(options)
    let used = files.current
    this.#server = this.#createServer(used)
    files.onChange(() => {
      for (const socket of this.#certified) if (!this.#isTrusted(socket, used)) socket.destroy()
      used = files.current
      // Create a new server, which resumes no session. A resumed session would keep the result of
      // the verification with the old CAs.
      this.#server = this.#createServer(used)
    })
  }

  /** Takes over a paused connection that starts with TLS. */
  accept(socket: Socket): void {
    this.#abandoned.begin(socket)
    if (socket.remoteAddress === undefined) socket.destroy()
    else this.#server.emit('connection', socket)
  }

  #createServer(files: TlsFiles): Server {
    const { handshakeWithinMs: handshakeTimeout, protocols: ALPNProtocols, log } = this.#options
    const requestCert = files.authorities.length > 0
    const options = { ...files.context, requestCert, rejectUnauthorized: false, handshakeTimeout }
    const server = createServer({ ...options, ALPNProtocols }, (socket) => {
      this.#admit(socket, files)
    })
    return server.on('tlsClientError', (error: Error & { readonly reason?: string }, socket) => {
      const waited = this.#abandoned.reasonOf(error, socket)
      const from = addressOf(socket)
      const reason = `The TLS handshake failed (${error.reason ?? error.message}); ${DISTRUST}.`
      if (waited === undefined) log.warn({ reason, from }, 'refused a connection')
      else log.warn({ reason: waited, from }, 'a client gave up waiting for the TLS handshake')
      socket.destroy()
    })
  }

  #admit(socket: TLSSocket, files: TlsFiles): void {
    // Renegotiation could change the identity of the connection.
    socket.disableRenegotiation()
    socket.allowHalfOpen = true
    if (!socket.authorized) this.#warnOfIgnored(socket)
    // A resumed session without a certificate counts as authorized, and has no names.
    const names = socket.authorized ? clientNamesOf(socket.getPeerCertificate()) : []
    // The files may have changed during the handshake.
    if (names.length > 0 && this.#isTrusted(socket, files)) {
      const nowMs = this.#options.clock.wallMs()
      const endMs = endOfChain(socket.getPeerCertificate(true), nowMs)
      // Nothing checks the dates when a session is resumed.
      if (endMs <= nowMs) return this.#expire(socket)
      namesBySocket.set(socket, names)
      this.#certified.add(socket)
      const cancel = this.#expiries.add(endMs, () => this.#expire(socket))
      socket.once('close', () => {
        cancel()
        this.#certified.delete(socket)
      })
    }
    this.#serve(socket)
  }

  /** Logs a certificate that failed verification. Its client may get filtered lists, and no error. */
  #warnOfIgnored(socket: TLSSocket): void {
    const { raw, subject }: Partial<PeerCertificate> = socket.getPeerCertificate()
    if (!raw) return
    const name = subject?.CN?.toString().slice(0, NAME_MAX_LENGTH)
    const reason = `The verification failed (${String(socket.authorizationError)}); ${REISSUE}.`
    const facts = { reason, name, from: addressOf(socket) }
    this.#options.log.warn(facts, 'ignored a client certificate')
  }

  /**
   * Closes a connection whose certificate has expired. New ticket keys invalidate all sessions, so
   * the client has to present its current certificate.
   */
  #expire(socket: TLSSocket): void {
    this.#server.setTicketKeys(randomBytes(TICKET_KEYS_BYTES))
    socket.destroy()
  }

  /**
   * Whether the CA of a certificate that was verified with the files `earlier` is still trusted.
   */
  #isTrusted(socket: TLSSocket, earlier: TlsFiles): boolean {
    const { authorities } = this.#options.files.current
    const hasAll = earlier.authorities.every((old) =>
      authorities.some(({ fingerprint256 }) => fingerprint256 === old.fingerprint256),
    )
    return hasAll || (!socket.destroyed && isIssuedBy(socket.getPeerCertificate(true), authorities))
  }
}

function isUnwantedPlain(socket: Socket, tls: ClientTls | undefined): boolean {
  return tls?.allowsPlain === false && !(socket instanceof TLSSocket)
}

/** Returns the error for a request in plain HTTP to a node that accepts only TLS. */
export function refusalOfRequest(
  { socket, url = '' }: IncomingMessage,
  tls: ClientTls | undefined,
): RegistryError | undefined {
  return isUnwantedPlain(socket, tls) && !PROBE.test(url) ? PLAIN : undefined
}

/**
 * Returns the error for an upgrade on a connection that may not be upgraded. Upgrades open a
 * channel between nodes or the tunnel to etcd.
 */
export function refusalOfUpgrade(
  request: IncomingMessage,
  tls: ClientTls | undefined,
): RegistryError | undefined {
  if (isUnwantedPlain(request.socket, tls)) return PLAIN
  return request.socket instanceof TLSSocket && !isNode(request) ? NOT_A_NODE : undefined
}
