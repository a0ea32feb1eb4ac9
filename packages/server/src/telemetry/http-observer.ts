/**
 * The metrics of HTTP requests. They are plain numbers until a scrape, since prom-client checks and
 * hashes the labels of each observation, which takes a twentieth of the time of a frequent call.
 *
 * @module
 */

import type * as prometheus from 'prom-client'
import type { HttpObservation, HttpObserver } from './handles.ts'
import { HTTP_DURATIONS, HTTP_REQUESTS } from './metrics.ts'

const METHODS: ReadonlySet<string> = new Set('GET HEAD POST PUT PATCH DELETE OPTIONS'.split(' '))
const BOUNDS: readonly number[] = [...HTTP_DURATIONS.buckets, Number.POSITIVE_INFINITY]

interface Tally {
  readonly labels: { readonly method: string; readonly route: string }
  readonly byStatus: Map<number, { count: number }>
  /** The requests that belong to each bucket and to no lower one. */
  readonly buckets: Float64Array
  sumSeconds: number
}

export function httpObserver(registry: prometheus.Registry): HttpObserver {
  const tallies = new Map<string, Tally>()
  const register = ({ name, help }: { name: string; help: string }, type: string, of: Values) => {
    const get = () => ({ name, help, type, values: [...tallies.values()].flatMap(of) })
    registry.registerMetric({ name, get } as unknown as prometheus.Metric)
  }
  register(HTTP_REQUESTS, 'counter', countsOf)
  register(HTTP_DURATIONS, 'histogram', durationsOf)
  const observer = ({
    method,
    route = 'unmatched',
    status,
  }: Omit<HttpObservation, 'durationMs'>) => {
    // Clients can send any method, and the label must not grow with them.
    const labels = { method: METHODS.has(method) ? method : 'other', route }
    const id = `${labels.method} ${route}`
    const tally: Tally = tallies.get(id) ?? {
      labels,
      byStatus: new Map(),
      buckets: new Float64Array(BOUNDS.length),
      sumSeconds: 0,
    }
    const counted = tally.byStatus.get(status) ?? { count: 0 }
    tallies.set(id, tally)
    tally.byStatus.set(status, counted)
    return (durationMs: number | undefined) => {
      counted.count += 1
      if (durationMs === undefined) return
      const seconds = durationMs / 1_000
      const at = BOUNDS.findIndex((bound) => seconds <= bound)
      tally.buckets[at] = (tally.buckets[at] ?? 0) + 1
      tally.sumSeconds += seconds
    }
  }
  return { observer, observe: (request) => observer(request)(request.durationMs) }
}

type Values = (tally: Tally) => object[]

function countsOf({ labels, byStatus }: Tally): object[] {
  const seen = [...byStatus].filter(([, { count }]) => count > 0)
  return seen.map(([status, { count }]) => ({ labels: { ...labels, status }, value: count }))
}

function durationsOf({ labels, buckets, sumSeconds }: Tally): object[] {
  const { name } = HTTP_DURATIONS
  let count = 0
  const values: object[] = BOUNDS.map((bound, at) => ({
    metricName: `${name}_bucket`,
    labels: { le: Number.isFinite(bound) ? bound : '+Inf', ...labels },
    value: (count += buckets[at] ?? 0),
  }))
  values.push({ metricName: `${name}_sum`, labels, value: sumSeconds })
  values.push({ metricName: `${name}_count`, labels, value: count })
  return count === 0 ? [] : values
}
