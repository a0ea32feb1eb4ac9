/**
 * Caches the tokens from issuers whose signatures this node has verified. Verifying a signature is
 * slow and happens in another thread, so only the first request with a token waits for it.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { ownText } from '@rollcall/runtime/own-text'
import type { AccessList } from '../file/access-list.ts'
import { bearerOf, withoutPrincipal, type Bearer } from './bearer.ts'
import type { Caller } from '../caller.ts'
import type { Claims } from './claims.ts'

export interface VerifiedToken {
  /** The name of the issuer. */
  readonly issuer: string
  /** The id of the signing key (`kid`). */
  readonly keyId: string | undefined
  readonly claims: Claims
  readonly endsAtMs: number
}

export interface IssuedTokensOptions {
  /**
   * Verifies a token, or rejects with a `RegistryError`. Checks are queued by `address`, the
   * client's address.
   */
  readonly verify: (token: string, address: string | undefined) => Promise<VerifiedToken>
  readonly clock: { wallMs(): number }
}

interface CachedToken extends VerifiedToken {
  readonly token: string
  /** The version of the access file from which `bearer` was computed. */
  list: AccessList | undefined
  bearer: Bearer | undefined
}

/**
 * The total length of the cached tokens: about 30,000 typical tokens. With their claims, they take
 * three times as much memory.
 */
const CHARACTERS_MAX = 32 * 1_024 * 1_024
/**
 * The cache key of a token is this many characters from the end of its signature, since hashing a
 * whole token takes too long. V8 would represent a longer substring as a slice, which a map
 * compares more slowly.
 */
const KEY_LENGTH = 12
const JWT = /^[\w-]+\.[\w-]+\.[\w-]*$/

/**
 * Thrown for a token that may be valid but has not been verified yet. Code that can wait calls
 * `verify`, and then authorizes again.
 */
export class UnverifiedTokenError extends RegistryError {
  /** Rejects with the reason for a refusal. */
  readonly verify: () => Promise<void>

  constructor(verify: () => Promise<void>, address: string | undefined) {
    super('unavailable', 'The node has not verified the token yet; retry.', {
      details: address === undefined ? {} : { address },
    })
    this.verify = verify
  }
}

export class IssuedTokens {
  readonly #options: IssuedTokensOptions
  /** The oldest first. */
  readonly #entries = new Map<string, CachedToken>()
  /** Requests with the same new token share one check. */
  readonly #verifying = new Map<string, Promise<void>>()
  #characters = 0

  constructor(options: IssuedTokensOptions) {
    this.#options = options
  }

  /**
   * Returns the caller for a verified token that has not expired, and otherwise undefined. Throws
   * `forbidden` if the token matches no principal.
   */
  callerOf(token: string, list: AccessList, address: string | undefined): Caller | undefined {
    if (this.#entries.size === 0) return undefined
    const entry = this.#entries.get(token.slice(-KEY_LENGTH))
    if (entry?.token !== token || entry.endsAtMs <= this.#options.clock.wallMs()) return undefined
    if (entry.list !== list) {
      entry.list = list
      // If the access file lists the token's hash, that entry takes precedence, even for a JWT.
      entry.bearer = list.byToken(token) ? undefined : bearerOf(list, entry.issuer, entry.claims)
    }
    const { bearer, endsAtMs } = entry
    if (!bearer) return undefined
    const { principal, principals, rights, subject } = bearer
    if (principals.length === 0) throw withoutPrincipal(bearer, entry.claims, address)
    return { principal, by: 'token', rights, address, principals, subject, endsAtMs }
  }

  /** Returns the error to throw for an unknown token, if the token could come from an issuer. */
  unverified(
    token: string,
    list: AccessList,
    address: string | undefined,
  ): UnverifiedTokenError | undefined {
    if (list.issuers.length === 0 || !JWT.test(token)) return undefined
    return new UnverifiedTokenError(
      () => this.#verifying.get(token) ?? this.#verify(token, address),
      address,
    )
  }

  forget(isObsolete: (verified: VerifiedToken) => boolean): void {
    for (const [key, entry] of this.#entries) if (isObsolete(entry)) this.#remove(key)
  }

  #verify(given: string, address: string | undefined): Promise<void> {
    const token = ownText(given)
    const verifying = this.#options
      .verify(token, address)
      .then((verified) => {
        this.#add({ ...verified, token, list: undefined, bearer: undefined })
      })
      .finally(() => this.#verifying.delete(token))
    this.#verifying.set(token, verifying)
    return verifying
  }

  #add(entry: CachedToken): void {
    const key = entry.token.slice(-KEY_LENGTH)
    this.#remove(key)
    this.#entries.set(key, entry)
    this.#characters += entry.token.length
    for (const oldest of this.#entries.keys()) {
      if (this.#characters <= CHARACTERS_MAX) return
      this.#remove(oldest)
    }
  }

  #remove(key: string): void {
    this.#characters -= this.#entries.get(key)?.token.length ?? 0
    this.#entries.delete(key)
  }
}
