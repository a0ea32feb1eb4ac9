/**
 * Lists every route of an app, including routes of other protocols, which the API description omits.
 *
 * @module
 */

import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { FastifyInstance } from 'fastify'

const CREATED = 'fastify.initialization'
const DISPLAY_NAME = Symbol.for('fastify.display-name')

/**
 * Builds an app and lists its routes, such as `GET /registry/v1/kv/x`, with `x` for each parameter.
 * The list includes the methods that a path refuses.
 */
export function withRoutes<T>(build: () => T): { readonly built: T; readonly routes: string[] } {
  const routes: string[] = []
  const seen = new Set<string>()
  const listen = (message: unknown) => {
    const { fastify } = message as { readonly fastify: FastifyInstance }
    namePlugins(fastify)
    fastify.addHook('onRoute', ({ method, url, schema, config }) => {
      const isWildcard = url.includes('*') && schema?.operationId === undefined
      const refusesOthers = !isWildcard && config?.sharesPathWith === undefined
      if (refusesOthers && seen.has(url)) return
      seen.add(url)
      const path = url.replaceAll(/:\w+|\*/g, 'x')
      const methods = refusesOthers ? fastify.supportedMethods : [method].flat()
      routes.push(...methods.map((each) => `${each} ${path}`))
    })
  }
  subscribe(CREATED, listen)
  try {
    return { built: build(), routes }
  } finally {
    unsubscribe(CREATED, listen)
  }
}

/** Without a name, the framework searches all loaded modules for each plugin. */
function namePlugins(app: FastifyInstance): void {
  app.register = new Proxy(app.register, {
    apply(register, parent, args: [{ name: string; [DISPLAY_NAME]?: string }]): unknown {
      args[0][DISPLAY_NAME] ??= args[0].name || 'routes'
      return Reflect.apply(register, parent, args)
    },
  })
}
