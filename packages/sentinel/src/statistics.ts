/**
 * Reads the counters in the answers of Sentinel's commands `clusterNode` and `jsonTree`.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { isResourceName } from './formats.ts'

const COUNTERS = [
  'passQps',
  'blockQps',
  'successQps',
  'exceptionQps',
  'averageRt',
  'threadNum',
  'oneMinutePass',
  'oneMinuteBlock',
  'oneMinuteException',
] as const
/** Larger values cannot be real, and could make a sum infinite. */
const COUNTER_MAX = 1e12

/** Despite their names, the `…Qps` counters are the calls of the last 500 to 1,000 ms. */
export type Counters = Readonly<Record<(typeof COUNTERS)[number], number>>

export interface Statistic {
  readonly resource: string
  /** In a tree: the index of the parent, which precedes its children. The root has none. */
  readonly parent: number | undefined
  readonly counters: Counters
}

export interface Statistics {
  readonly rows: readonly Statistic[]
  /** The time on the machine's clock. Undefined if the machine knows no resource. */
  readonly nowMs: number | undefined
}

/** Returns undefined if the text is not an answer of one of these commands. */
export function statisticsOf(text: string): Statistics | undefined {
  const nodes = tryJson(text)
  if (!Array.isArray(nodes)) return undefined
  const rows: Statistic[] = []
  const indexes = new Map<unknown, number | undefined>()
  let nowMs: number | undefined
  for (const node of nodes as unknown[]) {
    if (!isObject(node)) return undefined
    const { resource, id, parentId, timestamp } = node
    if (typeof resource !== 'string') return undefined
    const parent = indexes.get(parentId)
    const isKept = isResourceName(resource)
    // The children of an omitted row move to its parent.
    if (typeof id === 'string') indexes.set(id, isKept ? rows.length : parent)
    if (isKept) rows.push({ resource, parent, counters: countersOf(node) })
    if (Number.isSafeInteger(timestamp)) nowMs = timestamp as number
  }
  return { rows, nowMs }
}

function countersOf(node: Readonly<Record<string, unknown>>): Counters {
  const counters: Partial<Record<keyof Counters, number>> = {}
  for (const name of COUNTERS) {
    const value = node[name]
    const isValid = typeof value === 'number' && value > 0 && value < COUNTER_MAX
    counters[name] = isValid ? Math.round(value) : 0
  }
  return counters as Counters
}
