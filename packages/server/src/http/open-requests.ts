/**
 * Ends the watches, long polls and transfers of callers whose identity or rights have changed.
 * Their clients connect again, and get what the new rights allow.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { RegistryError } from '@rollcall/protocol'
import type { Authorize, Caller, Credentials } from '../security/index.ts'
import { whenGone } from './when-gone.ts'

export interface OpenRequest {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly credentials: Credentials
  readonly caller: Caller
}

export class OpenRequests {
  readonly #authorize: Authorize
  readonly #open = new Set<OpenRequest>()

  constructor(authorize: Authorize) {
    this.#authorize = authorize
  }

  add(open: OpenRequest): void {
    this.#open.add(open)
    whenGone(open.request, open.response, () => this.#open.delete(open))
  }

  review(): void {
    for (const open of this.#open) if (!this.#isUnchanged(open)) open.request.socket.destroy()
  }

  #isUnchanged({ credentials, caller }: OpenRequest): boolean {
    try {
      const { principal, rights } = this.#authorize(credentials)
      return principal === caller.principal && rights.digest === caller.rights.digest
    } catch (error) {
      if (error instanceof RegistryError) return false
      throw error
    }
  }
}
