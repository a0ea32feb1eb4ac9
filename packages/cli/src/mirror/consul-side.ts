/**
 * A side that speaks Consul's protocol. A copy is a service of the agent, with a TTL check. So
 * anti-entropy keeps it, and it becomes critical without a mirror. An entry of the catalog would
 * stay healthy for ever.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import { API_BASE, DISCOVERY_SERVICE } from '@rollcall/protocol'
import { notUnderstood, segmentOf, type Answer, type Endpoint } from './endpoint.ts'
import {
  metadataOf,
  objectOf,
  textOf,
  withValidKeys,
  type Entry,
  type Question,
  type Reading,
  type Side,
} from './side.ts'

const READS_AT_ONCE = 8
const INVALID_IN_KEY = /[^\w-]|(?<=^consul)-/g
/** Consul 1.7 answers 500 where later releases answer 404. */
const UNKNOWN = /unknown (check|service)|does not have associated TTL/i
/** The smallest `DeregisterCriticalServiceAfter`. */
const CRITICAL_MIN_MS = 60_000

interface Catalog {
  readonly entries: readonly Entry[]
  /** In lower case. A token that may not read nodes sees these services without instances. */
  readonly empty: ReadonlySet<string>
}

export class ConsulSide implements Side {
  readonly #endpoint: Endpoint
  readonly #ttlMs: number
  readonly #isRollcall: boolean
  /** A new one begins when the servers may have lost data, which the agents then send again. */
  #epoch = 0
  #index = 0
  #starts = ''
  #last: { readonly stamp: string | undefined; readonly catalog: Catalog } | undefined

  constructor(endpoint: Endpoint, { ttlMs, isRollcall }: { ttlMs: number; isRollcall: boolean }) {
    this.#endpoint = endpoint
    this.#ttlMs = ttlMs
    this.#isRollcall = isRollcall
  }

  async read(question: Question): Promise<Reading> {
    try {
      return await this.#read(question)
    } catch (error) {
      this.#epoch += 1
      this.#last = undefined
      throw error
    }
  }

