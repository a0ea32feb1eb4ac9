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
import { Problem } from '@rollcall/protocol'
import { NAMED_SCHEMAS } from '@rollcall/protocol/api'
import { fastify, type FastifyInstance, type FastifySchema, type RouteOptions } from 'fastify'
import { PROBLEM_TYPE } from '../../http/problem.ts'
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
    transform: ({ schema, url }) => {
      const name = nameOfRest(schema)
      const described = withManualLinks(withProblems(withRest(schema, name)))
      return { schema: described, url: url.replace(/\*$/, `:${name}`) }
    },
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

/** Without a content type, the description would say that errors are `application/json`. */
function withProblems<S extends FastifySchema>(schema: S): S {
  const responses = Object.entries((schema?.response ?? {}) as Record<string, unknown>)
  const problem = { description: 'An error', content: { [PROBLEM_TYPE]: { schema: Problem } } }
  const described = responses.map(([status, body]) => [status, body === Problem ? problem : body])
  return { ...schema, response: Object.fromEntries(described) as unknown }
}

/** The links in descriptions are relative to `docs/reference/http.md`. The node serves that manual as HTML. */
function withManualLinks<S>(schema: S): S {
  const text = JSON.stringify(schema).replaceAll(
    /\]\((?:([\w./-]+)\.md|(?=#))/g,
    (_, page: string = 'http') => `](${posix.join('../ui/manual/docs/reference', page)}.html`,
  )
  return JSON.parse(text) as S
}

type Params = { readonly properties?: Readonly<Record<string, { readonly title?: string }>> }

/** The router has no name for a wildcard; the schema provides one as its title. */
function nameOfRest(schema: FastifySchema): string {
  return (schema?.params as Params | undefined)?.properties?.['*']?.title ?? 'key'
}

function withRest<S extends FastifySchema>(schema: S, name: string): S {
  const params = schema?.params as Params | undefined
  const { '*': rest, ...others } = params?.properties ?? {}
  if (rest === undefined) return schema
  const { title: _title, ...described } = rest
  return {
    ...schema,
    params: { ...params, properties: { ...others, [name]: described }, required: [name] },
  }
}
