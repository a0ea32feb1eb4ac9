/**
 * Which services of the default env have changed, and who waits for that. One subscription serves all
 * blocking queries, and a change wakes only those of its service and those of all services.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Instances } from '../../operations/index.ts'
import { foldedName } from '../shared/any-case.ts'

const RING_SIZE = 4_096
/** The least pause between two rounds of wake-ups. */
export const PAUSE_MS = 20
/** After a slow round, the pause is this multiple of its duration. */
const PAUSE_PER_ROUND = 4
/** Stands for all services. No service has this name. */
const ALL = ''

type Timers = Pick<Clock, 'after' | 'monotonicMs'>

export class ServiceChanges implements Disposable {
  /** The number of changes so far. */
  count = 0
  readonly #ring: string[] = []
  /** Apart, so that long lists do not delay the queries of one service. */
  readonly #ofOne: Sleepers
  readonly #ofAll: Sleepers
  readonly #unsubscribe: () => void

  /** `all` has every right. */
  constructor(all: Pick<Instances, 'place' | 'subscribeAll'>, clock: Timers) {
    this.#ofOne = new Sleepers(clock)
    this.#ofAll = new Sleepers(clock)
    const { env } = all.place
    this.#unsubscribe = all.subscribeAll((key) => {
      if (key.env !== env) return
      this.#ring[this.count++ % RING_SIZE] = key.service
      if (!this.#ofOne.isEmpty) this.#ofOne.wake(foldedName(key.service))
      this.#ofAll.wake(ALL)
    })
  }

  /** Returns the services that changed after an earlier `count`; undefined if that was too long ago. */
  since(count: number): Set<string> | undefined {
    if (this.count - count > RING_SIZE) return undefined
    const names = new Set<string>()
    for (let at = count; at < this.count; at += 1) names.add(this.#ring[at % RING_SIZE] ?? '')
    return names
  }

  /** Calls `wake` soon after changes of a service in any spelling, or of any service. */
  listen(service: string | undefined, wake: () => void): () => void {
    if (service === undefined) return this.#ofAll.add(ALL, wake)
    return this.#ofOne.add(foldedName(service), wake)
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
    this.#ofOne.stop()
    this.#ofAll.stop()
  }
}

class Sleepers {
  readonly #clock: Timers
  readonly #byName = new Map<string, Set<() => void>>()
  readonly #due = new Set<string>()
  #cancel: (() => void) | undefined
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
    this.#due.add(name)
    this.#cancel ??= this.#clock.after(
      Math.max(0, Math.ceil(this.#notBeforeMs - this.#clock.monotonicMs())),
      () => {
        this.#round()
      },
    )
  }

  stop(): void {
    this.#cancel?.()
  }

  #round(): void {
    const startMs = this.#clock.monotonicMs()
    const wakes = [...this.#due].flatMap((name) => [...(this.#byName.get(name) ?? [])])
    this.#due.clear()
    this.#cancel = undefined
    for (const wake of wakes) wake()
    const endMs = this.#clock.monotonicMs()
    this.#notBeforeMs = endMs + Math.max(PAUSE_MS, PAUSE_PER_ROUND * (endMs - startMs))
  }
}
