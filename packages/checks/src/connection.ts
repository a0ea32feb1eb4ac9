/**
 * Opens and closes the connection of a check.
 *
 * @module
 */

import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls'
import { inBrackets } from '@rollcall/protocol'
import type { Attempt } from './attempt.ts'
import type { NetworkSubject } from './plan.ts'
import { isShortage } from './problem.ts'

/** The most bytes that are read and discarded in order to close a connection gracefully. */
const DISCARDED_MAX_BYTES = 65_536

/** Shared by all checks, because creating a TLS context takes longer than a check. */
let secureContext: SecureContext | undefined

/** Connects to the first of the addresses that accepts. */
export async function connectToOne(
  addresses: readonly string[],
  port: number,
  attempt: Attempt,
): Promise<Socket> {
  let firstError: unknown
  for (const address of addresses) {
    try {
      return await connectTo(address, port, attempt)
    } catch (error) {
      // Prefer a local shortage: the target may listen only on the address that could not be tried.
      if (firstError === undefined || isShortage(error)) firstError = error
    }
  }
  throw firstError
}

function connectTo(host: string, port: number, attempt: Attempt): Promise<Socket> {
  return attempt.wait((resolve, reject) => {
    const socket = connect({ host, port })
    attempt.own(socket, () => socket.destroy())
    socket.on('error', reject)
    socket.once('connect', () => {
      // If nothing listens on the port, the OS may assign it to this socket, which then connects to
      // itself.
      if (socket.localPort === port && socket.localAddress === socket.remoteAddress) {
        socket.resetAndDestroy()
        reject(Object.assign(new Error('nothing listens'), { code: 'ECONNREFUSED' }))
      } else resolve(socket)
    })
  })
}

export function secure(socket: Socket, subject: NetworkSubject, attempt: Attempt): Promise<Socket> {
  const host = subject.name ?? subject.host
  return attempt.wait((resolve, reject) => {
    const secured = connectTls({
      socket,
      host,
      ...(isIP(host) === 0 && { servername: host }),
      secureContext: (secureContext ??= createSecureContext()),
      rejectUnauthorized: subject.skipVerify !== true,
      ALPNProtocols: [subject.kind === 'grpc' ? 'h2' : 'http/1.1'],
    })
    attempt.own(secured, () => secured.destroy())
    secured.on('error', reject).once('secureConnect', () => resolve(secured))
  })
}

/**
 * Reads and discards the remaining data. Closing with unread data would reset the connection, which
 * crashes a server that does not handle socket errors.
 */
export function discard(rest: NodeJS.ReadableStream, socket: Socket): void {
  rest.on('data', () => {
    if (socket.bytesRead > DISCARDED_MAX_BYTES) socket.destroy()
  })
  socket.unref()
}

/** `HOST:PORT`, with an IPv6 address in brackets. */
export function authorityOf({ host, port }: Pick<NetworkSubject, 'host' | 'port'>): string {
  return `${inBrackets(host)}:${port}`
}
