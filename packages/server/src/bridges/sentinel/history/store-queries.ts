import { hasCode } from '@rollcall/protocol'
import { fieldOf, getOrAdd, itemsOf, Slices, tryJson, type Clock } from '@rollcall/runtime'
import { COUNTS, FINE, LOST_SECONDS, type SeriesStore } from '@rollcall/sentinel'
import {
  emptyRow,
  pointsOf,
  rangeOf,
  rankedBy,
  storeFailed,
  WIDTH,
  type Chart,
  type ChartQuery,
  type Range,
} from './chart.ts'
import {
  daysOf,
  growthOf,
  labelsOf,
  patternsOf,
  segmentsOf,
  sumsOf,
  type Segment,
} from './promql.ts'

export interface StoreQueriesOptions {
  readonly store: Pick<SeriesStore, 'post' | 'shownUrl'>
  readonly clock: Clock
  readonly signal: AbortSignal
}

/** A series of an answer, with the times in seconds. */
interface Found {
  readonly name: string
  readonly samples: readonly unknown[]
}

const TIMEOUT_MS = 60_000
const ANSWER_MAX_BYTES = 4 * 1_024 * 1_024
const REASON_MAX_LENGTH = 300
const HEADERS = { 'content-type': 'application/x-www-form-urlencoded' }
/**
 * Without these parameters, VictoriaMetrics shifts the steps, answers from a cache, and hides the
 * last 30 s.
 */
const EXACT = { nocache: '1', latency_offset: '1ms' }

/** The queries for one chart, one at a time: first the busiest resources, and then their steps. */
export class StoreQueries {
  readonly #options: StoreQueriesOptions
  readonly #slices: Slices

  constructor(options: StoreQueriesOptions) {
    this.#options = options
    this.#slices = new Slices(options.clock)
  }

  async chart(app: string, query: ChartQuery): Promise<Chart> {
    const nowMs = this.#options.clock.wallMs()
    const range = rangeOf(query.sinceMs, nowMs)
    const segments = segmentsOf(range, nowMs)
    const labels = labelsOf(app, query)
    const ranked = await this.#rank(labels, segments)
    const shown = ranked.slice(0, query.limit)
    const points = new Map<string, Chart['points']>()
    let all = emptyRow(range)
    for (const pattern of patternsOf(shown)) {
      // The rows of each pattern add up to all calls, so start the total again.
      all = emptyRow(range)
      for (const [name, row] of await this.#rows({ labels, pattern, range }, segments)) {
        if (this.#slices.isBegun) await this.#slices.pause()
        for (const [at, count] of row.entries()) all[at] = (all[at] ?? 0) + count
        points.set(name, pointsOf(row, range))
      }
    }
    const resources = shown.map((resource) => ({ resource, points: points.get(resource) ?? [] }))
    const lost = growthOf(LOST_SECONDS + labelsOf(app), range.to - range.from, FINE)
    const [found] = await this.#ask('query', { query: `sum(${lost})`, time: range.to / 1_000 })
    const lostSeconds = Math.round(valueOf(found?.samples[0]))
    return { ...range, points: pointsOf(all, range), resources, total: ranked.length, lostSeconds }
  }

  async #rank(labels: string, segments: readonly Segment[]): Promise<string[]> {
    const calls = new Map<string, number>()
    for (const { from, to, series } of segments.flatMap(daysOf)) {
      for (const metric of [series.names.passed, series.names.blocked]) {
        const query = `sum by (resource) (${growthOf(metric + labels, to - from, series)})`
        for (const { name, samples } of await this.#ask('query', { query, time: to / 1_000 })) {
          calls.set(name, (calls.get(name) ?? 0) + valueOf(samples[0]))
        }
      }
    }
    return rankedBy(calls)
  }

  /**
   * Returns a row for each resource that `pattern` matches, and a row with the empty name for all
   * other resources.
   */
  async #rows(
    { labels, pattern, range }: { labels: string; pattern: string; range: Range },
    segments: readonly Segment[],
  ): Promise<Map<string, Float64Array>> {
    const rows = new Map<string, Float64Array>()
    for (const segment of segments) {
      const { from, to, stepMs, series } = segment
      for (const [index, count] of COUNTS.entries()) {
        const query = sumsOf(growthOf(series.names[count] + labels, stepMs, series), pattern)
        for (const { name, samples } of await this.#askSteps(query, segment)) {
          if (this.#slices.isOver(samples.length)) await this.#slices.pause()
          const row = getOrAdd(rows, name, () => emptyRow(range))
          for (const sample of samples) {
            const startMs = Number(fieldOf(sample, '0')) * 1_000 - stepMs
            if (startMs < from || startMs >= to) continue
            const at = Math.round((startMs - range.from) / stepMs) * WIDTH + index
            row[at] = valueOf(sample) * (count === 'totalMs' ? 1_000 : 1)
          }
        }
      }
    }
    return rows
  }

  /**
   * A step is evaluated at its end. Versions of VictoriaMetrics without `latency_offset` replace
   * the last 30 s with earlier values, unless the query ends more than a step after the present.
   */
  #askSteps(query: string, { from, to, stepMs }: Range): Promise<Found[]> {
    const start = (from + stepMs) / 1_000
    const end = (to + 2 * stepMs) / 1_000
    return this.#ask('query_range', { query, start, end, step: stepMs / 1_000 })
  }

  async #ask(route: string, fields: Readonly<Record<string, string | number>>): Promise<Found[]> {
    const { store, signal } = this.#options
    const form = new URLSearchParams(EXACT)
    for (const [name, value] of Object.entries(fields)) form.set(name, String(value))
    const limits = { timeoutMs: TIMEOUT_MS, maxBytes: ANSWER_MAX_BYTES, signal }
    const { status, text } = await store
      .post({ path: `/api/v1/${route}`, headers: HEADERS, body: form.toString(), ...limits })
      .catch((error: unknown) => {
        if (!hasCode(error, 'unavailable')) throw error
        throw storeFailed(
          `The query for Sentinel's metrics at ${error.message} Check that the store runs, and the node's --sentinel-query.`,
        )
      })
    if (this.#slices.isBegun) await this.#slices.pause()
    const answer = tryJson(text)
    const result = fieldOf(answer, 'data', 'result')
    if (status !== 200 || !Array.isArray(result)) {
      throw storeFailed(`${store.shownUrl} ${refusalOf(status, fieldOf(answer, 'error'))}`)
    }
    return result.map((series: unknown) => {
      const name = fieldOf(series, 'metric', 'shown') ?? fieldOf(series, 'metric', 'resource')
      const samples = itemsOf(fieldOf(series, 'values') ?? [fieldOf(series, 'value')])
      return { name: typeof name === 'string' ? name : '', samples }
    })
  }
}

function valueOf(sample: unknown): number {
  const value = Number(fieldOf(sample, '1'))
  return value > 0 && value <= Number.MAX_SAFE_INTEGER ? value : 0
}

function refusalOf(status: number, reason: unknown): string {
  const start = `has answered the query for Sentinel's metrics with ${status}`
  if (status === 401 || status === 403) {
    return `${start}. Check the credentials in the node's --sentinel-query or --sentinel-query-headers.`
  }
  if (typeof reason === 'string') {
    // VictoriaMetrics repeats the query before the reason.
    return `${start} (${reason.slice(-REASON_MAX_LENGTH)}). Ask for fewer resources with a search, or check the limits of the store.`
  }
  return `${start}, and without a result. Check that the store runs, and that the node's --sentinel-query is the URL before /api/v1/query.`
}
