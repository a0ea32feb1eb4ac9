/**
 * Represents an open watch or long poll in the table of consumers.
 *
 * @module
 */

import type { IsCurrent, NameUse } from './use-table.ts'

/** A key or prefix that a caller watches. */
export interface WatchedKey {
  readonly name: string
  readonly use: NameUse
}

export interface WatchedUses {
  readonly services: readonly NameUse[]
  readonly keys: readonly WatchedKey[]
  readonly isCurrent: IsCurrent | undefined
}

export interface WatchTimes {
  /** Whole seconds since the start of the node. */
  readonly nowS: () => number
  readonly catalog: { readNow(): { readonly revision: number } | undefined } | undefined
}

/** This is a class because closures would double the memory that each long poll needs for it. */
export class OpenWatch implements Disposable {
  readonly #times: WatchTimes
  /** Undefined after the watch has ended. */
  #watched: WatchedUses | undefined

  constructor(watched: WatchedUses, times: WatchTimes) {
    this.#watched = watched
    this.#times = times
    const { keys, isCurrent } = watched
    if (isCurrent) for (const { use } of keys) (use.probes ??= new Set()).add(isCurrent)
  }

  /**
   * Records that the caller has been sent the current state. Only a long poll without `isCurrent`
   * calls it.
   */
  answered(): void {
    this.#noteSent(this.#watched?.keys ?? [])
  }

  [Symbol.dispose](): void {
    if (!this.#watched) return
    const { services, keys, isCurrent } = this.#watched
    this.#watched = undefined
    if (isCurrent) {
      this.#noteSent(keys.filter(({ name }) => isCurrent(name)))
      for (const { use } of keys) use.probes?.delete(isCurrent)
    }
    for (const use of services) this.#close(use)
    for (const { use } of keys) this.#close(use)
  }

  #noteSent(keys: readonly WatchedKey[]): void {
    const revision = this.#times.catalog?.readNow()?.revision ?? 0
    for (const { use } of keys) use.sentRevision = revision
  }

  #close(use: NameUse): void {
    use.watches -= 1
    use.lastS = this.#times.nowS()
  }
}
