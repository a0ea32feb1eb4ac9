import { Serial, within, type Clock, type MemoryHolder } from '@rollcall/runtime'
import type { SeriesStore } from '@rollcall/sentinel'
import { Kept } from '../kept.ts'
import {
  emptyChart,
  rangeOf,
  WAIT_MS,
  type Chart,
  type ChartQuery,
  type ChartSource,
} from './chart.ts'
import { StoreQueries } from './store-queries.ts'

/** The state that all requests for one chart share. */
interface Asked {
  readonly stop: AbortController
  /** The size of the chart in points. */
  size: number
  reading?: Promise<Chart>
  /** When a request first got the result of `reading`. */
  returnedAtMs?: number | undefined
  /** How long after `returnedAtMs` identical requests reuse that result. */
  sharedMs: number
  /** The previous result, which is returned while the next query is slow. */
  last?: Chart
}

const CHARTS = { countMax: 64, sizeMax: 400_000, forgetAfterMs: 120_000 }
const POINT_BYTES = 100
const SHARED_MIN_MS = 3_000
const SHARED_MAX_MS = 60_000
/**
 * A result that took long is reused for longer, so that an open page does not keep the store busy.
 */
const SHARED_FACTOR = 4
/** The number of queries that a node runs concurrently. */
const LANES = 4
const WAITING = 'The node is waiting for the store.'

/**
 * Reads charts from Prometheus or a compatible store. A result that arrives too late for its
 * request is kept for the next request.
 */
export class QueryCharts implements ChartSource {
  readonly kind = 'query'
  readonly cache: MemoryHolder
  readonly #store: SeriesStore
  readonly #clock: Clock
  readonly #asked: Kept<Asked>
  readonly #lanes = Array.from({ length: LANES }, () => ({ serial: new Serial(), charts: 0 }))

  constructor(store: SeriesStore, clock: Clock) {
    this.#store = store
    this.#clock = clock
    this.#asked = new Kept(clock, CHARTS)
    this.cache = this.#asked.asHolder(POINT_BYTES)
  }

  async read(app: string, query: ChartQuery): Promise<Chart> {
    const clock = this.#clock
    const key = JSON.stringify([app, query.sinceMs, query.search, query.resource, query.limit])
    const create = (): Asked => ({ stop: new AbortController(), size: 0, sharedMs: SHARED_MIN_MS })
    const asked = this.#asked.use(key, create)
    if (
      !asked.reading ||
      clock.monotonicMs() - (asked.returnedAtMs ?? Infinity) >= asked.sharedMs
    ) {
      asked.reading = this.#query(app, query, asked)
      asked.returnedAtMs = undefined
    }
    try {
      const chart = await within(asked.reading, { clock, ms: WAIT_MS })
      if (chart) {
        asked.returnedAtMs ??= clock.monotonicMs()
        return chart
      }
    } catch (error) {
      asked.returnedAtMs ??= clock.monotonicMs()
      if (!asked.stop.signal.aborted) throw error
    }
    const known = asked.last ?? emptyChart(rangeOf(query.sinceMs, clock.wallMs()))
    return { ...known, incomplete: WAITING }
  }

  [Symbol.dispose](): void {
    this.#asked[Symbol.dispose]()
    this.#store[Symbol.dispose]()
  }

  async #query(app: string, query: ChartQuery, asked: Asked): Promise<Chart> {
    const options = { store: this.#store, clock: this.#clock, signal: asked.stop.signal }
    const lane = this.#lanes.reduce((best, one) => (one.charts < best.charts ? one : best))
    const startedMs = this.#clock.monotonicMs()
    lane.charts += 1
    try {
      const chart = await lane.serial.run(() => new StoreQueries(options).chart(app, query))
      asked.last = chart
      asked.size = chart.resources.reduce((sum, { points }) => sum + points.length, 0)
      this.#asked.trim()
      return chart
    } finally {
      lane.charts -= 1
      const tookMs = this.#clock.monotonicMs() - startedMs
      asked.sharedMs = Math.min(SHARED_MIN_MS + SHARED_FACTOR * tookMs, SHARED_MAX_MS)
    }
  }
}
