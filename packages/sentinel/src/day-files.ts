/**
 * The files in which fetchers keep metrics, and from which a node reads them. Pure.
 *
 * ```
 *   2026-12-24.ndjson      a `SumRow` in each line
 *   2026-12-24.1.ndjson    continues a file that has become large
 *   2026-12-24.lost.jsonl  a `LossRow` in each line
 * ```
 *
 * Each line goes into a file for its day in UTC. Lines are not sorted, since a machine may answer
 * days late. Fetchers append to the files, and delete old files. After a crash, a fetcher truncates
 * what it appended last, and writes it again.
 *
 * @module
 */

/** The calls of a resource in one second. Lines with the same time and names add up. */
export interface SumRow {
  /** The start of the second, as `Date.toISOString` writes it. */
  readonly time: string
  /** The application's stored name, including its escapes. */
  readonly app: string
  readonly resource: string
  readonly machines: number
  readonly pass: number
  readonly block: number
  /** The number of completed calls, including those that failed. */
  readonly success: number
  readonly exception: number
  /** The mean response time of the completed calls. */
  readonly averageMs: number
}

/** Seconds for which a machine's metrics are missing. */
export interface LossRow {
  readonly time: string
  readonly app: string
  readonly machine: string
  readonly seconds: number
  readonly reason: string
}

export interface DayFile {
  /** Such as `2026-12-24`. */
  readonly day: string
  /** The number of a day's file of sums, starting at 0, or `lost` for the file of losses. */
  readonly part: number | 'lost'
}

const NAME = /^(\d{4}-\d\d-\d\d)(?:(?:\.([1-9]\d{0,8}))?\.ndjson|\.(lost)\.jsonl)$/

/** Returns the day of a time, in UTC. */
export function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10)
}

export function dayFileName({ day, part }: DayFile): string {
  if (part === 'lost') return `${day}.lost.jsonl`
  return part === 0 ? `${day}.ndjson` : `${day}.${part}.ndjson`
}

/** Parses a file name. Returns undefined if it is not the name of a day file. */
export function dayFileOf(name: string): DayFile | undefined {
  const [, day, part = '0', lost] = NAME.exec(name) ?? []
  return day === undefined ? undefined : { day, part: lost ? 'lost' : Number(part) }
}
