import { RegistryError } from '@rollcall/protocol/errors'
import { LinkedSignal } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { WRITE_WAIT_MS } from '../limits.ts'
import { HORIZON_KEY, putRecord } from './records.ts'

const RETRY_MS = 10_000

/**
 * The revision at which everything that is not known to be unchanged counts as changed. A node does
 * not know the deletes before its view was built. It then moves the horizon of all nodes, so that
 * they all report the same last change of a prefix.
 */
export class Horizon {
  readonly #core: CatalogCore
  #moving: Promise<void> | undefined
  #retryAtMs = Number.NEGATIVE_INFINITY

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** At least 1. */
  get revision(): number {
    const { view, tables } = this.#core
    return Math.max(1, tables.marks.horizon, view.feed.deleted.floor)
  }

  /** Returns undefined if there is nothing to wait for. Never rejects, nor waits above a second. */
  agree(): Promise<void> | undefined {
    const { view, tables, options, freshness } = this.#core
    if (tables.marks.horizon >= view.feed.deleted.floor) return undefined
    if (this.#moving) return this.#moving
    if (!this.#core.isShared || freshness.staleMs() !== undefined) return undefined
    if (options.clock.monotonicMs() < this.#retryAtMs) return undefined
    this.#moving = this.#moveInTime().finally(() => {
      this.#moving = undefined
    })
    return this.#moving
  }

  async #moveInTime(): Promise<void> {
    const { clock } = this.#core.options
    using waiting = new LinkedSignal(this.#core.stopping.signal)
    this.#retryAtMs = clock.monotonicMs() + RETRY_MS
    await Promise.race([this.#move(), clock.sleep(WRITE_WAIT_MS, waiting.signal)])
    waiting.abort()
  }

  async #move(): Promise<void> {
    try {
      const then = [putRecord(HORIZON_KEY, {})]
      const { revision } = await this.#core.commit({ compares: [], then })
      if (!(await this.#core.isBehind(revision))) this.#retryAtMs = Number.NEGATIVE_INFINITY
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
    }
  }
}
