/**
 * Finds the lines of one application in the text of a day file. Pure. A person may have edited and
 * saved the file, so a line is accepted in any JSON formatting, and all other lines are skipped.
 *
 * @module
 */

import { isObject, LIMITS } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

export interface DayLine {
  readonly atMs: number
  /** Undefined in a line about lost seconds. */
  readonly resource: string | undefined
  /** The counts in the order of `COUNTS`. A line about lost seconds has only their number. */
  readonly counts: readonly number[]
}

/** The text with which fetchers begin each line. */
const START = '{"time":"'
const ZONE_AT = `${START}2026-12-24T00:00:00.000`.length

/**
 * Yields the application's lines from `fromMs` on. Most other lines are skipped without being
 * parsed.
 */
export function* linesOf(text: string, app: string, fromMs: number): Generator<DayLine> {
  // A slash is the only character of a stored name that programs escape in JSON.
  const mark = `${app.slice(app.lastIndexOf('/') + 1)}"`
  const earliest = START + new Date(fromMs).toISOString()
  for (let at = text.indexOf(mark); at !== -1;) {
    const end = text.indexOf('\n', at)
    const line = text.slice(text.lastIndexOf('\n', at) + 1, end === -1 ? undefined : end)
    at = end === -1 ? end : text.indexOf(mark, end)
    // A line that was torn by a crash has no line break, so the next line is appended to it. Use
    // only the last part.
    const last = line.slice(Math.max(line.lastIndexOf(START), 0)).trim()
    if (last[ZONE_AT] === 'Z' && last.startsWith(START) && last < earliest) continue
    const row = tryJson(last)
    const found = isObject(row) && row['app'] === app ? lineOf(row) : undefined
    if (found && found.atMs >= fromMs) yield found
  }
}

/** Whether the text after the last line break is a complete line that only lacks its line break. */
export function isWholeLine(text: string): boolean {
  return isObject(tryJson(text.trim()))
}

function lineOf(row: Readonly<Record<string, unknown>>): DayLine | undefined {
  const { time, resource, pass, block, success, exception, averageMs, seconds } = row
  const atMs = typeof time === 'string' ? Date.parse(time) : Number.NaN
  if (resource === undefined) return { atMs, resource, counts: [countOf(seconds)] }
  if (typeof resource !== 'string' || resource.length > LIMITS.sentinelResourceMaxLength)
    return undefined
  const ended = countOf(success)
  const totalMs = ended * countOf(averageMs)
  const counts = [countOf(pass), countOf(block), ended, countOf(exception), totalMs]
  return { atMs, resource, counts }
}

function countOf(value: unknown): number {
  return typeof value === 'number' && value > 0 && value <= Number.MAX_SAFE_INTEGER ? value : 0
}
