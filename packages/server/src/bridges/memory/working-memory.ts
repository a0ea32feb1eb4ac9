/**
 * The budget of a node's working memory, which is all memory that is not stored data.
 *
 * Working memory may use what stored data leaves free, so a nearly empty node serves many readers.
 * When the node is short of memory, the parts give way in the order of `PARTS`. Each part keeps a
 * guaranteed share, so that a node that is full of data still works.
 *
 * @module
 */

import { appendTo, type MemoryHolder } from '@rollcall/runtime'

/** The parts, beginning with the one whose loss does the least harm, and their guaranteed shares of the limit. */
const PARTS = {
  cachedAnswers: 0.02,
  changeFeeds: 0.02,
  histories: 0.01,
  unreadAnswers: 0.02,
  grpcBuffers: 0.01,
  backlogs: 0,
  tombstones: 0.02,
  waiters: 0.03,
  connections: 0.03,
} as const

export type WorkingPart = keyof typeof PARTS
export const WORKING_PARTS = Object.keys(PARTS) as readonly WorkingPart[]

/** The share of the limit that stored data and working memory may fill together. V8 needs the rest. */
export const CEILING = 0.85
/** Readers stop earlier, so that the connections of heartbeats and writes still find room. */
const READERS_CEILING = 0.8

export class WorkingMemory {
  readonly limitBytes: number
  readonly #holders = new Map<WorkingPart, MemoryHolder[]>()
  readonly #all: MemoryHolder[] = []
  #storedBytes = 0
  #peakBytes = 0

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes
  }

  get heldBytes(): number {
    return sumOf(this.#all)
  }

  /** The most that was held or granted since the last call of `resetPeak`. */
  get peakBytes(): number {
    return Math.max(this.#peakBytes, this.heldBytes)
  }

  /** Counts a holder for the rest of the node's life. A part may have several holders. */
  add(part: WorkingPart, holder: MemoryHolder): void {
    appendTo(this.#holders, part, holder)
    this.#all.push(holder)
  }

  bytesOf(part: WorkingPart): number {
    return sumOf(this.#holders.get(part) ?? [])
  }

  resetPeak(): void {
    this.#peakBytes = 0
  }

  /** Returns whether a part may grow by this many bytes. Frees less important parts if necessary. */
  makeRoom(part: WorkingPart, bytes: number): boolean {
    const ceiling = part === 'connections' ? CEILING : READERS_CEILING
    const allowedBytes = ceiling * this.limitBytes - this.#storedBytes - bytes
    const hasRoom =
      this.#shrinkTo(allowedBytes, PARTS_THAT_YIELD_TO[part]) ||
      this.bytesOf(part) + bytes <= this.#guaranteedBytes(part)
    if (hasRoom) this.#peakBytes = Math.max(this.#peakBytes, this.heldBytes + bytes)
    return hasRoom
  }

  /** Takes a new measurement of the stored data, and frees the working memory that no longer fits. */
  fitBeside(storedBytes: number): void {
    this.#storedBytes = storedBytes
    this.#peakBytes = this.peakBytes
    this.#shrinkTo(CEILING * this.limitBytes - storedBytes, WORKING_PARTS)
  }

  /** Releases memory of these parts in their order. Returns whether that was enough. */
  #shrinkTo(allowedBytes: number, parts: readonly WorkingPart[]): boolean {
    if (this.heldBytes <= allowedBytes) return true
    for (const part of parts) {
      for (const holder of this.#holders.get(part) ?? []) {
        const spareBytes = this.bytesOf(part) - this.#guaranteedBytes(part)
        const bytes = Math.min(this.heldBytes - allowedBytes, spareBytes)
        if (bytes > 0) holder.release?.(bytes)
      }
    }
    return this.heldBytes <= allowedBytes
  }

  #guaranteedBytes(part: WorkingPart): number {
    return PARTS[part] * this.limitBytes
  }
}

/** Tombstones keep cancelled instances from coming back, so no client may displace them. */
const PARTS_THAT_YIELD_TO = Object.fromEntries(
  WORKING_PARTS.map((part, index) => [
    part,
    WORKING_PARTS.slice(0, index).filter((earlier) => earlier !== 'tombstones'),
  ]),
) as Record<WorkingPart, WorkingPart[]>

function sumOf(holders: readonly MemoryHolder[]): number {
  let bytes = 0
  for (const holder of holders) bytes += holder.heldBytes
  return bytes
}
