/**
 * Which requests a node with `--tls-cert` refuses because of their kind of connection.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { RegistryError } from '@rollcall/protocol'
import type { ClientTls } from '../connections/client-connections.ts'
import { isNode } from '../connections/node-connections.ts'
import { refusal } from '../problem.ts'

/** They need no credentials and return no data, and many probes cannot verify a certificate. */
const PROBE = /^\/(?:healthz|readyz)(?:\?|$)/

const PLAIN = refusal(
  'invalid_argument',
  'This node accepts only TLS; use https:// instead of http://, or start the node with --tls-allow-plain.',
)
const NOT_A_NODE = refusal(
  'forbidden',
  'Only nodes can open this connection, and the certificate of a client does not identify a node.',
)

function isUnwantedPlain(socket: Socket, tls: ClientTls | undefined): boolean {
  return tls?.allowsPlain === false && !(socket instanceof TLSSocket)
}

export function refusalOfRequest(
  { socket, url = '' }: IncomingMessage,
  tls: ClientTls | undefined,
): RegistryError | undefined {
  return isUnwantedPlain(socket, tls) && !PROBE.test(url) ? PLAIN : undefined
}

/** For the channels of nodes, and the tunnel to etcd. */
export function refusalOfUpgrade(
  request: IncomingMessage,
  tls: ClientTls | undefined,
): RegistryError | undefined {
  if (isUnwantedPlain(request.socket, tls)) return PLAIN
  return request.socket instanceof TLSSocket && !isNode(request) ? NOT_A_NODE : undefined
}
