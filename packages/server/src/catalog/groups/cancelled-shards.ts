/**
 * Retires the shards of cancelled (deregistered) instances, so that a successor with the same id
 * starts without the old checkpoint.
 *
 * The last owner may save a checkpoint until it has released the shard. So every plan omits the
 * shard until it is released and its checkpoint is deleted, even if a successor has registered by
 * then.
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

  /** Allows a retired shard back into plans once it has neither an owner nor a checkpoint. */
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
