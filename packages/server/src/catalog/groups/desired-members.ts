/**
 * How many members a group should have. An autoscaler can follow the number.
 *
 * @module
 */

import type { DesiredMembers, ElasticSpec } from './group-records.ts'

/** The number falls only if the members that remain would have this much room. */
const HEADROOM = 1.1

/**
 * Rises at once. Falls only after the cooldown, and only if a few more shards would not raise it
 * again. Returns `last` if nothing changes.
 */
export function desiredMembers(
  { shardsPerMember, min, max, cooldownMs }: ElasticSpec,
  { shards, last, nowMs }: { shards: number; last: DesiredMembers | undefined; nowMs: number },
): DesiredMembers {
  const needed = (load: number) => Math.min(max, Math.max(min, Math.ceil(load / shardsPerMember)))
  const change = (members: number) =>
    members === last?.members ? last : { members, sinceMs: nowMs }
  if (!last || needed(shards) > last.members || last.members > max) return change(needed(shards))
  if (nowMs - last.sinceMs < cooldownMs) return last
  return change(Math.min(last.members, needed(shards * HEADROOM)))
}
