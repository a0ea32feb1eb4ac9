/**
 * Turns a DNS message into its response: applies the rate limit, identifies the caller, and asks
 * `Authority` for the answer.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import { withoutRepeats, type Logger } from '@rollcall/runtime'
import type { Readiness } from '../../http/readiness.ts'
import type { Operations } from '../../operations/index.ts'
import { CALLERS, unlessRefused, type Authorize, type Caller } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { Authority, type AuthorityOptions } from './authority.ts'
import { TYPES } from './records.ts'
import {
  PLAIN_UDP_BYTES,
  readQuery,
  ResponseWriter,
  UNFRAGMENTED_BYTES,
  type LaterReply,
  type Query,
  type Reply,
} from './wire.ts'

const WINDOW_MS = 1_000
/**
 * The most sources that are counted separately. Further sources share one count, since the source
 * of a UDP packet can be forged.
 */
const SOURCES_MAX = 65_536
const OTHERS = ''

/** Counts the queries of each source in the current second. */
export class QueryRate {
  readonly #counts = new Map<string, number>()
  #untilMs = -Infinity

  /** Counts a query, and returns how many queries its source has sent in this second. */
  count(source: string, nowMs: number): number {
    if (nowMs >= this.#untilMs) {
      this.#counts.clear()
      this.#untilMs = nowMs + WINDOW_MS
    }
    const key = this.#counts.size < SOURCES_MAX || this.#counts.has(source) ? source : OTHERS
    const count = (this.#counts.get(key) ?? 0) + 1
    this.#counts.set(key, count)
    return count
  }
}

/**
 * The most queries that may wait for a lookup. Further queries get the best reply that is possible
 * without the lookup.
 */
export const WAITING_MAX = 1_024
const DEFAULT_RATE = 10_000
const TCP_MAX_BYTES = 0xff_ff
/**
 * The UDP size limit on loopback, which does not fragment. macOS sends no packets larger than 9,216
 * bytes.
 */
const LOOPBACK_UDP_BYTES = 8_192
const CLASSES = { internet: 1, any: 255 } as const
const REFUSED: Reply = { rcode: 'refused' }

export type Transport = 'udp' | 'tcp'

export interface ResponderOptions extends Omit<AuthorityOptions, 'rootName'> {
  /** The most queries per second from each source. By default, only other machines are limited. */
  readonly rate: number | undefined
  readonly authorize: Authorize
  readonly operationsOf: (caller: Caller) => Operations
  readonly readiness: Pick<Readiness, 'isReady'>
  readonly metrics: Metrics
  readonly log: Logger
}

export class Responder {
  readonly #options: ResponderOptions
  readonly #authority: Authority
  readonly #writer: ResponseWriter
  readonly #log: Logger
  /**
   * UDP and TCP are counted separately, so that forged packets cannot use up a source's TCP rate.
   */
  readonly #rates = { udp: new QueryRate(), tcp: new QueryRate() }
  #waiting = 0

  constructor(options: ResponderOptions) {
    this.#options = options
    const { rootName } = options.operationsOf(CALLERS.anonymous).catalog.namespaces
    this.#authority = new Authority({ ...options, rootName })
    this.#writer = new ResponseWriter(options.random)
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /**
   * Returns undefined if the message gets no response, and a promise if the response needs a lookup.
   * Never throws or rejects.
   */
  respond(
    message: Buffer,
    source: string,
    transport: Transport,
  ): Buffer | Promise<Buffer> | undefined {
    const { metrics, clock, rate = isLoopback(source) ? Infinity : DEFAULT_RATE } = this.#options
    const excess = this.#rates[transport].count(source, clock.monotonicMs()) - rate
    if (excess > 0) return this.#limited(message, transport, excess)
    const query = readQuery(message)
    if (!query) {
      metrics.dnsQueries.ignored.inc()
      return undefined
    }
    const reply = this.#reply(query, source)
    const maxBytes = maxBytesOf(query, source, transport)
    if ('rcode' in reply) return this.#write(query, reply, maxBytes)
    if (this.#waiting >= WAITING_MAX) return this.#write(query, reply.now, maxBytes)
    return this.#awaited(reply).then((later) => this.#write(query, later, maxBytes))
  }

  async #awaited({ later }: LaterReply): Promise<Reply> {
    this.#waiting += 1
    try {
      return await later()
    } catch (error) {
      return this.#failed(error)
    } finally {
      this.#waiting -= 1
    }
  }

  #write(query: Query, reply: Reply, maxBytes: number): Buffer {
    const { metrics } = this.#options
    const response = this.#writer.write(query, reply, maxBytes)
    metrics.dnsQueries[outcomeOf(reply)].inc()
    if (response.readUInt8(2) & 2) metrics.dnsTruncated.inc()
    return response
  }

  /**
   * Answers a query above the rate limit. Every second UDP packet gets an empty, truncated
   * response, which makes a real client retry over TCP.
   */
  #limited(message: Buffer, transport: Transport, excess: number): Buffer | undefined {
    this.#options.metrics.dnsQueries.limited.inc()
    if (transport === 'udp' && excess % 2 === 0) return undefined
    const query = readQuery(message)
    const reply: Reply = transport === 'udp' ? { rcode: 'noerror', isTruncated: true } : REFUSED
    return query && this.#writer.write(query, reply, PLAIN_UDP_BYTES)
  }

  #reply(query: Query, address: string): Reply | LaterReply {
    const { authorize, operationsOf, readiness } = this.#options
    const { fault, klass, type } = query
    if (fault) return { rcode: fault }
    if (klass !== CLASSES.internet && klass !== CLASSES.any) return REFUSED
    const answer = this.#authority.answererOf(query)
    if (!answer || type === TYPES.axfr || type === TYPES.ixfr) return REFUSED
    try {
      const credentials = { path: '', authorizationHeader: undefined, address }
      const caller = unlessRefused(() => authorize(credentials))
      if (!caller) return REFUSED
      if (!readiness.isReady) return { rcode: 'servfail' }
      return answer(operationsOf(caller))
    } catch (error) {
      return this.#failed(error)
    }
  }

  #failed(error: unknown): Reply {
    this.#log.error({ err: error }, 'failed to answer a DNS query')
    return { rcode: 'servfail' }
  }
}

function maxBytesOf({ edns }: Query, source: string, transport: Transport): number {
  if (transport === 'tcp') return TCP_MAX_BYTES
  const path = isLoopback(source) ? LOOPBACK_UDP_BYTES : UNFRAGMENTED_BYTES
  return Math.max(PLAIN_UDP_BYTES, Math.min(edns?.maxBytes ?? 0, path))
}

function outcomeOf({ rcode, answers }: Reply): keyof Metrics['dnsQueries'] {
  if (rcode === 'noerror') return answers ? 'answered' : 'nodata'
  return rcode === 'formerr' || rcode === 'notimp' || rcode === 'badvers' ? 'invalid' : rcode
}
