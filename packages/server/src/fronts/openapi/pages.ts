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

const MANUAL = [
  ['HTTP reference', 'docs/reference/http.html'],
  ['Errors', 'docs/reference/errors.html'],
  ['Services', 'docs/use/services.html'],
  ['SDK', 'docs/use/sdk.html'],
  ['Keys and leases', 'docs/use/keys.html'],
  ['Namespaces', 'docs/use/namespaces.html'],
  ['Leaders, locks and worker groups', 'docs/use/coordination.html'],
  ['Clusters', 'docs/operate/cluster.html'],
  ['Sites', 'docs/operate/zones.html'],
  ['Access', 'docs/operate/access.html'],
]

/** The introduction of `/docs`, in Markdown. */
const INTRODUCTION = `A registry for services and resources. Register an instance, renew it, and fetch its service:

    curl -X PUT localhost:7070/registry/v1/services/orders/instances/o-1 \\
      -H 'content-type: application/json' -d '{"addresses":["http://127.0.0.1:8080"]}'
    curl -X POST localhost:7070/registry/v1/services/orders/instances/o-1/heartbeat
    curl localhost:7070/registry/v1/services/orders

Errors are problem documents (RFC 9457) with a stable \`code\`.

[Dashboard](../ui/) · ${MANUAL.map(([title, page]) => `[${title}](../ui/manual/${page})`).join(' · ')}`

/** These sections come first. */
const FIRST_TAGS = [
  { name: 'instances', description: 'Register, renew and cancel' },
  { name: 'services', description: 'Fetch and watch' },
]

/** The colours of the dashboard. */
const STYLE = `
body { background: #fbfaf7; }
.swagger-ui .topbar, .swagger-ui .schemes-server-container, .swagger-ui .info .url, .swagger-ui .info .version-stamp { display: none; }
.swagger-ui .wrapper { max-width: 1100px; }
.swagger-ui .info { margin: 32px 0 0; }
.swagger-ui .info .title { padding-left: 38px; font-size: 26px; color: #1d1c19; background: url(../../../ui/icon.svg) 0 50% / 26px no-repeat; }
.swagger-ui .info a { color: #2653c9; }
.swagger-ui .info .renderedMarkdown code { color: #1d1c19; font-weight: 400; }
.swagger-ui .info .renderedMarkdown pre > code { padding: 14px; border: 1px solid #e5e2da; border-radius: 8px; background: #fff; }
.swagger-ui .scheme-container { margin: 0; padding: 0; background: none; box-shadow: none; }
.swagger-ui .auth-wrapper { margin-left: auto; }
.swagger-ui .opblock-tag { font-size: 18px; color: #1d1c19; border: 0; }
#swagger-ui .opblock, #swagger-ui .opblock-summary { border-color: #e5e2da; border-radius: 8px; background: #fff; box-shadow: none; }
#swagger-ui .opblock { margin-bottom: 6px; }
#swagger-ui .opblock-summary-method { color: #2653c9; background: #e7eaf3; text-shadow: none; }
#swagger-ui .opblock-summary-path { font-size: 13px; }
#swagger-ui .btn.authorize { color: #2653c9; border: 1px solid; }
#swagger-ui .btn.authorize svg { fill: #2653c9; }
`

/**
 * The folder of the pages' static files in the bundle. Without a bundle, the plugin finds its own
 * files.
 */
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
      // Use a relative URL. An absolute address would be wrong behind a proxy, and `/docs` would
      // send its requests there.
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
    // That layout shows no logo. The plugin would read its own from a file that an upgrade removes.
    logo: { type: 'image/svg+xml', content: '' },
    theme: { title: 'Rollcall API', css: [{ filename: 'rollcall.css', content: STYLE }] },
  })
  app.get('/openapi.json', { schema: { hide: true } }, () => app.swagger())
  for (const { method, url, schema } of routes) {
    app.route({ method, url, ...(schema && { schema }), handler: () => {} })
  }
  await app.ready()
  return app
}

/**
 * Takes a route's path and parameters from its declaration, since the router has no name for a
 * wildcard.
 */
function withDeclaredPath({ schema }: { schema: FastifySchema }): { schema: object; url: string } {
  const declared = [...ROUTES.values()].find(({ id }) => id === schema.operationId)
  const { path = '', params } = declared ?? {}
  const described = { ...schema, ...(params && { params: Type.Object(params) }) }
  return { schema: withManualLinks(described), url: path }
}

/**
 * Rewrites the links in descriptions, which are relative to `docs/reference/http.md`, to point at
 * the HTML manual that the node serves.
 */
function withManualLinks<S>(schema: S): S {
  const text = JSON.stringify(schema).replaceAll(
    /\]\((?:([\w./-]+)\.md|(?=#))/g,
    (_, page: string = 'http') => `](${posix.join('../ui/manual/docs/reference', page)}.html`,
  )
  return JSON.parse(text) as S
}
