/**
 * The OpenAPI description, generated from the schemas that validate requests, and its pages.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import swagger from '@fastify/swagger'
import swaggerUi from '@fastify/swagger-ui'
import { NAMED_SCHEMAS, ROUTES } from '@rollcall/protocol/api'
import { fastify, type FastifyInstance, type FastifySchema, type RouteOptions } from 'fastify'
import { Type } from 'typebox'
import { forGenerators, type ApiDocument } from './for-generators.ts'
import { FIRST_TAGS, INTRODUCTION, STYLE } from './look.ts'

/** Where the bundle has the files of the pages. Without a bundle, the plugin finds its own. */
const BUNDLED = fileURLToPath(new URL('static', import.meta.url))

export interface ApiPagesOptions {
  readonly version: string
  /** The routes to describe. */
  readonly routes: readonly RouteOptions[]
}

/** A server that does not listen; it answers `/openapi.json` and everything below `/docs`. */
export async function createApiPages({
  version,
  routes,
}: ApiPagesOptions): Promise<FastifyInstance> {
  const app = fastify({ exposeHeadRoutes: false })
  app.setValidatorCompiler(() => () => true)
  app.setSerializerCompiler(() => (answer) => JSON.stringify(answer))
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'Rollcall',
        version,
        description: INTRODUCTION,
        license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
      },
      // An address would be wrong behind a proxy, and `/docs` would send its requests there.
      servers: [{ url: '/', description: 'The node that serves this document' }],
      tags: FIRST_TAGS,
      components: {
        schemas: withManualLinks<Record<string, object>>(NAMED_SCHEMAS),
        securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      },
      security: [{ token: [] }, {}],
    },
    transform: withDeclaredPath,
    transformObject: (made) =>
      forGenerators((made as { openapiObject: ApiDocument }).openapiObject),
  })
  await app.register(swaggerUi, {
    routePrefix: '/docs',
    ...(existsSync(BUNDLED) && { baseDir: BUNDLED }),
    uiConfig: { layout: 'BaseLayout' },
    theme: { title: 'Rollcall API', css: [{ filename: 'rollcall.css', content: STYLE }] },
  })
  app.get('/openapi.json', { schema: { hide: true } }, () => app.swagger())
  for (const { method, url, schema } of routes) {
    app.route({ method, url, ...(schema && { schema }), handler: () => {} })
  }
  await app.ready()
  return app
}

/** The router has no name for a wildcard, so the path and its parameters come from the table. */
function withDeclaredPath({ schema }: { schema: FastifySchema }): { schema: object; url: string } {
  const declared = [...ROUTES.values()].find(({ id }) => id === schema.operationId)
  const { path = '', params } = declared ?? {}
  const described = { ...schema, ...(params && { params: Type.Object(params) }) }
  return { schema: withManualLinks(described), url: path }
}

/** The links in descriptions are relative to `docs/reference/http.md`. The node serves that manual as HTML. */
function withManualLinks<S>(schema: S): S {
  const text = JSON.stringify(schema).replaceAll(
    /\]\((?:([\w./-]+)\.md|(?=#))/g,
    (_, page: string = 'http') => `](${posix.join('../ui/manual/docs/reference', page)}.html`,
  )
  return JSON.parse(text) as S
}
