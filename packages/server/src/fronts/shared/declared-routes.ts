/**
 * Adds the routes that `@rollcall/protocol/api` declares. The declaration gives the schemas that
 * validate a request and describe it in OpenAPI, and the types of the handler.
 *
 * @module
 */

import { Problem } from '@rollcall/protocol'
import {
  ROUTES,
  type AnswerOf,
  type BodyOf,
  type Line,
  type ListedRoute,
  type ParamsOf,
  type QueryOf,
  type RouteAt,
} from '@rollcall/protocol/api'
import { getOrAdd } from '@rollcall/runtime'
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify'
import { Type } from 'typebox'
import { declareFrequent, type FrequentCall, type PlainRequest } from '../../http/frequent-calls.ts'
import { PROBLEM_TYPE } from '../../http/problem.ts'

/** The parts of a request, in the shape that the framework's generic types expect. */
interface PartsOf<L extends Line> {
  Params: RouteAt<L> extends { rest: string } ? { '*': string } : ParamsOf<L>
  Querystring: QueryOf<L>
  Body: BodyOf<L>
}

export type RequestTo<L extends Line> = FastifyRequest<PartsOf<L>>
export type PlainRequestTo<L extends Line> = PlainRequest<PartsOf<L>>

/** An answer whose status is not 200. */
export class WithStatus<Status, Body = undefined> {
  readonly #status: Status & number
  readonly #body: Body | undefined

  constructor(status: Status & number, body?: Body) {
    this.#status = status
    this.#body = body
  }

  send(reply: FastifyReply): FastifyReply {
    return reply.code<number>(this.#status).send(this.#body)
  }
}

export const NO_CONTENT = new WithStatus<204>(204)
export const NOT_MODIFIED = new WithStatus<304>(304)

/** A handler returns this if it has sent the answer itself, as a stream or from cached bytes. */
export const SENT = Symbol('sent')

/**
 * A value that serialises to the same JSON as a `T`. It may be read-only, and an absent field may
 * be undefined.
 */
type Sendable<T> = unknown extends T
  ? T
  : { readonly [K in keyof T]: Sendable<T[K]> | (undefined extends T[K] ? undefined : never) }

type Returned<Answer> = Answer extends { status: infer Status; body: infer Body }
  ? Status extends 200
    ? Sendable<Body>
    : WithStatus<Status, Sendable<Body>>
  : never

/** What a route handler returns: the body of a 200 answer, or another declared answer. */
export type ResultOf<L extends Line> = Returned<AnswerOf<L>> | typeof SENT

export type Handler<L extends Line> = (
  request: RequestTo<L>,
  reply: FastifyReply,
) => ResultOf<L> | Promise<ResultOf<L>>

type HandlerWithOptions<L extends Line> = Omit<RouteOptions, keyof Located | 'handler'> & {
  readonly handle: Handler<L>
}

/** Adds a route with its handler. */
export function route<L extends Line>(
  app: FastifyInstance,
  line: L,
  handler: NoInfer<Handler<L> | HandlerWithOptions<L>>,
): void {
  const { handle, ...options } = typeof handler === 'function' ? { handle: handler } : handler
  app.route({
    ...located(app, line),
    ...options,
    handler: async (request, reply) => {
      const result: unknown = await handle(request as RequestTo<L>, reply)
      if (result instanceof WithStatus) return result.send(reply)
      return result === SENT ? reply : reply.send(result)
    },
  })
}

/** Adds a route that the fast path serves too. */
export function frequentRoute<L extends Line>(
  app: FastifyInstance,
  line: L,
  call: NoInfer<Omit<FrequentCall<PartsOf<L>, Sendable<AnswerOf<L>['body']>>, keyof Located>>,
): void {
  declareFrequent(app, { ...located(app, line), ...call } as FrequentCall)
}

const AN_ERROR = { description: 'An error', content: { [PROBLEM_TYPE]: { schema: Problem } } }

type Located = Required<Pick<RouteOptions, 'method' | 'url' | 'schema'>>

/** Ajv recognizes a schema by its identity, so that all servers of a process compile it only once. */
const SCHEMAS = new Map<Line, Located['schema']>()

function located(app: FastifyInstance, line: Line): Located {
  const declared = ROUTES.get(line)
  if (!declared) throw new Error(`The route ${line} is not declared.`)
  const { method, path, rest } = declared
  const url = path
    .slice(app.prefix.length)
    .replaceAll(/\{(\w+)\}/g, (_, name) => (name === rest ? '*' : `:${name}`))
  return { method, url, schema: getOrAdd(SCHEMAS, line, () => schemaOf(declared)) }
}

function schemaOf(declared: ListedRoute): Located['schema'] {
  const { params, rest, query = {}, headers, body, description } = declared
  const answers = Object.entries(declared.answers).map(([status, schema]) => [
    status,
    schema ?? Type.Null(),
  ])
  const isConditional = declared.errors?.includes('precondition_failed') === true
  const errors = { '4xx': AN_ERROR, '5xx': AN_ERROR, ...(isConditional && { 412: AN_ERROR }) }
  return {
    operationId: declared.id,
    summary: declared.summary,
    tags: [declared.tag, ...(declared.moreTags ?? [])],
    ...(description !== undefined && { description }),
    ...(params && {
      params: Type.Object(rest === undefined ? params : { '*': { ...params[rest] } }),
    }),
    querystring: Type.IsObject(query) ? query : Type.Object(query, { additionalProperties: false }),
    ...(headers && { headers }),
    ...(body && { body }),
    response: { ...Object.fromEntries(answers), ...errors } as unknown,
  }
}
