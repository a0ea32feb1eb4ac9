/**
 * Answers requests for the resources and metrics of Sentinel applications. Every node gives the
 * same answer.
 *
 * @module
 */

import type { SentinelMetrics, SentinelResources } from '@rollcall/protocol'
import { compareText } from '@rollcall/runtime'
import { GARBLES, isGarbled, knownResourcesOf, NOT_SENTINEL } from '@rollcall/sentinel'
import type { Topic } from '../../calls/node-shares.ts'
import type { CalledMachine } from '../callers.ts'
import { Kept } from '../kept.ts'
import { Polls } from './polls.ts'
import { SentinelMetricSums, type MetricQuery } from './sentinel-metrics.ts'
import {
  matcherOf,
  missingOf,
  nodeCoverageOf,
  SHARE_WITHIN_MS,
  sumsByName,
  VIEWED_APPS,
  type NodeCoverage,
  type ResourceQuery,
  type TrafficOptions,
} from './share.ts'

type Question = Omit<ResourceQuery, 'limit'> & { readonly app: string }

const NODE_RESOURCES_MAX_BYTES = 64 * 1_024 * 1_024

export class SentinelTraffic {
  readonly #options: TrafficOptions
  readonly #metrics: SentinelMetricSums
  readonly #apps: Kept<AppResources>
  readonly #topic: Topic<Question, ResourceShare>

  constructor(options: TrafficOptions) {
    const { shares, clock } = options
    this.#options = options
    this.#metrics = new SentinelMetricSums(options)
    this.#apps = new Kept(clock, VIEWED_APPS)
    options.workingMemory?.add('cachedAnswers', this.#apps.asHolder(1))
    this.#topic = shares.topic('sentinel.resources', SHARE_WITHIN_MS, this.#ownShare.bind(this))
  }

  /** Returns the calls of the busiest resources in the last five minutes. */
  metrics(app: string, query: MetricQuery): Promise<SentinelMetrics> {
    return this.#metrics.read(app, query)
  }

  /** Returns the resources that the healthy machines have used since their start. */
  async resources(app: string, { search, limit }: ResourceQuery): Promise<SentinelResources> {
    const healthy = this.#options.callers.all(app)
    const shares = await this.#topic.askAll({ app, search })
    const counts = sumsByName([...shares.answers.values()].flatMap((share) => share.resources))
    const resources = [...counts]
      .sort(([a], [b]) => compareText(a, b))
      .slice(0, limit)
      .map(([resource, machines]) => ({ resource, machines }))
    return { app, resources, total: counts.size, missing: missingOf(healthy, shares) }
  }

  async #ownShare({ app, search }: Question): Promise<ResourceShare> {
    const own = this.#options.callers.own(app)
    if (own.length === 0) return { complete: [], missing: [], resources: [] }
    const room = () => NODE_RESOURCES_MAX_BYTES - this.#apps.size
    const resources = this.#apps.use(app, () => new AppResources(this.#options, room))
    return resources.share(own, matcherOf(search))
  }
}

interface ResourceShare extends NodeCoverage {
  /** Each name with the number of machines that know it. */
  readonly resources: readonly [string, number][]
}

interface Known {
  readonly name: string
  machines: number
}

/**
 * The size limit for the distinct resource names, which must fit into an answer to another node.
 */
const NAMES_MAX_BYTES = 4 * 1_024 * 1_024
/** The size limit for the names that one machine adds, which leaves room for the other machines. */
const MACHINE_NAMES_MAX_BYTES = NAMES_MAX_BYTES / 2
const NAME_BYTES = 64
const REFERENCE_BYTES = 8
const FETCH_EVERY_MS = 5_000

/**
 * The share of this node in the resources of one application. Most machines know the same
 * resources, so each name is kept once, with the number of its machines.
 */
class AppResources {
  readonly #port: TrafficOptions['port']
  readonly #roomOfNode: () => number
  readonly #polls: Polls
  readonly #names = new Map<string, Known>()
  readonly #machines = new Map<string, readonly Known[]>()
  #own: ReadonlySet<string> = new Set()
  #nameBytes = 0
  #references = 0

  /** `roomOfNode` returns by how many bytes the lists of all applications may grow. */
  constructor({ port, clock }: TrafficOptions, roomOfNode: () => number) {
    this.#port = port
    this.#roomOfNode = roomOfNode
    this.#polls = new Polls({ fetch: this.#fetch.bind(this), everyMs: FETCH_EVERY_MS, clock })
  }

  /** The size in bytes. */
  get size(): number {
    return this.#nameBytes + this.#references * REFERENCE_BYTES
  }

  async share(
    machines: readonly CalledMachine[],
    matches: (name: string) => boolean,
  ): Promise<ResourceShare> {
    this.#own = new Set(machines.map(({ id }) => id))
    for (const id of this.#machines.keys()) if (!this.#own.has(id)) this.#remove(id)
    await this.#polls.refresh(machines)
    const resources = [...this.#names.values()]
      .filter(({ name }) => matches(name))
      .map((known): [string, number] => [known.name, known.machines])
    return { ...nodeCoverageOf(this.#polls.problems()), resources }
  }

  async #fetch(machine: CalledMachine): Promise<string | undefined> {
    // `jsonTree` would also list the contexts, and a resource once for each of them.
    const result = await this.#port.call(machine, { name: 'clusterNode' })
    this.#remove(machine.id)
    if (result.outcome !== 'answered') return result.reason
    const known = knownResourcesOf(result.text)
    if (!known) return NOT_SENTINEL
    if (!this.#own.has(machine.id)) return undefined
    const names = [...known.names]
    if (!this.#add(machine.id, names))
      return 'its resources exceed the limit for names of resources'
    return names.some(isGarbled) ? GARBLES : undefined
  }

  #add(machine: string, names: readonly string[]): boolean {
    const bytes = names.reduce((sum, name) => sum + (this.#names.has(name) ? 0 : sizeOf(name)), 0)
    if (bytes > Math.min(MACHINE_NAMES_MAX_BYTES, NAMES_MAX_BYTES - this.#nameBytes)) return false
    if (bytes + names.length * REFERENCE_BYTES > this.#roomOfNode()) return false
    const list = names.map((name) => this.#names.get(name) ?? { name, machines: 0 })
    for (const known of list) {
      known.machines += 1
      this.#names.set(known.name, known)
    }
    this.#machines.set(machine, list)
    this.#nameBytes += bytes
    this.#references += list.length
    return true
  }

  #remove(machine: string): void {
    for (const known of this.#machines.get(machine) ?? []) {
      this.#references -= 1
      known.machines -= 1
      if (known.machines > 0) continue
      this.#names.delete(known.name)
      this.#nameBytes -= sizeOf(known.name)
    }
    this.#machines.delete(machine)
  }
}

function sizeOf(name: string): number {
  return NAME_BYTES + Buffer.byteLength(JSON.stringify(name))
}
