/**
 * A client for an etcd cluster. It uses one member at a time, and fails over to the next member
 * when that member fails.
 *
 * @module
 */

import type { ClientDuplexStream } from '@grpc/grpc-js'
import {
  invariant,
  pause,
  withoutRepeats,
  Listeners,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import { Endpoint, type CallOptions, type EtcdTls } from './endpoint.ts'
import { asRefusal, EtcdFailure } from './etcd-failure.ts'
import { METHODS, type Method } from './methods.ts'

/** Timeout of one attempt: longer than a healthy member needs, shorter than an election. */
const CALL_MS = 1_200
/** Attempts of a read, each on another member if possible. */
const READ_TRIES = 3
const RETRY_AFTER_MS = 50

export interface EtcdAccess {
  /** `http://host:port`, `https://host:port` or `unix:/path`; at least one. */
  readonly endpoints: readonly string[]
  /** The name of each endpoint in log messages. The default is its URL. */
  readonly names?: ReadonlyMap<string, string>
  readonly tls?: EtcdTls
  readonly user?: { readonly name: string; readonly password: string }
}

export interface EtcdClientOptions extends EtcdAccess {
  readonly clock: Clock
  readonly log: Logger
}

export class EtcdClient {
  readonly #options: EtcdClientOptions
  readonly #endpoints: readonly Endpoint[]
  readonly #moved = new Listeners()
  readonly #moveLog: Logger
  /** The last logged rejection by method. */
  readonly #rejections = new Map<string, string>()
  #current = 0
  #isClosed = false
  /**
   * The auth token. Undefined before the first request. Resolves to undefined if etcd has
   * authentication disabled.
   */
  #token: Promise<string | undefined> | undefined

  constructor(options: EtcdClientOptions) {
    const { endpoints, tls, clock, log } = options
    invariant(endpoints.length > 0, 'an etcd has at least one endpoint')
    this.#options = options
    this.#moveLog = withoutRepeats(log, clock)
    this.#endpoints = endpoints.map((url) => new Endpoint({ url, tls, clock }))
  }

  /** The URL of the current member. */
  get url(): string {
    return this.#endpoints[this.#current]?.url ?? ''
  }

  /**
   * Sends a request so that it is executed at most once. If a member rejects the request, nothing
   * was done, so the next member is tried. Rejects with an `EtcdFailure`. After `no_answer`, the
   * request may have been executed, and the next call uses another member.
   */
  async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    timeoutMs = CALL_MS,
  ): Promise<Response> {
    let hasNewToken = false
    for (let rejections = 0; ;) {
      try {
        const token = await this.#authenticated()
        const response = await this.#ask(method, request, { timeoutMs, token })
        this.#rejections.delete(method.path)
        return response
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        if (error.kind === 'token_refused' && this.#options.user && !hasNewToken) {
          hasNewToken = true
          this.#token = undefined
          continue
        }
        if (error.kind !== 'rejected') throw error
        this.#logRejection(method, error)
        rejections += 1
        if (rejections >= this.#endpoints.length) throw error
      }
    }
  }

  /**
   * Reads display-only information from the current member. Resolves to undefined if that fails,
   * for example if the configured user lacks permission. A failure does not cause a failover.
   */
  async glance<Response>(
    method: Method<object, Response>,
    timeoutMs: number,
  ): Promise<Response | undefined> {
    try {
      const token = await this.#authenticated()
      const response = await this.#endpoint.call(method, {}, { timeoutMs, token })
      this.#rejections.delete(method.path)
      return response
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error
      if (error.kind !== 'no_answer') this.#logRejection(method, error)
      return undefined
    }
  }

  /** Sends a request that is safe to repeat. Rejects with a `RegistryError`. */
  async read<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    timeoutMs = CALL_MS,
  ): Promise<Response> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.call(method, request, timeoutMs)
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        const mayRetry = error.kind === 'no_answer' || error.kind === 'busy'
        if (!mayRetry || tries === READ_TRIES) throw error.refusal()
        await pause(this.#options.clock, RETRY_AFTER_MS)
      }
    }
  }

  /** Returns one reader per member. These readers never fail over. See `read`. */
  members(): Pick<EtcdClient, 'read'>[] {
    return this.#endpoints.map((endpoint) => ({
      read: async (method, request, timeoutMs = CALL_MS) => {
        try {
          return await endpoint.call(method, request, {
            timeoutMs,
            token: await this.#authenticated(),
          })
        } catch (error) {
          throw asRefusal(error)
        }
      },
    }))
  }

  /** Opens a stream to the current member. */
  async stream<Request, Response>(
    method: Method<Request, Response>,
  ): Promise<{ readonly stream: ClientDuplexStream<Request, Response>; readonly url: string }> {
    const token = await this.#authenticated()
    const endpoint = this.#endpoint
    return { stream: endpoint.stream(method, token), url: endpoint.url }
  }

  /**
   * Fails over to the next member, provided that `url` is still the current member and the next
   * member's socket is not missing.
   */
  leave(url: string): void {
    if (this.#endpoints.length === 1 || url !== this.url) return
    const next = (this.#current + 1) % this.#endpoints.length
    if (this.#endpoints[next]?.isMissing === true) return
    this.#current = next
    const { names } = this.#options
    const [from, to] = [url, this.url].map((of) => names?.get(of) ?? of)
    this.#moveLog.info({ from, to }, 'changed to another member of etcd')
    this.#moved.notify()
  }

  /** Requests a new token for the next call. */
  forgetToken(): void {
    this.#token = undefined
  }

  /** Calls `listener` after each failover. Returns a function that unsubscribes. */
  onMoved(listener: () => void): () => void {
    return this.#moved.add(listener)
  }

  close(): void {
    this.#isClosed = true
    for (const endpoint of this.#endpoints) endpoint.close()
  }

  async #ask<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    const endpoint = this.#endpoint
    try {
      return await endpoint.call(method, request, options)
    } catch (error) {
      const isOfMember =
        error instanceof EtcdFailure && (error.kind === 'no_answer' || error.kind === 'rejected')
      if (isOfMember) this.leave(endpoint.url)
      throw error
    }
  }

  /** Returns the token to send, if any. */
  async #authenticated(): Promise<string | undefined> {
    const { user } = this.#options
    if (!user) return undefined
    this.#token ??= this.#authenticate(user)
    try {
      return await this.#token
    } catch (error) {
      this.#token = undefined
      throw error
    }
  }

  /** Continues without a token if etcd has no authentication, as etcd's own client does. */
  async #authenticate(user: NonNullable<EtcdAccess['user']>): Promise<string | undefined> {
    try {
      const { token } = await this.#ask(METHODS.authenticate, user, { timeoutMs: CALL_MS })
      if (/^[!-~]+$/.test(token)) return token
      throw new EtcdFailure('rejected', 'etcd returned a token that is not valid in a header')
    } catch (error) {
      if (!(error instanceof EtcdFailure) || error.kind !== 'auth_disabled') throw error
      this.#options.log.warn({}, 'etcd has authentication disabled; --etcd-user is not used')
      return undefined
    }
  }

  /**
   * Logs a rejection only once until the method works again, because some calls repeat every
   * second.
   */
  #logRejection({ path }: { readonly path: string }, { message: reason }: EtcdFailure): void {
    if (this.#rejections.get(path) === reason) return
    this.#rejections.set(path, reason)
    this.#options.log.warn({ call: path, reason }, 'etcd rejected a call')
  }

  get #endpoint(): Endpoint {
    if (this.#isClosed) throw new EtcdFailure('no_answer', 'the connections are closed')
    const endpoint = this.#endpoints[this.#current]
    invariant(endpoint !== undefined, 'the current endpoint exists')
    return endpoint
  }
}
