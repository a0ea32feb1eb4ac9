/**
 * Checks the types of untrusted data while it is read.
 *
 * The reader does not throw. It returns a harmless default for an invalid part and remembers the
 * failure, so that the caller checks `isValid` only once, at the end.
 *
 * @module
 */

import { isName } from '@rollcall/protocol'

export class PartReader {
  #isValid = true

  /** True while every part was valid. */
  get isValid(): boolean {
    return this.#isValid
  }

  /** Marks the data as invalid. */
  refuse(): void {
    this.#isValid = false
  }

  /** A whole number from 0 to `max`. */
  count(part: unknown, max = Number.MAX_SAFE_INTEGER): number {
    if (Number.isSafeInteger(part) && (part as number) >= 0 && (part as number) <= max) {
      return part as number
    }
    this.refuse()
    return 0
  }

  /** Reads a non-negative number, which may have a fraction. */
  duration(part: unknown): number {
    const ms = this.number(part)
    if (ms < 0) this.refuse()
    return ms
  }

  number(part: unknown): number {
    if (Number.isFinite(part)) return part as number
    this.refuse()
    return 0
  }

  /** Reads a boolean that is encoded as 0 or 1. */
  flag(part: unknown): boolean {
    return this.count(part, 1) === 1
  }

  name(part: unknown): string {
    if (typeof part === 'string' && isName(part)) return part
    this.refuse()
    return ''
  }

  /** A list of `length` to `lengthMax` parts. */
  fields(part: unknown, length: number, lengthMax = length): readonly unknown[] {
    if (Array.isArray(part) && part.length >= length && part.length <= lengthMax) {
      return part as unknown[]
    }
    this.refuse()
    return []
  }

  /** A list of at most `max` items. */
  list<T>(part: unknown, max: number, read: (item: unknown) => T): T[] {
    const items: T[] = []
    if (!Array.isArray(part) || part.length > max) {
      this.refuse()
      return items
    }
    for (const item of part as unknown[]) {
      items.push(read(item))
      if (!this.#isValid) break
    }
    return items
  }
}
