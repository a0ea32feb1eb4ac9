/**
 * Finds the requests that are served first when the node is behind, by their first line.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'

/** The `config` of a route for probes, or for calls that keep something alive. */
export const URGENT = { isUrgent: true } as const

/** No urgent route has a longer path. */
const LINE_MAX_BYTES = 4_096

export class UrgentRoutes {
  readonly #lines: string[]
  #pattern: RegExp | undefined

  /** `peerPaths` are the paths at which other nodes connect. */
  constructor(peerPaths: readonly string[]) {
    this.#lines = peerPaths.map((path) => `GET ${sourceOf(path)}`)
  }

  /** Includes the urgent routes that are declared from now on. */
  collect(app: FastifyInstance): void {
    app.addHook('onRoute', ({ method, url, config }) => {
      if (config?.isUrgent !== true) return
      for (const one of [method].flat()) this.#lines.push(`${one} ${sourceOf(url)}`)
    })
  }

  /** Whether `bytes` begin with an urgent request. Call it only after all routes are declared. */
  has(bytes: Buffer): boolean {
    this.#pattern ??= new RegExp(`^(?:${this.#lines.join('|')})[? ]`)
    const end = bytes.indexOf('\r')
    return end > 0 && end <= LINE_MAX_BYTES && this.#pattern.test(bytes.toString('latin1', 0, end))
  }
}

function sourceOf(url: string): string {
  return url.replaceAll('.', '\\.').replaceAll(/:\w+/g, '[^/? ]+').replace(/\*$/, '[^? ]*')
}

declare module 'fastify' {
  interface FastifyContextConfig {
    isUrgent?: boolean
  }
}
