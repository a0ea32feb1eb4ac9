/**
 * A mirror side that speaks Consul's protocol. A copy is registered as an agent service with a TTL
 * check. Consul's anti-entropy therefore keeps the copy, and the copy becomes critical when no
 * mirror runs. A copy registered directly in the catalog would stay healthy for ever.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import { ConsulCatalog, entryOf, READS_AT_ONCE, SERVICES_PATH } from './consul-catalog.ts'
import { isRateLimit, notUnderstood, segmentOf, type Answer, type Endpoint } from './endpoint.ts'
import type { KeyRule } from './metadata-keys.ts'
import { readNodes } from './rollcall-nodes.ts'
import { objectOf, type SideEntry, type Question, type SideReading, type Side } from './side.ts'

const CONSUL_KEYS: KeyRule = { invalid: /[^\w-]|(?<=^consul)-/gu, maxLength: 128 }
/** Consul 1.7 answers 500 where later releases answer 404. */
const UNKNOWN = /unknown (check|service)|does not have associated TTL/i
/** The smallest `DeregisterCriticalServiceAfter`. */
const CRITICAL_MIN_MS = 60_000

export class ConsulSide implements Side {
  readonly keyRule: KeyRule
  readonly #endpoint: Endpoint
  readonly #catalog: ConsulCatalog
  readonly #ttlMs: number
  readonly #isRollcall: boolean
  /** Incremented when the servers may have lost data, which the agents then send again. */
  #epoch = 0
  #index = 0
  #starts = ''

  constructor(endpoint: Endpoint, { ttlMs, isRollcall }: { ttlMs: number; isRollcall: boolean }) {
    this.keyRule = isRollcall ? {} : CONSUL_KEYS
    this.#endpoint = endpoint
    this.#catalog = new ConsulCatalog(endpoint)
    this.#ttlMs = ttlMs
    this.#isRollcall = isRollcall
  }

  async read(question: Question): Promise<SideReading> {
    try {
      return await this.#read(question)
    } catch (error) {
      if (isRateLimit(error)) throw error
      this.#epoch += 1
      this.#catalog.distrust()
      throw error
    }
  }

  async put(copy: SideEntry, { isNew }: { isNew: boolean }): Promise<void> {
    const answer = await this.#endpoint.send('PUT', '/v1/agent/service/register', {
      ...copy.fields,
      ID: copy.id,
      Name: copy.service,
      Meta: copy.metadata,
      Check: {
        Name: 'Status of the original, by rollcall mirror',
        Status: copy.status,
        TTL: `${this.#ttlMs}ms`,
        DeregisterCriticalServiceAfter: `${Math.max(this.#ttlMs, CRITICAL_MIN_MS)}ms`,
      },
    })
    this.#endpoint.check(answer)
    // Registering again does not change the status of an existing check, so update it separately.
    if (!isNew) await this.renew(copy)
  }

  renew({ id, status }: SideEntry): Promise<boolean> {
    return this.#call(`/v1/agent/check/update/service:${segmentOf(id)}`, { Status: status })
  }

  remove({ id }: SideEntry): Promise<boolean> {
    return this.#call(`/v1/agent/service/deregister/${segmentOf(id)}`)
  }

  async #read({ wants, expected, isLate }: Question): Promise<SideReading> {
    const writable = await this.#readAgent()
    const answer = await this.#endpoint.get(SERVICES_PATH)
    if (objectOf(answer.json) !== answer.json) throw notUnderstood(answer)
    const index = Number(indexOf(answer))
    const all = Object.keys(objectOf(answer.json))
    const names = all.filter(wants)
    const isRaft = !this.#isRollcall && all.includes('consul') && names.length > 0
    const stamp = isRaft ? await this.#readStamp(index, names) : undefined
    const { empty, ...catalog } = await this.#catalog.read({ names, stamp, isLate })
    const listed = new Set(names.map((name) => name.toLowerCase()))
    const hidden = new Set<string>()
    await eachOf(expected, READS_AT_ONCE, async (service) => {
      const name = service.toLowerCase()
      if (listed.has(name) ? empty.has(name) : await this.#isDenied(service)) hidden.add(name)
      return true
    })
    // A Rollcall node's index keeps growing across a restart, even if it has lost its disk. So
    // restarts are detected by the nodes' start times.
    const starts = this.#isRollcall ? (await readNodes(this.#endpoint)).starts : ''
    if (index < this.#index || starts !== this.#starts) this.#epoch += 1
    this.#index = index
    this.#starts = starts
    const failed = [...catalog.unreadable.keys()].map((name) => name.toLowerCase())
    const unknown = new Set([...hidden, ...failed, ...catalog.postponed])
    const hides = (service: string) => unknown.has(service.toLowerCase())
    const doubt = doubtOf(answer, hidden)
    return { ...catalog, writable, ended: [], epoch: this.#epoch, hides, doubt }
  }

  async #readAgent(): Promise<SideEntry[]> {
    const services = objectOf((await this.#endpoint.get('/v1/agent/services')).json)
    const checks = objectOf((await this.#endpoint.get('/v1/agent/checks')).json)
    return Object.entries(services).map(([id, Service]) =>
      entryOf({ Service, Checks: [checks[`service:${id}`]] }),
    )
  }

  /**
   * Returns a value that changes whenever the catalog does. Only for Consul itself, whose indexes
   * cover all services, checks and nodes. Rollcall's indexes cover one list each.
   */
  async #readStamp(index: number, names: readonly string[]): Promise<string> {
    const checks = await this.#endpoint.get('/v1/health/state/critical')
    const nodes = await this.#endpoint.get('/v1/catalog/nodes')
    return JSON.stringify([index, indexOf(checks), indexOf(nodes), nodes.text.length, names])
  }

  /**
   * Whether the token may not read a service. Lists silently omit such services, but this route
   * returns 403.
   */
  async #isDenied(service: string): Promise<boolean> {
    const path = `/v1/agent/health/service/name/${segmentOf(service)}`
    return (await this.#endpoint.askHealth(path)).status === 403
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
