/**
 * Durations as Go writes them, such as `10s`, `1m30s` and `0.5h`.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

const MS_OF: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
}
/** One character beyond Latin-1 would make V8 keep this whole chunk of the bundle in UTF-16. */
const PART = /(\d+(?:\.\d*)?|\.\d+)(ns|[u\u00B5\u03BC]s|ms|s|m|h)/gy
const TEXT_MAX_LENGTH = 64

/** Returns whole milliseconds, rounded up. Throws `invalid_argument`, also for a negative duration. */
export function durationMsOf(field: string, text: string): number {
  // The Go client sends `0s` for each duration that is not set.
  if (text === '0' || text === '0s') return 0
  let ms = 0
  let length = 0
  for (const [part, count, unit = ''] of text.slice(0, TEXT_MAX_LENGTH).matchAll(PART)) {
    ms += Number(count) * (MS_OF[unit] ?? 0)
    length += part.length
  }
  // Rounding to nanoseconds first keeps 1.1s from becoming 1101 ms.
  const wholeMs = Math.ceil(Math.round(ms * 1e6) / 1e6)
  if (length > 0 && length === text.length && Number.isSafeInteger(wholeMs)) return wholeMs
  throw invalidArgument(`${field} must be a duration such as "10s" or "1m30s".`, { field })
}
