/**
 * The client of a registry, for browsers.
 *
 * @module
 */

import { partsOf, type CommonOptions } from '../client-parts.ts'
import { CommonClient } from '../common-client.ts'
import type { HttpRequest, HttpResponse, Sender } from '../http/sender.ts'
import { Backups } from './backups.ts'
import { browserClock } from './clock.ts'

/** Sends requests with the global `fetch`. */
const fetchSender: Sender = {
  send({ origin, path, ...init }: HttpRequest): Promise<HttpResponse> {
    // A cached response could have headers that no longer apply.
    const uncached = { ...init, cache: 'no-store' }
    return answer(new Request(origin + path, uncached))
  },
  close: () => Promise.resolve(),
}

async function answer(request: Request): Promise<HttpResponse> {
  const response = await fetch(request)
  return {
    status: response.status,
    header: (name) => response.headers.get(name) ?? undefined,
    text: () => response.text(),
    bytes: async () => new Uint8Array(await response.arrayBuffer()),
    chunks: () => chunksOf(response),
  }
}

/** Not every browser can iterate over a `ReadableStream`. */
async function* chunksOf({ body }: Response): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = body?.getReader()
  for (;;) {
    const step = await reader?.read()
    if (step === undefined || step.done) return
    yield step.value as Uint8Array
  }
}

export interface ClientOptions extends CommonOptions {
  /**
   * The URLs of the registry servers. The client uses one server until it fails, then the next.
   * URLs that start with `/` or `.` are relative to the page, such as `/registry` behind a proxy
   * with this prefix. Default: `/`, the origin of the page.
   */
  readonly servers?: readonly string[]
}

/**
 * Calls a registry. All calls throw `RegistryError`, with the code of the registry or `unavailable`
 * if no server answered. After `unavailable`, the request may have been applied.
 */
export class RollcallClient extends CommonClient {
  readonly backups: Backups

  /** Does not connect yet. Throws `invalid_argument` for a malformed server or token. */
  constructor(options: ClientOptions = {}) {
    const { servers = ['/'] } = options
    const platform = {
      servers: servers.map(absolute),
      clock: browserClock,
      createSender: () => fetchSender,
    }
    const parts = partsOf(options, platform)
    super(options, parts)
    this.backups = new Backups(parts.transport)
  }
}

/**
 * Resolves a relative server URL against the page. Returns any other text unchanged, so that an
 * error message contains what the caller wrote.
 */
function absolute(server: string): string {
  const { location } = globalThis as { readonly location?: { readonly href: string } }
  const isRelative = /^[/.]/.test(server) && URL.canParse(server, location?.href)
  return isRelative ? new URL(server, location?.href).href : server
}
