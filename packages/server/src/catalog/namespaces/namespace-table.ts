import { getOrAdd } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { parseNamespaceKey } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { Reducer } from '../view/reducer.ts'
import {
  BUILT_IN,
  decodeNamespace,
  ROOT_ID,
  type NamespaceKind,
  type NamespaceRecord,
} from './namespace-record.ts'

/** A namespace in the view. The object is immutable. */
export interface NamespaceNode extends NamespaceRecord {
  readonly id: string
  /** The revision of the last change; 0 for a built-in namespace that never changed. */
  readonly revision: number
}

export interface NamespacePlace {
  readonly path: string
  /** Ids from the root to the namespace. */
  readonly line: readonly string[]
}

/**
 * The tree of namespaces, by id and by path. It is built from the records; the keys `n/…` only make
 * names unique among siblings.
 */
export class NamespaceTable implements Reducer {
  readonly #onMove: ((id: string) => void) | undefined
  readonly #nodes = new Map<string, NamespaceNode>()
  readonly #children = new Map<string, OrderedMap<string, string>>()
  /** Leaves with a pattern for hostnames. */
  readonly #matching = new Set<string>()
  /** A cache of places by id, cleared after each change of the tree. */
  readonly #places = new Map<string, NamespacePlace>()

  /** `onMove` is called for a namespace that gets another name or parent. */
  constructor(onMove?: (id: string) => void) {
    this.#onMove = onMove
    for (const [id, record] of BUILT_IN) this.#set({ ...record, id, revision: 0 })
  }

  get size(): number {
    return this.#nodes.size
  }

  get root(): NamespaceNode {
    return this.#nodes.get(ROOT_ID) as NamespaceNode
  }

  put(entry: KeyValue): void {
    const id = parseNamespaceKey(entry.key)
    const before = this.#nodes.get(id)
    const node = { ...decodeNamespace(entry.value), id, revision: entry.modRevision }
    this.#remove(id)
    this.#set(node)
    if (before && (before.name !== node.name || before.parent !== node.parent)) this.#onMove?.(id)
  }

  delete(stored: string): void {
    const id = parseNamespaceKey(stored)
    this.#remove(id)
    const builtIn = BUILT_IN.get(id)
    if (builtIn) this.#set({ ...builtIn, id, revision: 0 })
  }

  get(id: string): NamespaceNode | undefined {
    return this.#nodes.get(id)
  }

  child(parentId: string, name: string): NamespaceNode | undefined {
    const id = this.#children.get(parentId)?.get(name)
    return id === undefined ? undefined : this.#nodes.get(id)
  }

  childCount(parentId: string): number {
    return this.#children.get(parentId)?.size ?? 0
  }

  /**
   * Finds a namespace by path. The path may be in any Unicode normalisation form, as in access
   * rights.
   */
  find(path: string): NamespaceNode | undefined {
    let node: NamespaceNode | undefined = this.root
    if (path === '') return node
    for (const name of path.normalize().split('/')) {
      node = node && this.child(node.id, name)
      if (!node) return undefined
    }
    return node
  }

  /** Returns children sorted by name, from a name on. */
  *children(parentId: string, from?: string): Generator<NamespaceNode, void, undefined> {
    for (const [, id] of this.#children.get(parentId)?.entries(from) ?? []) {
      yield this.#nodes.get(id) as NamespaceNode
    }
  }

  /** Returns a namespace and its subtree: each before its children, siblings sorted by name. */
  *below(node: NamespaceNode): Generator<NamespaceNode, void, undefined> {
    yield node
    for (const child of this.children(node.id)) yield* this.below(child)
  }

  /**
   * Like `below`, but starts at a position and includes that position. `names` is the path from
   * `node` to the position, which need not exist any more.
   */
  *belowFrom(
    node: NamespaceNode,
    names: readonly string[],
  ): Generator<NamespaceNode, void, undefined> {
    const [first, ...rest] = names
    if (first === undefined) {
      yield* this.below(node)
      return
    }
    for (const child of this.children(node.id, first)) {
      yield* child.name === first ? this.belowFrom(child, rest) : this.below(child)
    }
  }

  /** Throws if the namespace is not in the tree, which is a bug. */
  place(node: NamespaceNode): NamespacePlace {
    return getOrAdd(this.#places, node.id, () => this.#placeOf(node))
  }

  path(node: NamespaceNode): string {
    return this.place(node).path
  }

  /** Returns the leaves with a pattern for hostnames, unsorted. */
  *matching(): Generator<NamespaceNode, void, undefined> {
    for (const id of this.#matching) yield this.#nodes.get(id) as NamespaceNode
  }

  /** Returns the number of levels below a namespace. */
  height(node: NamespaceNode): number {
    let height = 0
    for (const child of this.children(node.id)) height = Math.max(height, 1 + this.height(child))
    return height
  }

  #placeOf(node: NamespaceNode): NamespacePlace {
    if (node.id === ROOT_ID) return { path: '', line: [ROOT_ID] }
    const parent = this.#nodes.get(node.parent)
    // While a view is being built, a parent may come after its children, but nothing reads it yet.
    if (!parent) throw new Error(`namespace ${node.id} is in ${node.parent}, which does not exist`)
    const { path, line } = this.place(parent)
    return {
      path: path === '' ? node.name : `${path}/${node.name}`,
      line: [...line, node.id],
    }
  }

  #set(node: NamespaceNode): void {
    this.#places.clear()
    this.#nodes.set(node.id, node)
    if (node.kind === 'leaf' && node.match !== undefined) this.#matching.add(node.id)
    if (node.id === ROOT_ID) return
    getOrAdd(this.#children, node.parent, () => new OrderedMap()).set(node.name, node.id)
  }

  #remove(id: string): void {
    const node = this.#nodes.get(id)
    if (!node) return
    this.#places.clear()
    this.#nodes.delete(id)
    this.#matching.delete(id)
    const siblings = this.#children.get(node.parent)
    // Another namespace may have got the name in the same revision.
    if (siblings?.get(node.name) === id) siblings.delete(node.name)
    if (siblings?.size === 0) this.#children.delete(node.parent)
  }
}

export interface Namespace {
  readonly id: string
  readonly path: string
  readonly name: string
  readonly kind: NamespaceKind
  /**
   * An RE2 pattern that may match anywhere in a hostname. Machines whose hostname matches are
   * registered here automatically.
   */
  readonly match: string | undefined
  readonly comment: string
  /** The last change of the namespace itself, not of its content. */
  readonly revision: number
}

/** Converts a namespace to what callers see. */
export function presentNode(node: NamespaceNode, path: string, rootName: string): Namespace {
  const { id, kind, match, comment, revision } = node
  const name = id === ROOT_ID ? rootName : node.name
  return { id, path, name, kind, match, comment, revision }
}
