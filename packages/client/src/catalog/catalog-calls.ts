/**
 * Shared by all calls of the catalog: the freshness of reads and the idempotency keys of writes.
 *
 * @module
 */

import { HEADERS, RegistryError, hasCode } from '@rollcall/protocol'
import type { Logger, Random } from '@rollcall/runtime'
import type { Answer } from '../http/answers.ts'
import type { Call, HttpTransport } from '../http/http-transport.ts'
import { drawIdempotencyKey } from './idempotency-key.ts'
import { withQuery, type Query } from '../http/paths.ts'

/** How fresh a read must be. */
export interface ReadOptions {
  /**
   * `view`, the default: what the node knows, which may be outdated. `linearizable`: includes every
   * write that any node acknowledged before the call; throws `unavailable` without a majority.
   */
  readonly consistency?: 'view' | 'linearizable'
  /** The node waits up to 5 s until it has this revision, else it answers `unavailable`. */
  readonly minRevision?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface WriteOptions {
  /**
   * Up to 64 characters. Within ten minutes, the registry applies writes with the same key once.
   * Default: random for each call. To repeat a write that threw `outcome_unknown`, send its key.
   */
  readonly idempotencyKey?: string
  /** Aborts the call, which then throws the signal's reason. The write may have been applied. */
  readonly signal?: AbortSignal
}

export interface CatalogCallsOptions {
  readonly transport: HttpTransport
  readonly random: Random
  readonly log: Logger
}

export class CatalogCalls {
  readonly #transport: HttpTransport
  readonly #random: Random
  readonly #log: Logger
  #hasWarned = false

  constructor({ transport, random, log }: CatalogCallsOptions) {
    this.#transport = transport
    this.#random = random
    this.#log = log
  }

  read(path: string, options: ReadOptions, more: ReadMore = {}): Promise<Answer> {
    const { consistency, minRevision, signal } = options
    const { query = {}, ...rest } = more
    return this.#transport.call({
      method: 'GET',
      path: withQuery(path, { ...query, consistency }),
      ...(minRevision !== undefined && {
        headers: { [HEADERS.minRevision]: String(minRevision) },
      }),
      signal,
      ...rest,
    })
  }

  /**
   * Sends a write with an idempotency key, so that it is applied at most once. Throws
   * `outcome_unknown`, with the key in its details, if no server confirms or rejects the write.
   */
  async write(call: Omit<Call, 'headers' | 'signal'>, options: WriteOptions): Promise<Answer> {
    const { idempotencyKey = drawIdempotencyKey(this.#random), signal } = options
    const headers = { [HEADERS.idempotencyKey]: idempotencyKey }
    try {
      const answer = await this.#transport.callOnce({ ...call, headers, signal })
      this.#warnIfLocal(answer)
      return answer
    } catch (error) {
      if (!hasCode(error, 'outcome_unknown')) throw error
      const { message, cause, details } = error
      const known = { ...details, idempotencyKey }
      throw new RegistryError('outcome_unknown', message, { cause, details: known })
    }
  }

  /** Logs once that other nodes do not have the keys of this client. */
  #warnIfLocal(answer: Answer): void {
    if (this.#hasWarned || answer.header(HEADERS.catalog) !== 'local') return
    this.#hasWarned = true
    const node = answer.header(HEADERS.node) ?? 'the server'
    const reason = `Only ${node} has this write. Start the nodes with --raft and --join to share one catalog.`
    this.#log.warn({ reason }, 'the nodes of this cluster do not share a catalog')
  }

  /** Sends an idempotent call, which needs no key. */
  repeatable(call: Call): Promise<Answer> {
    return this.#transport.call(call)
  }
}

export interface ReadMore extends Pick<Call, 'expects'> {
  readonly query?: Query
}

/** Returns the revision header. Throws `internal` if it is missing. */
export function revisionOf(answer: Answer): number {
  return numberIn(answer, HEADERS.revision)
}

/** Returns a numeric header. Throws `internal` if it is missing. */
export function numberIn(answer: Answer, name: string): number {
  const text = answer.header(name) ?? ''
  if (/^\d+$/.test(text)) return Number(text)
  throw new RegistryError('internal', `The response of the registry has no header ${name}.`)
}
