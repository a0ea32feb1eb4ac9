/**
 * Serves the OpenAPI description and the pages that show it.
 *
 * The libraries for both are loaded at the first request, because most nodes never need them.
 *
 * @module
 */

import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify'

/** Each server sets these headers itself. */
const OWN_HEADERS = new Set(['connection', 'content-length', 'date', 'transfer-encoding'])

/** Describes the declared routes that are added after this call, at `/openapi.json` and `/docs`. */
export function describeApi(app: FastifyInstance, version: string): void {
  const routes: RouteOptions[] = []
  app.addHook('onRoute', (route) => {
    if (route.schema?.operationId !== undefined) routes.push(route)
  })
  let loading: Promise<FastifyInstance> | undefined
  const answer = async ({ method, url }: FastifyRequest, reply: FastifyReply) => {
    loading ??= import('./pages.ts').then(({ createApiPages }) =>
      createApiPages({ version, routes }),
    )
    const pages = await loading
    const { statusCode, headers, rawPayload } = await pages.inject({
      method: method === 'HEAD' ? 'HEAD' : 'GET',
      url,
    })
    const shown = Object.entries(headers).filter(([name]) => !OWN_HEADERS.has(name))
    return reply.code(statusCode).headers(Object.fromEntries(shown)).send(rawPayload)
  }
  for (const url of ['/openapi.json', '/docs', '/docs/*']) {
    app.get(url, answer)
  }
}
