/**
 * Reads the instances in Consul's catalog. Each service needs its own request, which may fail
 * independently.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import { invalidArgument, isRegistryError } from '@rollcall/protocol'
import { portsOf } from './consul-ports.ts'
import { isRateLimit, notUnderstood, segmentOf, type Endpoint } from './endpoint.ts'
import { objectOf, stringIn, type SideEntry, type Question, type SideReading } from './side.ts'

export const READS_AT_ONCE = 8
export const SERVICES_PATH = '/v1/catalog/services'
/**
 * Matches service names that cannot be part of a URL path. Consul accepts such names, but redirects
 * the request for their instances to another name.
 */
const NOT_IN_PATH = /(^|\/)\.{0,2}(\/|$)/

export interface ConsulEntries extends Required<
  Pick<SideReading, 'entries' | 'unreadable' | 'postponed'>
> {
  /**
   * The lowercase names of the services without instances. A token that may not read nodes sees
   * services in this way.
   */
  readonly empty: ReadonlySet<string>
}

export interface CatalogQuestion extends Pick<Question, 'isLate'> {
  readonly names: readonly string[]
  /** Changes with every change of the catalog. Undefined if the side has nothing like it. */
  readonly stamp: string | undefined
}

interface Service {
  readonly stamp?: string | undefined
  readonly entries: readonly SideEntry[]
  readonly isEmpty?: boolean
  readonly failure?: string
}

export class ConsulCatalog {
  readonly #endpoint: Endpoint
  /** The services, in the order in which they were last read. */
  readonly #services = new Map<string, Service>()

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint
  }

  /**
   * Reads the services that may have changed. It starts with those that have waited longest, so
   * that all get a turn under a rate limit.
   */
  async read({ names, stamp, isLate }: CatalogQuestion): Promise<ConsulEntries> {
    const services = this.#services
    const listed = new Set(names)
    for (const name of services.keys()) if (!listed.has(name)) services.delete(name)
    const inTurn = [...names.filter((name) => !services.has(name)), ...services.keys()]
    const due = new Set(inTurn.filter((name) => !stamp || services.get(name)?.stamp !== stamp))
    await eachOf([...due], READS_AT_ONCE, async (name) => {
      const service = await this.#readService(name, stamp)
      if (!service) return false
      services.delete(name)
      services.set(name, service)
      due.delete(name)
      return !isLate()
    })
    const all = [...services]
    return {
      // Old entries would undo the writes of a mirror that has read the service since.
      entries: all.flatMap(([name, { entries }]) => (due.has(name) ? [] : entries)),
      empty: new Set(all.flatMap(([name, { isEmpty }]) => (isEmpty ? [name.toLowerCase()] : []))),
      unreadable: new Map(all.flatMap(([name, { failure }]) => (failure ? [[name, failure]] : []))),
      postponed: new Set([...due].map((name) => name.toLowerCase())),
    }
  }

  /**
   * Makes the next read fetch all services, because the servers may reuse an index for different
   * data.
   */
  distrust(): void {
    for (const [name, one] of this.#services) this.#services.set(name, { ...one, stamp: undefined })
  }

  /**
   * Reads one service. Returns undefined if the request is still rate-limited after its retries.
   * Throws if the whole registry fails.
   */
  async #readService(name: string, stamp: string | undefined): Promise<Service | undefined> {
    try {
      const items = await this.#itemsOf(name)
      // The proxies and gateways of the service mesh have a kind.
      const plain = items.filter((item) => !objectOf(objectOf(item)['Service'])['Kind'])
      return { stamp, entries: plain.map(entryOf), isEmpty: items.length === 0 }
    } catch (error) {
      if (!isRegistryError(error)) throw error
      if (isRateLimit(error)) return undefined
      const isNew = error.code === 'unavailable' && !this.#services.get(name)?.failure
      // The service is at fault only if the side still answers.
      if (isNew) await this.#endpoint.get(SERVICES_PATH)
      return { entries: [], failure: error.message }
    }
  }

  async #itemsOf(name: string): Promise<readonly unknown[]> {
    if (NOT_IN_PATH.test(name)) {
      throw invalidArgument(
        'Its name cannot be used in a URL. Rename it, or omit it with --except.',
      )
    }
    const answer = await this.#endpoint.get(`/v1/health/service/${segmentOf(name)}`)
    if (!Array.isArray(answer.json)) throw notUnderstood(answer)
    return answer.json as unknown[]
  }
}

/**
 * Converts an item of `/v1/health/service` to an entry. The item's checks include the checks of its
 * node, and maintenance mode.
 */
export function entryOf(item: unknown): SideEntry {
  const { Node, Service, Checks } = objectOf(item)
  const node = objectOf(Node)
  const { ID, Service: name, Address, Tags, Weights, ...rest } = objectOf(Service)
  const { port, metadata, notice } = portsOf(Service)
  const address = stringIn(Address) || stringIn(node['Address'])
  const statuses = [Checks ?? []].flat().map((check) => objectOf(check)['Status'])
  const isCritical = statuses.some((status) => status !== 'passing' && status !== 'warning')
  // Rollcall allows a weight of 0, which Consul refuses.
  const isWeightless = objectOf(Weights)['Passing'] === 0
  return {
    service: stringIn(name),
    id: stringIn(ID),
    // Rollcall would refuse another address for a known id, so it gets a new copy.
    place: `${stringIn(node['Node'])} ${address}`,
    status: isCritical ? 'critical' : statuses.includes('warning') ? 'warning' : 'passing',
    metadata,
    notice: isWeightless && !isCritical ? weightNoticeOf(name, ID) : notice,
    fields: {
      Address: address,
      Port: port,
      Tags,
      Weights: isWeightless ? undefined : Weights,
      TaggedAddresses: rest['TaggedAddresses'],
    },
  }
}

function weightNoticeOf(service: unknown, id: unknown): string {
  return `The instance ${JSON.stringify(id)} of ${JSON.stringify(service)} has the weight 0, which Consul refuses, so its copy has the weight 1 and gets traffic. To stop that, drain the instance.`
}
