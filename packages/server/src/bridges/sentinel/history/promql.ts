/**
 * Builds the PromQL queries for the series that fetchers write. Pure.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import { batchesOf } from '@rollcall/runtime'
import { COARSE, FINE, stepStartOf, type Resolution } from '@rollcall/sentinel'
import type { ChartQuery, Range } from './chart.ts'

/** Steps that are read from the same series. */
export interface Segment extends Range {
  readonly series: Resolution
}

/** The coarse samples of a step have arrived by this long after the end of the step. */
const COARSE_LAG_MS = 120_000
const DAY_MS = 86_400_000
/** By default, VictoriaMetrics refuses a query of more than 16 KiB. */
const NAMES = { itemsMax: Infinity, maxBytes: 10_000 }

export function segmentsOf(range: Range, nowMs: number): Segment[] {
  if (range.stepMs < COARSE.stepMs) return [{ ...range, series: FINE }]
  const cut = stepStartOf(nowMs - COARSE_LAG_MS, range.stepMs)
  return [
    { ...range, to: cut, series: COARSE },
    { ...range, from: cut, series: FINE },
  ]
}

/**
 * Divides a segment into days. A fetcher restarts the counters of a resource after a day without
 * calls, so the growth over a longer time would miss the calls before the restart. On a machine
 * that is at its limit of resources, a restart can come sooner, which only lowers the rank of that
 * resource.
 */
export function daysOf(segment: Segment): Segment[] {
  const days: Segment[] = []
  for (let from = segment.from; from < segment.to; from += DAY_MS) {
    days.push({ ...segment, from, to: Math.min(from + DAY_MS, segment.to) })
  }
  return days
}

/** Returns the label matchers, including the braces. */
export function labelsOf(
  app: string,
  { search = '', resource }: Pick<ChartQuery, 'search' | 'resource'> = {},
): string {
  const words = [...new Set(search.split(/\s+/))].filter(Boolean)
  const matchers = [
    `app=${quoted(originalName(app))}`,
    ...(resource === undefined ? [] : [`resource=${quoted(resource)}`]),
    ...words.map((word) => `resource=~${quoted(`(?is).*${literal(word)}.*`)}`),
  ]
  return `{${matchers.join(',')}}`
}

/**
 * Returns a query for how much each counter has grown in the `ms` before the query time. PromQL's
 * `increase` would only estimate that. A sample at the start of the range changes nothing, so it
 * does not matter whether a store includes it. A counter that has restarted counts from its lowest
 * value.
 */
export function growthOf(selector: string, ms: number, { idleMs }: Resolution): string {
  const range = `${selector}[${ms / 1_000}s]`
  const before = `last_over_time(${selector}[${idleMs / 1_000 + 1}s] offset ${ms / 1_000}s)`
  const least = `min_over_time(${range})`
  return `(last_over_time(${range}) - ((${before} <= ${least}) or ${least}))`
}

/**
 * Returns a query that sums by the label `shown`. That label is the resource name if `pattern`
 * matches it, and is empty otherwise.
 */
export function sumsOf(growth: string, pattern: string): string {
  const sums = `sum by (resource) (${growth})`
  return `sum by (shown) (label_replace(${sums}, "shown", "$1", "resource", ${quoted(pattern)}))`
}

/** Returns regular expressions that together match the names. There is always at least one. */
export function patternsOf(names: readonly string[]): string[] {
  const batches = batchesOf(names.map(literal), NAMES, (name) => Buffer.byteLength(quoted(name)))
  return batches.length === 0 ? ['()'] : batches.map((batch) => `(${batch.join('|')})`)
}

function literal(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
}

/**
 * Quotes a string for PromQL, which accepts JSON escapes. Prometheus refuses a lone surrogate and
 * an unescaped U+FFFD.
 */
function quoted(text: string): string {
  return JSON.stringify(Buffer.from(text).toString()).replaceAll('\uFFFD', String.raw`\ufffd`)
}
