/**
 * Reads the answers of Sentinel's commands `metric` and `clusterNode`.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

/** The calls of one resource in one second. */
export interface MetricLine {
  /** The start of the second. */
  readonly atMs: number
  readonly resource: string
  readonly passed: number
  readonly blocked: number
  /** The number of completed calls, including those that failed. Sentinel calls this `success`. */
  readonly ended: number
  readonly failed: number
  /** The mean response time of the completed calls. */
  readonly responseMs: number
}

export interface MetricPage {
  readonly lines: readonly MetricLine[]
  /** The number of lines that came from the log, as Sentinel counts them for `maxLines`. */
  readonly count: number
  readonly unreadable: number
}

export interface KnownResources {
  readonly names: ReadonlySet<string>
  /** The time on the machine's clock. Undefined if the machine knows no resource. */
  readonly nowMs: number | undefined
}

export const GARBLES =
  'it garbles names outside ASCII; start it with -Dfile.encoding=UTF-8, and for spring-mvc also with -Dserver.servlet.encoding.force=true'

export const NOT_SENTINEL = "the answer is not in Sentinel's format"

/** Sentinel appends these to each answer. They are not in its log. */
const APPENDED = new Set(['__system_load__', '__cpu_usage__'])
/** Sentinel reports these figures of the whole process as if they were resources. */
const PSEUDO = new Set(['__total_inbound_traffic__', ...APPENDED])
/** Later versions append fields. The response time is negative after a clock has gone back. */
const LINE =
  /^(\d{1,15})\|([^|]+)\|(\d{1,12})\|(\d{1,12})\|(\d{1,12})\|(\d{1,12})\|(-?\d{1,12})(?:\||\r?$)/
/**
 * Twice the largest `maxLines`, because Sentinel returns extra lines to complete the last second.
 */
const LINES_MAX = 24_000

/** Returns undefined if the text is not an answer of `metric`. */
export function metricPageOf(text: string): MetricPage | undefined {
  // Early Sentinel versions answer "No metrics" instead of an empty body.
  const rows = text.startsWith('No metrics') ? [] : text.split('\n', LINES_MAX).filter(Boolean)
  const lines: MetricLine[] = []
  let unreadable = 0
  let appended = 0
  for (const row of rows) {
    const [, at, resource, passed, blocked, ended, failed, response] = LINE.exec(row) ?? []
    if (resource === undefined || resource.length > LIMITS.sentinelResourceMaxLength)
      unreadable += 1
    else if (APPENDED.has(resource)) appended += 1
    else if (!PSEUDO.has(resource)) {
      lines.push({
        atMs: secondOf(Number(at)),
        resource,
        passed: Number(passed),
        blocked: Number(blocked),
        ended: Number(ended),
        failed: Number(failed),
        responseMs: Math.max(0, Number(response)),
      })
    }
  }
  const isGarbage = unreadable > 0 && unreadable === rows.length
  return isGarbage ? undefined : { lines, count: rows.length - appended, unreadable }
}

/** Returns undefined if the text is not an answer of `clusterNode`. */
export function knownResourcesOf(text: string): KnownResources | undefined {
  const nodes = tryJson(text)
  if (!Array.isArray(nodes)) return undefined
  const names = new Set<string>()
  let nowMs: number | undefined
  for (const node of nodes as (Readonly<Record<string, unknown>> | null)[]) {
    const { resource, timestamp } = node ?? {}
    if (typeof resource !== 'string') return undefined
    if (isResourceName(resource)) names.add(resource)
    if (Number.isSafeInteger(timestamp)) nowMs = timestamp as number
  }
  return { names, nowMs }
}

/** False for the figures of the whole process, and for names that are too long for a rule. */
export function isResourceName(name: string): boolean {
  return name.length <= LIMITS.sentinelResourceMaxLength && !PSEUDO.has(name)
}

/** Whether a client has replaced characters that it could not encode. */
export function isGarbled(text: string): boolean {
  return /\uFFFD|\?\?/.test(text)
}

/** Returns the start of the second. */
export function secondOf(ms: number): number {
  return Math.floor(ms / 1_000) * 1_000
}
