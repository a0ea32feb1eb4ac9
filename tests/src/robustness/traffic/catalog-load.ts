/**
 * All clients of the catalog, with one recorder.
 *
 * @module
 */

import { setMaxListeners } from 'node:events'
import { branchOf } from '../dice.ts'
import { Halves } from './halves.ts'
import { Leases } from './leases.ts'
import { Lists } from './lists.ts'
import { Locks } from './locks.ts'
import { Recorder } from './recorder.ts'
import { Registers } from './registers.ts'
import { SteadyLeases } from './steady-leases.ts'
import type { Traffic } from './traffic.ts'
import { ViewReads } from './view-reads.ts'
import { Watchers, type WatchersOptions } from './watchers.ts'

/** Each client adds a listener. */
const LISTENERS_MAX = 150

export interface CatalogLoadOptions extends Omit<WatchersOptions, 'recorder'> {
  /** For runs that pause members. */
  readonly hasSteadyLeases?: boolean
}

export class CatalogLoad {
  readonly recorder = new Recorder()
  readonly #traffic: readonly Traffic[]
  readonly #watchers: Watchers
  readonly #stopping = new AbortController()
  readonly #running: Promise<unknown>

  /** Starts the clients. */
  constructor(options: CatalogLoadOptions) {
    const loaded = (): WatchersOptions => ({
      ...options,
      recorder: this.recorder,
      random: branchOf(options.random),
    })
    this.#watchers = new Watchers(loaded())
    // Closed in this order, so that the watchers receive the last changes of the others.
    this.#traffic = [
      new Registers(loaded()),
      new Lists(loaded()),
      new Halves(loaded()),
      new ViewReads(loaded()),
      new Leases(loaded()),
      new Locks(loaded()),
      ...(options.hasSteadyLeases ? [new SteadyLeases(loaded())] : []),
      this.#watchers,
    ]
    setMaxListeners(LISTENERS_MAX, this.#stopping.signal)
    this.#running = Promise.all(this.#traffic.map((one) => one.run(this.#stopping.signal)))
  }

  /** Stops the clients, and reads the final state. The catalog must be available. */
  async finish(): Promise<Recorder> {
    this.#stopping.abort()
    await this.#running
    for (const one of this.#traffic) await one.close()
    return this.recorder
  }

  /** Stops the clients without a final read, and does not wait for their answers. */
  abort(): void {
    this.#stopping.abort()
    this.#watchers.abort()
  }
}
