/**
 * Remembers who worked on which shards before the content of the catalog was replaced, by a restore
 * or by an etcd that returned from an older copy. The new content has no members and assignments,
 * but a worker continues until it learns that its membership has ended.
 *
 * @module
 */

import { appendTo, type Clock } from '@rollcall/runtime'
import type { ViewTables } from '../view/tables.ts'
import { ackOf, type Assignment } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'

/**
 * How much later than this node another node may load the new content, and refuse the renewals of a
 * lease that this content lacks. It covers the longest backoff of a broken watch.
 */
const NOTICE_MS = 6_000
/**
 * How long a worker may take to learn the news if it can still renew its lease. The SDK's request for
 * its assignment may hang at a frozen node for 40 s before it goes to another node.
 */
const POLL_NOTICE_MS = 60_000

type GroupTables = Pick<ViewTables, 'groups' | 'leases'>

interface WorkerLease {
  readonly lease: number
  readonly ttlMs: number
}

interface FormerOwner extends WorkerLease {
  readonly member: string
  readonly assignment: Assignment
  /** The monotonic time at which this node loaded the new content. */
  readonly sinceMs: number
}

/**
 * Returns the id of the acknowledgement with which a former owner confirms its stop. It is not the
 * member's name alone, since another process may already have joined under the same name.
 */
export function confirmationId(member: string, inc: number): string {
  return `${member}/${inc}`
}

export class FormerOwners {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #byGroup = new Map<string, FormerOwner[]>()
  #tables: GroupTables | undefined

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Compares the tables of a new view with the previous ones. Call it for each view. */
  noteView(tables: GroupTables): void {
    const before = this.#tables
    this.#tables = tables
    if (!before) return
    const sinceMs = this.#clock.monotonicMs()
    for (const [name, group] of before.groups.from('')) {
      // Replaced content has new revisions. Otherwise, the node has only skipped some changes.
      if (tables.groups.get(name)?.specRevision === group.specRevision) continue
      for (const [member, assignment] of group.assignments) {
        const lease = leaseOf(group, { member, inc: assignment.inc }, before)
        if (lease) appendTo(this.#byGroup, name, { ...lease, member, assignment, sinceMs })
      }
    }
  }

  /**
   * Returns the assignments of a group's former owners that may still work. It takes the group's
   * name, since a caller may still hold its entry from the previous view.
   */
  assignmentsOf(name: string): readonly Assignment[] {
    const known = this.#byGroup.get(name) ?? []
    const group = this.#tables?.groups.get(name)
    const working = known.filter((owner) => !this.#hasStopped(owner, group))
    if (working.length > 0) this.#byGroup.set(name, working)
    else this.#byGroup.delete(name)
    return working.map(({ assignment }) => assignment)
  }

  /** Whether a membership of a group is that of a former owner that may still work. */
  has(name: string, inc: number): boolean {
    return this.assignmentsOf(name).some((assignment) => assignment.inc === inc)
  }

  #hasStopped(owner: FormerOwner, group: GroupEntry | undefined): boolean {
    const { member, assignment, lease, ttlMs, sinceMs } = owner
    if (group?.acks.has(confirmationId(member, assignment.inc))) return true
    // Only the worker itself can join with its lease, and it stops its work first.
    if (group?.members.get(member)?.lease === lease) return true
    const noticeMs = this.#tables?.leases.get(lease) ? POLL_NOTICE_MS : NOTICE_MS
    return this.#clock.monotonicMs() >= sinceMs + noticeMs + ttlMs
  }
}

/** Returns the lease on which a member's work relies, or undefined if that work has ended. */
function leaseOf(
  { members, acks }: GroupEntry,
  { member, inc }: { readonly member: string; readonly inc: number },
  { leases }: GroupTables,
): WorkerLease | undefined {
  const present = members.get(member)
  if (present?.inc !== inc) return ackOf(acks, member, inc)?.evicted
  const meta = leases.get(present.lease)
  return meta && { lease: meta.id, ttlMs: meta.ttlMs }
}
