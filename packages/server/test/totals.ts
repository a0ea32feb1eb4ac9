/**
 * Totals of many runs, to detect runs without events.
 *
 * @module
 */

export type Counts = Record<string, number>

/** Plain data, so that it can be sent between processes. */
export interface Totals {
  runs: number
  failed: number
  /** The number of runs with each exception. */
  readonly exceptions: Counts
  readonly counts: Counts
}

export function noTotals(): Totals {
  return { runs: 0, failed: 0, exceptions: {}, counts: {} }
}

/** The result of one run of any scenario. */
export interface RunResult {
  readonly counts: Counts
  /** Names of the exceptions that applied. */
  readonly exceptions: readonly string[]
  readonly failure?: Failure
}

/** A failed run, summarized in a line and with the events that led to it. */
export interface Failure {
  readonly seed: number
  readonly line: string
  readonly story: string
}

export function addResult(totals: Totals, { counts, exceptions, failure }: RunResult): void {
  totals.runs += 1
  totals.failed += Number(failure !== undefined)
  for (const name of exceptions) add(totals.exceptions, name, 1)
  for (const [name, count] of Object.entries(counts)) add(totals.counts, name, count)
}

export function addTotals(into: Totals, other: Totals): void {
  into.runs += other.runs
  into.failed += other.failed
  for (const [name, count] of Object.entries(other.exceptions)) add(into.exceptions, name, count)
  for (const [name, count] of Object.entries(other.counts)) add(into.counts, name, count)
}

export function add(counts: Counts, name: string, by: number): void {
  counts[name] = (counts[name] ?? 0) + by
}

/** An exception that applies to more runs is a bug. */
const EXCEPTION_SHARE = 0.01
/** Always allowed, since a few runs have a greater variance. */
const EXCEPTION_FREE = 3

/** Returns the exceptions that applied too often. */
export function overused({ runs, exceptions }: Totals): string[] {
  const most = Math.max(EXCEPTION_FREE, EXCEPTION_SHARE * runs)
  return Object.entries(exceptions)
    .filter(([, count]) => count > most)
    .map(([name, count]) => `"${name}" explains ${count} of ${runs} runs`)
}
