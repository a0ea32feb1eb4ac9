/**
 * Finds the lines of one application in the text of a day file. Pure. A person may have saved the
 * file, so any JSON of a line counts, and all other lines are skipped.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

export interface DayLine {
  readonly atMs: number
  /** Undefined in a line about lost seconds. */
  readonly resource: string | undefined
  /** In the order of `COUNTS`, or only the lost seconds. */
  readonly counts: readonly number[]
}

/** How fetchers begin a line. */
const START = '{"time":"'
const ZONE_AT = `${START}2026-12-24T00:00:00.000`.length
const RESOURCE_MAX_LENGTH = 1_024

/** Yields the lines from `fromMs` on. Most others are skipped without parsing them. */
export function* linesOf(text: string, app: string, fromMs: number): Generator<DayLine> {
  // A slash is the only character of a stored name that programs escape in JSON.
  const mark = `${app.slice(app.lastIndexOf('/') + 1)}"`
  const earliest = START + new Date(fromMs).toISOString()
  for (let at = text.indexOf(mark); at !== -1;) {
    const end = text.indexOf('\n', at)
    const line = text.slice(text.lastIndexOf('\n', at) + 1, end === -1 ? undefined : end)
    at = end === -1 ? end : text.indexOf(mark, end)
    // A line that was torn by a crash has no end, so the next one continues it.
    const last = line.slice(Math.max(line.lastIndexOf(START), 0)).trim()
    if (last[ZONE_AT] === 'Z' && last.startsWith(START) && last < earliest) continue
    const row = tryJson(last)
    const found = isObject(row) && row['app'] === app ? lineOf(row) : undefined
    if (found && found.atMs >= fromMs) yield found
  }
}

/** Whether the text after the last line break is a line that lacks only its own. */
export function isWholeLine(text: string): boolean {
  return isObject(tryJson(text.trim()))
}

function lineOf(row: Readonly<Record<string, unknown>>): DayLine | undefined {
  const { time, resource, pass, block, success, exception, averageMs, seconds } = row
  const atMs = typeof time === 'string' ? Date.parse(time) : Number.NaN
  if (resource === undefined) return { atMs, resource, counts: [countOf(seconds)] }
  if (typeof resource !== 'string' || resource.length > RESOURCE_MAX_LENGTH) return undefined
  const ended = countOf(success)
  const totalMs = ended * countOf(averageMs)
  const counts = [countOf(pass), countOf(block), ended, countOf(exception), totalMs]
  return { atMs, resource, counts }
}

function countOf(value: unknown): number {
  return typeof value === 'number' && value > 0 && value <= Number.MAX_SAFE_INTEGER ? value : 0
}
