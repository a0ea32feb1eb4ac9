/**
 * The budget of a node's working memory, which is all memory that is not stored data.
 *
 * Working memory may use what stored data leaves free, so a nearly empty node serves many readers.
 * When the node is short of memory, the parts give way in the order of `PARTS`. Each part keeps a
 * guaranteed share, so that a node that is full of data still works.
 *
 * @module
 */

import { appendTo, type MemoryHolder, type MemoryShare } from '@rollcall/runtime'

/**
 * What kind of memory a part holds:
 *
 * - `cache`: can be rebuilt, so any client may displace it.
 * - `transfer`: belongs to a message in transit, and is freed within seconds unless its client is
 *   slow.
 * - `safety`: protects the correctness of the data, so only stored data may displace it.
 * - `client`: freeing it interrupts a working client, which is the last resort.
 */
type PartKind = 'cache' | 'transfer' | 'safety' | 'client'

/**
 * The parts of the working memory, beginning with the part whose loss does the least harm. Each
 * part is guaranteed its `share` of the limit.
 */
const PARTS = {
  cachedAnswers: { kind: 'cache', share: 0.02 },
  changeFeeds: { kind: 'cache', share: 0.02 },
  histories: { kind: 'cache', share: 0.01 },
  unreadAnswers: { kind: 'transfer', share: 0.02 },
  requestBodies: { kind: 'transfer', share: 0.01 },
  grpcBuffers: { kind: 'transfer', share: 0.01 },
  backlogs: { kind: 'safety', share: 0 },
  resourceHistory: { kind: 'safety', share: 0 },
  tombstones: { kind: 'safety', share: 0.02 },
  connections: { kind: 'client', share: 0.03 },
  waiters: { kind: 'client', share: 0.03 },
} as const satisfies Record<string, { kind: PartKind; share: number }>

export type WorkingPart = keyof typeof PARTS
export const WORKING_PARTS = Object.keys(PARTS) as readonly WorkingPart[]

/** The share of the limit that stored data and working memory may fill together. V8 needs the rest. */
export const CEILING = 0.85
/**
 * New readers are refused from this lower share on, so that a small growth of the stored data
 * displaces nothing.
 */
const READERS_CEILING = 0.8
/** Working clients are interrupted only beyond this share. */
const LAST_RESORT_CEILING = 0.9
/** Limits how much of the stored data the allowance for recent transfers can hide. */
const RECENT_TRANSFERS_MAX = 0.05
/** A new connection may carry a heartbeat or a write, so it is the last thing that a node refuses. */
const CONNECTIONS_CEILING = 0.95

const partsOf = (...kinds: readonly PartKind[]): readonly WorkingPart[] =>
  WORKING_PARTS.filter((part) => kinds.includes(PARTS[part].kind))

const CACHES = partsOf('cache')
const CACHES_AND_TRANSFERS = partsOf('cache', 'transfer')
const ALL_BUT_CLIENTS = partsOf('cache', 'transfer', 'safety')
const CLIENTS = partsOf('client')

