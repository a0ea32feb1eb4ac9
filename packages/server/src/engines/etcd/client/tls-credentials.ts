/**
 * gRPC TLS credentials with a handshake timeout. The gRPC library has no such timeout, and opens no
 * other connection to a member while a handshake is stalled.
 *
 * @module
 */

import { credentials, type ChannelCredentials } from '@grpc/grpc-js'
import { within, type Clock } from '@rollcall/runtime'

/** The TLS files, as PEM. */
export interface EtcdTls {
  readonly ca?: Buffer
  readonly cert?: Buffer
  readonly key?: Buffer
}

const HANDSHAKE_WITHIN_MS = 5_000

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>

export function tlsCredentials(
  { ca, cert, key }: EtcdTls,
  clock: Pick<Clock, 'after'>,
): ChannelCredentials {
  const secure = credentials.createSsl(ca ?? null, key ?? null, cert ?? null)
  const createConnector = secure._createSecureConnector.bind(secure)
  secure._createSecureConnector = (...options) => {
    const connector = createConnector(...options)
    const connect = connector.connect.bind(connector)
    connector.connect = (socket) => inTime(connect(socket), clock)
    return connector
  }
  return secure
}

/** Rejects if the handshake times out. The gRPC library then closes the connection. */
async function inTime(
  handshake: ReturnType<Connector['connect']>,
  clock: Pick<Clock, 'after'>,
): ReturnType<Connector['connect']> {
  const done = await within(handshake, { clock, ms: HANDSHAKE_WITHIN_MS, kind: 'background' })
  if (done) return done
  throw new Error(`the TLS handshake was not complete within ${HANDSHAKE_WITHIN_MS} ms`)
}
