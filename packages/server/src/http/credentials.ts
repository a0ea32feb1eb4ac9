/**
 * Collects what identifies the sender of a request, for the fast path and the routes alike.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import type { Credentials } from '../security/index.ts'
import { certificateNamesOf } from './client-connections.ts'

interface Head {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
}

const BASIC = /^Basic +(\S+) *$/i

/** `path` is that of the matching route: another spelling of a URL must not bypass a check. */
export function credentialsOf(request: Head, path: string, socket: Socket): Credentials {
  const { method, headers } = request
  const token = foreignToken(path, request)
  return {
    method,
    path,
    authorizationHeader: token ? `Bearer ${token}` : headers.authorization,
    certificateNames: certificateNamesOf(socket),
    address: socket.remoteAddress,
    forwardedFor: headers['x-forwarded-for']?.toString(),
  }
}

/** Returns the token that the clients of another protocol send in their own way, only on its routes. */
function foreignToken(path: string, { url, headers }: Head): string | undefined {
  const { authorization } = headers
  if (path.startsWith('/eureka/')) return passwordOf(authorization)
  if (path.startsWith('/v1/')) return tokenInQuery(url) ?? headers['x-consul-token']?.toString()
  const isLodastack = authorization === undefined && path.startsWith('/api/v1/')
  return isLodastack ? headers['authtoken']?.toString() : undefined
}

function passwordOf(authorization: string | undefined): string | undefined {
  if (authorization === undefined) return undefined
  const pair = Buffer.from(BASIC.exec(authorization)?.[1] ?? '', 'base64').toString()
  return pair.includes(':') ? pair.slice(pair.indexOf(':') + 1) : undefined
}

/** No token has a space, so a plus sign is one that the client has not encoded. */
function tokenInQuery(url: string): string | undefined {
  if (!url.includes('token=')) return undefined
  const token = new URLSearchParams(url.slice(url.indexOf('?') + 1)).get('token')
  return token ? token.replaceAll(' ', '+') : undefined
}
