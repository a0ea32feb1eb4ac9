import { countOfFirst, type MemoryHolder } from '@rollcall/runtime'
import { CHANGE_RING_LIMITS, MARKED_LIMITS } from '../limits.ts'

/** The changes of one revision. */
export interface RevisionChanges<Change> {
  readonly revision: number
  readonly changes: readonly Change[]
}

/** The memory that a revision needs besides its changes. */
const REVISION_BYTES = 128

export interface RingLimits {
  readonly changes: number
  readonly bytes: number
}

/**
 * The fraction of the node's memory limit that each feed may use. `docs/reference/memory.md` lists
 * the fractions.
 */
const SHARES = { keys: 0.025, namespaces: 0.01, deletes: 0.005 } as const

export type FeedLimits = Readonly<Record<keyof typeof SHARES, RingLimits>>

/** Returns the limits for recent changes on a node with this memory limit. */
export function feedLimitsFor(memoryBytes: number = Infinity): FeedLimits {
  const limitsOf = (share: number, changes: number): RingLimits => ({
    changes,
    bytes: Math.min(CHANGE_RING_LIMITS.bytes, share * memoryBytes),
  })
  return {
    keys: limitsOf(SHARES.keys, CHANGE_RING_LIMITS.changes),
    namespaces: limitsOf(SHARES.namespaces, CHANGE_RING_LIMITS.changes),
    deletes: limitsOf(SHARES.deletes, MARKED_LIMITS.deletes),
  }
}

/** The most recent changes, so that a watcher can resume after a disconnect. */
export class ChangeRing<Change> implements MemoryHolder {
  readonly #bytesOfChange: (change: Change) => number
  readonly #limits: RingLimits
  /**
   * The stored revisions. Items before `#start` were dropped, and the array is compacted from time
   * to time.
   */
  #kept: (RevisionChanges<Change> | undefined)[] = []
  #start = 0
  #changes = 0
  #bytes = 0
  #floor = 0

  constructor(bytesOfChange: (change: Change) => number, limits: RingLimits = CHANGE_RING_LIMITS) {
    this.#bytesOfChange = bytesOfChange
    this.#limits = limits
  }

  /** Changes up to and including this revision are no longer available. */
  get floor(): number {
    return this.#floor
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /** Drops the oldest revisions. A watcher that needs them has to read everything again. */
  release(bytes: number): void {
    const keptBytes = Math.max(0, this.#bytes - bytes)
    while (this.#bytes > keptBytes) this.#drop()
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
    let bytes = REVISION_BYTES
    for (const change of changes) bytes += this.#bytesOfChange(change)
    return bytes
  }
}
