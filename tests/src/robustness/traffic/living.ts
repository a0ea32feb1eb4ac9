/**
 * Instances that are always alive, since their clients renew them at every node, and readers that
 * check them at every node.
 *
 * @module
 */

import { HEADERS, type ServiceView } from '@rollcall/protocol'
import { systemClock, type Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { jsonOf, type CatalogClient } from '../../support/catalog-client.ts'
import { registration } from '../../support/http.ts'
import { oneOf } from '../dice.ts'
import type { Finding } from '../validation/verdict.ts'

/** Shorter than most runs of a cluster, so that renewals matter. */
const TTL_MS = 30_000
const RENEW_EVERY_MS = 5_000
const READ_EVERY_MS = 250
const SERVICES = Array.from({ length: 20 }, (_, at) => `living-${at}`)
const IDS = Array.from({ length: 50 }, (_, at) => `i${at}`)
const ALL = SERVICES.flatMap((service) => IDS.map((id) => ({ service, id })))

export class Living {
  readonly #clients: readonly CatalogClient[]
  readonly #random: Random
  readonly #problems: string[] = []
  #reads = 0

  /** `clients`: one for each node. */
  constructor(clients: readonly CatalogClient[], random: Random) {
    this.#clients = clients
    this.#random = random
  }

  /** Registers the instances, and waits until these nodes list them. */
  async register(nodes: readonly CatalogClient[]): Promise<void> {
    const json = registration({ ttlMs: TTL_MS })
    const registering = SERVICES.map(async (service) => {
      const client = oneOf(nodes, this.#random)
      for (const id of IDS)
        await client.read(`/services/${service}/instances/${id}`, { method: 'PUT', json })
      for (const node of nodes) {
        const hasAll = async (): Promise<true | undefined> => {
          const { instances } = await node.read<ServiceView>(`/services/${service}`)
          return instances.length === IDS.length || undefined
        }
        await until(`a node lists ${service}`, hasAll)
      }
    })
    await Promise.all(registering)
  }

  /** Renews and reads until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const clients = this.#clients.flatMap((client, node) => [
      this.#renew(client, signal),
      this.#read(client, node, signal),
    ])
    await Promise.all(clients)
  }

  /** Returns the result since the last call. */
  finding(): Finding {
    const judged = `${this.#reads} lists`
    this.#reads = 0
    return { check: 'renewed instances stay visible', judged, problems: this.#problems.splice(0) }
  }

  /** Does not register again, which would hide a lost instance. */
  async #renew(client: CatalogClient, signal: AbortSignal): Promise<void> {
    const request = { method: 'POST', json: { instances: ALL } } as const
    do {
      const answer = await client.ask('/heartbeats', request).catch(() => undefined)
      if (answer && answer.status !== 200 && answer.status !== 503) {
        this.#problems.push(`renewals failed: ${answer.bytes.toString()}`)
      }
    } while (await systemClock.sleep(RENEW_EVERY_MS, signal))
  }

  async #read(client: CatalogClient, node: number, signal: AbortSignal): Promise<void> {
    while (await systemClock.sleep(READ_EVERY_MS, signal)) {
      const service = oneOf(SERVICES, this.#random)
      const answer = await client.ask(`/services/${service}`).catch(() => undefined)
      if (!answer || answer.status === 503 || HEADERS.incomplete in answer.headers) continue
      this.#reads += 1
      const count = answer.status === 200 ? (jsonOf(answer) as ServiceView).instances.length : 0
      if (count === IDS.length) continue
      const when = `at ${Math.round(systemClock.monotonicMs())} ms`
      this.#problems.push(
        `node ${node} listed ${count} of ${IDS.length} instances of ${service} ${when}`,
      )
    }
  }
}
