import { countOfFirst } from '@rollcall/runtime'
import { CHANGE_RING_LIMITS } from '../limits.ts'

/** The changes of one revision. */
export interface RevisionChanges<Change> {
  readonly revision: number
  readonly changes: readonly Change[]
}

/** The memory that a change needs besides its content. */
const CHANGE_OVERHEAD_BYTES = 64

export interface RingLimits {
  readonly changes: number
  readonly bytes: number
}

/** A node with less memory gets a smaller ring. A ring holds old values, so a large one would keep it full. */
const WHOLE_RING_FROM_BYTES = 1_024 ** 3

/** Returns the limits of a ring on a node with this memory limit. */
export function ringLimitsFor(memoryBytes: number = WHOLE_RING_FROM_BYTES): RingLimits {
  const share = Math.min(1, memoryBytes / WHOLE_RING_FROM_BYTES)
  return { changes: share * CHANGE_RING_LIMITS.changes, bytes: share * CHANGE_RING_LIMITS.bytes }
}

/** The most recent changes, so that a watcher can resume after a disconnect. */
export class ChangeRing<Change> {
  readonly #bytesOfChange: (change: Change) => number
  readonly #limits: RingLimits
  /** Items before `#start` were dropped. The array is cut from time to time. */
  #kept: (RevisionChanges<Change> | undefined)[] = []
  #start = 0
  #changes = 0
  #bytes = 0
  #floor = 0

  constructor(bytesOfChange: (change: Change) => number, limits: RingLimits = CHANGE_RING_LIMITS) {
    this.#bytesOfChange = bytesOfChange
    this.#limits = limits
  }

  /** Changes up to this revision are unknown. */
  get floor(): number {
    return this.#floor
  }

  /** Drops everything. Changes up to `revision` are unknown from now on. */
  restart(revision: number): void {
    this.#kept = []
    this.#start = 0
    this.#changes = 0
    this.#bytes = 0
    this.#floor = revision
  }

  append(changes: RevisionChanges<Change>): void {
    this.#kept.push(changes)
    this.#changes += changes.changes.length
    this.#bytes += this.#bytesOf(changes)
    while (this.#changes > this.#limits.changes || this.#bytes > this.#limits.bytes) this.#drop()
  }

  /**
   * Returns every revision with changes after `revision`, in order, or undefined if some were
   * dropped.
   */
  since(revision: number): readonly RevisionChanges<Change>[] | undefined {
    if (revision < this.#floor) return undefined
    const kept = this.#kept as readonly RevisionChanges<Change>[]
    const known = countOfFirst(kept, (one) => one.revision <= revision, this.#start)
    return kept.slice(this.#start + known)
  }

  #drop(): void {
    const oldest = this.#kept[this.#start] as RevisionChanges<Change>
    this.#kept[this.#start] = undefined
    this.#start += 1
    this.#changes -= oldest.changes.length
    this.#bytes -= this.#bytesOf(oldest)
    this.#floor = oldest.revision
    if (this.#start * 2 <= this.#kept.length) return
    this.#kept = this.#kept.slice(this.#start)
    this.#start = 0
  }

  #bytesOf({ changes }: RevisionChanges<Change>): number {
    let bytes = 0
    for (const change of changes) bytes += CHANGE_OVERHEAD_BYTES + this.#bytesOfChange(change)
    return bytes
  }
}
