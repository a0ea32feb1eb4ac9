/**
 * The calls of an application in up to 31 days, with the changes of its rules.
 *
 * ```
 *   fetchers ──▶ day files  ──▶ FolderCharts ─┐
 *            └─▶ Prometheus ──▶ QueryCharts  ─┴─▶ SentinelHistories ◀── the history of the rules
 * ```
 *
 * Each node reads its source by itself, and only while clients ask.
 *
 * @module
 */

import { invalidArgument, type SentinelHistory } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { loggedName, SeriesStore } from '@rollcall/sentinel'
import type { Catalog } from '../../../catalog/index.ts'
import type { WorkingMemory } from '../../memory/working-memory.ts'
import { emptyChart, rangeOf, type ChartQuery, type ChartSource } from './chart.ts'
import { FolderCharts } from './folder-charts.ts'
import { QueryCharts } from './query-charts.ts'
import { changesOf } from './rule-changes.ts'

export interface HistorySettings {
  /** The folder of the fetchers. */
  readonly store?: string
  readonly queryUrl?: string
  /** The paths of the files with the headers and the CA certificate for queries. */
  readonly queryHeaders?: string
  readonly queryCa?: string
}

interface HistoryParts {
  readonly catalog: Pick<Catalog, 'sentinelRules'>
  readonly clock: Clock
  readonly workingMemory?: Pick<WorkingMemory, 'add'>
}

const SINCE_MIN_MS = 60_000
const SINCE_MAX_MS = 31 * 86_400_000

export class SentinelHistories implements Disposable {
  readonly #source: ChartSource | undefined
  readonly #parts: HistoryParts

  /** Rejects with `invalid_argument` if the URL or a file for it is unusable. */
  static async open(settings: HistorySettings, parts: HistoryParts): Promise<SentinelHistories> {
    const { store, queryUrl: url, queryHeaders: headersFile, queryCa: caFile } = settings
    const { clock } = parts
    if (store !== undefined) return new SentinelHistories(new FolderCharts(store, clock), parts)
    if (url === undefined) return new SentinelHistories(undefined, parts)
    const option = '--sentinel-query'
    const series = await SeriesStore.open({ url, headersFile, caFile }, { option, clock })
    return new SentinelHistories(new QueryCharts(series, clock), parts)
  }

  private constructor(source: ChartSource | undefined, parts: HistoryParts) {
    this.#source = source
    this.#parts = parts
    if (source) parts.workingMemory?.add('cachedAnswers', source.cache)
  }

  /** Rejects with `store_failed` if the source cannot be read. */
  async read(app: string, query: ChartQuery): Promise<SentinelHistory> {
    const { catalog, clock } = this.#parts
    const { sinceMs, limit } = query
    if (sinceMs < SINCE_MIN_MS || sinceMs > SINCE_MAX_MS) {
      throw invalidArgument('The time range of a history must be from 1m to 31d.', {
        field: 'since',
      })
    }
    if (!this.#source) {
      return { app, source: 'none', ...emptyChart(rangeOf(sinceMs, clock.wallMs())), changes: [] }
    }
    const search = loggedName(query.search ?? '')
    const resource = query.resource && loggedName(query.resource)
    const chart = await this.#source.read(app, { sinceMs, search, resource, limit })
    const all = await changesOf(catalog.sentinelRules, { app, fromMs: chart.from }, clock)
    const changes = all.filter(
      ({ at, resources }) =>
        at < chart.to && (!resource || resources.length === 0 || resources.includes(resource)),
    )
    return { app, source: this.#source.kind, ...chart, changes }
  }

  [Symbol.dispose](): void {
    this.#source?.[Symbol.dispose]()
  }
}
