/**
 * Times as people write and read them: in the time zone of the terminal.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { parseDuration } from './durations.ts'

const TIME_OF_DAY = /^(\d{1,2}):(\d{2})(?::(\d{2}))?$/
const DATE_AND_TIME = /^\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}(:\d{2}(\.\d+)?)?(Z|[+-]\d{2}:\d{2})?$/
const AGO = /^\d{1,6}[smhd]$/
const ISO_IN_TEXT = /\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(\.\d+)?Z/g

/**
 * Parses an ISO time, which is local unless it names a zone, a time of day such as `14:03`, which
 * means the last time that it was this time of day, or a duration such as `2h` before now. `what`
 * names the option in the error.
 */
export function parseTime(text: string, what: string, nowMs: number): number {
  if (AGO.test(text)) return nowMs - parseDuration(text, what)
  const atMs = DATE_AND_TIME.test(text) ? Date.parse(text.replace(' ', 'T')) : lastMs(text, nowMs)
  if (!Number.isNaN(atMs)) return atMs
  throw invalidArgument(
    `${what} must be a time such as 14:03, 2h (ago) or 2026-01-31T14:03, not "${text}".`,
  )
}

function lastMs(text: string, nowMs: number): number {
  const [, hours, minutes, seconds = '0'] = TIME_OF_DAY.exec(text) ?? []
  if (Number(hours) > 23 || Number(minutes) > 59 || Number(seconds) > 59) return Number.NaN
  const at = new Date(nowMs)
  at.setHours(Number(hours), Number(minutes), Number(seconds), 0)
  if (at.getTime() > nowMs) at.setDate(at.getDate() - 1)
  return at.getTime()
}

/** Formats a time as `2026-01-31 14:03:09`, in the time zone of the terminal. */
export function localTime(atMs: number): string {
  const at = new Date(atMs)
  const two = (part: number) => String(part).padStart(2, '0')
  const date = [at.getFullYear(), two(at.getMonth() + 1), two(at.getDate())].join('-')
  return `${date} ${[at.getHours(), at.getMinutes(), at.getSeconds()].map(two).join(':')}`
}

/** Converts the UTC times in a message from the registry to local time. */
export function withLocalTimes(sentence: string): string {
  return sentence.replaceAll(ISO_IN_TEXT, (text) => localTime(Date.parse(text)))
}
