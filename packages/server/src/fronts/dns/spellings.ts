/**
 * Finds the stored names for a name in a query. It holds the names of all callers, so a name counts
 * only after the caller has read it with its own operations.
 *
 * @module
 */

import { isRefusal } from '../../security/index.ts'
import { endsOf, fold } from './names.ts'

/** With more names below a name, the name exists for every caller. Limits the work for a query. */
const BELOW_MAX = 64

export class Spellings<Value> {
  readonly #byFolded = new Map<string, { readonly name: string; readonly value: Value }[]>()
  readonly #byEnd = new Map<string, Value[]>()

  add(name: string, value: Value): void {
    const folded = fold(name)
    const before = this.#byFolded.get(folded) ?? []
    const all = [...before, { name, value }].sort((a, b) => (a.name < b.name ? 1 : -1))
    this.#byFolded.set(folded, all)
    for (const end of endsOf(name)) {
      const values = this.#byEnd.get(end) ?? []
      if (values.length <= BELOW_MAX) this.#byEnd.set(end, [...values, value])
    }
  }

  /** Names that differ from `asked` only in case come first, and lower case before capitals. */
  find(asked: string): Value[] {
    const found = this.#byFolded.get(fold(asked)) ?? []
    const isOther = ({ name }: { readonly name: string }) => Number(name.toLowerCase() !== asked)
    const sorted = found.length > 1 ? found.toSorted((a, b) => isOther(a) - isOther(b)) : found
    return sorted.map(({ value }) => value)
  }

  /** Whether `asked` is the end of a longer name that `exists`. */
  hasBelow(asked: string, exists: (value: Value) => boolean): boolean {
    const values = this.#byEnd.get(fold(asked)) ?? []
    return values.length > BELOW_MAX || values.some(exists)
  }
}

/** Treats a name that the caller may not read as missing. */
export function unlessRefused<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isRefusal(error)) return undefined
    throw error
  }
}
