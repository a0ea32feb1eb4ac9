/**
 * The options of a client, and the parts that all its calls share.
 *
 * @module
 */

import { CONSUMER_MAX_LENGTH, NO_CONSUMER } from '@rollcall/protocol'
import {
  silentLog,
  systemRandom,
  withoutRepeats,
  type Clock,
  type Logger,
  type Random,
} from '@rollcall/runtime'
import { HttpTransport, type HttpTransportOptions } from './http/http-transport.ts'
import type { WatchOptions } from './http/reconnecting.ts'
import type { Sender } from './http/sender.ts'

export const DEFAULT_TIMEOUT_MS = 10_000

export interface CommonOptions {
  /**
   * The access token, sent as `Authorization: Bearer`; required if the server has a token. If this
   * is a function, the client calls it for each request. If the function throws, the request fails
   * with that error.
   */
  readonly token?: string | (() => string | Promise<string>)
  /** The default env of all calls. Default: the node's env. */
  readonly env?: string
  /**
   * The default zone of all calls. Without it, lists and watches cover all zones, and other calls
   * use the node's zone.
   */
  readonly zone?: string
  /**
   * The service to which this client belongs. Nodes list it as a consumer of what the client reads.
   */
  readonly consumer?: string
  /**
   * Set this in a tool that only displays or copies data, so that it is not listed as a consumer.
   */
  readonly observer?: boolean
  /** How long to wait for the response of one server, default 10 s. Long polls add their wait. */
  readonly timeoutMs?: number
  readonly clock?: Clock
  readonly random?: Random
  readonly log?: Logger
}

/** What differs between Node.js and browsers. */
export interface Platform {
  readonly servers: readonly string[]
  readonly clock: Clock
  /**
   * Whether the token may be replaced while the client runs. Absent in browsers, where a person has
   * to sign in again after a token is rejected.
   */
  readonly isTokenRotated?: boolean
  readonly createSender: (parts: { timeoutMs: number; clock: Clock; log: Logger }) => Sender
}

/**
 * Creates what all calls of a client share. Throws `invalid_argument` for a malformed server or
 * token.
 */
export function partsOf(
  options: Omit<CommonOptions, 'token'> & Partial<Pick<HttpTransportOptions, 'token'>>,
  platform: Platform,
): WatchOptions {
  const { servers, isTokenRotated = false, createSender } = platform
  const { token, timeoutMs = DEFAULT_TIMEOUT_MS } = options
  const { clock = platform.clock, random = systemRandom } = options
  const log = withoutRepeats(options.log ?? silentLog, clock)
  const sender = createSender({ timeoutMs, clock, log })
  const transport = new HttpTransport({
    sender,
    servers,
    token,
    isTokenRotated,
    timeoutMs,
    clock,
    random,
    log,
  })
  transport.consumer = options.observer ? NO_CONSUMER : consumerText(options.consumer, options.env)
  return { transport, clock, random, log }
}

/** Returns a service in the form of `HEADERS.consumer`. */
function consumerText(service: string | undefined, env: string | undefined): string | undefined {
  return service && (env ? [service, env] : [service]).map(encodeURIComponent).join('@')
}

/** Names the services that this process has registered, so that nodes list them as consumers. */
export class OwnServices {
  readonly #transport: HttpTransport
  /** True if the client's options set `consumer` or `observer`. No names are added then. */
  readonly #isFixed: boolean
  readonly #names = new Set<string | undefined>()
  #renamed = new AbortController()

  constructor(transport: HttpTransport) {
    this.#transport = transport
    this.#isFixed = Boolean(transport.consumer)
    transport.renamed = this.#renamed.signal
  }

  /**
   * Adds a service name. Open watches reconnect immediately to send it. A name that would exceed
   * the header's length limit is omitted.
   */
  add(service: string, env: string | undefined): void {
    const name = consumerText(service, env)
    const text = [...this.#names, name].join()
    if (this.#isFixed || this.#names.has(name) || text.length > CONSUMER_MAX_LENGTH) return
    this.#names.add(name)
    const earlier = this.#renamed
    this.#renamed = new AbortController()
    Object.assign(this.#transport, { consumer: text, renamed: this.#renamed.signal })
    earlier.abort()
  }
}
