/**
 * Finds the runs of one figure in the results, and formats them as a median with its range.
 *
 * @module
 */

import { quantile } from '../tools/quantile.ts'
import { BENCHMARKS, type Benchmark } from './benchmarks.ts'
import { OURS, RUNS, type Results } from './results.ts'

/** Names one figure in the results. */
export interface Source {
  readonly benchmark: Benchmark
  /** The text of the row that the benchmark prints. */
  readonly measure: string
  /** Default: our node. */
  readonly server?: string
}

export interface Series {
  readonly unit: string
  readonly median: number
  readonly min: number
  readonly max: number
}

/** Times from this length on are shown in seconds. */
const SECONDS_FROM_MS = 1_000

/** Throws if the figure lacks a run, or was measured with other arguments than today's. */
export function seriesOf(results: Results, { benchmark, measure, server = OURS }: Source): Series {
  const { args, measures } = results[benchmark] ?? {}
  const { unit = '', runs } = measures?.[measure] ?? {}
  const values = Float64Array.from(runs?.[server] ?? []).sort()
  if (values.length < RUNS || args !== BENCHMARKS[benchmark]) {
    throw new Error(
      `The results lack ${RUNS} current runs of "${measure}" for ${server}; run "npm run figures -- ${benchmark}".`,
    )
  }
  return { unit, median: quantile(values, 0.5), min: quantile(values, 0), max: quantile(values, 1) }
}

/** Returns the description of the machine. Throws if the results come from several machines. */
export function machineIn(results: Results): string {
  const [first = '', ...others] = new Set(Object.values(results).map(({ machine }) => machine))
  if (others.length === 0) return first
  throw new Error('The results come from several machines; run "npm run figures" on one of them.')
}

/** For example `4.2 s (3.9 to 4.75)`. Omits the range if all runs look the same. */
export function seriesText({ unit, median, min, max }: Series): string {
  const isLong = unit === ' ms' && median >= SECONDS_FROM_MS
  const text = (value: number): string =>
    (isLong ? value / 1_000 : value).toLocaleString('en-GB', { maximumSignificantDigits: 3 })
  const range = text(min) === text(max) ? '' : ` (${text(min)} to ${text(max)})`
  return `${text(median)}${isLong ? ' s' : unit}${range}`
}
