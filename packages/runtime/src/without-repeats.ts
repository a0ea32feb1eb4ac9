/**
 * Limits the rate of a log, for conditions that recur with every request, timer or retry.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import type { LogFields, Logger } from './logger.ts'

const WITHIN_MS = 60_000
/**
 * How many different lines with the same message are tracked. Further lines are counted together.
 */
const LINES_MAX = 20

/**
 * Returns a log that writes each line at once, but counts its repetitions. After a minute with
 * repetitions, it writes the line again with their number, `repeated`. Do not use it for lines that
 * alternate, such as the start and the end of a state, because the latest line could be missing.
 */
export function withoutRepeats(log: Logger, clock: Pick<Clock, 'after'>): Logger {
  /** The repetitions of each line since it was last written. */
  const counts = new Map<string, number>()
  const linesWith = (message: string) =>
    [...counts.keys()].filter((line) => line.startsWith(message)).length
  const at = (level: keyof Logger) => (facts: LogFields, message: string) => {
    const line = repeatKey(facts, message)
    const isSeparate = counts.has(line) || linesWith(message) < LINES_MAX
    const key = isSeparate ? line : message
    const count = counts.get(key)
    if (count !== undefined) {
      counts.set(key, count + 1)
      return
    }
    const summarize = () => {
      const repeated = counts.get(key) ?? 0
      counts.delete(key)
      if (repeated === 0) return
      begin()
      log[level]({ ...(isSeparate && facts), repeated, withinMs: WITHIN_MS }, message)
    }
    const begin = () => {
      counts.set(key, 0)
      clock.after(WITHIN_MS, summarize, 'background')
    }
    begin()
    log[level](facts, message)
  }
  return { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
}

function repeatKey(facts: LogFields, message: string): string {
  const plain = (_name: string, value: unknown) => (value instanceof Error ? value.message : value)
  return message + JSON.stringify(facts, plain)
}
