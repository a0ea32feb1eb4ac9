import { holderOf, type Clock, type MemoryHolder } from '@rollcall/runtime'

export interface KeptLimits {
  readonly countMax: number
  /** The limit for the sum of the sizes. */
  readonly sizeMax?: number
  readonly forgetAfterMs: number
}

interface Work {
  readonly size: number
  /** Is aborted when the work is forgotten. */
  readonly stop?: AbortController
}

/**
 * An LRU cache of the work done for recently requested charts and applications. Unused entries
 * expire.
 */
export class Kept<T extends Work> implements Disposable {
  readonly #clock: Pick<Clock, 'after'>
  readonly #limits: KeptLimits
  readonly #entries = new Map<string, { readonly work: T; readonly cancel: () => void }>()
  /**
   * The size at the last trim, minus what was evicted since. It is cached because the memory budget
   * reads it for each new connection.
   */
  #countedSize = 0

  constructor(clock: Pick<Clock, 'after'>, limits: KeptLimits) {
    this.#clock = clock
    this.#limits = limits
  }

  /** The sum of the sizes of all work. */
  get size(): number {
    let size = 0
    for (const { work } of this.#entries.values()) size += work.size
    return size
  }

  get(key: string): T | undefined {
    return this.#entries.get(key)?.work
  }

  /** Returns the work for a key, creating it if needed, and marks it as most recently used. */
  use(key: string, create: () => T): T {
    const { work = create(), cancel: cancelEarlier } = this.#entries.get(key) ?? {}
    cancelEarlier?.()
    this.#entries.delete(key)
    const forget = (): void => this.forget(key)
    const cancel = this.#clock.after(this.#limits.forgetAfterMs, forget, 'background')
    this.#entries.set(key, { work, cancel })
    this.trim()
    return work
  }

  /**
   * Evicts the least recently used work until the rest is within the limits. Call it when a size
   * has grown.
   */
  trim(): void {
    this.#trimTo(this.#limits.sizeMax ?? Infinity)
  }

  #trimTo(sizeMax: number): void {
    const { countMax } = this.#limits
    this.#countedSize = this.size
    for (const key of this.#entries.keys()) {
      if (this.#entries.size <= countMax && this.#countedSize <= sizeMax) return
      this.forget(key)
    }
  }

  forget(key: string): void {
    const entry = this.#entries.get(key)
    this.#entries.delete(key)
    const leftSize = Math.max(0, this.#countedSize - (entry?.work.size ?? 0))
    this.#countedSize = this.#entries.size === 0 ? 0 : leftSize
    entry?.cancel()
    entry?.work.stop?.abort()
  }

  /** Returns the work as a part of the working memory. `unitBytes` is the memory for a size of 1. */
  asHolder(unitBytes: number): MemoryHolder {
    return holderOf(
      () => this.#countedSize * unitBytes,
      (bytes) => this.#trimTo(this.size - bytes / unitBytes),
    )
  }

  [Symbol.dispose](): void {
    for (const key of this.#entries.keys()) this.forget(key)
  }
}
