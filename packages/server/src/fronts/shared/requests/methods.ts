/**
 * Answers 405 instead of 404 if a path exists but does not support the method.
 *
 * Adding routes for all unsupported methods would slow the start of a node, so a hook answers the
 * requests that match no route. An unsupported method gets a route only if the request would
 * otherwise match another path, as `DELETE /leases/keepalive` matches `/leases/:id`.
 *
 * @module
 */

import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { refusal } from '../../../http/problem.ts'

/**
 * Sets up the 405 answers. Call this function before adding the first route, and call the function
 * that it returns after adding the last route.
 */
export function refuseOtherMethods(app: FastifyInstance): () => void {
  const methodsByUrl = new Map<string, Set<string>>()
  const sharedWith = new Map<string, string>()
  let isCollecting = true
  let patterns: readonly (readonly [string, RegExp])[] | undefined
  const allowedAt = (url: string): readonly string[] =>
    [url, sharedWith.get(url) ?? ''].flatMap((one) => [...(methodsByUrl.get(one) ?? [])]).sort()
  app.addHook('onRoute', ({ url, method, schema, config, prefix }) => {
    // A wildcard route outside the native API, such as the one for `/docs`, matches any file name.
    // A missing file must stay a 404.
    if (!isCollecting || (url.includes('*') && schema?.operationId === undefined)) return
    const methods = methodsByUrl.get(url) ?? new Set()
    methodsByUrl.set(url, methods)
    for (const name of [method].flat()) methods.add(name)
    const shared = config?.sharesPathWith
    if (shared !== undefined) sharedWith.set(url, `${prefix}${shared}`)
  })
  // Check before the body is parsed, since an error about the body would be misleading.
  app.addHook('onRequest', (request, reply, done) => {
    if (request.is404) {
      patterns ??= patternsOf([...methodsByUrl.keys()])
      const [url] = patterns.find(([, pattern]) => pattern.test(request.url)) ?? []
      const allowed = url === undefined ? undefined : allowedAt(url)
      if (allowed && !allowed.includes(request.method)) refuse(request, reply, allowed)
    }
    done()
  })
  return () => {
    isCollecting = false
    const misled = [...methodsByUrl.keys()].map((url) => {
      const allowed = allowedAt(url)
      const isMisled = (method: string): boolean =>
        !allowed.includes(method) && app.findRoute({ method, url }) !== null
      return { url, allowed, method: app.supportedMethods.filter(isMisled) }
    })
    for (const { url, allowed, method } of misled) {
      if (method.length === 0) continue
      app.route({
        url,
        method,
        onRequest: (request, reply) => refuse(request, reply, allowed),
        handler: () => {},
      })
    }
  }
}

function refuse(request: FastifyRequest, reply: FastifyReply, allowed: readonly string[]): never {
  const allow = allowed.join(', ')
  void reply.header('allow', allow)
  throw refusal('method_not_allowed', `This path does not support ${request.method}; use ${allow}.`)
}

/**
 * Returns a pattern for each URL, in the router's order of precedence: fixed names, then
 * parameters, then wildcards.
 */
function patternsOf(urls: readonly string[]): (readonly [string, RegExp])[] {
  // `}` and `~` sort after all characters of fixed names.
  const rankOf = (url: string): string => url.replaceAll(/:\w+/g, '}').replace('*', '~')
  return urls
    .toSorted((one, other) => (rankOf(one) < rankOf(other) ? -1 : 1))
    .map((url) => {
      const path = url.replaceAll('.', '\\.').replace('*', '[^?]*').replaceAll(/:\w+/g, '[^/?]*')
      return [url, new RegExp(`^${path}(?:\\?|$)`)]
    })
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * A path with a parameter that also matches this route's path. Requests with other methods are
     * routed to that path, so that its parameter may have any value.
     */
    sharesPathWith?: string
  }
}
