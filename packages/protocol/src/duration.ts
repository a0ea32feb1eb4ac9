/**
 * Durations as people write them: `250`, `250ms`, `10s`, `5m`.
 *
 * @module
 */

const DURATION = /^(\d{1,12})(ms|s|m|h|d)?$/

const MS_PER_UNIT: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** A number without a unit is milliseconds. Returns undefined for a text that is no duration. */
export function durationMsOf(text: string): number | undefined {
  const [, count, unit = 'ms'] = DURATION.exec(text) ?? []
  const perUnit = MS_PER_UNIT[unit]
  return count === undefined || perUnit === undefined ? undefined : Number(count) * perUnit
}
