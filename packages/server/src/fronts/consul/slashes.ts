/**
 * Paths with a doubled or missing slash, as a client builds them from a key such as `/config/web`.
 * Consul redirects them, so the client means the key without that slash.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'

const SHOWN_MAX_LENGTH = 600
/** Ids of services may have any slashes. */
const ODD = /^\/v1\/(?:\/|kv(?:\?|$|(?:\/[^?]*)?\/\/))/

export function hasOddSlashes(url: string): boolean {
  return ODD.test(url)
}

/** Refuses writes, since most clients would not repeat them after a redirect. */
export function redirectOddSlashes(api: FastifyInstance): void {
  api.addHook('onRequest', ({ method, url }, reply, done) => {
    if (!hasOddSlashes(url)) {
      done()
      return
    }
    const [given = ''] = url.split('?', 1)
    const path = given.replaceAll(/\/+/g, '/').replace(/^\/v1\/kv$/, '$&/')
    if (method !== 'GET' && method !== 'HEAD') {
      throw invalidArgument(
        `The path has a doubled or missing slash; use ${path.slice(0, SHOWN_MAX_LENGTH)}. If the slash is part of a key, write it as %2F.`,
      )
    }
    void reply.redirect(path + url.slice(given.length), 301)
  })
}
