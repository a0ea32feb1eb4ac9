/**
 * Combines the writes of many machines into few requests, and retries them while the store is
 * unreachable.
 *
 * @module
 */

import { isRegistryError } from '@rollcall/protocol'
import { Backoff, LinkedSignal, type Clock, type Logger, type Random } from '@rollcall/runtime'

export interface OutboxParts {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

export interface OutboxOptions<Item, Result> extends OutboxParts {
  /** Stores all items or none. A `RegistryError` means that it should be tried again. */
  readonly send: (items: readonly Item[], signal: AbortSignal) => Promise<Result> | Result
  /** How long an item waits for others. */
  readonly collectMs: number
  /** The size of a full write. An item of this size is sent alone. */
  readonly fullSize: number
  readonly atOnce: number
}

interface Entry<Item, Result> {
  readonly item: Item
  readonly size: number
  readonly signal: AbortSignal
  readonly resolve: (result: Result) => void
  readonly reject: (error: unknown) => void
}

const RETRY = { firstMs: 250, maxMs: 5_000 }
const WARN_EVERY_MS = 60_000

export class Outbox<Item, Result> implements Disposable {
  readonly #options: OutboxOptions<Item, Result>
  readonly #closing = new AbortController()
  readonly #waiting = new Set<Entry<Item, Result>>()
  #waitingSize = 0
  #sending = 0
  #isDue = false
  #cancelTimer: (() => void) | undefined
  /** When the last failure was logged. Undefined while the store accepts writes. */
  #warnedMs: number | undefined

  constructor(options: OutboxOptions<Item, Result>) {
    this.#options = options
  }

  /** Resolves to the result of the write that had the item. Rejects when `signal` aborts. */
  async put(item: Item, size: number, signal: AbortSignal): Promise<Result> {
    using linked = new LinkedSignal(signal, this.#closing.signal)
    const sent = new Promise<Result>((resolve, reject) => {
      this.#waiting.add({ item, size, signal, resolve, reject })
    })
    this.#waitingSize += size
    this.#next()
    return await linked.race(sent)
  }

  [Symbol.dispose](): void {
    this.#closing.abort()
    this.#cancelTimer?.()
  }

  #next(): void {
    const { clock, collectMs, fullSize, atOnce } = this.#options
    const isReady = (): boolean => this.#isDue || this.#waitingSize >= fullSize
    while (this.#waiting.size > 0 && this.#sending < atOnce && isReady()) {
      this.#sending += 1
      void this.#send(this.#take()).then(() => {
        this.#sending -= 1
        this.#next()
      })
    }
    if (this.#waiting.size === 0) this.#isDue = false
    else if (!this.#isDue && !this.#closing.signal.aborted) {
      this.#cancelTimer ??= clock.after(collectMs, () => {
        this.#cancelTimer = undefined
        this.#isDue = true
        this.#next()
      })
    }
  }

  #take(): Entry<Item, Result>[] {
    const taken: Entry<Item, Result>[] = []
    let size = 0
    for (const entry of this.#waiting) {
      if (taken.length > 0 && size + entry.size > this.#options.fullSize) break
      this.#waiting.delete(entry)
      taken.push(entry)
      size += entry.size
    }
    this.#waitingSize -= size
    return taken
  }

  async #send(entries: readonly Entry<Item, Result>[]): Promise<void> {
    const { send, clock, random } = this.#options
    const { signal } = this.#closing
    const backoff = new Backoff({ ...RETRY, random })
    while (!signal.aborted) {
      const wanted = entries.filter((entry) => !entry.signal.aborted)
      if (wanted.length === 0) return
      try {
        const items = wanted.map(({ item }) => item)
        const result = await send(items, signal)
        for (const { resolve } of wanted) resolve(result)
        return this.#noteSuccess()
      } catch (error) {
        if (!isRegistryError(error)) return wanted.forEach(({ reject }) => reject(error))
        if (!signal.aborted) this.#noteFailure(error.message)
        await clock.sleep(backoff.nextMs(), signal)
      }
    }
  }

  #noteFailure(reason: string): void {
    const { clock, log } = this.#options
    if (clock.monotonicMs() - (this.#warnedMs ?? -Infinity) < WARN_EVERY_MS) return
    this.#warnedMs = clock.monotonicMs()
    log.warn({ reason }, 'could not store metrics, retrying')
  }

  #noteSuccess(): void {
    if (this.#warnedMs !== undefined) this.#options.log.warn({}, 'the store takes metrics again')
    this.#warnedMs = undefined
  }
}
