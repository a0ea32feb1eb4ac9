/**
 * The first check of every request: whether the origin of the page that sent it is allowed, and
 * then whether its credentials are. This applies to every route of every protocol, and to paths
 * without a route.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import { RegistryError } from '@rollcall/protocol'
import type { Later, Logger } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import {
  CALLERS,
  isFromBrowser,
  UnverifiedTokenError,
  type AdmitBrowser,
  type Audit,
  type Caller,
} from '../../security/index.ts'
import { auditRefusal, senderOf } from './audit-refusal.ts'
import { awaitsForm, credentialsOf } from './credentials.ts'
import { expire } from './expiries.ts'
import { OpenCallers, type OpenCallersOptions } from './open-callers.ts'
import { isNode } from '../connections/node-connections.ts'
import { logRefusal } from './refusal-log.ts'
import { whenGone } from '../when-gone.ts'

export interface AdmissionOptions extends OpenCallersOptions {
  readonly admitBrowser: AdmitBrowser
  readonly audit?: Audit | undefined
  readonly log: Logger
  /** Sends the error. It bypasses the error handlers of routes, since most protocols have no form for it. */
  readonly refuse: (error: RegistryError, request: FastifyRequest, reply: FastifyReply) => void
}

const METHODS = 'GET, HEAD, POST, PUT, PATCH, DELETE'
/** Requests are checked regardless of cached preflights, so a removed origin loses access at once. */
const PREFLIGHT_MAX_AGE_S = 600

/**
 * Answers a request that is not allowed, and calls `proceed` for every other request. The call is
 * synchronous, unless a new token of an issuer has to be verified first. `bug` is an exception that
 * occurred after that wait.
 *
 * If a request's token may be in its form body, the request proceeds without rights and with
 * `hasAwaitedForm` set. Its front must admit it again when the body is parsed.
 */
export type Admit = (
  request: FastifyRequest,
  reply: FastifyReply,
  proceed: (bug: Error | undefined, caller?: Caller) => void,
) => void

/** Creates the check, which must run before everything else that handles a request. */
export function createAdmission(options: AdmissionOptions): Admit {
  const { admitBrowser, authorize, accessFile, audit, log, refuse } = options
  const open = new OpenCallers(options)
  const reject = (error: unknown, request: FastifyRequest, reply: FastifyReply): undefined => {
    if (!(error instanceof RegistryError)) throw error
    logRefusal(log, request.raw, error)
    if (audit) {
      const credentials = credentialsOf(request, request.routeOptions.url ?? '', request.raw.socket)
      auditRefusal(audit, { request, caller: senderOf(credentials, authorize, error), error })
    }
    refuse(error, request, reply)
    return undefined
  }
  const admit = (request: FastifyRequest, reply: FastifyReply): Later<Caller | undefined> => {
    const { headers, raw, routeOptions } = request
    const [requested = ''] = request.url.split('?', 1)
    try {
      if (isFromBrowser(headers)) protect(reply.raw)
      const site = admitBrowser(raw)
      if (site !== undefined) share(reply.raw, site)
      if (site !== undefined && isPreflight(request)) {
        answerPreflight(request, reply)
        return undefined
      }
      // A node's certificate proves knowledge of the cluster secret, which allows more than the
      // token.
      if (isNode(raw)) return { ...CALLERS.node, address: raw.socket.remoteAddress }
      if (!request.hasAwaitedForm && awaitsForm(request, routeOptions.url ?? '')) {
        request.hasAwaitedForm = true
        return { ...CALLERS.anonymous, address: raw.socket.remoteAddress }
      }
      const credentials = credentialsOf(request, routeOptions.url ?? requested, raw.socket)
      const caller = authorize(credentials)
      // A connection that is already closed would never emit `close`.
      if (accessFile && !raw.socket.destroyed) {
        const onChange = (): void => void raw.socket.destroy()
        const onExpiry = (): void => expire(reply.raw)
        whenGone(raw, reply.raw, open.add({ credentials, caller, onChange, onExpiry }))
      }
      return caller
    } catch (error) {
      if (!(error instanceof UnverifiedTokenError)) return reject(error, request, reply)
      return error.verify().then(
        // If the client has disconnected meanwhile, drop the request: no event would end its watch.
        () => (raw.socket.destroyed ? undefined : admit(request, reply)),
        (reason: unknown) => reject(reason, request, reply),
      )
    }
  }
  return (request, reply, proceed) => {
    const admitted = admit(request, reply)
    if (admitted instanceof Promise)
      admitted.then((caller) => caller && proceed(undefined, caller)).catch(proceed)
    else if (admitted) proceed(undefined, admitted)
  }
}

/**
 * Prevents pages of other sites from embedding an answer in a frame or as a script, in browsers that
 * do not mark such requests. Sets the headers on the raw answer, since some routes write to it.
 */
function protect(answer: ServerResponse): void {
  answer.setHeader('vary', 'origin')
  answer.setHeader('x-frame-options', 'SAMEORIGIN')
  answer.setHeader('cross-origin-resource-policy', 'same-origin')
}

/** Allows a page of another site to read an answer (CORS). */
function share(answer: ServerResponse, site: string): void {
  answer.setHeader('access-control-allow-origin', site)
  // A configured site may read the headers of every protocol.
  answer.setHeader('access-control-expose-headers', '*')
  answer.setHeader('cross-origin-resource-policy', 'cross-origin')
}

/** Matches the CORS preflight of a browser, which never has a token. */
function isPreflight({ method, headers }: FastifyRequest): boolean {
  return method === 'OPTIONS' && headers['access-control-request-method'] !== undefined
}

function answerPreflight({ headers }: FastifyRequest, reply: FastifyReply): void {
  void reply.code(204).headers({
    'access-control-allow-methods': METHODS,
    // A configured site may send every header, like other clients.
    'access-control-allow-headers': headers['access-control-request-headers'] ?? '',
    'access-control-max-age': PREFLIGHT_MAX_AGE_S,
  })
  void reply.send()
}

declare module 'fastify' {
  interface FastifyRequest {
    /** See `Admit`. */
    hasAwaitedForm: boolean
  }
}
