/**
 * The metrics of HTTP requests. A series appears with its first request.
 *
 * @module
 */

import { Count, Histogram, type MetricDefinition, type Publish, type Sample } from './kinds.ts'

const REQUESTS = {
  name: 'rollcall_http_requests_total',
  type: 'counter',
  help: 'Answered requests. route: the pattern of the route, or unmatched if no route matched.',
  labels: ['method', 'route', 'status'],
} satisfies MetricDefinition

const DURATIONS = {
  name: 'rollcall_http_request_duration_seconds',
  type: 'histogram',
  help: 'Time from the first byte of a request to the last byte of its response. Excludes streams and long polls.',
  labels: ['method', 'route'],
  buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
} satisfies MetricDefinition

const METHODS: ReadonlySet<string> = new Set('GET HEAD POST PUT PATCH DELETE OPTIONS'.split(' '))

interface RequestKind {
  readonly method: string
  /** The pattern of the route (`/services/:service`), not the URL; undefined when no route matched. */
  readonly route: string | undefined
  readonly status: number
}

export interface HttpObserver {
  /** Returns an observer for one kind of request, which is cheaper than `observe`. */
  observer(kind: RequestKind): (durationMs: number | undefined) => void
  /** A long poll or stream has no duration: it is counted but not timed. */
  observe(request: RequestKind & { readonly durationMs: number | undefined }): void
}

interface Tally {
  readonly labels: { readonly method: string; readonly route: string }
  readonly byStatus: Map<number, Count>
  readonly seconds: Histogram
}

export function httpObserver(publish: Publish): HttpObserver {
  const tallies = new Map<string, Tally>()
  publish(REQUESTS, () => [...tallies.values()].flatMap(countsOf))
  publish(DURATIONS, () => [...tallies.values()].flatMap(durationsOf))
  const observer: HttpObserver['observer'] = ({ method, route = 'unmatched', status }) => {
    // Clients can send any method, and the label must not grow with them.
    const labels = { method: METHODS.has(method) ? method : 'other', route }
    const id = `${labels.method} ${route}`
    const tally: Tally = tallies.get(id) ?? {
      labels,
      byStatus: new Map(),
      seconds: new Histogram(DURATIONS.buckets),
    }
    const count = tally.byStatus.get(status) ?? new Count()
    tallies.set(id, tally)
    tally.byStatus.set(status, count)
    return (durationMs) => {
      count.inc()
      if (durationMs !== undefined) tally.seconds.observe(durationMs / 1_000)
    }
  }
  return { observer, observe: (request) => observer(request)(request.durationMs) }
}

function countsOf({ labels, byStatus }: Tally): Sample[] {
  const seen = [...byStatus].filter(([, { value }]) => value > 0)
  return seen.map(([status, { value }]) => ({ labels: { ...labels, status }, value }))
}

function durationsOf({ labels, seconds }: Tally): Sample[] {
  return seconds.isEmpty ? [] : seconds.samples(DURATIONS.name, labels)
}
