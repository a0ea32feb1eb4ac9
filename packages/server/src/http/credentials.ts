/**
 * Collects what identifies the sender of a request, for the fast path and the routes alike.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import type { Credentials } from '../security/index.ts'
import { certificateNamesOf } from './client-connections.ts'

/** `path` is that of the matching route: another spelling of a URL must not bypass a check. */
export function credentialsOf(
  { method, headers }: { readonly method: string; readonly headers: IncomingHttpHeaders },
  path: string,
  socket: Socket,
): Credentials {
  return {
    method,
    path,
    authorizationHeader: headers.authorization ?? lodastackToken(path, headers),
    certificateNames: certificateNamesOf(socket),
    address: socket.remoteAddress,
    forwardedFor: headers['x-forwarded-for']?.toString(),
  }
}

/** The clients of lodastack send their token in a header of their own. */
function lodastackToken(path: string, { authtoken }: IncomingHttpHeaders): string | undefined {
  if (typeof authtoken !== 'string' || authtoken === '') return undefined
  return path.startsWith('/api/v1/') ? `Bearer ${authtoken}` : undefined
}
