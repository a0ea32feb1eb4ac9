/**
 * Creates the stamps of this node: unique, and later than every stamp that it has seen.
 *
 * Clients identify a version only by its number. When two nodes create a successor of the same
 * stamp, and the stamp is ahead of both clocks, the numbers must differ. So each node advances by a
 * stride that depends on its name.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { FOLLOW_MS, REFUSE_MS } from '../constants.ts'
import { stampAt, type Origin, type Stamp } from './stamp.ts'

export class HybridClock {
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #node: string
  readonly #stride: number
  #last = 0
  #origin: Origin

  /** Starts the first incarnation of the node. */
  constructor(node: string, clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock
    this.#node = node
    this.#stride = strideOf(node)
    this.#origin = { node, inc: this.#tick() }
  }

  /** The current incarnation of this node. The same object for as long as the incarnation lasts. */
  get origin(): Origin {
    return this.#origin
  }

  /** The greatest stamp number that was created or followed. The next process must start after it. */
  get last(): number {
    return this.#last
  }

  /** Starts a new incarnation, after a start or a long stall. */
  reincarnate(): Origin {
    this.#origin = { node: this.#node, inc: this.#tick() }
    return this.#origin
  }

  /**
   * Starts a new incarnation after the last stamp of an earlier process, so that no stamp repeats
   * when the wall clock went back.
   */
  startAfter(last: number): Origin {
    // A stamp further ahead comes from a wrong wall clock. Peers would reject stamps after it.
    if (last <= stampAt(this.#clock.wallMs() + REFUSE_MS)) this.#last = Math.max(this.#last, last)
    return this.reincarnate()
  }

  /**
   * Returns a stamp that is later than all stamps of this node and than `previous`. A previous stamp
   * far in the future only affects this result, and does not advance the clock.
   */
  next(...previous: readonly (Stamp | undefined)[]): Stamp {
    let at = this.#tick()
    // If the clock of one node is ahead, all other nodes continue from its stamps, and could create
    // equal numbers. So each node then uses only the numbers with its own remainder modulo
    // `STRIDES`.
    if (at > stampAt(this.#clock.wallMs() + FOLLOWING_MS)) {
      at += (this.#stride + STRIDES - (at % STRIDES)) % STRIDES
      this.#last = at
    }
    for (const stamp of previous) if (stamp && stamp.at >= at) at = stamp.at + this.#stride
    return { at, by: this.#origin }
  }

  /** Advances the clock to a stamp of another node or of an earlier process. */
  observe(at: number): void {
    if (at <= this.#last || at > stampAt(this.#clock.wallMs() + FOLLOW_MS)) return
    this.#last = at + this.#stride - 1
  }

  #tick(): number {
    this.#last = Math.max(stampAt(this.#clock.wallMs()), this.#last + 1)
    return this.#last
  }
}

/**
 * A hybrid clock that is ahead of the wall clock by more than this uses only the numbers that
 * belong to its stride.
 */
const FOLLOWING_MS = 1_000

/**
 * The number of different strides, a prime. It is small, so that the stamps of nodes that
 * constantly create successors do not run ahead of their clocks.
 */
const STRIDES = 61

/** Returns 1 to 61. Names that differ in one character have different strides. */
function strideOf(node: string): number {
  let stride = 0
  for (const character of node) stride = (31 * stride + (character.codePointAt(0) ?? 0)) % STRIDES
  return stride + 1
}
