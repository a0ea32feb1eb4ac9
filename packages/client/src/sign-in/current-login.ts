/**
 * Keeps the token of a login valid.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import type { Login } from './login.ts'

const RETRY_AFTER_MS = 3_000
/**
 * The retry delay after the issuer has rejected a renewal. Only a new login helps then, which
 * `renew` may find by the next attempt.
 */
const RETRY_REFUSED_AFTER_MS = 60_000

export interface CurrentLoginOptions {
  /** Gets the next login, and stores it. */
  readonly renew: (login: Login) => Promise<Login>
  readonly wallMs: () => number
}

export class CurrentLogin {
  readonly #options: CurrentLoginOptions
  #login: Login
  /** The running renewal, or the last one if it has failed. */
  #renewal: Promise<void> | undefined
  #retryAtMs = Infinity

  constructor(login: Login, options: CurrentLoginOptions) {
    this.#login = login
    this.#options = options
  }

  /**
   * Returns the current token. Starts a renewal if one is due, but waits for it only if the token
   * has expired, so that a slow issuer does not delay heartbeats. Throws if that awaited renewal
   * fails.
   */
  async token(): Promise<string> {
    const nowMs = this.#options.wallMs()
    const { renewAtMs, endsAtMs } = this.#login
    if (nowMs >= renewAtMs) {
      // An issuer may accept a refresh token only once, so all callers share one renewal.
      if (this.#renewal === undefined || nowMs >= this.#retryAtMs) this.#renew()
      if (nowMs >= endsAtMs) await this.#renewal
    }
    return this.#login.token
  }

  #renew(): void {
    const { renew, wallMs } = this.#options
    this.#retryAtMs = Infinity
    this.#renewal = renew(this.#login).then((next) => {
      this.#login = next
      this.#renewal = undefined
    })
    this.#renewal.catch((error: unknown) => {
      const isRefused = hasCode(error, 'unauthenticated')
      this.#retryAtMs = wallMs() + (isRefused ? RETRY_REFUSED_AFTER_MS : RETRY_AFTER_MS)
    })
  }
}
