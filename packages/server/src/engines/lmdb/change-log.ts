/**
 * The change log for watchers that need changes older than those in memory, and its compaction.
 *
 * @module
 */

import { pause, type Clock } from '@rollcall/runtime'
import type { Batch } from '../../catalog/engine.ts'
import type { Committer } from './committer.ts'
import { bytesSoFar, decodeBatch, numberKey, readNumber } from './records.ts'
import type { Store } from './store.ts'

/** The log keeps one hour of changes, but no more than this many revisions and bytes. */
const KEEP = { ms: 3_600_000, revisions: 1_000_000, bytes: 1_024 * 1_024 * 1_024 }
/** The limit of one slice, before other work continues. */
const READ = { revisions: 1_000, bytes: 1_024 * 1_024 }
const REMOVED = 2_000

export interface ChangeLogOptions {
  readonly store: Store
  readonly committer: Committer
  /** Measures the age of revisions. */
  readonly clock: Clock
  readonly io: Clock
}

export class ChangeLog {
  readonly #options: ChangeLogOptions
  /**
   * Samples of the newest revision, taken since the process started. After a restart, revisions are
   * therefore kept for longer than an hour.
   */
  readonly #samples: { readonly revision: number; readonly atMs: number }[] = []

  constructor(options: ChangeLogOptions) {
    this.#options = options
  }

  /** Reads some batches from a revision on. Returns undefined if some of them were removed. */
  async read(from: number, before: number): Promise<readonly Batch[] | undefined> {
    const { store, committer, io } = this.#options
    await pause(io, 0)
    if (from <= committer.state.compacted) return undefined
    const batches: Batch[] = []
    let bytes = 0
    const range = { start: numberKey(from), end: numberKey(before), limit: READ.revisions }
    for (const { key, value } of store.log.getRange(range)) {
      batches.push(decodeBatch(readNumber(key, 0), value))
      bytes += value.length
      if (bytes >= READ.bytes) break
    }
    return batches
  }

  /** Removes old revisions in slices. */
  async compact(signal: AbortSignal): Promise<void> {
    const target = this.#target()
    while (
      !signal.aborted &&
      (await this.#options.committer.alone(() => this.#trim(target), true))
    );
  }

  /** Returns the last revision to remove. */
  #target(): number {
    const { clock, committer } = this.#options
    const { revision, compacted } = committer.state
    const nowMs = clock.monotonicMs()
    let byAge = 0
    while ((this.#samples[0]?.atMs ?? nowMs) <= nowMs - KEEP.ms) {
      byAge = this.#samples.shift()?.revision ?? 0
    }
    this.#samples.push({ revision, atMs: nowMs })
    return Math.max(compacted, byAge, revision - KEEP.revisions)
  }

  /** Removes one slice. Returns whether there may be more. */
  async #trim(target: number): Promise<boolean> {
    const { store, committer } = this.#options
    const { log } = store
    const mostBytes = committer.state.logged - KEEP.bytes
    const removed: Buffer[] = []
    for (const key of log.getKeys({ limit: REMOVED })) {
      const logged = log.getBinaryFast(key)
      const isOld = readNumber(key, 0) <= target
      if (!isOld && (!logged || bytesSoFar(logged) > mostBytes)) break
      removed.push(key)
    }
    const last = removed.at(-1)
    if (!last) return false
    // Update the state first, so that no watcher reads revisions that are about to be removed.
    const compacted = Math.max(committer.state.compacted, readNumber(last, 0))
    committer.adopt({ ...committer.state, compacted })
    await committer.writeFreeing([
      ...removed.map((key) => ({ table: log, key, value: undefined })),
      store.putState(committer.state),
    ])
    return removed.length === REMOVED
  }
}
