/**
 * Reads services with Rollcall's native API. It lists their revisions at an interval, and reads only
 * those that have changed, so thousands of instances at rest cost little.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import {
  API_BASE,
  HEADERS,
  PAGE_MAX,
  type Instance,
  type ServiceList,
  type ServiceSummary,
  type ServiceView,
} from '@rollcall/protocol'
import { fieldOf, type Clock, type Later } from '@rollcall/runtime'
import { notUnderstood, segmentOf, type Endpoint } from '../endpoint.ts'

const READS_AT_ONCE = 8

export interface ReaderOptions {
  readonly endpoint: Endpoint
  readonly intervalMs: number
  readonly clock: Clock
}

interface Known<Digest> {
  /** The service's revision in the list of services. */
  readonly revision: number
  /**
   * False if the service was read at a different revision than the list showed. The node that
   * answered may lag, so the read is repeated once.
   */
  readonly isConfirmed: boolean
  readonly digest: Digest
}

export class ServiceReader<Digest> {
  /** Why the last reading may lack instances. */
  doubt: string | undefined
  /** Changes after a failure, and with each reading that may lack instances. */
  epoch = 0
  readonly #options: ReaderOptions
  readonly #digestOf: (service: string, instances: readonly Instance[]) => Later<Digest>
  #known = new Map<string, Known<Digest>>()
  #listed: readonly ServiceSummary[] = []
  #listAtMs = 0

  /** `digestOf` returns what the reader keeps of a service. */
  constructor(
    options: ReaderOptions,
    digestOf: (service: string, instances: readonly Instance[]) => Later<Digest>,
  ) {
    this.#options = options
    this.#digestOf = digestOf
  }

  /** Returns the digests of the services that `query` lists, and that `needs` accepts. */
  async read(query: string, needs: (service: string) => boolean): Promise<Digest[]> {
    const { clock, intervalMs } = this.#options
    const isDue = clock.monotonicMs() >= this.#listAtMs
    try {
      if (isDue) {
        this.doubt = undefined
        this.#listed = await this.list(query)
        this.#listAtMs = clock.monotonicMs() + intervalMs / 2
      }
      const known = new Map<string, Known<Digest>>()
      await eachOf(this.#listed, READS_AT_ONCE, async (summary) => {
        const key = `${summary.env} ${summary.service}`
        const before = this.#known.get(key)
        if (!needs(summary.service)) return true
        const isCurrent = before?.revision === summary.revision && (before.isConfirmed || !isDue)
        known.set(key, isCurrent ? before : await this.#readOne(summary, before))
        return true
      })
      this.#known = known
      return [...known.values()].map(({ digest }) => digest)
    } catch (error) {
      // A node that has restarted counts its revisions anew.
      this.#known.clear()
      this.#listAtMs = 0
      this.epoch += 1
      throw error
    }
  }

  async list(query: string, cursor = ''): Promise<ServiceSummary[]> {
    const path = `/services?limit=${PAGE_MAX}${query}${cursor && `&cursor=${segmentOf(cursor)}`}`
    const { services, next } = (await this.#get(path, 'services')) as ServiceList
    return next === null ? services : services.concat(await this.list(query, next))
  }

  async #readOne(
    { service, env, revision }: ServiceSummary,
    before?: Known<Digest>,
  ): Promise<Known<Digest>> {
    const path = `/services/${segmentOf(service)}?env=${segmentOf(env)}`
    const view = (await this.#get(path, 'instances')) as ServiceView
    const isConfirmed = revision === view.revision || (!this.doubt && revision === before?.revision)
    return { revision, isConfirmed, digest: await this.#digestOf(service, view.instances) }
  }

  async #get(path: string, field: string): Promise<unknown> {
    const answer = await this.#options.endpoint.get(API_BASE + path)
    if (!Array.isArray(fieldOf(answer.json, field))) throw notUnderstood(answer)
    const gap = answer.header(HEADERS.incomplete)
    if (gap !== undefined) {
      this.doubt = `${answer.url} may lack instances, because it is ${gap}.`
      this.epoch += 1
    }
    return answer.json
  }
}
