/**
 * A count and a maximum over a sliding window, each with a few buckets instead of a list.
 *
 * @module
 */

const BUCKETS = 8
const NO_VALUES: number[] = []

/** The buckets of a window, and one more that is being filled. */
class Ring {
  /** Empty until the first use, since most services never lose an instance. */
  protected values: number[] = NO_VALUES
  readonly #widthMs: number
  #newest = 0

  constructor(windowMs: number) {
    this.#widthMs = windowMs / BUCKETS
  }

  /** Moves the window to `nowMs`, and returns the index of the newest bucket. New buckets start with `initial`. */
  protected advance(nowMs: number, initial: number): number {
    // An array that grows by itself would have room for 17 values.
    if (this.values === NO_VALUES) this.values = new Array<number>(BUCKETS + 1).fill(0)
    const bucket = Math.floor(nowMs / this.#widthMs)
    const passed = Math.min(bucket - this.#newest, BUCKETS + 1)
    for (let step = 0; step < passed; step += 1)
      this.values[(bucket - step) % (BUCKETS + 1)] = initial
    if (bucket > this.#newest) this.#newest = bucket
    return this.#newest % (BUCKETS + 1)
  }

  /** Returns the index of the bucket of a time; undefined if that has left the window. */
  protected indexOf(atMs: number): number | undefined {
    const bucket = Math.floor(atMs / this.#widthMs)
    return bucket < this.#newest - BUCKETS ? undefined : bucket % (BUCKETS + 1)
  }
}

/**
 * Counts the events in a sliding window. An event expires after 1 to 1.125 times the length of the
 * window.
 */
export class SlidingCount extends Ring {
  add(nowMs: number, count = 1): void {
    const at = this.advance(nowMs, 0)
    this.values[at] = (this.values[at] ?? 0) + count
  }

  /** Removes one event of `atMs`, if it has not expired. */
  remove(atMs: number, nowMs: number): void {
    this.advance(nowMs, 0)
    const at = this.indexOf(atMs)
    if (at !== undefined) this.values[at] = Math.max(0, (this.values[at] ?? 0) - 1)
  }

  total(nowMs: number): number {
    this.advance(nowMs, 0)
    return this.values.reduce((sum, count) => sum + count, 0)
  }
}

/**
 * The maximum of a level over a sliding window. After the level changes, the old level counts for 1
 * to 1.125 times the length of the window.
 */
export class SlidingMax extends Ring {
  #level = 0

  /** Sets the current level. */
  note(nowMs: number, level: number): void {
    const at = this.advance(nowMs, this.#level)
    this.#level = level
    this.values[at] = Math.max(this.values[at] ?? 0, level)
  }

  max(nowMs: number): number {
    this.advance(nowMs, this.#level)
    return Math.max(0, ...this.values.filter((peak) => peak > 0))
  }
}
