/**
 * The duration of a long poll.
 *
 * @module
 */

import { WAIT_PATTERN } from '@rollcall/protocol'

const WAIT = new RegExp(WAIT_PATTERN)
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000 }

/** Returns milliseconds, at most `maxMs`; 0 if the parameter is absent. */
export function parseWait(text: string | undefined, maxMs: number): number {
  if (text === undefined) return 0
  const [, unit = 'ms'] = WAIT.exec(text) ?? []
  return Math.min(Number.parseInt(text, 10) * (UNITS[unit] ?? 1), maxMs)
}
