/**
 * Sums amounts by name, for each set of rights that may write the name.
 *
 * The prefixes of all rules divide the names into cells: a name belongs to its longest prefix. Each
 * set of rights may write all names of a cell or none. So an amount costs one search for its cell,
 * however many principals there are.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import type { Rights } from '../../security/index.ts'

interface Sum {
  readonly rights: Rights
  value: number
}

interface Cell {
  /** The prefix as the rules spell it. */
  readonly prefix: string
  /** The sums for the sets of rights that have a write rule with exactly this prefix. */
  readonly writers: Sum[]
  /**
   * The sums to which the names of this cell contribute, by env. The key undefined stands for all
   * envs that no rule names.
   */
  readonly sums: Map<string | undefined, readonly Sum[]>
}

export class Tally {
  readonly #area: Area
  /** The sums, by the digest of their rights. */
  readonly #sums = new Map<string, Sum>()
  readonly #cells = new Map<string, Cell>()
  readonly #envs = new Set<string | undefined>()
  /** The lengths of the prefixes, the longest first. */
  readonly #lengths: number[] = []

  constructor(area: Area) {
    this.#area = area
  }

  /** Adds a sum for these rights, and returns the number of rules read. Call it before `add`. */
  include(rights: Rights): number {
    if (this.#sums.has(rights.digest)) return 1
    const sum = { rights, value: 0 }
    this.#sums.set(rights.digest, sum)
    const { rules } = rights
    for (const { area, prefix, env, may } of rules) {
      if (area !== this.#area) continue
      const { writers } = this.#cellAt(prefix)
      if (may === 'write') writers.push(sum)
      this.#envs.add(env)
    }
    return rules.length
  }

  of(rights: Rights): number {
    return this.#sums.get(rights.digest)?.value ?? 0
  }

  add(name: string, amount: number, env?: string): void {
    const cell = amount === 0 ? undefined : this.#cellOf(this.#keyOf(name))
    if (!cell) return
    const named = this.#envs.has(env) ? env : undefined
    for (const sum of cell.sums.get(named) ?? this.#findSums(cell, named)) sum.value += amount
  }

  /** Appends a slash to a namespace, because namespace rules match whole segments. */
  #keyOf(name: string): string {
    return this.#area === 'namespaces' && name !== '' ? `${name}/` : name
  }

  #cellAt(prefix: string): Cell {
    const key = this.#keyOf(prefix)
    if (!this.#lengths.includes(key.length)) {
      this.#lengths.push(key.length)
      this.#lengths.sort((left, right) => right - left)
    }
    return getOrAdd(this.#cells, key, () => ({ prefix, writers: [], sums: new Map() }))
  }

  #cellOf(name: string): Cell | undefined {
    for (const length of this.#lengths) {
      const cell = length <= name.length && this.#cells.get(name.slice(0, length))
      if (cell) return cell
    }
    return undefined
  }

  #findSums(cell: Cell, env: string | undefined): readonly Sum[] {
    const { prefix: name } = cell
    const key = this.#keyOf(name)
    const writers = this.#lengths.flatMap((at) => this.#cells.get(key.slice(0, at))?.writers ?? [])
    // Ask for a read, and inspect the deciding rule. A decision for a write would also compare
    // other spellings of the name, which may belong to other cells.
    const need = { area: this.#area, may: 'read', name, env } as const
    const sums = [...new Set(writers)].filter(
      ({ rights }) => rights.decide(need).rule?.may === 'write',
    )
    cell.sums.set(env, sums)
    return sums
  }
}
