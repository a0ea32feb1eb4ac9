/**
 * The calls of each resource since the start of this process, in the text format of Prometheus.
 *
 * @module
 */

import { COUNTS, type Counts, type Row } from './sums.ts'

/** Resources may be URLs with ids in them. Those beyond the limits are counted together. */
const SERIES_MAX = 10_000
const RESOURCE_MAX_LENGTH = 1_000

const METRICS = [
  ['pass', 'sentinel_passed_total', 'Calls that the rules let pass.', 1],
  ['block', 'sentinel_blocked_total', 'Calls that a rule blocked.', 1],
  ['success', 'sentinel_completed_total', 'Calls that have ended.', 1],
  ['exception', 'sentinel_failed_total', 'Calls that have ended with an exception.', 1],
  ['totalMs', 'sentinel_response_seconds_total', 'The time of the completed calls.', 1_000],
] as const

/** By the text of the labels. */
const totals = new Map<string, Counts>()

export function count(row: Row): void {
  const own = `app=${quoted(row.app)},resource=${quoted(row.resource)}`
  const fits = totals.size < SERIES_MAX && row.resource.length <= RESOURCE_MAX_LENGTH
  const labels = fits || totals.has(own) ? own : 'app="__other__",resource="__other__"'
  const total = totals.get(labels) ?? { pass: 0, block: 0, success: 0, exception: 0, totalMs: 0 }
  for (const name of COUNTS) total[name] += row[name]
  totals.set(labels, total)
}

export function exposition(): string {
  return METRICS.flatMap(([field, name, help, divisor]) => [
    `# HELP ${name} ${help}\n# TYPE ${name} counter\n`,
    ...Array.from(totals, ([labels, total]) => `${name}{${labels}} ${total[field] / divisor}\n`),
  ]).join('')
}

function quoted(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`
}
