import { checkLimit } from '@rollcall/protocol/errors'
import { NAMESPACE_LIMITS } from '../limits.ts'
import { invariant } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { invalidParent, namespaceNotFound, placeName } from '../refusals.ts'
import { presentNode, type Namespace, type NamespaceNode } from './namespace-table.ts'

/** Limits a call to some namespaces, as if the others did not exist. */
export type AmongPaths = (path: string) => boolean

export interface NamespaceTree extends Namespace {
  /** The children, sorted by name. Empty below the requested depth. */
  readonly children: readonly NamespaceTree[]
  /**
   * The number of the namespace's own resources, by type. For an inner namespace, the number of its
   * templates.
   */
  readonly resources: ReadonlyMap<string, number>
}

/** Reads the tree in the view. */
export class NamespaceReads {
  readonly rootName: string
  readonly #core: CatalogCore

  constructor(core: CatalogCore) {
    this.#core = core
    this.rootName = core.options.rootName ?? 'root'
  }

  find(path: string): NamespaceNode | undefined {
    return this.#core.tables.namespaces.find(path)
  }

  /** Throws `namespace_not_found`. */
  get(path: string): NamespaceNode {
    const node = this.find(path)
    if (!node) throw namespaceNotFound(path)
    return node
  }

  /** Returns the leaf at a path. Throws `namespace_not_found`, or `invalid_parent` for a branch. */
  leaf(path: string): NamespaceNode {
    const node = this.get(path)
    if (node.kind === 'leaf') return node
    throw invalidParent(
      path,
      `${placeName(path)} is a branch, which contains namespaces; resources are in leaves.`,
    )
  }

  /** Returns the branch at a path. Throws `namespace_not_found`, or `invalid_parent` for a leaf. */
  inner(path: string): NamespaceNode {
    const node = this.get(path)
    if (node.kind === 'inner') return node
    throw invalidParent(
      path,
      `"${path}" is a leaf; only a branch contains namespaces and templates.`,
    )
  }

  path(node: NamespaceNode): string {
    return this.#core.tables.namespaces.path(node)
  }

  /** Returns the path of a namespace that has content, and therefore exists. */
  pathOf(id: string): string {
    const node = this.#core.tables.namespaces.get(id)
    invariant(node !== undefined, 'resources are in existing namespaces')
    return this.path(node)
  }

  present(node: NamespaceNode): Namespace {
    return presentNode(node, this.path(node), this.rootName)
  }

  /**
   * Returns a subtree. Throws `limit_exceeded` if it is too large, since the response is not
   * paginated.
   */
  tree(top: NamespaceNode, depth: number, among?: AmongPaths): NamespaceTree {
    const { namespaces, resources, templates } = this.#core.tables
    let count = 0
    const isShown = (node: NamespaceNode) => among?.(this.path(node)) ?? true
    const treeOf = (node: NamespaceNode, levels: number): NamespaceTree => {
      count += 1
      checkLimit('namespaces in one tree', NAMESPACE_LIMITS.treeNodes, count)
      const children = levels > 0 ? Array.from(namespaces.children(node.id)).filter(isShown) : []
      return {
        ...this.present(node),
        children: children.map((child) => treeOf(child, levels - 1)),
        resources: (node.kind === 'leaf' ? resources : templates).counts(node.id),
      }
    }
    return treeOf(top, depth)
  }

  *below(node: NamespaceNode): Generator<Namespace, void, undefined> {
    for (const found of this.#core.tables.namespaces.below(node)) yield this.present(found)
  }
}
