/**
 * The results file, from which the manual's figures are generated.
 *
 * @module
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import type { Report } from '../suite/scenario.ts'
import type { Benchmark } from './benchmarks.ts'

export const RESULTS_FILE = 'docs/reference/figures.json'
/** How often each benchmark runs, each time with new servers. */
export const RUNS = 3
export const OURS = 'Rollcall'

export type Results = Readonly<Partial<Record<Benchmark, Result>>>

export interface Result {
  /** The arguments of `npm run bench`. */
  readonly args: string
  readonly machine: string
  readonly measures: Readonly<Record<string, Measure>>
}

interface Measure {
  readonly unit: string
  /** For each server, its value in each run. */
  readonly runs: Record<string, number[]>
}

const SIGNIFICANT_DIGITS = 4

/** Combines the reports of all runs of a benchmark. */
export function resultOf(args: string, reports: readonly Report[]): Result {
  const measures: Record<string, Measure> = {}
  for (const { measure, ours, compared = [] } of reports.flatMap(({ rows }) => rows)) {
    const { runs } = (measures[measure] ??= { unit: ours.unit, runs: {} })
    for (const { name, value } of [{ name: OURS, value: ours.value }, ...compared]) {
      // A report has null for a value that could not be measured.
      if (!Number.isFinite(value)) continue
      runs[name] = [...(runs[name] ?? []), Number(value.toPrecision(SIGNIFICANT_DIGITS))]
    }
  }
  return { args, machine: reports[0]?.machine ?? '', measures }
}

export function readResults(): Results {
  const path = join(ROOT, RESULTS_FILE)
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Results) : {}
}

/** Writes the values of each server on one line. */
export function writeResults(results: Results): void {
  const text = JSON.stringify(results, undefined, 2).replaceAll(
    /\[\n[^\]]*\]/g,
    (values) => `[${(JSON.parse(values) as number[]).join(', ')}]`,
  )
  writeFileSync(join(ROOT, RESULTS_FILE), `${text}\n`)
}
