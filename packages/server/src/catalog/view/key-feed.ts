import type { Batch } from '../engine.ts'
import { PrefixListeners } from '../kv/prefix-listeners.ts'

/** Calls listeners after each change below a prefix of stored keys. They read it from the view. */
export class KeyFeed {
  readonly #listeners = new PrefixListeners<void>()

  /** Call it when the view contains the changes. */
  append({ changes }: Batch): void {
    if (this.#listeners.isEmpty) return
    const changed = new Set<string>()
    for (const change of changes) {
      const key = change.kind === 'put' ? change.entry.key : change.key
      for (const prefix of this.#listeners.prefixesOf(key)) changed.add(prefix)
    }
    for (const prefix of changed) this.#listeners.notify(prefix)
  }

  /** Call it when the view was replaced, which may have changed every key. */
  restart(): void {
    for (const prefix of Array.from(this.#listeners.prefixes())) this.#listeners.notify(prefix)
  }

  subscribe(prefix: string, listener: () => void): () => void {
    return this.#listeners.add(prefix, listener)
  }
}
