/**
 * Adds up the metrics of machines for each application, resource and second.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'

/** How long answers of machines are collected before their sums are written. */
const COLLECT_MS = 100

export const COUNTS = ['pass', 'block', 'success', 'exception', 'totalMs'] as const
/** `totalMs` is how long the successful calls took together. */
export type Counts = Record<(typeof COUNTS)[number], number>

/** The calls of a resource in one second. */
export interface Row extends Counts {
  readonly atMs: number
  readonly app: string
  readonly resource: string
}

/** What one machine has answered for the time before `toMs`. */
export interface Answer {
  readonly shard: string
  readonly toMs: number
  readonly rows: readonly Row[]
}

/** Returns a function that adds rows, and resolves when `write` has got their sums as lines of JSON. */
export function summing(write: (line: string) => void): (rows: readonly Row[]) => Promise<void> {
  const sums = new Map<string, Row & { machines: number }>()
  let writing: Promise<void> | undefined
  const writeAll = () => {
    for (const { atMs, app, resource, machines, totalMs, ...calls } of sums.values()) {
      const averageMs = Math.round(totalMs / Math.max(calls.success, 1))
      write(JSON.stringify({ time: new Date(atMs), app, resource, machines, ...calls, averageMs }))
    }
    sums.clear()
    writing = undefined
  }
  return (rows) => {
    for (const row of rows) {
      const key = `${row.atMs} ${row.app} ${row.resource}`
      const sum = sums.get(key)
      if (sum) {
        sum.machines += 1
        for (const name of COUNTS) sum[name] += row[name]
      } else sums.set(key, { ...row, machines: 1 })
    }
    writing ??= sleep(COLLECT_MS).then(writeAll)
    return writing
  }
}
