/**
 * The tokens of issuers whose signatures this node has verified. A signature takes long and is
 * checked in another thread, so only the first request with a token waits for it.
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
  /** `kid` */
  readonly keyId: string | undefined
  readonly claims: Claims
  readonly endsAtMs: number
}

export interface IssuedTokensOptions {
  /** Rejects with a `RegistryError`. Checks are queued by `address`, which is that of the client. */
  readonly verify: (token: string, address: string | undefined) => Promise<VerifiedToken>
  readonly clock: { wallMs(): number }
}

interface CachedToken extends VerifiedToken {
  readonly token: string
  /** The version of the file from which `bearer` follows. */
  list: AccessList | undefined
  bearer: Bearer | undefined
}

/** About 30,000 usual tokens, which take three times as much memory with their claims. */
const CHARACTERS_MAX = 32 * 1_024 * 1_024
/**
 * The key of a token in the cache is the end of its signature, since hashing a whole token takes too
 * long. V8 would represent a longer part as a slice, which a map compares more slowly.
 */
const KEY_LENGTH = 12
const JWT = /^[\w-]+\.[\w-]+\.[\w-]*$/

/** Thrown for a token that may be valid. A caller that can wait verifies it, and asks again. */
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

  /** Returns undefined unless the token is verified and unexpired. Throws `forbidden` without a principal. */
  callerOf(token: string, list: AccessList, address: string | undefined): Caller | undefined {
    if (this.#entries.size === 0) return undefined
    const entry = this.#entries.get(token.slice(-KEY_LENGTH))
    if (entry?.token !== token || entry.endsAtMs <= this.#options.clock.wallMs()) return undefined
    if (entry.list !== list) {
      entry.list = list
      // The hash of a token in the file has priority, whatever the form of the token is.
      entry.bearer = list.byToken(token) ? undefined : bearerOf(list, entry.issuer, entry.claims)
    }
    const { bearer, endsAtMs } = entry
    if (!bearer) return undefined
    const { principal, principals, rights, subject } = bearer
    if (principals.length === 0) throw withoutPrincipal(bearer, entry.claims, address)
    return { principal, by: 'token', rights, address, principals, subject, endsAtMs }
  }

  /** Returns the error for an unknown token, if it could be one of an issuer. */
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
