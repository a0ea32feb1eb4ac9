/**
 * What a commit reads and writes, and whether two commits can share a batch.
 *
 * etcd evaluates all compares of a batch before it writes. The result equals that of a serial order
 * only if no commit writes what another one reads or writes:
 * `W(a) ∩ (R(b) ∪ W(b)) = ∅` and `W(b) ∩ R(a) = ∅`.
 *
 * @module
 */

import { firstBelow } from '../../../catalog/engine/key-order.ts'
import type { Commit } from '../../../catalog/engine.ts'

export interface TouchedKeys {
  readonly keys: ReadonlySet<string>
  /** Each stands for all keys below it. */
  readonly prefixes: readonly string[]
}

export interface Footprint {
  readonly reads: TouchedKeys
  /** The writes of both branches, because the result of the compares is not known yet. */
  readonly writes: TouchedKeys
}

export function footprintOf({ compares, then, otherwise = [] }: Commit): Footprint {
  const reads = { keys: new Set<string>(), prefixes: [] as string[] }
  const writes = { keys: new Set<string>(), prefixes: [] as string[] }
  for (const compare of compares) {
    if ('prefix' in compare) reads.prefixes.push(compare.prefix)
    else reads.keys.add(compare.key)
  }
  for (const operation of [...then, ...otherwise]) {
    if (operation.kind === 'delete_prefix') writes.prefixes.push(operation.prefix)
    else (operation.kind === 'get' ? reads : writes).keys.add(operation.key)
  }
  return { reads, writes }
}

export function hasPrefix({ reads, writes }: Footprint): boolean {
  return reads.prefixes.length > 0 || writes.prefixes.length > 0
}

/** The combined footprint of many commits. */
export class CombinedFootprint {
  readonly #reads = new MutableTouched()
  readonly #writes = new MutableTouched()

  add({ reads, writes }: Footprint): void {
    this.#reads.add(reads)
    this.#writes.add(writes)
  }

  conflictsWith({ reads, writes }: Footprint): boolean {
    return (
      this.#writes.overlaps(writes) || this.#writes.overlaps(reads) || this.#reads.overlaps(writes)
    )
  }
}

class MutableTouched {
  readonly #keys = new Set<string>()
  readonly #prefixes: string[] = []

  add({ keys, prefixes }: TouchedKeys): void {
    for (const key of keys) this.#keys.add(key)
    this.#prefixes.push(...prefixes)
  }

  overlaps({ keys, prefixes }: TouchedKeys): boolean {
    for (const key of keys) {
      if (this.#keys.has(key)) return true
      if (this.#prefixes.some((prefix) => key.startsWith(prefix))) return true
    }
    if (prefixes.length === 0) return false
    if (firstBelow(prefixes, [...this.#keys]) !== undefined) return true
    return prefixes.some((prefix) =>
      this.#prefixes.some((other) => prefix.startsWith(other) || other.startsWith(prefix)),
    )
  }
}
