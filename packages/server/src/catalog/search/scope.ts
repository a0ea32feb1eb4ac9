import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import type { NamespaceNode, NamespaceTable } from '../namespaces/namespace-table.ts'
import type { ResourceRow } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'

export interface ScopeOptions {
  readonly namespaces: NamespaceTable
  readonly resources: ResourceTable
  /** The namespace to search, with its subtree. */
  readonly node: NamespaceNode
  /** The resource type to search. Undefined means every type. */
  readonly type: string | undefined
  readonly among?: AmongPaths | undefined
}

/** The part of the tree that a search covers, for one type or all. */
export class Scope {
  readonly #options: ScopeOptions
  readonly #isWhole: boolean

  constructor(options: ScopeOptions) {
    this.#options = options
    this.#isWhole = options.node === options.namespaces.root && !options.among
  }

  has({ nsId, type }: ResourceRow): boolean {
    const { namespaces, node, type: wanted, among } = this.#options
    if (wanted !== undefined && type !== wanted) return false
    if (this.#isWhole) return true
    const holder = namespaces.get(nsId)
    // Within one revision, a row may exist longer than its namespace.
    if (!holder) return false
    const { line, path } = namespaces.place(holder)
    return line.includes(node.id) && among?.(path) !== false
  }

  /**
   * Whether the scope has at most `rows` rows. Gives up and returns false after visiting more than
   * `rows` namespaces.
   */
  isWithin(rows: number): boolean {
    const { resources } = this.#options
    if (this.#isWhole && this.#options.type === undefined) return resources.size <= rows
    let seen = 0
    let count = 0
    for (const { id } of this.#namespaces()) {
      seen += 1
      for (const type of this.#typesIn(id)) count += resources.countOf(type, id)
      if (count > rows || seen > rows) return false
    }
    return true
  }

  /** Returns all rows in the scope. */
  *rows(): Generator<ResourceRow, void, undefined> {
    for (const { id } of this.#namespaces()) {
      for (const type of this.#typesIn(id)) yield* this.#options.resources.rows(type, id)
    }
  }

  #namespaces(): Iterable<NamespaceNode> {
    return this.#options.namespaces.below(this.#options.node)
  }

  #typesIn(nsId: string): Iterable<string> {
    const { resources, type } = this.#options
    return type === undefined ? resources.counts(nsId).keys() : [type]
  }
}
