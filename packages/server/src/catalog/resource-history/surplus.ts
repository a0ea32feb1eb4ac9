/**
 * Chooses the records that a full history deletes. Pure.
 *
 * @module
 */

import { getOrAdd, type Steps } from '@rollcall/runtime'
import { groupsOf, timeOf, type Cut } from './record-format.ts'
import { bytesOf, type ConfirmedRecord } from './record-table.ts'

/** The records of one principal, in the order in which it loses them. */
interface Share {
  readonly records: readonly ConfirmedRecord[]
  next: number
  bytes: number
}

/** A cut with more namespaces omits their list, and then applies to all namespaces. */
const CUT_NAMESPACES_MAX = 200
/** Parsing a summary takes several microseconds. */
const STEPS_PER_RECORD = 16

/** Returns the oldest records that together have `bytes`. */
export function oldestOf(records: readonly ConfirmedRecord[], bytes: number): ConfirmedRecord[] {
  const surplus: ConfirmedRecord[] = []
  let left = bytes
  for (const record of records) {
    if (left <= 0) break
    surplus.push(record)
    left -= bytesOf(record)
  }
  return surplus
}

/**
 * Returns records that together have `bytes`. Each is the oldest of the principal that holds the most
 * at that point. `records` and the result are oldest first.
 */
export function* surplusOf(
  records: readonly ConfirmedRecord[],
  bytes: number,
): Steps<ConfirmedRecord[]> {
  const shares = yield* sharesOf(records)
  const surplus = new Set<ConfirmedRecord>()
  for (let left = bytes; left > 0 && surplus.size < records.length;) {
    const largest = shares.reduce((one, other) => (other.bytes > one.bytes ? other : one))
    const record = largest.records[largest.next] as ConfirmedRecord
    largest.next += 1
    largest.bytes -= bytesOf(record)
    left -= bytesOf(record)
    surplus.add(record)
    yield shares.length
  }
  return records.filter((record) => surplus.has(record))
}

/**
 * The record of a deleted namespace says who may read the earlier edits there. So if other principals
 * have such edits, its author loses that record last.
 */
function* sharesOf(records: readonly ConfirmedRecord[]): Steps<Share[]> {
  const queues = new Map<string, Record<'first' | 'last', ConfirmedRecord[]> & { bytes: number }>()
  const editors = new Map<string, Set<string>>()
  const note = (nsId: string, holder: string): void =>
    void getOrAdd(editors, nsId, () => new Set()).add(holder)
  for (const record of records) {
    const holder = holderOf(authorOf(record))
    const { deleted } = record.head
    for (const nsId of namespacesOf(record)) note(nsId, holder)
    const holders = deleted ? [...(editors.get(deleted.id) ?? [])] : []
    if (deleted) for (const one of holders) note(deleted.parent, one)
    const queue = getOrAdd(queues, holder, () => ({ first: [], last: [], bytes: 0 }))
    queue[holders.some((one) => one !== holder) ? 'last' : 'first'].push(record)
    queue.bytes += bytesOf(record)
    yield STEPS_PER_RECORD
  }
  return Array.from(queues.values(), ({ first, last, bytes }) => ({
    records: [...first, ...last],
    next: 0,
    bytes,
  }))
}

/** Returns one cut for each principal, which covers its `earlier` cuts and its `deleted` records. */
export function* cutsOf(
  deleted: readonly ConfirmedRecord[],
  earlier: readonly Cut[],
): Steps<Cut[]> {
  const cuts = new Map<string, Cut>()
  const join = (cut: Cut): void => {
    const { until, namespaces, ...author } = cut
    const known = cuts.get(holderOf(cut)) ?? cut
    const all = namespaces && known.namespaces && new Set([...known.namespaces, ...namespaces])
    cuts.set(holderOf(cut), {
      ...author,
      until: Math.max(until, known.until),
      ...(all && all.size <= CUT_NAMESPACES_MAX && { namespaces: [...all] }),
    })
  }
  for (const cut of earlier) join(cut)
  for (const record of deleted) {
    join({ ...authorOf(record), until: timeOf(record.id), namespaces: namespacesOf(record) })
    yield STEPS_PER_RECORD
  }
  return [...cuts.values()]
}

type Author = Pick<Cut, 'origin' | 'principal'>

function authorOf({ head: { author } }: ConfirmedRecord): Author {
  if (!author) return { origin: 'node' }
  const { principal } = author
  return { origin: 'client', ...(principal !== undefined && { principal }) }
}

/** All people who sign in as one principal share its part, as in the audit log. */
function holderOf({ origin, principal = '' }: Author): string {
  return `${origin} ${principal}`
}

function namespacesOf({ head, parts }: ConfirmedRecord): string[] {
  const groups = parts.flatMap((part) => (part && groupsOf(part.summary)) ?? [])
  const ids = groups.flatMap(({ ns, from }) => (from ? [ns.id, from.id] : [ns.id]))
  return head.deleted ? [...ids, head.deleted.id] : ids
}
