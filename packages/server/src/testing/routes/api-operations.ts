/**
 * The operations in the description of the API, for tests of every route.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'

interface Parameter {
  readonly name: string
  readonly in: 'path' | 'query'
  readonly required?: boolean
  readonly schema: unknown
}

interface Described {
  readonly operationId?: string
  readonly summary?: string
  readonly parameters?: readonly Parameter[]
  readonly requestBody?: { readonly content: Readonly<Record<string, { schema: unknown }>> }
  readonly responses: Readonly<
    Record<string, { readonly content?: Readonly<Record<string, { readonly schema?: unknown }>> }>
  >
}

export interface Operation extends Described {
  /** `GET /registry/v1/services/{service}` */
  readonly name: string
  readonly method: string
  readonly path: string
}

/** Every operation of `/openapi.json`, in its order. */
export async function operationsOf(
  app: FastifyInstance,
  headers: Readonly<Record<string, string>> = {},
): Promise<Operation[]> {
  const answer = await app.inject({ url: '/openapi.json', headers })
  const { paths } = answer.json<{ paths: Record<string, Record<string, Described>> }>()
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([verb, described]) => {
      const method = verb.toUpperCase()
      return { ...described, name: `${method} ${path}`, method, path }
    }),
  )
}
