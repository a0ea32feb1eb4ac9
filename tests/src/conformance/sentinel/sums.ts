/**
 * The numbers of calls according to the applications and to each store, in one form.
 *
 * @module
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SentinelHistory } from '@rollcall/protocol'

/** By `passed RESOURCE`, `blocked RESOURCE` and `failed RESOURCE`, without zeros. */
export type Sums = Readonly<Record<string, number>>

/** As Prometheus returns it for a range. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>
  readonly values: readonly (readonly [number, string])[]
}

const COUNTS = ['passed', 'blocked', 'failed'] as const

type Calls = Partial<Record<(typeof COUNTS)[number], number>> & { readonly resource: string }

/** Takes the output of `BusyShop.java`. */
export function printedSums(lines: readonly string[]): Sums {
  const rows = lines.filter((line) => /^\S+( \d+){3}$/.test(line)).map((line) => line.split(' '))
  return sumsOf(
    rows.map(([name = '', passed, blocked, failed]) => ({
      resource: decodeURIComponent(name),
      passed: Number(passed),
      blocked: Number(blocked),
      failed: Number(failed),
    })),
  )
}

/** Returns the metric log of Sentinel in a folder, with its indexes. */
export function logFilesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.includes('-metrics.log'))
    .map((name) => join(folder, name))
}

/** Takes the folders in which Sentinel logs. */
export function loggedSums(folders: readonly string[]): Sums {
  const files = folders.flatMap(logFilesIn).filter((file) => !file.endsWith('.idx'))
  return sumsOf(
    files.flatMap(linesOf).map((line) => {
      const [, , resource = '', passed, blocked, , failed] = line.split('|')
      return { resource, passed: Number(passed), blocked: Number(blocked), failed: Number(failed) }
    }),
  )
}

/** Adds the last values of the counters whose names have the suffix. */
export function counterSums(all: readonly Series[], suffix: '' | '_5m'): Sums {
  return sumsOf(
    COUNTS.flatMap((count) =>
      all
        .filter(({ metric }) => metric['__name__'] === `sentinel_${count}${suffix}_total`)
        .map(({ metric, values }) => ({
          resource: metric['resource'] ?? '',
          [count]: Number(values.at(-1)?.[1]),
        })),
    ),
  )
}

export function folderSums(folder: string): Sums {
  type Row = { resource: string; pass: number; block: number; exception: number }
  return sumsOf(
    rowsIn<Row>(folder, '.ndjson').map(({ resource, pass, block, exception }) => ({
      resource,
      passed: pass,
      blocked: block,
      failed: exception,
    })),
  )
}

export function chartSums({ resources }: SentinelHistory): Sums {
  return sumsOf(
    resources.flatMap(({ resource, points }) => points.map((point) => ({ ...point, resource }))),
  )
}

/** Returns what `stored` lacks; a surplus is negative. */
export function missingIn(stored: Sums, made: Sums): Sums {
  const keys = Object.keys({ ...made, ...stored })
  const differences = keys.map((key) => [key, (made[key] ?? 0) - (stored[key] ?? 0)] as const)
  return Object.fromEntries(differences.filter(([, difference]) => difference !== 0))
}

/** Returns the complete lines of the files whose names have this ending. */
export function rowsIn<Row>(folder: string, ending: string): Row[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(ending))
    .flatMap((name) => linesOf(join(folder, name)))
    .map((line) => JSON.parse(line) as Row)
}

function linesOf(file: string): string[] {
  return readFileSync(file, 'utf8').split('\n').slice(0, -1)
}

function sumsOf(all: readonly Calls[]): Sums {
  const sums: Record<string, number> = {}
  for (const calls of all) {
    for (const count of COUNTS) {
      const key = `${count} ${calls.resource}`
      if (calls[count]) sums[key] = (sums[key] ?? 0) + calls[count]
    }
  }
  return sums
}
