/**
 * Answers requests for the resources and metrics of Sentinel applications. Every node gives the
 * same answer.
 *
 * @module
 */

import type { SentinelActivity, SentinelMetrics, SentinelResources } from '@rollcall/protocol'
import { compareText } from '@rollcall/runtime'
import type { Topic } from '../../calls/node-shares.ts'
import { Kept } from '../kept.ts'
import { AppResources, type ResourceSource } from './app-resources.ts'
import { readNames } from './machine-readings.ts'
import { SentinelActivitySums, type ActivityQuery } from './sentinel-activity.ts'
import { SentinelMetricSums, type MetricQuery } from './sentinel-metrics.ts'
import {
  matcherOf,
  missingOf,
  SHARE_WITHIN_MS,
  sumsByName,
  VIEWED_APPS,
  type NodeCoverage,
  type ResourceQuery,
  type TrafficOptions,
} from './share.ts'

type Question = Omit<ResourceQuery, 'limit'> & { readonly app: string }

const NODE_RESOURCES_MAX_BYTES = 64 * 1_024 * 1_024
const NAMES: ResourceSource = { read: readNames, everyMs: () => 5_000 }

export class SentinelTraffic {
  readonly #options: TrafficOptions
  readonly #metrics: SentinelMetricSums
  readonly #activity: SentinelActivitySums
  readonly #apps: Kept<AppResources>
  readonly #topic: Topic<Question, ResourceShare>

  constructor(options: TrafficOptions) {
    const { shares, clock } = options
    this.#options = options
    this.#metrics = new SentinelMetricSums(options)
    this.#activity = new SentinelActivitySums(options, this.#readingsOf.bind(this))
    this.#apps = new Kept(clock, VIEWED_APPS)
    options.workingMemory?.add('cachedAnswers', this.#apps.asHolder(1))
    this.#topic = shares.topic('sentinel.resources', SHARE_WITHIN_MS, this.#ownShare.bind(this))
  }

  /** Returns the calls of the busiest resources in the last five minutes. */
  metrics(app: string, query: MetricQuery): Promise<SentinelMetrics> {
    return this.#metrics.read(app, query)
  }

  /** Returns the current figures of the resources, as a list or a call tree. */
  activity(app: string, query: ActivityQuery): Promise<SentinelActivity> {
    return this.#activity.read(app, query)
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
    const readings = this.#readingsOf(app, NAMES)
    const coverage = await readings.refresh(own)
    const matches = matcherOf(search)
    const resources = readings
      .names()
      .filter(({ name }) => matches(name))
      .map((known): [string, number] => [known.name, known.machines])
    return { ...coverage, resources }
  }

  #readingsOf(key: string, source: ResourceSource): AppResources {
    const roomOfNode = (): number => NODE_RESOURCES_MAX_BYTES - this.#apps.size
    return this.#apps.use(key, () => new AppResources({ ...this.#options, ...source, roomOfNode }))
  }
}

interface ResourceShare extends NodeCoverage {
  /** Each name with the number of machines that know it. */
  readonly resources: readonly [string, number][]
}
