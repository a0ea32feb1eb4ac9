/**
 * Checks that leases live for their ttl, counted from when the last confirmed renewal was sent, and
 * that the keys of a lease end together.
 *
 * @module
 */

import type { Fault } from '../faults/fault.ts'
import type { Lease } from '../model/lease.ts'
import type { Change } from '../model/watched.ts'

/** A problem names the faults that ended at most this long before it. */
const RECENT_MS = 5_000

/** Returns the problems. `changes` are the events of watchers of all keys. */
export function judgeLeases(
  leases: readonly Lease[],
  changes: readonly Change[],
  faults: readonly Fault[],
): readonly string[] {
  const ends = endsIn(changes)
  const problems: string[] = []
  for (const lease of leases) {
    const seen = lease.keys.flatMap((key) => ends.get(key) ?? [])
    problems.push(...judgeWhole(lease, changes))
    const endMs = Math.min(lease.missedMs, ...seen)
    const earlyMs = Math.max(...lease.confirmedMs) + lease.ttlMs - endMs
    if (endMs >= lease.revokedMs || earlyMs <= 0) continue
    const early = `ended ${Math.ceil(earlyMs)} ms early`
    const subject = lease.keys.length > 0 ? `the lease of ${lease.keys[0]}` : 'a lease without keys'
    problems.push(`${subject} ${early}${faultsBefore(endMs, faults)}`)
  }
  return problems
}

/** Returns when each key was first seen as deleted. */
function endsIn(changes: readonly Change[]): ReadonlyMap<string, number> {
  const ends = new Map<string, number>()
  for (const { step, atMs } of changes) {
    for (const [key, value] of step) {
      if (value === null) ends.set(key, Math.min(atMs, ends.get(key) ?? Infinity))
    }
  }
  return ends
}

function judgeWhole({ keys }: Lease, changes: readonly Change[]): readonly string[] {
  return changes.flatMap(({ revision, step }) => {
    const gone = keys.filter((key) => step.get(key) === null)
    if (gone.length === 0 || gone.length === keys.length) return []
    return [`of ${keys.join()} only ${gone.join()} ended at ${revision}`]
  })
}

/** Describes the faults shortly before an end. */
function faultsBefore(endMs: number, faults: readonly Fault[]): string {
  const near = faults.filter(
    ({ fromMs, untilMs }) => fromMs <= endMs && untilMs + RECENT_MS >= endMs,
  )
  return near
    .map((fault) => {
      const [from, until] = [endMs - fault.fromMs, endMs - fault.untilMs].map(Math.round)
      const hit = fault.stopped.length > 0 ? ` of ${fault.stopped.join()}` : ''
      return `; ${fault.kind}${hit} from ${from} to ${until} ms before, led by ${fault.leader}, then ${fault.nextLeader}`
    })
    .join('')
}
