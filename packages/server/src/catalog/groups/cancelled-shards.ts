/**
 * Ends the shards of cancelled instances, so that a successor with the same id starts without their
 * checkpoint.
 *
 * The last owner may save until it has released the shard. So the shard is omitted from every plan
 * until it is released and its checkpoint is deleted, even if a successor has registered by then.
 *
 * @module
 */

import { ackOf, unreleased } from './group-records.ts'
import type { GroupState } from './plan.ts'

export class CancelledShards {
  readonly #ending = new Set<string>()

  add(shard: string): void {
    this.#ending.add(shard)
  }

  /** The shards that get no owner, and whose checkpoints must be deleted. */
  get ending(): ReadonlySet<string> {
    return this.#ending
  }

  /** Lets the shards that have neither an owner nor a checkpoint take part in plans again. */
  settle({
    assignments,
    acks,
    checkpoints,
  }: Pick<GroupState, 'assignments' | 'acks' | 'checkpoints'>): void {
    if (this.#ending.size === 0) return
    const held = new Set<string>()
    for (const [member, assignment] of assignments) {
      const stopping = unreleased(assignment, ackOf(acks, member, assignment.inc))
      for (const shard of [...assignment.shards.keys(), ...stopping.keys()]) held.add(shard)
    }
    for (const shard of this.#ending) {
      if (!held.has(shard) && !checkpoints.has(shard)) this.#ending.delete(shard)
    }
  }
}
