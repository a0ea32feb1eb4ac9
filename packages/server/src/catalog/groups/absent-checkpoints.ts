/**
 * Decides how long a group keeps the checkpoints of instances and machines that disappeared without
 * being cancelled (deregistered). They may only have missed some heartbeats, and their work should
 * then continue where it stopped.
 *
 * The absence times are kept in the coordinator's memory, so they restart when another coordinator
 * takes over.
 *
 * @module
 */

import { ABSENT_CHECKPOINT_LIMITS as LIMITS, RECORD_BYTES } from '../limits.ts'
import type { GroupEntry } from './group-table.ts'

interface Absence {
  readonly sinceMs: number
  /** The revision of the checkpoint. The shard's last owner may save again while it stops. */
  readonly revision: number
  readonly bytes: number
}

/** External limits on the space for a group's absent checkpoints. */
export interface AbsentRoom {
  /** How many other groups keep absent checkpoints, and their bytes. */
  readonly others: { readonly groups: number; readonly bytes: number }
  /**
   * How many more bytes the group's principals can spare beyond their current use. Negative if they
   * need space to be freed.
   */
  readonly spareBytes: number
}

/**
 * Takes the bytes that each group keeps. Returns a function that, given one group's bytes, computes
 * the totals of all other groups.
 */
export function keptByOthers(all: readonly number[]): (ownBytes: number) => AbsentRoom['others'] {
  const groups = all.filter((kept) => kept > 0).length
  const bytes = all.reduce((sum, kept) => sum + kept, 0)
  return (ownBytes) => ({ groups: groups - Math.sign(ownBytes), bytes: bytes - ownBytes })
}

export class AbsentCheckpoints {
  /** By shard, the longest absence first. */
  readonly #absences = new Map<string, Absence>()
  #keptBytes = 0

  get isEmpty(): boolean {
    return this.#absences.size === 0
  }

  /** The bytes that remain after the last `forget`, measured as for the principals' shares. */
  get keptBytes(): number {
    return this.#keptBytes
  }

  /** Notes which shards have a checkpoint and do not exist now. */
  note(shards: readonly string[], checkpoints: GroupEntry['checkpoints'], nowMs: number): void {
    const added = new Set(shards)
    for (const [shard, { revision }] of this.#absences) {
      if (checkpoints.get(shard)?.revision !== revision || !added.delete(shard))
        this.#absences.delete(shard)
    }
    const found = [...added].flatMap((shard) => {
      const checkpoint = checkpoints.get(shard)
      return checkpoint ? [{ shard, ...checkpoint }] : []
    })
    // A new coordinator finds all absent shards at once. The revisions of their checkpoints show
    // which shards have been gone longest.
    found.sort((one, other) => one.revision - other.revision)
    for (const { shard, revision, dataBase64 } of found) {
      const bytes = RECORD_BYTES + dataBase64.length
      this.#absences.set(shard, { sinceMs: nowMs, revision, bytes })
    }
    if (this.isEmpty) this.#keptBytes = 0
  }

  /**
   * Returns the shards whose checkpoints are too old or do not fit. A shard is returned by every
   * call until its checkpoint is deleted.
   */
  forget({ others, spareBytes }: AbsentRoom, nowMs: number): string[] {
    let bytes = 0
    for (const absence of this.#absences.values()) bytes += absence.bytes
    // A group is always entitled to an equal share of the total. Groups that use more then shrink
    // at their next plan.
    const partBytes = Math.max(
      LIMITS.totalBytes - others.bytes,
      LIMITS.totalBytes / (others.groups + 1),
    )
    const maxBytes = Math.min(LIMITS.bytes, partBytes, bytes + spareBytes)
    const forgotten: string[] = []
    for (const [shard, absence] of this.#absences) {
      const hasRoom = bytes <= maxBytes && this.#absences.size - forgotten.length <= LIMITS.count
      if (hasRoom && nowMs - absence.sinceMs < LIMITS.keepMs) break
      forgotten.push(shard)
      bytes -= absence.bytes
    }
    this.#keptBytes = bytes
    return forgotten
  }
}
