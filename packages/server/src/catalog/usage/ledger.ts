/**
 * Totals of one quantity by name, such as shards by worker group.
 *
 * @module
 */

export type Add = (name: string, amount: number, env?: string) => void

/** The name and environment that rules in the access file are matched against. */
interface Named {
  readonly name: string
  readonly env?: string | undefined
}

export class Ledger {
  /** Returns undefined for an id that has no name any more. */
  readonly #nameOf: (id: string) => Named | undefined
  readonly #amounts = new Map<string, number>()
  readonly #changed = new Set<string>()
  /** What has been reported to the running census for each id. */
  readonly #reported = new Map<string, { readonly named: Named; readonly amount: number }>()
  #add: Add | undefined
  #total = 0

  constructor(nameOf: (id: string) => Named | undefined = (name) => ({ name })) {
    this.#nameOf = nameOf
  }

  get total(): number {
    return this.#total
  }

  get hasCensus(): boolean {
    return this.#add !== undefined
  }

  of(id: string): number {
    return this.#amounts.get(id) ?? 0
  }

  /** Adds to an id's total. Add 0 to signal that the id's name has changed. */
  add(id: string, amount: number): void {
    const sum = this.of(id) + amount
    if (sum === 0) this.#amounts.delete(id)
    else this.#amounts.set(id, sum)
    this.#total += amount
    if (this.#add) this.#changed.add(id)
  }

  /**
   * Reports the changes of a revision. Call it only after the view has applied the whole revision,
   * since names are not valid before then.
   */
  settle(): void {
    if (this.#changed.size === 0) return
    for (const id of this.#changed) this.#report(id)
    this.#changed.clear()
  }

  /**
   * Reports every current amount to `add` once, in steps, and then reports every later change.
   * Starting a census stops the previous census.
   */
  *census(add: Add): Generator<number, void> {
    this.endCensus()
    this.#add = add
    for (const id of this.#amounts.keys()) {
      this.#report(id)
      yield 1
    }
  }

  endCensus(): void {
    this.#add = undefined
    this.#reported.clear()
  }

  #report(id: string): void {
    const before = this.#reported.get(id)
    if (before) this.#add?.(before.named.name, -before.amount, before.named.env)
    const amount = this.of(id)
    const named = amount === 0 ? undefined : this.#nameOf(id)
    if (named) {
      this.#reported.set(id, { named, amount })
      this.#add?.(named.name, amount, named.env)
    } else this.#reported.delete(id)
  }
}
