/**
 * Tracks the callers of open requests and connections, and reports when a token expires, or when an
 * identity or its rights change. The affected clients then reconnect, and get the rights that they
 * have now.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol'
import type { Authorize, Caller, Credentials, TokenUses } from '../../security/index.ts'
import { Expiries, type ExpiryClock } from './expiries.ts'

export interface OpenCaller {
  readonly credentials: Credentials
  readonly caller: Caller
  readonly onChange: () => void
  readonly onExpiry: () => void
}

export interface OpenCallersOptions {
  readonly authorize: Authorize
  /** `accessFile` and `issuers` report when the results of `authorize` may have changed. */
  readonly accessFile?: { onChange(listener: () => void): void } | undefined
  readonly issuers?: { onChange(listener: () => void): void } | undefined
  readonly tokenUses?: TokenUses | undefined
  readonly clock: ExpiryClock
}

export class OpenCallers {
  readonly #options: OpenCallersOptions
  readonly #expiries: Expiries
  /** The open callers, each with the function that cancels its expiry timer, if it has one. */
  readonly #open = new Map<OpenCaller, (() => void) | undefined>()

  constructor(options: OpenCallersOptions) {
    this.#options = options
    this.#expiries = new Expiries(options.clock)
    for (const source of [options.accessFile, options.issuers]) {
      source?.onChange(() => {
        this.#review()
      })
    }
  }

  /**
   * Tracks a caller. Its token counts as in use until the returned function is called, which must
   * happen only once.
   */
  add(open: OpenCaller): () => void {
    const { tokenHash, address, endsAtMs } = open.caller
    const release =
      tokenHash === undefined ? undefined : this.#options.tokenUses?.beginUse(tokenHash, address)
    this.#endAt(open, endsAtMs)
    return () => {
      release?.()
      this.#open.get(open)?.()
      this.#open.delete(open)
    }
  }

  #review(): void {
    for (const open of this.#open.keys()) {
      const now = unlessCode('any', () => this.#options.authorize(open.credentials))
      const { principal, rights } = open.caller
      const isUnchanged = now?.principal === principal && now.rights.digest === rights.digest
      // The token may have a different expiry date now.
      if (isUnchanged) this.#endAt(open, now.endsAtMs)
      else open.onChange()
    }
  }

  #endAt(open: OpenCaller, atMs: number | undefined): void {
    this.#open.get(open)?.()
    this.#open.set(open, atMs === undefined ? undefined : this.#expiries.add(atMs, open.onExpiry))
  }
}