export class WorkingMemory {
  readonly limitBytes: number
  readonly #holders = new Map<WorkingPart, MemoryHolder[]>()
  readonly #all: MemoryHolder[] = []
  readonly #threads: (() => number)[] = []
  #storedBytes = 0
  #peakBytes = 0
  /** The bytes that transfers have requested since the last call of `resetPeak`. */
  #transferredBytes = 0

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes
  }

  get heldBytes(): number {
    return sumOf(this.#all)
  }

  /** The part of `heldBytes` that is in other threads, and so is missing from this thread's heap. */
  get threadBytes(): number {
    return this.#threads.reduce((sum, bytesOf) => sum + bytesOf(), 0)
  }

  /**
   * The working memory that may survive a garbage collection which began at the last call of
   * `resetPeak`: the most that was held at one time, plus the transfers that have come and gone.
   */
  get peakBytes(): number {
    const recentBytes = Math.min(this.#transferredBytes, RECENT_TRANSFERS_MAX * this.limitBytes)
    return Math.max(this.#peakBytes, this.heldBytes) + recentBytes
  }

  /** Registers a holder for the lifetime of the node. A part may have several holders. */
  add(part: WorkingPart, holder: MemoryHolder): void {
    appendTo(this.#holders, part, holder)
    this.#all.push(holder)
  }

  /** Registers another thread. `bytesOf` returns how many of the holders' bytes are there. */
  addThread(bytesOf: () => number): void {
    this.#threads.push(bytesOf)
  }

  /** Returns the size to which `makeRoom` would let a part grow now, and frees nothing. */
  capacityOf(part: 'grpcBuffers'): number {
    const cacheBytes = CACHES.reduce((sum, cache) => sum + this.#spareBytes(cache), 0)
    const otherBytes = this.heldBytes - this.bytesOf(part) - cacheBytes
    return Math.max(this.#bytesBelow(READERS_CEILING) - otherBytes, this.#guaranteedBytes(part))
  }

  shareOf(part: WorkingPart): MemoryShare {
    return {
      add: (holder) => this.add(part, holder),
      makeRoom: (bytes) => this.#makeRoom(part, bytes),
    }
  }

  bytesOf(part: WorkingPart): number {
    return sumOf(this.#holders.get(part) ?? [])
  }

  resetPeak(): void {
    this.#peakBytes = 0
    this.#transferredBytes = 0
  }

  /** Takes a new measurement of the stored data, and frees the working memory that no longer fits. */
  fitBeside(storedBytes: number): void {
    this.#storedBytes = storedBytes
    this.#peakBytes = Math.max(this.#peakBytes, this.heldBytes)
    const bytesBefore = new Map(ALL_BUT_CLIENTS.map((part) => [part, this.bytesOf(part)]))
    this.#shrinkTo(this.#bytesBelow(CEILING), ALL_BUT_CLIENTS)
    // Do not interrupt clients for memory that will soon be free. The remaining transfers are not
    // overdue, and a large part, such as the tombstones, frees only a portion at each measurement.
    const briefBytes = [...bytesBefore]
      .filter(([part, bytes]) => PARTS[part].kind === 'transfer' || this.bytesOf(part) < bytes)
      .reduce((sum, [part]) => sum + this.#spareBytes(part), 0)
    this.#shrinkTo(this.#bytesBelow(LAST_RESORT_CEILING) + briefBytes, CLIENTS)
  }

  #makeRoom(part: WorkingPart, bytes: number): boolean {
    const ceiling = part === 'connections' ? CONNECTIONS_CEILING : READERS_CEILING
    const allowedBytes = this.#bytesBelow(ceiling)
    const displaced = PARTS[part].kind === 'client' ? CACHES_AND_TRANSFERS : CACHES
    const hasRoom =
      this.#shrinkTo(allowedBytes - bytes, displaced) ||
      this.bytesOf(part) + bytes <= this.#guaranteedBytes(part)
    if (PARTS[part].kind === 'transfer') this.#transferredBytes += bytes
    else if (hasRoom) this.#peakBytes = Math.max(this.#peakBytes, this.heldBytes + bytes)
    return hasRoom
  }

  /** Releases memory of these parts in their order. Returns whether that was enough. */
  #shrinkTo(allowedBytes: number, parts: readonly WorkingPart[]): boolean {
    if (this.heldBytes <= allowedBytes) return true
    for (const part of parts) {
      const holders = this.#holders.get(part) ?? []
      // Each holder keeps a minimum. A change feed that is emptied repeatedly could not even serve
      // the watchers that keep up.
      const keptBytes = this.#guaranteedBytes(part) / holders.length
      for (const holder of holders) {
        const spareBytes = Math.min(this.#spareBytes(part), holder.heldBytes - keptBytes)
        const bytes = Math.min(this.heldBytes - allowedBytes, spareBytes)
        if (bytes > 0) holder.release(bytes)
      }
    }
    return this.heldBytes <= allowedBytes
  }

  /** Returns the working memory that fits between the stored data and this share of the limit. */
  #bytesBelow(ceiling: number): number {
    return ceiling * this.limitBytes - this.#storedBytes
  }

  /** Returns what a part holds beyond its guaranteed share. */
  #spareBytes(part: WorkingPart): number {
    return Math.max(0, this.bytesOf(part) - this.#guaranteedBytes(part))
  }

  #guaranteedBytes(part: WorkingPart): number {
    return PARTS[part].share * this.limitBytes
  }
}

function sumOf(holders: readonly MemoryHolder[]): number {
  let bytes = 0
  for (const holder of holders) bytes += holder.heldBytes
  return bytes
}
