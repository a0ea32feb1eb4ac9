/**
 * Durations, sizes and dates as people write them: `250ms`, `10s`, `5m`; `100MiB`; `2026-01-31`.
 *
 * @module
 */

export const DURATION_PATTERN = '^([0-9]{1,12})(ms|s|m|h|d|w)?$'
const DURATION = new RegExp(DURATION_PATTERN)

const MS_PER_UNIT: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
}

/**
 * Parses a duration. A number without a unit is milliseconds. Returns undefined for invalid text.
 */
export function durationMsOf(text: string): number | undefined {
  const [, count, unit = 'ms'] = DURATION.exec(text) ?? []
  const perUnit = MS_PER_UNIT[unit]
  return count === undefined || perUnit === undefined ? undefined : Number(count) * perUnit
}

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
}

/** Parses a size. A number without a unit is bytes. Returns undefined for invalid text. */
export function byteCountOf(text: string): number | undefined {
  const [, digits, unit = ''] = /^(\d+) ?([KMG]iB)?$/.exec(text) ?? []
  const bytes = Number(digits) * (BYTES_PER_UNIT[unit] ?? 1)
  return Number.isSafeInteger(bytes) ? bytes : undefined
}

const SIZE_STEP = 1_024
const SIZE_UNITS = ['KiB', 'MiB', 'GiB', 'TiB']

/** Shows a number of bytes for people: `512 B`, `1.5 MiB`. */
export function byteText(bytes: number): string {
  if (bytes < SIZE_STEP) return `${bytes} B`
  let size = bytes / SIZE_STEP
  let at = 0
  while (size >= SIZE_STEP && at < SIZE_UNITS.length - 1) {
    size /= SIZE_STEP
    at += 1
  }
  return `${size.toFixed(1)} ${SIZE_UNITS[at]}`
}

const DATE = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d))?$/

/**
 * Parses the date of a static token in the access file. A date without a time means the start of
 * that day in UTC. A time must have a time zone, so that all nodes agree.
 */
export function tokenDateMsOf(text: string): number | undefined {
  const [, day] = DATE.exec(text) ?? []
  const ms = Date.parse(text)
  if (day === undefined || Number.isNaN(ms)) return undefined
  // JavaScript parses February 30 as a day in March.
  return new Date(day).toISOString().startsWith(day) ? ms : undefined
}

/** Returns the shortest text for the date, to the second. */
export function tokenDateText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace(/\.\d+Z$/, 'Z')
    .replace('T00:00:00Z', '')
}
