/**
 * Finds in the audit log who has written keys that have no history.
 *
 * @module
 */

import { RegistryError, unlessBug, type AuditLine, type ChangeRow } from '@rollcall/protocol'
import { appendTo, within, type Clock } from '@rollcall/runtime'
import type { ClusterAudit } from '../cluster-audit.ts'
import type { ChangeRecord } from './record.ts'

export type Author = Pick<ChangeRow, 'principal' | 'subject' | 'user'>

/** How far the time of an audit line may be from the arrival of its write at this node. */
const NEAR_MS = 2_000
const LINES = 1_000
const SEARCHES_MAX = 3
const WITHIN_MS = 600
/** Matching more records would take longer than a slice. */
const RECORDS_MAX = 5_000
const SWEEP = /deletePrefix/

export class KeyAuthors {
  readonly #clock: Clock
  /** A search reads files on all nodes, so each record is looked up once for each of its states. */
  readonly #known = new WeakMap<ChangeRecord, { count: number; authors: readonly Author[] }>()
  #search: Promise<boolean> | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns the callers that have written the key at about that time, as far as they were found. */
  of(record: ChangeRecord): readonly Author[] {
    return this.#known.get(record)?.authors ?? []
  }

  /** Looks up records, which are newest first. Returns false if some of them were not found in time. */
  async find(
    records: readonly ChangeRecord[],
    audit: Pick<ClusterAudit, 'read'>,
  ): Promise<boolean> {
    const unknown = records.filter((record) => this.#known.get(record)?.count !== record.count)
    if (unknown.length === 0) return true
    const isOwn = this.#search === undefined
    this.#search ??= this.#lookUp(unknown.slice(0, RECORDS_MAX), audit).finally(() => {
      this.#search = undefined
    })
    const isComplete = await within(this.#search, { clock: this.#clock, ms: WITHIN_MS })
    if (isOwn) return isComplete === true && unknown.length <= RECORDS_MAX
    return unknown.every((record) => this.#known.has(record))
  }

  async #lookUp(
    records: readonly ChangeRecord[],
    audit: Pick<ClusterAudit, 'read'>,
  ): Promise<boolean> {
    let left = records
    let isComplete = true
    for (let searches = 0; left[0] && searches < SEARCHES_MAX; searches += 1) {
      const startMs = this.#clock.wallMs()
      const since = Math.max(0, Math.min(...left.map(({ firstAt }) => firstAt)) - NEAR_MS)
      const query = { area: 'keys', since, until: left[0].at + NEAR_MS, limit: LINES } as const
      const page = await audit.read({ ...query, endsAtSince: true }).catch(unlessBug)
      if (page instanceof RegistryError) return false
      isComplete &&= page.complete
      const lines = new Map<string, AuditLine[]>()
      for (const line of page.lines)
        if (line.result === 'ok') appendTo(lines, line.name ?? '', line)
      const sweeps = [...lines.values()]
        .flat()
        .filter((one) => SWEEP.test(`${one.operation} ${one.action}`))
      const readFromMs = page.next === null ? -Infinity : Date.parse(page.lines.at(-1)?.time ?? '')
      left = left.filter((record) => {
        const swept = record.action === 'deleted' ? sweeps : []
        const authors = authorsOf(record, [
          ...(lines.get(record.name) ?? []),
          ...swept.filter(({ name = '' }) => record.name.startsWith(name)),
        ])
        const isCovered = record.firstAt - NEAR_MS > readFromMs
        if (!isCovered && authors.length === 0) return true
        // The line of a very recent write may not exist yet.
        const isFinal = authors.length > 0 || (page.complete && record.at + NEAR_MS < startMs)
        const several = !isCovered && record.count > 1 ? [{}] : []
        this.#known.set(record, {
          count: isFinal ? record.count : 0,
          authors: [...authors, ...several],
        })
        return false
      })
    }
    return isComplete && left.length === 0
  }
}

function authorsOf({ firstAt, at }: ChangeRecord, lines: readonly AuditLine[]): Author[] {
  const authors = new Map<string, Author>()
  for (const { time, principal, subject, user } of lines) {
    const atMs = Date.parse(time)
    if (atMs < firstAt - NEAR_MS || atMs > at + NEAR_MS) continue
    const author = { principal, ...(subject && { subject }), ...(user && { user }) }
    authors.set(`${principal} ${subject}`, author)
  }
  return [...authors.values()]
}
