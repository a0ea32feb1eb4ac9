/**
 * Distinguishes a node that runs with a different cluster secret from an address at which no node
 * runs.
 *
 * @module
 */

import { once } from 'node:events'
import { connect as connectPlain, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { isObject, withoutBrackets } from '@rollcall/protocol'
import {
  AUTHORITY_NAME,
  LACKS_SECRET,
  NODE_PROTOCOL,
  TLS_REASONS,
  tlsFailureOf,
} from '../../security/index.ts'
import type { NodeAnswer } from './request-node.ts'

const CONNECT_WITHIN_MS = 2_000

/** Returns the reason if a request has failed with `error` because the two nodes share no secret. */
export async function rejectionBy(address: string, error: unknown): Promise<string | undefined> {
  const failure = tlsFailureOf(error)
  if (failure === 'no_secret') return TLS_REASONS.no_secret
  // Any other server with its own certificate causes the same error, so check that it is a node.
  const isRejected = failure === 'other_secret' && (await hasNodeCertificate(address))
  return isRejected ? TLS_REASONS.other_secret : undefined
}

/** Returns the reason if a node has refused a request without a certificate. */
export function rejectionIn({ status, body }: NodeAnswer): string | undefined {
  const isProblem = isObject(body) && typeof body['code'] === 'string' && body['status'] === status
  return isProblem && REFUSING.includes(status) ? LACKS_SECRET : undefined
}

/** A node with `--tls-cert` answers plain HTTP with 400, and a node with a token with 401 or 403. */
const REFUSING: readonly number[] = [400, 401, 403]

/** Whether any program accepts connections at the host and the port of a URL. */
export async function isListening(url: string): Promise<boolean> {
  const place = hostAndPortOf(url)
  if (!place) return false
  const socket = connectPlain(place)
  const isOpen = await reaches(socket, 'connect')
  socket.destroy()
  return isOpen
}

/**
 * Whether the server at an address presents a node's certificate. It reads the certificate without
 * trusting it, and sends no data.
 */
async function hasNodeCertificate(address: string): Promise<boolean> {
  const place = hostAndPortOf(`tcp://${address}`)
  if (!place) return false
  const socket = connectTls({ ...place, rejectUnauthorized: false, ALPNProtocols: [NODE_PROTOCOL] })
  const isOpen = await reaches(socket, 'secureConnect')
  const issuer = isOpen ? socket.getPeerX509Certificate()?.issuer : undefined
  socket.destroy()
  return issuer === AUTHORITY_NAME
}

async function reaches(socket: Socket, event: 'connect' | 'secureConnect'): Promise<boolean> {
  // The other end may still fail the connection after the event.
  socket.on('error', () => {})
  const signal = AbortSignal.timeout(CONNECT_WITHIN_MS)
  return await once(socket, event, { signal }).then(
    () => true,
    () => false,
  )
}

function hostAndPortOf(url: string): { readonly host: string; readonly port: number } | undefined {
  // Replace the scheme, since `URL` omits the default ports 80 and 443 for `http:` and `https:`.
  const plain = url.replace(/^https?:/, 'tcp:')
  if (!plain.startsWith('tcp:') || !URL.canParse(plain)) return undefined
  const { hostname, port } = new URL(plain)
  return { host: withoutBrackets(hostname), port: Number(port) }
}
