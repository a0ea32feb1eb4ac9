/**
 * The token with which the mirror calls Nacos. It is renewed before a reading.
 *
 * @module
 */

import { tryJson, type Clock } from '@rollcall/runtime'
import { isAbsent, notUnderstood, type Endpoint } from '../endpoint.ts'
import { objectOf, stringIn } from '../side.ts'

export interface Account {
  readonly username: string
  readonly password: string
}

export class NacosLogin {
  readonly #account: Account
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #token: string | undefined
  #renewAtMs = -Infinity
  #running: Promise<void> | undefined

  constructor(account: Account, clock: Pick<Clock, 'monotonicMs'>) {
    this.#account = account
    this.#clock = clock
  }

  get token(): string | undefined {
    return this.#token
  }

  /** Logs in if half the life of the token has passed. Throws `unavailable`. */
  async renew(endpoint: Endpoint): Promise<void> {
    if (this.#clock.monotonicMs() < this.#renewAtMs) return
    this.#running ??= this.#logIn(endpoint).finally(() => {
      this.#running = undefined
    })
    await this.#running
  }

  /** Forces a new login, since a server may have lost its tokens or changed its signing key. */
  distrust(): void {
    this.#renewAtMs = -Infinity
  }

  async #logIn(endpoint: Endpoint): Promise<void> {
    this.#token = undefined
    const form = new URLSearchParams({ ...this.#account })
    const newer = await endpoint.send('POST', '/v3/auth/user/login', form)
    const answer = isAbsent(newer)
      ? await endpoint.send('POST', '/v1/auth/users/login', form)
      : newer
    if (answer.status !== 200) throw endpoint.unavailable(answer, 'The login has failed.')
    const { accessToken, tokenTtl } = objectOf(tryJson(answer.text))
    if (!/^[!-~]+$/.test(stringIn(accessToken))) throw notUnderstood(answer)
    this.#token = stringIn(accessToken)
    this.#renewAtMs = this.#clock.monotonicMs() + (Number(tokenTtl) || 0) * 500
  }
}
