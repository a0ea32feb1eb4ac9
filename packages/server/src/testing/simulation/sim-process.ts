/**
 * A simulated process. Its events wait during a stall, and are dropped after its end.
 *
 * @module
 */

import { sample, sleepOn, type Clock, type Random } from '@rollcall/runtime'
import type { EventQueue } from './event-queue.ts'

type Kind = 'timer' | 'arrival'

interface Waiting {
  readonly kind: Kind
  readonly act: () => void
}

export interface SimProcessOptions {
  readonly queue: EventQueue
  readonly random: Random
  /** The wall clock of its machine, epoch milliseconds. */
  readonly wallMs: () => number
  /** The speed of its monotonic clock, default 1. */
  readonly rate?: number
  /** Called after each of its events. */
  readonly onDone?: () => void
}

/** Runs its events one after the other, and has its own clock. */
export class SimProcess {
  readonly clock: Clock
  readonly #options: SimProcessOptions
  readonly #startedAtMs: number
  readonly #waiting: Waiting[] = []
  #isDead = false
  #isStalled = false

  constructor(options: SimProcessOptions) {
    this.#options = options
    this.#startedAtMs = options.queue.nowMs
    this.clock = this.#createClock()
  }

  get isDead(): boolean {
    return this.#isDead
  }

  get isStalled(): boolean {
    return this.#isStalled
  }

  /** True while it is alive and not stalled. */
  get isRunning(): boolean {
    return !this.#isDead && !this.#isStalled
  }

  /** Handles a message or request. */
  arrive(act: () => void): void {
    this.#run({ kind: 'arrival', act })
  }

  kill(): void {
    this.#isDead = true
    this.#waiting.length = 0
  }

  /** Stops the process until `resume` is called. */
  stall(): void {
    this.#isStalled = true
  }

  /**
   * Continues the process with its waiting events. Runs either the timers or the messages first, by
   * chance, since that depends on the event loop of the platform. Keeps the order within each group.
   */
  resume(): void {
    if (this.#isDead || !this.#isStalled) return
    this.#isStalled = false
    const waiting = this.#waiting.splice(0)
    const kinds = sample<Kind>(['timer', 'arrival'], 2, this.#options.random)
    for (const kind of kinds) {
      for (const one of waiting) if (one.kind === kind) this.#run(one)
    }
  }

  #run(one: Waiting): void {
    if (this.#isDead) return
    if (this.#isStalled) {
      this.#waiting.push(one)
      return
    }
    one.act()
    this.#options.onDone?.()
  }

  #createClock(): Clock {
    const { queue, wallMs, rate = 1 } = this.#options
    const clock: Clock = {
      wallMs: () => Math.floor(wallMs()),
      monotonicMs: () => (queue.nowMs - this.#startedAtMs) * rate,
      sleep: (ms, signal) => sleepOn(clock, ms, signal),
      after: (ms, act) => {
        let isCancelled = false
        // Rounds up, or a timer could fire before its clock has reached its time.
        const cancel = queue.after(
          this.#options.rate === undefined ? ms : Math.ceil(ms / rate),
          () => {
            this.#run({
              kind: 'timer',
              act: () => {
                if (!isCancelled) act()
              },
            })
          },
        )
        return () => {
          isCancelled = true
          cancel()
        }
      },
    }
    return clock
  }
}
