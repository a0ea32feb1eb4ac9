/**
 * The prefixes and the single keys of one watch.
 *
 * @module
 */

import type { Kv, KvChanges } from '../../../operations/index.ts'

/** Drops prefixes and keys that start with another prefix, so that each key is covered once. */
export class PrefixSet {
  readonly prefixes: readonly string[]
  /** Keys that are watched exactly, not as prefixes. */
  readonly keys: readonly string[]
  /** The longest common prefix. */
  readonly common: string

  constructor(prefixes: readonly string[], keys: readonly string[] = []) {
    const sorted = [...new Set(prefixes)].sort()
    this.prefixes = sorted.filter(
      (prefix) => !sorted.some((other) => other !== prefix && prefix.startsWith(other)),
    )
    this.keys = [...new Set(keys)].sort().filter((key) => !this.#isBelow(key))
    this.common = commonStart([...this.prefixes, ...this.keys])
  }

  /** A string that is the same for equal sets. */
  get text(): string {
    return JSON.stringify([this.prefixes, this.keys])
  }

  /** Returns the changes of a revision to the watched keys, if any. */
  of(changes: KvChanges): KvChanges | undefined {
    if (this.prefixes.length === 1 && this.keys.length === 0) return changes
    const puts = changes.puts.filter(({ key }) => this.#has(key))
    const deletes = changes.deletes.filter((key) => this.#has(key))
    if (puts.length + deletes.length === 0) return undefined
    return { revision: changes.revision, puts, deletes }
  }

  /** Returns the changes after `revision`; undefined if the history does not reach back that far. */
  changesSince(kv: Kv, revision: number): readonly KvChanges[] | undefined {
    return kv.changesSince(this.common, revision)?.flatMap((changes) => this.of(changes) ?? [])
  }

  #has(key: string): boolean {
    return this.keys.includes(key) || this.#isBelow(key)
  }

  #isBelow(key: string): boolean {
    return this.prefixes.some((prefix) => key.startsWith(prefix))
  }
}

function commonStart([first = '', ...others]: readonly string[]): string {
  let length = first.length
  for (const other of others) {
    while (!other.startsWith(first.slice(0, length))) length -= 1
  }
  return first.slice(0, length)
}
