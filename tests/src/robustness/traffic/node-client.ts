/**
 * A client of the catalog that follows its node to other addresses.
 *
 * @module
 */

import {
  CatalogClient,
  type CatalogAnswer,
  type CatalogRequest,
} from '../../support/catalog-client.ts'

/** A request that was never sent counts as rejected, so it must not take effect. */
const NOT_SENT: CatalogAnswer = {
  status: 503,
  headers: {},
  bytes: Buffer.from(JSON.stringify({ code: 'unavailable', detail: 'The node does not run.' })),
}

export class NodeClient extends CatalogClient {
  readonly #url: () => string
  readonly #clients = new Map<string, CatalogClient>()

  /** `url` is empty while clients must not use the node. */
  constructor(url: () => string) {
    super(url())
    this.#url = url
  }

  override async ask(path: string, request?: CatalogRequest): Promise<CatalogAnswer> {
    const url = this.#url()
    if (url === '') return NOT_SENT
    const client = this.#clients.get(url) ?? new CatalogClient(url)
    this.#clients.set(url, client)
    try {
      return await client.ask(path, request)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') return NOT_SENT
      throw error
    }
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients.values()) await client[Symbol.asyncDispose]()
    await super[Symbol.asyncDispose]()
  }
}
