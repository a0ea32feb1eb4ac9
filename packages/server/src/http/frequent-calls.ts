/**
 * How a front declares a frequent call. One handler serves it on the fast path and as a route of the
 * framework. `DESIGN.md` has the rules.
 *
 * @module
 */

import { Readable } from 'node:stream'
import type { Later } from '@rollcall/runtime'
import type {
  FastifyInstance,
  FastifyReply,
  FastifyRequest,
  RouteGenericInterface,
  RouteOptions,
} from 'fastify'
import { waitingOf, type WaitingRequest } from './waiting.ts'

/** A validated request. Handlers must not change `params`, `query` or `headers`. */
export type PlainRequest<Parts extends RouteGenericInterface = RouteGenericInterface> = Pick<
  FastifyRequest<Parts>,
  'method' | 'url' | 'headers' | 'params' | 'query' | 'body' | 'socket' | 'operations'
>

/** A long body, which is written part by part at the speed of the client. */
export interface LongBody {
  /** The total number of bytes in all chunks. */
  readonly length: number
  /** All bytes in a few buffers, if writing them at once does not delay other work. */
  readonly buffers?: readonly Buffer[]
  /** Called for each request. It must let other work run between its chunks. */
  chunks(): AsyncIterable<Buffer>
}

/** An encoded answer. `Value` is the type of what its body encodes. */
export interface PlainAnswer<Value = unknown> {
  readonly status: number
  /**
   * The headers by name, which is lowercase for the standard headers. They include `content-type`
   * if there is a body, and never `content-length`.
   */
  readonly headers: Readonly<Record<string, string | number>>
  readonly body?: string | Buffer
  /** A long body, used instead of `body`. It is not compressed afterwards. */
  readonly parts?: LongBody
  /**
   * Whether many requests get this same object. If so, its encoded bytes are cached for as long as
   * the object lives.
   */
  readonly isShared?: boolean
  /** Exists only in the type. */
  readonly encodes?: Value
}

export interface FrequentCall<
  Parts extends RouteGenericInterface = RouteGenericInterface,
  Value = unknown,
> extends Pick<RouteOptions, 'url' | 'schema' | 'config' | 'bodyLimit' | 'errorHandler'> {
  readonly method: 'GET' | 'POST' | 'PUT'
  /**
   * The form in which the body parsers of the front deliver a body. `json`, the default: parsed.
   * `bytes`: a buffer. `form`: the fast path delivers a URL-encoded form or JSON as text.
   */
  readonly takes?: 'json' | 'bytes' | 'form'
  /**
   * Handles the call. If it throws, the front's error handler answers the request. If it returns
   * undefined, which it must do before any side effect, `otherwise` handles the request. A read
   * that will wait for a change must call `wait` before it returns.
   */
  handle(
    request: PlainRequest<Parts>,
    wait: () => WaitingRequest,
  ): Later<PlainAnswer<Value>> | undefined
  /** Selects URLs that the fast path leaves to the framework, since a hook of the front handles them. */
  needsHooks?: (url: string) => boolean
  /** Answers the rare forms of the call. */
  otherwise?(request: FastifyRequest<Parts>, reply: FastifyReply): Promise<FastifyReply>
}

/** Adds the route. The fast path finds the call in its `config`. */
export function declareFrequent<Parts extends RouteGenericInterface>(
  app: FastifyInstance,
  declared: FrequentCall<Parts>,
): void {
  const call = declared as FrequentCall
  const { method, url, schema = {}, bodyLimit, errorHandler } = call
  app.route({
    method,
    url,
    schema,
    ...(bodyLimit !== undefined && { bodyLimit }),
    ...(errorHandler && { errorHandler }),
    config: { ...call.config, frequent: call },
    handler: async (request, reply) => {
      const answer = call.handle(request, () => waitingOf(reply))
      return answer ? sendPlain(reply, await answer) : call.otherwise?.(request, reply)
    },
  })
}

/** The long bodies, keyed by the stream that sends each of them. */
const longBodies = new WeakMap<Readable, LongBody>()

/** Returns the long body that a payload of `sendPlain` sends. */
export function longBodyIn(payload: unknown): LongBody | undefined {
  return payload instanceof Readable ? longBodies.get(payload) : undefined
}

export function sendPlain(reply: FastifyReply, answer: PlainAnswer): FastifyReply {
  const { status, headers, body, parts } = answer
  void reply.code(status).headers(headers)
  if (!parts) return reply.send(body)
  const stream = Readable.from(parts.chunks(), { objectMode: false })
  longBodies.set(stream, parts)
  return reply.header('content-length', parts.length).send(stream)
}

declare module 'fastify' {
  interface FastifyContextConfig {
    frequent?: FrequentCall
  }
}
