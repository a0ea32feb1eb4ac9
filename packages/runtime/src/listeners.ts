/**
 * The listeners of one event. A component uses this to notify components that are created after it.
 * A component that already exists is passed to the constructor instead.
 */
export class Listeners<Args extends readonly unknown[] = []> {
  readonly #all = new Set<(...args: Args) => void>()

  /** Lets a hot path skip the work for the arguments of `notify`. */
  get isEmpty(): boolean {
    return this.#all.size === 0
  }

  /** Returns a function that removes the listener. */
  add(listener: (...args: Args) => void): () => void {
    this.#all.add(listener)
    return () => void this.#all.delete(listener)
  }

  /** Calls the listeners at once, in the order in which they were added. */
  notify(...args: Args): void {
    for (const listener of this.#all) listener(...args)
  }
}

/** Returns one function that ends several subscriptions or timers, in this order. */
export function allOf(...ends: readonly (() => void)[]): () => void {
  return () => {
    for (const end of ends) end()
  }
}
