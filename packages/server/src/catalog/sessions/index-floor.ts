import { unlessCode } from '@rollcall/protocol/errors'
import { LinkedSignal } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { putRecord } from '../json-record.ts'
import { WRITE_WAIT_MS } from '../limits.ts'
import { INDEX_FLOOR_KEY } from './records.ts'

const RETRY_MS = 10_000

/**
 * The lowest index that a blocking query can return. A node does not know which keys were deleted
 * before it built its view, so it must assume that every prefix changed at that revision. The node
 * then writes the floor key. All nodes use that key's revision, so they return the same index.
 */
export class IndexFloor {
  readonly #core: CatalogCore
  #advancing: Promise<void> | undefined
  #retryAtMs = Number.NEGATIVE_INFINITY

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** The current floor, which is at least 1. */
  get revision(): number {
    const { view, tables } = this.#core
    return Math.max(1, tables.marks.indexFloor, view.feed.deleted.floor)
  }

  /**
   * Advances the stored index floor if it is older than the oldest deletes that this node
   * remembers, and waits up to a second for the write. Returns undefined if there is nothing to
   * wait for. Never rejects.
   */
  waitUntilShared(): Promise<void> | undefined {
    const { view, tables, options, freshness } = this.#core
    if (tables.marks.indexFloor >= view.feed.deleted.floor) return undefined
    if (this.#advancing) return this.#advancing
    if (!this.#core.isShared || freshness.staleMs() !== undefined) return undefined
    if (options.clock.monotonicMs() < this.#retryAtMs) return undefined
    this.#advancing = this.#advanceInTime().finally(() => {
      this.#advancing = undefined
    })
    return this.#advancing
  }

  async #advanceInTime(): Promise<void> {
    const { clock } = this.#core.options
    using waiting = new LinkedSignal(this.#core.stopping.signal)
    this.#retryAtMs = clock.monotonicMs() + RETRY_MS
    await Promise.race([this.#advance(), clock.sleep(WRITE_WAIT_MS, waiting.signal)])
    waiting.abort()
  }

  async #advance(): Promise<void> {
    const written = await unlessCode('any', () =>
      this.#core.write([putRecord(INDEX_FLOOR_KEY, {})]),
    )
    if (written && !written.isBehind) this.#retryAtMs = Number.NEGATIVE_INFINITY
  }
}
