/**
 * A bounded cache for results that are cheap to compute again.
 *
 * @module
 */

/** A full memo starts anew after it has refused this many times as many entries as it holds. */
const REFUSALS_PER_ENTRY = 32

/** Refuses entries while it is full: replacing them would cost more than it saves if keys do not repeat. */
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

  /** Returns the value. */
  offer(key: string, value: Value): Value {
    if (this.#values.size < this.#entriesMax) this.#values.set(key, value)
    else if ((this.#refusals += 1) > this.#entriesMax * REFUSALS_PER_ENTRY) {
      this.#refusals = 0
      this.#values.clear()
    }
    return value
  }
}
