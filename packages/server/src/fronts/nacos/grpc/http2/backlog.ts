/**
 * The budget that all connections of a port share, for requests without an answer yet and for
 * answers that their clients have not taken.
 *
 * @module
 */

import type { MemoryShare } from '@rollcall/runtime'

/** A connection that holds no more than this is not counted, and never refused. */
const FREE_BYTES = 65_536
/** A client that works sends or takes a large message in less time. */
const HOARD_TICKS = 3
/** If the memory budget has less room than this, slow clients give way to those that work. */
const RESERVE_BYTES = 4 * 1_024 * 1_024

export interface Backlog {
  readonly maxBytes: number
  /** Limits the backlog further if the node is short of memory. */
  readonly memory: Pick<MemoryShare, 'makeRoom'>
  bytes: number
}

/** The part of one connection. */
export class BacklogShare {
  readonly #backlog: Backlog
  #bytes = 0
  #ticks = 0

  constructor(backlog: Backlog) {
    this.#backlog = backlog
  }

  /** From half of the budget on, so that the other half is left for clients that work. */
  get isHoarding(): boolean {
    const { bytes, maxBytes, memory } = this.#backlog
    if (this.#ticks < HOARD_TICKS) return false
    return bytes > maxBytes / 2 || (!this.#isAlone() && !memory.makeRoom(RESERVE_BYTES))
  }

  /** Whether the connection, which holds `bytes`, may take more. */
  hasRoom(bytes: number): boolean {
    if (bytes <= FREE_BYTES) return true
    const { bytes: allBytes, maxBytes, memory } = this.#backlog
    const growth = Math.max(0, bytes - this.#bytes)
    return allBytes <= maxBytes && (this.#isAlone() || memory.makeRoom(growth))
  }

  set(bytes: number): void {
    const counted = bytes > FREE_BYTES ? bytes : 0
    this.#backlog.bytes += counted - this.#bytes
    this.#bytes = counted
    if (counted === 0) this.#ticks = 0
  }

  tick(): void {
    if (this.#bytes > 0) this.#ticks += 1
  }

  /** Even a node that is full of data serves one client at a time. */
  #isAlone(): boolean {
    return this.#backlog.bytes === this.#bytes
  }
}
