/**
 * Tracks the time up to which this node and its peers have dropped records. A starting node needs
 * this time when its disk has a record that a peer lacks: either the peer never received the
 * record, or the record ended so long ago that the peer has dropped the tombstone.
 *
 * @module
 */

import { Listeners } from '@rollcall/runtime'
import type { Entry } from '../table/entry.ts'
import type { HybridClock } from '../record/hybrid-clock.ts'
import type { InstanceRecord } from '../record/record.ts'
import { wallMsOf, type Stamp } from '../record/stamp.ts'
import type { DiskCache } from './disk-cache.ts'

/** The part of the memory that survives a restart. */
export interface KeptMemory {
  /**
   * Epoch milliseconds of the latest record that this node or a peer has dropped; 0 if no record
   * was dropped.
   */
  readonly forgottenMs: number
  /** The number of other nodes in the zone. */
  readonly peerCount: number
}

export const NO_MEMORY: KeptMemory = { forgottenMs: 0, peerCount: 0 }

export class Memory implements KeptMemory {
  forgottenMs = 0
  peerCount = 0
  /** The greatest `forgottenMs` of the peers that this process has synchronized with. */
  peersForgottenMs = 0
  /** The longest time for which any of these peers had been accepting renewals. */
  peersServedMs = 0
  /** True until the records on disk are in the table. */
  isLoading = false
  /** The records on disk while the node copies its peers; undefined if there are none. */
  diskCache: DiskCache | undefined
  /** True while a peer that this process has not met may have later records. */
  hasUnmetPeers = false
  /** Entries from disk that are too old for the digest. They stay on this node until it has met its peers. */
  readonly aged = new Set<Entry>()
  readonly peerCountChanges = new Listeners()

  /** Notes that a record was dropped. Call it when syncs no longer include the record. */
  forget(record: InstanceRecord): void {
    this.forgottenMs = Math.max(this.forgottenMs, writtenMs(record))
  }

  /** True when a peer may have known a record and its end, and dropped both. */
  mayBeForgotten(record: InstanceRecord): boolean {
    return writtenMs(record) <= this.peersForgottenMs
  }
}

/**
 * False when a peer that this process has not met may have a later write than `stamp`. A request
 * then needs a new stamp even if it changes nothing here, or it would lose to that write.
 */
export function isLatest(
  { memory, stamps }: { readonly memory: Memory; readonly stamps: HybridClock },
  stamp: Stamp | undefined,
): boolean {
  return !memory.hasUnmetPeers || stamp?.by === stamps.origin
}

/**
 * Returns when the life of a record was last written, in epoch milliseconds. For a record without a
 * life, returns the time of its override.
 */
function writtenMs({ life, override }: InstanceRecord): number {
  if (life) return Math.max(wallMsOf(life.lifeVersion), life.tombAtMs)
  return override ? wallMsOf(override.over) : 0
}
