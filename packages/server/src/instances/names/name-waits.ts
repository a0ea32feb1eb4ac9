/**
 * Wakes the requests that wait for a service under any of its names, or for all services. It wakes
 * them in rounds with pauses, so that many changes cannot keep the node busy.
 *
 * @module
 */

import { foldName } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { PlaneCore } from '../plane-core.ts'

/** The minimum pause between two rounds of wake-ups. */
export const PAUSE_MS = 20
/** After a slow round, the pause is this multiple of its duration. */
const PAUSE_PER_ROUND = 4
/** Stands for all services. No service has this name. */
const ALL = ''

type Timers = Pick<Clock, 'after' | 'monotonicMs'>

export class NameWaits {
  /** Two separate sets, so that waking the readers of all services does not delay the others. */
  readonly #ofOne: Waiters
  readonly #ofAll: Waiters

  constructor({ feed, table, options }: PlaneCore) {
    this.#ofOne = new Waiters(options.clock)
    this.#ofAll = new Waiters(options.clock)
    feed.subscribeAll(({ env, service }) => {
      if (env !== options.env) return
      if (!this.#ofOne.isEmpty) this.#ofOne.wake(foldName(service))
      this.#ofAll.wake(ALL)
    })
    table.names.aliasChanges.add((key) => this.#ofOne.wake(key))
  }

  /**
   * Calls `wake` soon after an instance with this name or alias changes in the default env. Without
   * a name, any change in that env counts. Spurious calls are possible.
   */
  listen(name: string | undefined, wake: () => void): () => void {
    return name === undefined ? this.#ofAll.add(ALL, wake) : this.#ofOne.add(foldName(name), wake)
  }
}

class Waiters {
  readonly #clock: Timers
  readonly #byName = new Map<string, Set<() => void>>()
  readonly #due = new Set<string>()
  #notBeforeMs = 0

  constructor(clock: Timers) {
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#byName.size === 0
  }

  add(name: string, wake: () => void): () => void {
    const wakes = this.#byName.get(name) ?? new Set()
    this.#byName.set(name, wakes.add(wake))
    return () => {
      if (wakes.delete(wake) && wakes.size === 0) this.#byName.delete(name)
    }
  }

  wake(name: string): void {
    if (!this.#byName.has(name)) return
    const isPlanned = this.#due.size > 0
    this.#due.add(name)
    if (isPlanned) return
    const pauseMs = Math.max(0, Math.ceil(this.#notBeforeMs - this.#clock.monotonicMs()))
    this.#clock.after(pauseMs, () => {
      this.#round()
    })
  }

  #round(): void {
    const startMs = this.#clock.monotonicMs()
    const wakes = [...this.#due].flatMap((name) => [...(this.#byName.get(name) ?? [])])
    this.#due.clear()
    for (const wake of wakes) wake()
    const endMs = this.#clock.monotonicMs()
    this.#notBeforeMs = endMs + Math.max(PAUSE_MS, PAUSE_PER_ROUND * (endMs - startMs))
  }
}
