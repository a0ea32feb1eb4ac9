/**
 * The date of a static token, as the access file and the commands write it.
 *
 * @module
 */

const DATE = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d))?$/

/** A day means its start in UTC. A time needs its zone, so that all nodes agree. */
export function tokenDateMsOf(text: string): number | undefined {
  const [, day] = DATE.exec(text) ?? []
  const ms = Date.parse(text)
  if (day === undefined || Number.isNaN(ms)) return undefined
  // JavaScript takes February 30 for a day in March.
  return new Date(day).toISOString().startsWith(day) ? ms : undefined
}

/** Returns the shortest text for the date, to the second. */
export function tokenDateText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace(/\.\d+Z$/, 'Z')
    .replace('T00:00:00Z', '')
}
