/**
 * Keeps the view up to date: reads the whole catalog, then applies every change of the engine.
 * After a broken watch, it continues at the last revision. If that is impossible, or if all content
 * was replaced, it builds a new view while the old one serves reads.
 *
 * @module
 */

import { failureFacts, hasCode, RegistryError } from '@rollcall/protocol/errors'
import { Backoff, LinkedSignal, Slices, type Actor } from '@rollcall/runtime'
import type { CatalogOptions } from '../catalog-core.ts'
import type { Batch } from '../engine.ts'
import type { Freshness } from './freshness.ts'
import { ViewTables } from './tables.ts'
import type { RestartReason, View } from './view.ts'

const RETRY_FIRST_MS = 100
const RETRY_MAX_MS = 5_000
/** A larger batch is decoded in slices before it is applied in one step. */
const LONG_BATCH = 500

export interface FollowerOptions extends CatalogOptions {
  readonly view: View
  readonly freshness: Freshness
}

export class ViewFollower implements Actor {
  readonly #options: FollowerOptions
  readonly #backoff: Backoff
  /**
   * Why the whole catalog must be read again; undefined if the view only needs the next changes.
   */
  #rebuild: RestartReason | 'start' | undefined = 'start'
  /**
   * The revision at which the view will have caught up. Infinity if it has caught up, or if the
   * revision is unknown.
   */
  #target = Number.POSITIVE_INFINITY
  /** When the view stopped receiving changes. */
  #brokenSinceMs: number | undefined

  constructor(options: FollowerOptions) {
    this.#options = options
    const { random } = options
    this.#backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
    options.freshness.report('watch', 'the catalog is loading')
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    while (!signal.aborted) {
      try {
        if (this.#rebuild) await this.#build(this.#rebuild, signal)
        if (!signal.aborted) await this.#follow(signal)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        this.#options.view.isReloading = false
        if (!signal.aborted) this.#broke(error)
      }
      if (!signal.aborted) await clock.sleep(this.#backoff.nextMs(), signal)
    }
  }

  /** Records a failure, and decides how to continue. */
  #broke(error: RegistryError): void {
    const { clock, freshness, log, metrics, view } = this.#options
    if (hasCode(error, 'compacted') && view.isBuilt) this.#rebuild = 'compacted'
    if (hasCode(error, 'generation_changed') && view.isBuilt) this.#rebuild = 'restored'
    freshness.report('watch', error.message)
    metrics.catalogWatchBreaks.inc()
    this.#options.onLooked?.()
    if (this.#brokenSinceMs !== undefined) return
    this.#brokenSinceMs = clock.monotonicMs()
    log.warn(failureFacts(error), 'the catalog does not receive changes; reads may be outdated')
  }

  async #build(why: RestartReason | 'start', signal: AbortSignal): Promise<void> {
    const { engine, view, clock, log, metrics } = this.#options
    const startedMs = clock.monotonicMs()
    const tables = new ViewTables(clock, this.#options.foldName, this.#options.defaultHistory)
    if (view.isBuilt) tables.kv.earlier = view.tables.kv
    const slices = new Slices(clock)
    let entries = 0
    await using snapshot = await engine.snapshot()
    view.isReloading = view.isBuilt
    for await (const page of snapshot.pages()) {
      for (const entry of page) {
        tables.put(entry)
        entries += 1
        if (slices.isOver()) await slices.pause()
      }
      if (signal.aborted) return
    }
    tables.kv.earlier = undefined
    await tables.openSearch(clock)
    this.#rebuild = undefined
    view.isReloading = false
    view.replace(tables, snapshot.revision, why === 'start' ? undefined : why)
    const tookMs = Math.round(clock.monotonicMs() - startedMs)
    metrics.catalogViews[why].inc()
    this.#options.onLooked?.()
    log.info({ why, entries, revision: snapshot.revision, tookMs }, 'loaded the catalog')
  }

  /** Follows the engine's changes until the watch ends or fails. */
  async #follow(signal: AbortSignal): Promise<void> {
    using ending = new LinkedSignal(signal)
    const end = () => {
      ending.abort()
    }
    const ends = await Promise.allSettled([
      this.#drain(ending.signal).finally(end),
      this.#confirm(ending.signal).catch((error: unknown) => {
        end()
        throw error
      }),
    ])
    for (const outcome of ends) if (outcome.status === 'rejected') throw outcome.reason
  }

  async #drain(signal: AbortSignal): Promise<void> {
    const { engine, view, clock } = this.#options
    const slices = new Slices(clock)
    for await (const batches of engine.watch(view.revision + 1, signal)) {
      for (const batch of batches) {
        if (batch.changes.length > LONG_BATCH) await this.#readAhead(batch, slices)
        if (signal.aborted) return
        view.apply(batch)
        this.#looksFresh()
        if (slices.isOver(batch.changes.length)) await slices.pause()
        if (signal.aborted) return
      }
    }
    if (!signal.aborted) throw new RegistryError('unavailable', 'The watch of the engine ended.')
  }

  /**
   * Decodes a batch in time slices, and then yields so that the batch is applied in a new turn of
   * the event loop.
   */
  async #readAhead({ changes }: Batch, slices: Slices): Promise<void> {
    for (const _ of this.#options.view.tables.readAhead(changes)) {
      if (slices.isOver()) await slices.pause()
    }
    if (slices.isBegun) await slices.pause()
  }

  /**
   * Sets the catch-up target: the view is up to date once it reaches the revision that the engine
   * reports after the watch has started.
   */
  async #confirm(signal: AbortSignal): Promise<void> {
    const { engine, clock } = this.#options
    this.#target = Number.POSITIVE_INFINITY
    while (!signal.aborted) {
      try {
        this.#target = await engine.revision()
        if (!signal.aborted) this.#looksFresh()
        return
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        await clock.sleep(RETRY_FIRST_MS, signal)
      }
    }
  }

  #looksFresh(): void {
    if (this.#options.view.revision < this.#target) return
    this.#target = Number.POSITIVE_INFINITY
    const { clock, freshness, log } = this.#options
    freshness.clear('watch')
    this.#backoff.reset()
    if (this.#brokenSinceMs === undefined) return
    const afterMs = Math.round(clock.monotonicMs() - this.#brokenSinceMs)
    this.#brokenSinceMs = undefined
    log.info({ afterMs }, 'the catalog receives changes again')
  }
}
