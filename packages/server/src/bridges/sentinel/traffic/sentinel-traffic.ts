/**
 * The resources and metrics of Sentinel's applications, which are the same on every node.
 *
 * @module
 */

import type { SentinelMetrics, SentinelResources } from '@rollcall/protocol'
import { compareText } from '@rollcall/runtime'
import type { Topic } from '../../calls/node-shares.ts'
import { AppResources, type ResourceShare } from './app-resources.ts'
import { SentinelMetricSums, type MetricQuery } from './sentinel-metrics.ts'
import {
  matcherOf,
  missingOf,
  SHARE_WITHIN_MS,
  ViewedApps,
  type ResourceQuery,
  type TrafficOptions,
} from './share.ts'

type Question = Omit<ResourceQuery, 'limit'> & { readonly app: string }

const NODE_RESOURCES_MAX_BYTES = 64 * 1_024 * 1_024

export class SentinelTraffic {
  readonly #options: TrafficOptions
  readonly #metrics: SentinelMetricSums
  readonly #apps: ViewedApps<AppResources>
  readonly #topic: Topic<Question, ResourceShare>

  constructor(options: TrafficOptions) {
    const { shares, clock } = options
    this.#options = options
    this.#metrics = new SentinelMetricSums(options)
    this.#apps = new ViewedApps(clock)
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
    const counts = new Map<string, number>()
    for (const { resources } of shares.answers.values()) {
      for (const [name, machines] of resources) counts.set(name, (counts.get(name) ?? 0) + machines)
    }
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
    const resources = this.#apps.get(app) ?? new AppResources(this.#options, room)
    this.#apps.keep(app, resources)
    return resources.share(own, matcherOf(search))
  }
}
