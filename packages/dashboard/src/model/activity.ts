/**
 * Prepares the current figures of Sentinel resources for the table and for the form of a rule.
 *
 * @module
 */

import {
  loggedName,
  type SentinelActivity,
  type SentinelFigures,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelSortField,
} from '@rollcall/protocol'
import { resourceOf } from './rule-form.ts'
import { parseSorting, type Sorting } from './sorting.ts'

/** A resource or an entrance. It has no figures if it comes from a node before 0.7.0. */
export interface ActivityRow extends Partial<SentinelActivity['resources'][number]> {
  readonly resource: string
  /** Undefined if the row has no children. */
  readonly isOpen?: boolean
}

export type RowOrder = Sorting<SentinelSortField>

export const FIGURE_TITLES: Readonly<Record<keyof SentinelFigures, string>> = {
  passedQps: 'Passed/s',
  blockedQps: 'Blocked/s',
  failedQps: 'Failed/s',
  threads: 'Threads',
  responseMs: 'Response (ms)',
  minutePassed: 'Passed in 1\u00A0min',
  minuteBlocked: 'Blocked in 1\u00A0min',
}

/** Reads the URL parameter `sort`. By default, the busiest resource is first. */
export function orderOf(parameter: string): RowOrder {
  const sorting = parseSorting(parameter)
  const isKnown = sorting.column === 'resource' || Object.hasOwn(FIGURE_TITLES, sorting.column)
  return isKnown ? (sorting as RowOrder) : { column: 'minutePassed', direction: 'descending' }
}

/** Formats a figure. Only small values keep their decimal. */
export function figureText(value: number | undefined): string {
  if (value === undefined) return '–'
  return (value < 100 ? value : Math.round(value)).toLocaleString('en')
}

/** Omits the descendants of the rows whose ids are in `collapsed`. */
export function visibleRows(
  rows: readonly ActivityRow[],
  collapsed: ReadonlySet<string>,
): ActivityRow[] {
  const visible: ActivityRow[] = []
  let depthMax = Infinity
  for (const [at, row] of rows.entries()) {
    const { id = '', depth = 0 } = row
    if (depth > depthMax) continue
    const isOpen = !collapsed.has(id)
    const hasChildren = (rows[at + 1]?.depth ?? 0) > depth
    depthMax = isOpen ? Infinity : depth
    visible.push(hasChildren ? { ...row, isOpen } : row)
  }
  return visible
}

/** Returns the resource whose calls a rule measures. Empty if there is no single such resource. */
export function measuredResource(kind: SentinelRuleKind, rule: SentinelRule): string {
  if (kind === 'flow' && rule['strategy'] === 1)
    return resourceOf({ resource: rule['refResource'] })
  return kind === 'api' || kind === 'system' || rule['regex'] === true ? '' : resourceOf(rule)
}

/**
 * Whether a machine's current load exceeds the limit of a flow rule. False if the rule does not
 * count all calls of one machine, since the figures cannot be compared with such a limit.
 */
export function exceedsLimit(
  { count, grade, limitApp = 'default', strategy, clusterMode }: SentinelRule,
  load: Pick<SentinelFigures, 'passedQps' | 'blockedQps' | 'threads'>,
): boolean {
  if (limitApp !== 'default' || strategy === 2 || clusterMode === true) return false
  // The blocked calls of a related resource stay blocked, whatever this rule allows.
  const rate = strategy === 1 ? load.passedQps : load.passedQps + load.blockedQps
  return (grade === 0 ? load.threads : rate) > Number(count)
}

/** Returns the distinct names whose calls are in the chart with the name `logged`. */
export function namesLoggedAs(logged: string, names: readonly string[]): string[] {
  return [...new Set(names)].filter((name) => loggedName(name) === logged)
}
