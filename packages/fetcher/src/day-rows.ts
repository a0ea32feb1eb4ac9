/**
 * Turns the batches of machines into the lines of the files. Pure.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import { dayOf, type LossRow, type MetricLine, type SumRow } from '@rollcall/sentinel'
import type { Addition } from './day-folder.ts'
import type { Batch, FetchedMachine } from './store.ts'

export interface MachineBatch {
  readonly machine: FetchedMachine
  readonly batch: Batch
}

type Sum = Record<'machines' | 'pass' | 'block' | 'success' | 'exception' | 'totalMs', number>

/** Adds up the machines of each application. Losses get the time `nowMs`. */
export function additionsOf(batches: readonly MachineBatch[], nowMs: number): Addition[] {
  const days = new Map<string, string>()
  for (const [app, seconds] of sumsOf(batches)) {
    for (const [atMs, resources] of seconds) {
      const time = new Date(atMs).toISOString()
      const rows = Array.from(resources, ([resource, { totalMs, ...calls }]): SumRow => {
        const averageMs = Math.round(totalMs / Math.max(calls.success, 1))
        return { time, app, resource, ...calls, averageMs }
      })
      days.set(dayOf(atMs), (days.get(dayOf(atMs)) ?? '') + textOf(rows))
    }
  }
  const time = new Date(nowMs).toISOString()
  const losses = batches.flatMap(({ machine: { app, id }, batch }) =>
    batch.losses.map((loss): LossRow => ({ time, app, machine: id, ...loss })),
  )
  return [
    ...Array.from(days, ([day, text]) => ({ day, isLoss: false, text })),
    ...(losses.length > 0 ? [{ day: dayOf(nowMs), isLoss: true, text: textOf(losses) }] : []),
  ]
}

/** Sums the lines by application, second and resource. */
function sumsOf(batches: readonly MachineBatch[]): Map<string, Map<number, Map<string, Sum>>> {
  const apps = new Map<string, Map<number, Map<string, Sum>>>()
  for (const { machine, batch } of batches) {
    const seconds = getOrAdd(apps, machine.app, () => new Map())
    for (const line of batch.lines) {
      const resources = getOrAdd(seconds, line.atMs, () => new Map())
      add(resources, line)
    }
  }
  return apps
}

function add(resources: Map<string, Sum>, line: MetricLine): void {
  const none = (): Sum => ({ machines: 0, pass: 0, block: 0, success: 0, exception: 0, totalMs: 0 })
  const sum = getOrAdd(resources, line.resource, none)
  sum.machines += 1
  sum.pass += line.passed
  sum.block += line.blocked
  sum.success += line.ended
  sum.exception += line.failed
  sum.totalMs += line.responseMs * line.ended
}

function textOf(rows: readonly object[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join('')
}
