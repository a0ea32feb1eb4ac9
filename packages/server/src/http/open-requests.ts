/**
 * Ends the watches and long polls of callers whose token expires, and all requests of those whose
 * identity or rights have changed. Their clients connect again, and get what they may have now.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { RegistryError } from '@rollcall/protocol'
import type { Authorize, Caller, Credentials, TokenUses } from '../security/index.ts'
import { expire, Expiries, type ExpiryClock } from './expiries.ts'
import { whenGone } from './when-gone.ts'

export interface OpenRequest {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly credentials: Credentials
  readonly caller: Caller
}

export interface OpenRequestsOptions {
  readonly authorize: Authorize
  readonly tokenUses?: TokenUses | undefined
  readonly clock: ExpiryClock
}

export class OpenRequests {
  readonly #options: OpenRequestsOptions
  readonly #expiries: Expiries
  /** Each has the function that cancels its expiry, if it has one. */
  readonly #open = new Map<OpenRequest, (() => void) | undefined>()

  constructor(options: OpenRequestsOptions) {
    this.#options = options
    this.#expiries = new Expiries(options.clock)
  }

  add(open: OpenRequest): void {
    const { request, response, caller } = open
    // It would never report its end.
    if (request.socket.destroyed) return
    const { tokenHash, address } = caller
    const release =
      tokenHash === undefined ? undefined : this.#options.tokenUses?.hold(tokenHash, address)
    this.#endAt(open, caller.endsAtMs)
    whenGone(request, response, () => {
      release?.()
      this.#open.get(open)?.()
      this.#open.delete(open)
    })
  }

  review(): void {
    for (const open of this.#open.keys()) {
      const now = this.#callerOf(open.credentials)
      const { principal, rights } = open.caller
      const isUnchanged = now?.principal === principal && now.rights.digest === rights.digest
      // The token may have another date.
      if (isUnchanged) this.#endAt(open, now.endsAtMs)
      else open.request.socket.destroy()
    }
  }

  #endAt(open: OpenRequest, atMs: number | undefined): void {
    this.#open.get(open)?.()
    const cancel =
      atMs === undefined ? undefined : this.#expiries.add(atMs, () => expire(open.response))
    this.#open.set(open, cancel)
  }

  #callerOf(credentials: Credentials): Caller | undefined {
    try {
      return this.#options.authorize(credentials)
    } catch (error) {
      if (error instanceof RegistryError) return undefined
      throw error
    }
  }
}
