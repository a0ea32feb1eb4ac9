/**
 * Selects the server for a request: the same one until it fails, then the next.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

/** A registry node or a load balancer. */
export interface Server {
  /** The URL for logs and errors, without credentials. */
  readonly url: string
  readonly origin: string
  /** The prefix of every path; may be empty. */
  readonly base: string
}

/**
 * The list of servers. The preference moves on only if the preferred server itself fails, so a late
 * failure of a previous server has no effect.
 */
export class Servers {
  readonly #all: readonly Server[]
  #preferred = 0

  /** Throws `invalid_argument` for an empty list or an invalid URL. */
  constructor(urls: readonly string[]) {
    if (urls.length === 0)
      throw invalidArgument('Name at least one registry server.', { field: 'servers' })
    this.#all = urls.map(parseServer)
  }

  /** Returns all servers, the preferred one first. */
  inTurn(): readonly Server[] {
    return [...this.#all.slice(this.#preferred), ...this.#all.slice(0, this.#preferred)]
  }

  /** Prefers the next server if this one was preferred. Returns whether the preference changed. */
  leave(server: Server): boolean {
    if (this.#all[this.#preferred] !== server || this.#all.length === 1) return false
    this.#preferred = (this.#preferred + 1) % this.#all.length
    return true
  }
}

function parseServer(text: string): Server {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (!url || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    throw invalidArgument('A registry server must be a URL such as http://127.0.0.1:7070.', {
      field: 'servers',
      server: url?.username || url?.password ? url.protocol : text,
    })
  }
  if (url.username || url.password) {
    // Server URLs appear in logs.
    throw invalidArgument(
      'The URL of a registry server must not contain credentials; use a token.',
      {
        field: 'servers',
        server: url.host,
      },
    )
  }
  const base = url.pathname.replace(/\/+$/, '')
  return { url: url.origin + base, origin: url.origin, base }
}