  async put(copy: Entry, { isNew }: { isNew: boolean }): Promise<void> {
    const answer = await this.#endpoint.send('PUT', '/v1/agent/service/register', {
      ...copy.fields,
      ID: copy.id,
      Name: copy.service,
      Meta: withValidKeys(copy.metadata, INVALID_IN_KEY),
      Check: {
        Name: 'Status of the original, by rollcall mirror',
        Status: copy.status,
        TTL: `${this.#ttlMs}ms`,
        DeregisterCriticalServiceAfter: `${Math.max(this.#ttlMs, CRITICAL_MIN_MS)}ms`,
      },
    })
    this.#endpoint.check(answer)
    // A known check keeps its status in a registration.
    if (!isNew) await this.renew(copy)
  }

  renew({ id, status }: Entry): Promise<boolean> {
    return this.#call(`/v1/agent/check/update/service:${segmentOf(id)}`, { Status: status })
  }

  remove({ id }: Entry): Promise<boolean> {
    return this.#call(`/v1/agent/service/deregister/${segmentOf(id)}`)
  }

  async #read({ wants, expected }: Question): Promise<Reading> {
    const writable = await this.#readAgent()
    const answer = await this.#endpoint.get('/v1/catalog/services')
    if (objectOf(answer.json) !== answer.json) throw notUnderstood(answer)
    const index = Number(indexOf(answer))
    const all = Object.keys(objectOf(answer.json))
    const names = all.filter(wants)
    const isRaft = !this.#isRollcall && all.includes('consul') && names.length > 0
    const stamp = isRaft ? await this.#readStamp(index, names) : undefined
    const { entries, empty } = await this.#readCatalog(names, stamp)
    const listed = new Set(names.map((name) => name.toLowerCase()))
    const hidden = new Set<string>()
    await eachOf(expected, READS_AT_ONCE, async (service) => {
      const name = service.toLowerCase()
      if (listed.has(name) ? empty.has(name) : await this.#isDenied(service)) hidden.add(name)
      return true
    })
    const starts = this.#isRollcall ? await this.#readStarts() : ''
    if (index < this.#index || starts !== this.#starts) this.#epoch += 1
    this.#index = index
    this.#starts = starts
    const hides = (service: string) => hidden.has(service.toLowerCase())
    const doubt = doubtOf(answer, hidden)
    return { entries, writable, ended: [], epoch: this.#epoch, hides, doubt }
  }

  async #readAgent(): Promise<Entry[]> {
    const services = objectOf((await this.#endpoint.get('/v1/agent/services')).json)
    const checks = objectOf((await this.#endpoint.get('/v1/agent/checks')).json)
    return Object.entries(services).map(([id, Service]) =>
      entryOf({ Service, Checks: [checks[`service:${id}`]] }),
    )
  }

  /** Consul's indexes cover all services, checks and nodes. Those of Rollcall cover one list each. */
  async #readStamp(index: number, names: readonly string[]): Promise<string> {
    const checks = await this.#endpoint.get('/v1/health/state/critical')
    const nodes = await this.#endpoint.get('/v1/catalog/nodes')
    return JSON.stringify([index, indexOf(checks), indexOf(nodes), nodes.text.length, names])
  }

  /** A node may restart between two readings, and its index grows even if it has lost its disk. */
  async #readStarts(): Promise<string> {
    const { json } = await this.#endpoint.get(`${API_BASE}/services/${DISCOVERY_SERVICE}`)
    const nodes = [objectOf(json)['instances']].flat()
    return nodes
      .map((node) => textOf(objectOf(node)['registeredAt']))
      .sort()
      .join()
  }

  async #readCatalog(names: readonly string[], stamp: string | undefined): Promise<Catalog> {
    if (stamp !== undefined && this.#last?.stamp === stamp) return this.#last.catalog
    const catalog = { entries: [] as Entry[], empty: new Set<string>() }
    await eachOf(names, READS_AT_ONCE, async (name) => {
      const items = await this.#readService(name)
      if (items.length === 0) catalog.empty.add(name.toLowerCase())
      // The proxies and gateways of the service mesh have a kind.
      const plain = items.filter((item) => !objectOf(objectOf(item)['Service'])['Kind'])
      for (const item of plain) catalog.entries.push(entryOf(item))
      return true
    })
    this.#last = { stamp, catalog }
    return catalog
  }

  /** Consul registers names that no path can express. */
  async #readService(name: string): Promise<readonly unknown[]> {
    if (/(^|\/)\.{0,2}(\/|$)/.test(name)) return []
    const answer = await this.#endpoint.get(`/v1/health/service/${segmentOf(name)}`)
    if (!Array.isArray(answer.json)) throw notUnderstood(answer)
    return answer.json as unknown[]
  }

  /** Lists omit what a token may not read, but this call refuses it. */
  async #isDenied(service: string): Promise<boolean> {
    const path = `/v1/agent/health/service/name/${segmentOf(service)}`
    return (await this.#endpoint.send('GET', path)).status === 403
  }

  async #call(path: string, body?: object): Promise<boolean> {
    const answer = await this.#endpoint.send('PUT', path, body)
    if (answer.status === 404 || (answer.status === 500 && UNKNOWN.test(answer.text))) return false
    this.#endpoint.check(answer)
    return true
  }
}

function doubtOf({ url }: Answer, hidden: ReadonlySet<string>): string | undefined {
  const [first] = [...hidden].sort()
  if (first === undefined) return undefined
  const others = hidden.size > 1 ? ` and ${hidden.size - 1} more` : ''
  return `${url} hides the instances of "${first}"${others}. Check the rights of the token.`
}

function indexOf({ header }: Answer): string {
  return header('x-consul-index') ?? '0'
}

/** Takes an item of `/v1/health/service`. Its checks include those of its node, and maintenance. */
function entryOf(item: unknown): Entry {
  const { Node, Service, Checks } = objectOf(item)
  const node = objectOf(Node)
  const { ID, Service: name, Address, Meta, Tags, Port, Weights, ...rest } = objectOf(Service)
  const address = textOf(Address) || textOf(node['Address'])
  const statuses = [Checks ?? []].flat().map((check) => objectOf(check)['Status'])
  const isCritical = statuses.some((status) => status !== 'passing' && status !== 'warning')
  return {
    service: textOf(name),
    id: textOf(ID),
    // Rollcall would refuse another address for a known id, so it gets a new copy.
    place: `${textOf(node['Node'])} ${address}`,
    status: isCritical ? 'critical' : statuses.includes('warning') ? 'warning' : 'passing',
    metadata: metadataOf(Meta),
    fields: {
      Address: address,
      Port,
      Tags,
      // Rollcall allows a weight of 0, which Consul refuses.
      Weights: objectOf(Weights)['Passing'] === 0 ? undefined : Weights,
      TaggedAddresses: rest['TaggedAddresses'],
    },
  }
}
