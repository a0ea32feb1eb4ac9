import { useSyncExternalStore } from 'react'

/** A value outside React. Components that `use` it render again when it is replaced. */
export class Store<Value> {
  #value: Value
  readonly #listeners = new Set<() => void>()

  constructor(value: Value) {
    this.#value = value
  }

  get value(): Value {
    return this.#value
  }

  set(value: Value): void {
    this.#value = value
    for (const listener of this.#listeners) listener()
  }

  use(): Value {
    return this.useOnly((value) => value)
  }

  /** Like `use`, but the component renders again only when the selected part changes. */
  useOnly<Part>(select: (value: Value) => Part): Part {
    return useSyncExternalStore(this.subscribe, () => select(this.#value))
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
}
