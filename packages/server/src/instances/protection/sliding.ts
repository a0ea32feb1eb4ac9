/**
 * A count and a maximum over a sliding window, each with a few buckets instead of a list.
 *
 * @module
 */

const BUCKETS = 8

/** An event expires after one to nine eighths of the window. */
export class SlidingCount {
  readonly #widthMs: number
  readonly #counts: number[] = []
  #newest = 0

  constructor(windowMs: number) {
    this.#widthMs = windowMs / BUCKETS
  }

  add(nowMs: number, count = 1): void {
    this.#advance(nowMs)
    this.#counts[this.#newest % (BUCKETS + 1)] = this.#at(this.#newest) + count
  }

  /** Removes one event of `atMs`, if it has not expired. */
  remove(atMs: number, nowMs: number): void {
    this.#advance(nowMs)
    const bucket = this.#bucketOf(atMs)
    if (bucket < this.#newest - BUCKETS || this.#at(bucket) === 0) return
    this.#counts[bucket % (BUCKETS + 1)] = this.#at(bucket) - 1
  }

  total(nowMs: number): number {
    this.#advance(nowMs)
    return this.#counts.reduce((sum, count) => sum + count, 0)
  }

  #advance(nowMs: number): void {
    const bucket = this.#bucketOf(nowMs)
    const passed = Math.min(bucket - this.#newest, BUCKETS + 1)
    for (let step = 0; step < passed; step += 1) this.#counts[(bucket - step) % (BUCKETS + 1)] = 0
    if (bucket > this.#newest) this.#newest = bucket
  }

  #at(bucket: number): number {
    return this.#counts[bucket % (BUCKETS + 1)] ?? 0
  }

  #bucketOf(atMs: number): number {
    return Math.floor(atMs / this.#widthMs)
  }
}

/** A level expires one to nine eighths of the window after it changed. */
export class SlidingMax {
  readonly #widthMs: number
  readonly #peaks: number[] = []
  #newest = 0
  #level = 0

  constructor(windowMs: number) {
    this.#widthMs = windowMs / BUCKETS
  }

  /** Sets the current level. */
  note(nowMs: number, level: number): void {
    this.#advance(nowMs)
    this.#level = level
    const at = this.#newest % (BUCKETS + 1)
    this.#peaks[at] = Math.max(this.#peaks[at] ?? 0, level)
  }

  max(nowMs: number): number {
    this.#advance(nowMs)
    return Math.max(0, ...this.#peaks.filter((peak) => peak > 0))
  }

  #advance(nowMs: number): void {
    const bucket = Math.floor(nowMs / this.#widthMs)
    const passed = Math.min(bucket - this.#newest, BUCKETS + 1)
    for (let step = 0; step < passed; step += 1) {
      this.#peaks[(bucket - step) % (BUCKETS + 1)] = this.#level
    }
    if (bucket > this.#newest) this.#newest = bucket
  }
}
