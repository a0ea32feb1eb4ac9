/**
 * Finds services without regard to case, for protocols in which `ORDERS` and `orders` are one name.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import type { Instances } from '../../operations/index.ts'

/** The plane does not report when it forgets a service, so the index starts over after it has doubled. */
const SLACK = 1_000

type All = Pick<Instances, 'place' | 'serviceKeys' | 'subscribeAll'>

/** Returns a text that is equal for stored names that differ only in case: their original in capitals. */
export function foldedName(stored: string): string {
  return originalName(stored).toUpperCase()
}

/** Covers the default env. Has no index and no subscription before its first use. */
export class AnyCase implements Disposable {
  readonly #all: All
  #byFolded: Map<string, readonly string[]> | undefined
  readonly #names = new Set<string>()
  #namesMax = 0
  #unsubscribe: (() => void) | undefined

  /** `all` has every right. */
  constructor(all: All) {
    this.#all = all
  }

  /**
   * Returns the stored names that differ from a stored name at most in case, lower case first. They
   * may have no instances, and the caller of a request may lack the right to read them.
   */
  spellingsOf(stored: string): readonly string[] {
    return (this.#byFolded ?? this.#scan()).get(foldedName(stored)) ?? []
  }

  [Symbol.dispose](): void {
    this.#unsubscribe?.()
  }

  #scan(): Map<string, readonly string[]> {
    const { env } = this.#all.place
    this.#unsubscribe ??= this.#all.subscribeAll((key) => {
      if (key.env === env) this.#add(key.service)
      if (this.#names.size > this.#namesMax) this.#byFolded = undefined
    })
    const byFolded = (this.#byFolded = new Map<string, readonly string[]>())
    this.#names.clear()
    for (const key of this.#all.serviceKeys()) if (key.env === env) this.#add(key.service)
    this.#namesMax = 2 * this.#names.size + SLACK
    return byFolded
  }

  #add(name: string): void {
    if (!this.#byFolded || this.#names.has(name)) return
    this.#names.add(name)
    const folded = foldedName(name)
    this.#byFolded.set(folded, [...(this.#byFolded.get(folded) ?? []), name].sort().reverse())
  }
}
