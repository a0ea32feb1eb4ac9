/**
 * How searches share the event loop. A short search runs at once. Long ones run in slices, one
 * search at a time: a hundred concurrent searches would otherwise block the event loop for a
 * hundred slices.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import { SLICE_MS, Slices, type Clock } from '@rollcall/runtime'
import { SEARCH_LIMITS } from '../limits.ts'
import { unavailable } from '../refusals.ts'

/** Set when the client of a search is gone. An `AbortSignal` works too, but costs more memory. */
export interface AbortFlag {
  readonly aborted: boolean
}

/** Admits searches one after another, as many in a turn of the event loop as fit into a slice. */
export class Gate {
  readonly #clock: Clock
  readonly #waiting: (() => void)[] = []
  #isOpen = true
  #enteredMs = 0
  /** The time that searches have used in this turn of the event loop. */
  #usedMs = 0
  #isTurning = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Rejects with `unavailable` if too many searches wait. Call `leave` afterwards. */
  async enter(): Promise<void> {
    if (this.#waiting.length >= SEARCH_LIMITS.waiting) {
      throw unavailable('Too many long searches are waiting on this node; try again in a moment.')
    }
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve)
      this.#letIn()
    })
  }

  leave(): void {
    this.#usedMs += this.#clock.monotonicMs() - this.#enteredMs
    this.#isOpen = true
    this.#turn()
    this.#letIn()
  }

  #letIn(): void {
    if (!this.#isOpen || this.#usedMs >= SLICE_MS) return
    const next = this.#waiting.shift()
    if (!next) return
    this.#isOpen = false
    this.#enteredMs = this.#clock.monotonicMs()
    next()
  }

  /** After a turn of the event loop, a whole slice is available again. */
  #turn(): void {
    if (this.#isTurning) return
    this.#isTurning = true
    this.#clock.after(0, () => {
      this.#isTurning = false
      this.#usedMs = 0
      this.#letIn()
    })
  }
}

export interface WorkOptions {
  readonly clock: Clock
  readonly gate: Gate
  readonly ending: AbortFlag
}

/** Schedules the work of one search on the event loop. */
export interface SearchWork {
  /**
   * Counts steps of at most a microsecond each. Returns undefined to continue, or a promise to wait
   * for.
   */
  step(steps?: number): Promise<void> | undefined
  /** Admits the next search. */
  end(): void
}

/** Runs short searches at once, and long ones in slices after a wait in the queue. */
export class Work implements SearchWork {
  readonly #options: WorkOptions
  readonly #startedMs: number
  /** Set after the search was admitted. */
  #slices: Slices | undefined
  #steps = 0

  constructor(options: WorkOptions) {
    this.#options = options
    this.#startedMs = options.clock.monotonicMs()
  }

  step(steps = 1): Promise<void> | undefined {
    if (this.#slices) return this.#slices.isOver(steps) ? this.#pause(this.#slices) : undefined
    this.#steps += steps
    return this.#steps > SEARCH_LIMITS.stepsAtOnce ? this.#enter() : undefined
  }

  end(): void {
    if (this.#slices) this.#options.gate.leave()
    this.#slices = undefined
  }

  async #enter(): Promise<void> {
    const { clock, gate } = this.#options
    await gate.enter()
    this.#slices = new Slices(clock)
    this.#check()
  }

  async #pause(slices: Slices): Promise<void> {
    await slices.pause()
    this.#check()
  }

  #check(): void {
    const { clock, ending } = this.#options
    if (ending.aborted) throw unavailable('The client disconnected before the search was done.')
    const elapsedMs = Math.round(clock.monotonicMs() - this.#startedMs)
    checkLimit('search milliseconds', SEARCH_LIMITS.tookMs, elapsedMs)
  }
}
