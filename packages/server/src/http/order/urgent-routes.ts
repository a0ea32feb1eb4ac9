/**
 * Finds the requests that are served first when the node is behind, by their first line.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import type { RequestClass } from './service-order.ts'

/** The `config` of a route for probes, or for calls that keep an instance alive. */
export const URGENT = { isUrgent: true } as const
/** The `config` of a route that renews leases or sessions. */
export const RENEWAL = { isRenewal: true } as const

/** No urgent route has a longer path. */
const LINE_MAX_BYTES = 4_096

export class UrgentRoutes {
  readonly #lines: string[]
  readonly #renewalLines: string[] = []
  /** Its only group captures a renewal. */
  #pattern: RegExp | undefined

  /** `peerPaths` are the paths at which other nodes connect. */
  constructor(peerPaths: readonly string[]) {
    this.#lines = peerPaths.map((path) => `GET ${sourceOf(path)}`)
  }

  /** Includes the urgent routes that are declared from now on. */
  collect(app: FastifyInstance): void {
    app.addHook('onRoute', ({ method, url, config }) => {
      const lines = [method].flat().map((one) => `${one} ${sourceOf(url)}`)
      if (config?.isUrgent === true) this.#lines.push(...lines)
      if (config?.isRenewal === true) this.#renewalLines.push(...lines)
    })
  }

  /** Classifies the request with which `bytes` begin. Call it only after all routes are declared. */
  classOf(bytes: Buffer): RequestClass {
    this.#pattern ??= new RegExp(
      `^(?:(${this.#renewalLines.join('|')})|${this.#lines.join('|')})[? ]`,
    )
    const end = bytes.indexOf('\r')
    if (end <= 0 || end > LINE_MAX_BYTES) return 'ordinary'
    const match = this.#pattern.exec(bytes.toString('latin1', 0, end))
    if (!match) return 'ordinary'
    return match[1] === undefined ? 'urgent' : 'renewal'
  }
}

function sourceOf(url: string): string {
  return url.replaceAll('.', '\\.').replaceAll(/:\w+/g, '[^/? ]+').replace(/\*$/, '[^? ]*')
}

declare module 'fastify' {
  interface FastifyContextConfig {
    isUrgent?: boolean
    isRenewal?: boolean
  }
}
