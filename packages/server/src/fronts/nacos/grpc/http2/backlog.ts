/**
 * The memory budget that all connections of a port share, for unanswered requests and for answers
 * that clients have not read.
 *
 * @module
 */

import type { MemoryShare } from '@rollcall/runtime'

/** A connection that holds no more than this is not counted, and never refused. */
const FREE_BYTES = 65_536
/**
 * A connection may count as hoarding after this many ticks. A healthy client sends or reads a large
 * message in less time.
 */
const HOARD_TICKS = 3
/**
 * If the memory budget has less room than this, slow clients are disconnected in favour of healthy
 * ones.
 */
const RESERVE_BYTES = 4 * 1_024 * 1_024

export interface Backlog {
  readonly maxBytes: number
  /** Limits the backlog further if the node is short of memory. */
  readonly memory: Pick<MemoryShare, 'makeRoom'>
  /** Called when `bytes` has changed. */
  readonly onChange?: () => void
  bytes: number
}

/** One connection's share of the backlog. */
export class BacklogShare {
  readonly #backlog: Backlog
  #bytes = 0
  #ticks = 0

  constructor(backlog: Backlog) {
    this.#backlog = backlog
  }

  /**
   * Whether the connection has held its bytes for too long while memory is short. That starts at
   * half of the budget, so that the other half is left for healthy clients.
   */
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
    if (counted === this.#bytes) return
    this.#backlog.bytes += counted - this.#bytes
    this.#bytes = counted
    if (counted === 0) this.#ticks = 0
    this.#backlog.onChange?.()
  }

  tick(): void {
    if (this.#bytes > 0) this.#ticks += 1
  }

  /**
   * Whether no other connection holds any of the backlog. Even a node that is full of data serves
   * one client at a time.
   */
  #isAlone(): boolean {
    return this.#backlog.bytes === this.#bytes
  }
}
