/**
 * The ids and primary keys that a read of the history selects, in any letter case. Pure.
 *
 * @module
 */

import { nameToken, tokensIn } from './record-format.ts'

/** Up to this many tokens, searching a summary for each is faster than splitting it. */
const SEARCHED_MAX = 16

export class NameFilter {
  readonly #names = new Set<string>()
  readonly #tokens = new Set<string>()

  constructor(names: readonly string[] = []) {
    for (const name of names) this.add(name)
  }

  add(name: string): void {
    this.#names.add(name.toLowerCase())
    this.#tokens.add(nameToken(name))
  }

  has(name: string | undefined): boolean {
    return name !== undefined && this.#names.has(name.toLowerCase())
  }

  /** Returns false only if the part with this summary has no edit with one of the names. */
  mayBeIn(summary: string): boolean {
    const tokens = this.#tokens
    if (tokens.size > SEARCHED_MAX) return tokensIn(summary).some((token) => tokens.has(token))
    for (const token of tokens) if (summary.includes(token)) return true
    return false
  }
}
