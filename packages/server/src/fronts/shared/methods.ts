/**
 * Answers 405 instead of 404 if a path exists but does not support the method.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { refusal } from '../../http/problem.ts'

/** Call it before the first route, and the function that it returns after the last one. */
export function refuseOtherMethods(app: FastifyInstance): () => void {
  const methodsByUrl = new Map<string, Set<string>>()
  const sharedWith = new Map<string, string>()
  let isCollecting = true
  app.addHook('onRoute', ({ url, method, schema, config, prefix }) => {
    // The wildcard route of the documentation matches any file; a missing file is 404.
    if (!isCollecting || (url.includes('*') && schema?.hide === true)) return
    const methods = methodsByUrl.get(url) ?? new Set()
    methodsByUrl.set(url, methods)
    for (const name of [method].flat()) methods.add(name)
    const shared = config?.sharesPathWith
    if (shared !== undefined) sharedWith.set(url, `${prefix}${shared}`)
  })
  return () => {
    isCollecting = false
    for (const [url, methods] of methodsByUrl) {
      const shared = methodsByUrl.get(sharedWith.get(url) ?? '') ?? new Set()
      const others = app.supportedMethods.filter(
        (method) => !methods.has(method) && !shared.has(method),
      )
      if (others.length === 0) continue
      const allow = [...methods, ...shared].sort().join(', ')
      app.route({
        url,
        method: others,
        schema: { hide: true },
        // Rejects the method before the body is parsed, since an error about the body would mislead.
        onRequest: (request, reply) => {
          reply.header('allow', allow)
          const message = `This path does not support ${request.method}; use ${allow}.`
          throw refusal('method_not_allowed', message)
        },
        handler: () => {},
      })
    }
  }
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * A path with a parameter that also matches this path. Requests with other methods go to that
     * path, so that the parameter may have any value.
     */
    sharesPathWith?: string
  }
}
