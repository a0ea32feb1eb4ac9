/**
 * Collects what identifies the sender of a request, for the fast path and the routes alike.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import type { Credentials } from '../../security/index.ts'
import { certificateNamesOf } from '../connections/client-connections.ts'
import { formField, queryOf } from '../form-field.ts'

export interface RequestHead {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
  /** The body as text, once a form has arrived. */
  readonly body?: unknown
}

const BASIC = /^Basic +(\S+) *$/i

/**
 * Collects the credentials of a request. `path` is the pattern of the matching route, so that a
 * different spelling of the URL cannot bypass a check.
 */
export function credentialsOf(request: RequestHead, path: string, socket: Socket): Credentials {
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

/** Whether the caller can only be identified after the body has arrived. */
export function awaitsForm(request: RequestHead, path: string): boolean {
  const { method, headers } = request
  if (!hasTokenInForm(path) || method === 'GET' || method === 'HEAD') return false
  return headers.authorization === undefined && nacosTokenInHead(request) === undefined
}

/** Whether the clients of a route may send their token in a form. */
export function hasTokenInForm(path: string): boolean {
  return path.startsWith('/nacos/')
}

/**
 * Returns a token that was sent in the way of another registry's protocol. Each way is accepted
 * only on the routes of its protocol.
 */
function foreignToken(path: string, request: RequestHead): string | undefined {
  const { url, headers, body } = request
  const { authorization } = headers
  if (path.startsWith('/eureka/')) return passwordOf(authorization)
  if (path.startsWith('/v1/')) {
    return tokenIn(queryOf(url), 'token') ?? headers['x-consul-token']?.toString()
  }
  if (hasTokenInForm(path)) {
    const isLeft = authorization === undefined && typeof body === 'string'
    return nacosTokenInHead(request) ?? (isLeft ? nacosTokenIn(body) : undefined)
  }
  const isLodastack = authorization === undefined && path.startsWith('/api/v1/')
  return isLodastack ? headers['authtoken']?.toString() : undefined
}

function passwordOf(authorization: string | undefined): string | undefined {
  if (authorization === undefined) return undefined
  const pair = Buffer.from(BASIC.exec(authorization)?.[1] ?? '', 'base64').toString()
  return pair.includes(':') ? pair.slice(pair.indexOf(':') + 1) : undefined
}

function nacosTokenInHead({ url, headers }: RequestHead): string | undefined {
  const token = nacosTokenIn(queryOf(url)) ?? (headers['accesstoken'] || headers['password'])
  return token?.toString() || undefined
}

function nacosTokenIn(form: string): string | undefined {
  return tokenIn(form, 'accessToken') ?? tokenIn(form, 'password')
}

/**
 * Reads a token from a form. No token contains a space, so a decoded space must be a plus sign that
 * the client did not encode.
 */
function tokenIn(form: string, name: string): string | undefined {
  return formField(form, name)?.replaceAll(' ', '+') || undefined
}
