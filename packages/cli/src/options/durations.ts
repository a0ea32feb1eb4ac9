/**
 * Durations as people write them: `250`, `250ms`, `10s`, `5m`, `2h`, `7d`, `1w`.
 *
 * @module
 */

import { Option } from 'commander'
import { durationMsOf, invalidArgument } from '@rollcall/protocol'

/** Parses a duration, by default in milliseconds. `what` names the option in the error. */
export function parseDuration(text: string, what: string): number {
  const ms = durationMsOf(text)
  if (ms === undefined) {
    throw invalidArgument(`${what} must be a duration such as 10s, 5m or 1500ms, not "${text}".`)
  }
  return ms
}

export function durationOption(flag: string, description: string): Option {
  return new Option(`${flag} <DURATION>`, description).argParser((text) =>
    parseDuration(text, flag),
  )
}

/**
 * Throws if a duration is out of range. Call this after parsing, so that the warning about a
 * missing unit is printed first.
 */
export function checkDuration(
  option: string,
  ms: number | undefined,
  [minMs, maxMs]: readonly [number, number],
): void {
  if (ms === undefined || (ms >= minMs && ms <= maxMs)) return
  throw invalidArgument(`${option} must be from ${durationText(minMs)} to ${durationText(maxMs)}.`)
}

/** Returns a warning for a duration without a unit. `start` is what precedes it, such as `--ttl `. */
export function unitWarning(text: string, start: string): string | undefined {
  const ms = /^\d{1,12}$/.test(text) ? Number(text) : 0
  if (ms === 0) return undefined
  const meaning = `${start}${text} means ${ms} ms, since it has no unit.`
  if (ms < 1_000) return `${meaning} For seconds, write ${ms}s; otherwise ${ms}ms.`
  return `${meaning} Write ${durationText(ms)} for that time, or ${ms}s for seconds.`
}

/** Formats a duration as an option accepts it. */
export function durationText(ms: number): string {
  return formatDuration(ms).replace(' ', '')
}

/** Formats a duration in the largest unit that gives a whole number. */
export function formatDuration(ms: number): string {
  if (ms % 60_000 === 0 && ms > 0) return `${ms / 60_000} m`
  return ms % 1_000 === 0 ? `${ms / 1_000} s` : `${ms} ms`
}
