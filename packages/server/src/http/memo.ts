/**
 * A bounded cache for results that are cheap to compute again.
 *
 * @module
 */

import { ownText } from '@rollcall/runtime'

/** A full memo is cleared after it has refused this multiple of its capacity in new entries. */
const REFUSALS_PER_ENTRY = 32

/**
 * A cache that refuses new entries while it is full. If keys do not repeat, replacing entries would
 * cost more than it saves.
 */
export class Memo<Value> {
  readonly #values = new Map<string, Value>()
  readonly #entriesMax: number
  #refusals = 0

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax
  }

  get(key: string): Value | undefined {
    return this.#values.get(key)
  }

  /** Stores a value if there is room, and returns the value in any case. */
  offer(key: string, value: Value): Value {
    // A key that is a slice of a request would keep the whole request in memory.
    if (this.#values.size < this.#entriesMax) this.#values.set(ownText(key), value)
    else if ((this.#refusals += 1) > this.#entriesMax * REFUSALS_PER_ENTRY) {
      this.#refusals = 0
      this.#values.clear()
    }
    return value
  }
}
