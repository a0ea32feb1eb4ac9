/**
 * Every request needs the token of the node, except requests for the health routes and for
 * the files of the web interface.
 *
 * @module
 */

import { timingSafeEqual } from 'node:crypto'
import { RegistryError } from '@rollcall/protocol'
import { CALLERS, type Caller } from './caller.ts'

/** Routes that need no token, since they only show whether the node is alive and ready. */
const HEALTH_PATHS: ReadonlySet<string> = new Set(['/healthz', '/readyz'])
/** Static files without data of the registry. The sign-in page has to load without a token. */
const FILES = /^\/($|ui$|ui\/)/

export interface Credentials {
  /** Only GET and HEAD read files. Omitted when the path is not a file. */
  readonly method?: string
  /** The path of the matching route, or else the path of the request without its query. */
  readonly path: string
  /** The `Authorization` header. */
  readonly authorizationHeader: string | undefined
}

/** Returns the caller. Throws `unauthenticated` when a request has no valid token. */
export type Authorize = (credentials: Credentials) => Caller

/** Creates the check for the token of a node. Without a token, every request is allowed. */
export function createAuthorize(token: string | undefined): Authorize {
  if (token === undefined) return () => CALLERS.anyone
  const expected = Buffer.from(token)
  return ({ method, path, authorizationHeader }) => {
    const isHealth = HEALTH_PATHS.has(path) || (method === 'OPTIONS' && path === '/')
    if (isHealth || (isRead(method) && FILES.test(path))) return CALLERS.anonymous
    const shown = bearerToken(authorizationHeader)
    if (shown === undefined) {
      const message = 'This node needs a token; send the header "Authorization: Bearer <token>".'
      throw new RegistryError('unauthenticated', message)
    }
    if (!isSame(Buffer.from(shown), expected)) {
      const message =
        'The token in the header "Authorization" is not valid for this node; send the token with which the node was started.'
      throw new RegistryError('unauthenticated', message)
    }
    return CALLERS.root
  }
}

/** Reads the token from an `Authorization` header; undefined when the scheme is not Bearer. */
export function bearerToken(header: string | undefined): string | undefined {
  return header === undefined ? undefined : /^Bearer +([!-~]+) *$/i.exec(header)?.[1]
}

function isRead(method: string | undefined): boolean {
  return method === 'GET' || method === 'HEAD'
}

/** Compares as many bytes whatever was sent, so that the time reveals nothing about the token. */
function isSame(shown: Buffer, expected: Buffer): boolean {
  const isAsLong = shown.length === expected.length
  return timingSafeEqual(isAsLong ? shown : expected, expected) && isAsLong
}
