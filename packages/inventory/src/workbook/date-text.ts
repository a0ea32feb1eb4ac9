/**
 * Writes the dates and times of a workbook as text, rounded to seconds. Pure.
 *
 * @module
 */

const ISO_DATE = /^(\d{4}-\d\d-\d\d)?T?(\d\d:\d\d:\d\d(?:\.\d+)?)Z?$/
const ISO_DURATION = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?$/
const DAY_ZERO = '1899-12-30'

/**
 * A workbook has no time zones. It stores a time of day as a time on day 0 of its date system, which
 * is before 1900, or the first day of 1904.
 */
export function dateText(date: Date): string {
  const rounded = new Date(Math.round(date.getTime() / 1_000) * 1_000)
  if (Number.isNaN(rounded.getTime())) return '#NUM!'
  const [day = '', time = ''] = rounded.toISOString().split(/[T.]/)
  if (rounded.getUTCFullYear() < 1900 || day === '1904-01-01') return time
  return time === '00:00:00' ? day : `${day} ${time}`
}

/**
 * Returns the text of a cell in ISO 8601, as for a cell that stores the same value as a number. A
 * duration becomes its number of days. A value with an offset keeps it.
 */
export function isoText(iso: string): string {
  const [, day = DAY_ZERO, time] = ISO_DATE.exec(iso) ?? []
  if (time !== undefined) return dateText(new Date(`${day}T${time}Z`))
  const [duration, hours = 0, minutes = 0, seconds = 0] = ISO_DURATION.exec(iso) ?? []
  if (duration === undefined) return iso.replace('T', ' ')
  return String((3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds)) / 86_400)
}
