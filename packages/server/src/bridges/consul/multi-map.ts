const NONE: ReadonlySet<never> = new Set()

/** Sets of objects by a text. Most have one member, which is stored without the 200 bytes of a set. */
export class MultiMap<Value extends object> {
  readonly #values = new Map<string, Value | Set<Value>>()

  /** In the order in which they were added. */
  get(text: string): ReadonlySet<Value> {
    const found = this.#values.get(text)
    if (!found) return NONE
    return found instanceof Set ? found : new Set<Value>().add(found)
  }

  *values(): Iterable<Value> {
    for (const found of this.#values.values()) {
      if (found instanceof Set) yield* found
      else yield found
    }
  }

  add(text: string, value: Value): void {
    const found = this.#values.get(text)
    if (found instanceof Set) found.add(value)
    else this.#values.set(text, found ? new Set([found, value]) : value)
  }

  delete(text: string, value: Value): void {
    const found = this.#values.get(text)
    const isLast = found instanceof Set ? found.delete(value) && found.size === 0 : found === value
    if (isLast) this.#values.delete(text)
  }
}
