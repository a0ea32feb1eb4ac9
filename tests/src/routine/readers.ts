/**
 * Clients that read services from every node by HTTPS and DNS, as often as they can.
 *
 * @module
 */

import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Site, SiteNode } from './site.ts'

const PAUSE_MS = 50
/** A node that starts or has stopped gives these, and a client then asks the next one. */
const NO_ANSWER = new Set(['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ETIMEOUT', 'ESERVFAIL'])

/** Returns a description of what is wrong, `true` for the instance, or undefined without an answer. */
type Read = (node: SiteNode, service: string) => Promise<string | true | undefined>

export class Readers implements AsyncDisposable {
  /** The step of the operator, for the faults. */
  step = 'start'
  readonly faults: string[] = []
  /** The steps during which an instance was read, for each way. */
  readonly seen = { HTTPS: new Set<string>(), DNS: new Set<string>() }
  readonly #site: Site
  readonly #loops: Promise<void>[]
  #isRunning = true

  constructor(site: Site, services: readonly string[]) {
    this.#site = site
    this.#loops = services.flatMap((service) => [
      this.#loop('HTTPS', service, (...args) => this.#byHttps(...args)),
      this.#loop('DNS', service, byDns),
    ])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isRunning = false
    await Promise.all(this.#loops)
  }

  async #loop(way: keyof Readers['seen'], service: string, read: Read): Promise<void> {
    const attempt = (node: SiteNode): ReturnType<Read> =>
      read(node, service).catch(({ code = '', message }: NodeJS.ErrnoException) =>
        NO_ANSWER.has(code) ? undefined : message,
      )
    while (this.#isRunning) {
      const results = await Promise.all(this.#site.nodes.map(attempt))
      const wrong = results.filter((result) => typeof result === 'string')
      if (results.includes(true)) this.seen[way].add(this.step)
      else wrong.push('no node has the instance')
      for (const fault of wrong) this.faults.push(`${this.step}: ${service} by ${way}: ${fault}`)
      await pause(PAUSE_MS)
    }
  }

  /** Each read has a new connection, and the authorities that clients have now. */
  async #byHttps({ port }: SiteNode, service: string): ReturnType<Read> {
    const url = `https://127.0.0.1:${port}/registry/v1/services/${service}`
    const request = get(url, { ca: this.#site.read('prometheus/ca.crt'), agent: false })
    const [answer] = (await once(request, 'response')) as [IncomingMessage]
    const body = await text(answer)
    if (answer.statusCode === 503) return undefined
    return body.includes('"status":"up"') || body
  }
}

async function byDns({ dns }: SiteNode, service: string): ReturnType<Read> {
  const resolver = new Resolver({ tries: 1, timeout: 10_000 })
  resolver.setServers([dns])
  return (await resolver.resolveSrv(`${service}.service.rollcall`)).length === 1 || 'no record'
}
