/**
 * The budget that all connections of a port share, for requests without an answer yet and for
 * answers that their clients have not taken.
 *
 * @module
 */

/** A connection that holds no more than this is not counted, and never refused. */
const FREE_BYTES = 65_536
/** A client that works sends or takes a large message in less time. */
const HOARD_TICKS = 3

export interface Backlog {
  readonly maxBytes: number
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
    return this.#ticks >= HOARD_TICKS && this.#backlog.bytes > this.#backlog.maxBytes / 2
  }

  /** Whether the connection, which holds `bytes`, may take more. */
  hasRoom(bytes: number): boolean {
    return bytes <= FREE_BYTES || this.#backlog.bytes <= this.#backlog.maxBytes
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
}
