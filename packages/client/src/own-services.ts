/**
 * Lets a client name the services that its process has registered, so that nodes list them as consumers.
 *
 * @module
 */

import { CONSUMER_MAX_LENGTH } from '@rollcall/protocol'
import { consumerText } from './client-parts.ts'
import type { HttpTransport } from './http/http-transport.ts'

export class OwnServices {
  readonly #transport: HttpTransport
  /** A name in the options of the client stays the only one. */
  readonly #isFixed: boolean
  readonly #names = new Set<string | undefined>()
  #renamed = new AbortController()

  constructor(transport: HttpTransport) {
    this.#transport = transport
    this.#isFixed = Boolean(transport.consumer)
    transport.renamed = this.#renamed.signal
  }

  /** Open watches resume at once with the new names. Names beyond the limit of the header are omitted. */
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
