/**
 * The three ways to call a route: `send`, `read` and `write`. The compiler uses the route's
 * declaration to check each request and to type the response.
 *
 * @module
 */

import { HEADERS, RegistryError, hasCode } from '@rollcall/protocol'
import type { Line, LineWith } from '@rollcall/protocol/api'
import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import { drawIdempotencyKey } from '../catalog/idempotency-key.ts'
import type { Answer } from './answers.ts'
import type { HttpTransport } from './http-transport.ts'
import { callTo, type AnswerTo, type RequestTo } from './routes.ts'

type KeyedLine = LineWith<{ isKeyed: true }>

/**
 * Marks the options of a write that only prepares another call, such as the lease for a lock. The
 * registry may refuse that call, so the client does not warn that only one node has the write.
 *
 * @internal
 */
export const PREPARATORY: unique symbol = Symbol('preparatory')

export interface CallsOptions {
  readonly transport: HttpTransport
  readonly clock: Pick<Clock, 'wallMs'>
  readonly random: Random
  readonly log: Logger
}

/**
 * Calls routes. The methods are internal, so that the published types do not contain the route
 * table.
 */
export class Calls {
  readonly #options: CallsOptions
  #hasWarned = false

  constructor(options: CallsOptions) {
    this.#options = options
  }

  /**
   * Sends a request that is safe to repeat.
   *
   * @internal
   */
  send<L extends Exclude<Line, KeyedLine>>(
    line: L,
    request: NoInfer<RequestTo<L>>,
  ): Promise<AnswerTo<L>> {
    return this.#options.transport.call(callTo(line, request)) as Promise<AnswerTo<L>>
  }

  /**
   * Reads from the catalog, as fresh as `options` demand.
   *
   * @internal
   */
  read<L extends LineWith<{ query: { consistency: unknown } }>>(
    line: L,
    request: NoInfer<RequestTo<L>>,
    { consistency, minRevision, signal }: ReadOptions,
  ): Promise<Exclude<AnswerTo<L>, { status: 304 }>> {
    const query = { ...(request as { query?: object }).query, consistency }
    const headers = minRevision === undefined ? {} : { [HEADERS.minRevision]: String(minRevision) }
    const call = callTo(line, { signal, headers, ...request, query })
    return this.#options.transport.call(call) as Promise<Exclude<AnswerTo<L>, { status: 304 }>>
  }

  /**
   * Sends a write with an idempotency key, so that it is applied at most once. Throws
   * `outcome_unknown`, with the key in its details, if no server confirms or rejects the write.
   *
   * @internal
   */
  async write<L extends KeyedLine>(
    line: L,
    request: NoInfer<RequestTo<L>>,
    options: WriteOptions & { readonly change?: string; readonly undoes?: string },
  ): Promise<AnswerTo<L>> {
    const { transport, clock, random } = this.#options
    const { idempotencyKey = drawIdempotencyKey(random, clock.wallMs()), signal } = options
    const headers: Record<string, string> = { [HEADERS.idempotencyKey]: idempotencyKey }
    if (options.change !== undefined) headers[HEADERS.change] = options.change
    if (options.undoes !== undefined) headers[HEADERS.undoes] = options.undoes
    try {
      const answer = await transport.callOnce({ headers, signal, ...callTo(line, request) })
      if (!(PREPARATORY in options)) this.#warnIfLocal(line, answer)
      return answer as AnswerTo<L>
    } catch (error) {
      if (!hasCode(error, 'outcome_unknown')) throw error
      const { message, cause, details } = error
      const known = { ...details, idempotencyKey }
      throw new RegistryError('outcome_unknown', message, { cause, details: known })
    }
  }

  /**
   * Warns once if only the node that answered has the write, because the nodes share no catalog.
   */
  #warnIfLocal(line: KeyedLine, answer: Answer): void {
    if (this.#hasWarned || answer.header(HEADERS.catalog) !== 'local') return
    if (line === 'POST /txn' && !hasWritten(answer as AnswerTo<'POST /txn'>)) return
    this.#hasWarned = true
    const node = answer.header(HEADERS.node) ?? 'the server'
    const reason = `Only ${node} has this write. Start the nodes with --raft and --join to share one catalog.`
    this.#options.log.warn({ reason }, 'the nodes of this cluster do not share a catalog')
  }
}

/** Whether a transaction has run a write. Its status is 200 even if its compares have failed. */
function hasWritten({ body }: AnswerTo<'POST /txn'>): boolean {
  return body.results.some((result) => !('get' in result))
}
