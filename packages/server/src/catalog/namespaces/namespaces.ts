import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import type { WriteOutcome } from '../catalog-core.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import type { Commit } from '../engine.ts'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import {
  FAMILY,
  heldPrefix,
  listPrefix,
  namespaceKey,
  siblingKey,
  siblingPrefix,
} from '../key-schema.ts'
import type { HostClaimOptions } from '../machines/host-claims.ts'
import type { EditedList } from '../resource-history/part-builder.ts'
import type { ChangeAuthor } from '../resource-history/recorder.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import type { RestartReason } from '../view/view.ts'
import type { AmongPaths, NamespaceTree, NamespaceReads } from './namespace-reads.ts'
import {
  checkNotBuiltIn,
  isAsSeen,
  type NamespaceWrite,
  type BranchOptions,
  type NamespaceWritten,
} from './namespace-write.ts'
import type { Namespace } from './namespace-table.ts'
import type { NamespaceChanges } from './namespace-feed.ts'
import { changeNamespace, type NamespacePatch } from './change-namespace.ts'
import { createNamespace, type NewNamespace } from './create-namespace.ts'
import type { TreeParts } from './tree-parts.ts'

/**
 * The tree of namespaces. A path omits the root's name, as in `product/server`, and the root's path
 * is empty. Every method throws or rejects with `namespace_not_found` if the path does not exist.
 */
export class Namespaces {
  /** The name of the root. Paths omit it, but some foreign protocols include it. */
  readonly rootName: string
  readonly #reads: NamespaceReads
  readonly #parts: TreeParts

  constructor(parts: TreeParts) {
    this.#parts = parts
    this.#reads = parts.reads
    this.rootName = parts.reads.rootName
  }

  /** Returns a number that grows when the tree or its content changes, for caches on this node. */
  version(): number {
    return this.#parts.core.view.namespaceFeed.version
  }

  get(path: string): Namespace {
    return this.#reads.present(this.#reads.get(path))
  }

  /** Returns undefined if the path does not exist. */
  find(path: string): Namespace | undefined {
    const node = this.#reads.find(path)
    return node && this.#reads.present(node)
  }

  byId(id: string): Namespace | undefined {
    const node = this.#parts.core.tables.namespaces.get(id)
    return node && this.#reads.present(node)
  }

  /**
   * Returns a namespace with `depth` levels below it. Throws `limit_exceeded` if these are more than
   * 10,000 namespaces.
   */
  tree(path: string, depth: number, among?: AmongPaths): NamespaceTree {
    if (!(depth >= 0)) throw invalidArgument('The depth must be 0 or greater.', { field: 'depth' })
    return this.#reads.tree(this.#reads.get(path), depth, among)
  }

  /** Returns the namespace and its subtree, sorted by path. */
  below(path: string): Iterable<Namespace> {
    return this.#reads.below(this.#reads.get(path))
  }

  /**
   * Creates a namespace with copies of the templates of its parent. Rejects with `invalid_parent`
   * (the parent is a leaf that cannot become a branch), `already_exists`, `invalid_argument`,
   * `limit_exceeded` or `forbidden` (it would claim other callers' machines).
   */
  create(
    parent: string,
    namespace: NewNamespace,
    { idempotency, hosts, mayBranch }: WriteOptions & HostClaimOptions & BranchOptions = {},
  ): Promise<NamespaceWritten> {
    return this.#parts.idempotent.once(idempotency, (receipt) =>
      createNamespace({ ...this.#parts, receipt, hosts, mayBranch }, parent, namespace),
    )
  }

  /**
   * Changes, renames or moves a namespace. Rejects with `would_cycle`, `invalid_parent`,
   * `already_exists`, `not_empty`, `revision_conflict` or `forbidden` (for the root, or if it would
   * claim other callers' machines).
   */
  change(
    path: string,
    patch: NamespacePatch,
    { idempotency, hosts, mayBranch }: WriteOptions & HostClaimOptions & BranchOptions = {},
  ): Promise<NamespaceWritten> {
    return this.#parts.idempotent.once(idempotency, (receipt) =>
      changeNamespace({ ...this.#parts, receipt, hosts, mayBranch }, path, patch),
    )
  }

  /** Rejects with `not_empty` (there are namespaces or machines below) or `forbidden` (the root). */
  delete(
    path: string,
    { idempotency, ...author }: WriteOptions & ChangeAuthor = {},
  ): Promise<WriteOutcome> {
    return this.#parts.idempotent.once(idempotency, (receipt) =>
      deleteNamespace({ ...this.#parts, receipt }, path, author),
    )
  }

  /**
   * Calls `listener` with every later revision that changes something at the path or below. A move is
   * reported to listeners at the old place, at the new place, above them, and below the namespace.
   */
  subscribe(path: string, listener: (changes: NamespaceChanges) => void): () => void {
    return this.#parts.core.view.namespaceFeed.subscribe(this.#reads.get(path).id, listener)
  }

  /**
   * Returns one item for each revision after `revision`. Returns undefined if the changes are no
   * longer known, or if `revision` is newer than this catalog.
   */
  changesSince(path: string, revision: number): readonly NamespaceChanges[] | undefined {
    const { line } = this.#parts.core.tables.namespaces.place(this.#reads.get(path))
    return this.#parts.core.view.namespaceFeed.since(line, revision)
  }

  /** Calls `listener` when changes are lost, so that subscribers have to read everything again. */
  onRestart(listener: (reason: RestartReason) => void): () => void {
    return this.#parts.core.view.onRestart(listener)
  }
}

async function deleteNamespace(
  write: NamespaceWrite,
  path: string,
  author: ChangeAuthor,
): Promise<WriteOutcome> {
  const { core, reads, recorder } = write
  return untilWon(core, path, async () => {
    const node = reads.get(path)
    checkNotBuiltIn(node, path)
    const { namespaces, resources, templates } = core.tables
    const children = namespaces.childCount(node.id)
    if (children > 0) throw notEmpty(path, 'namespaces', children)
    const machines = resources.countOf(MACHINE, node.id)
    if (machines > 0) throw notEmpty(path, 'machines', machines)
    const commit: Commit = {
      compares: [
        isAsSeen(node),
        { kind: 'empty', prefix: siblingPrefix(node.id) },
        { kind: 'empty', prefix: listPrefix(FAMILY.resource, node.id, MACHINE) },
      ],
      then: [
        { kind: 'delete', key: namespaceKey(node.id) },
        { kind: 'delete', key: siblingKey(node.parent, node.name) },
        { kind: 'delete_prefix', prefix: heldPrefix(FAMILY.resource, node.id) },
        { kind: 'delete_prefix', prefix: heldPrefix(FAMILY.template, node.id) },
        ...write.receipt,
      ],
    }
    const lists = [resources, templates].flatMap((table) => deletedLists(table, node.id))
    const { id, parent, name, kind, match, comment } = node
    const settings = { kind, ...(match !== undefined && { match }), comment }
    const deleted = { id, parent, name, settings }
    const revision = await recorder.commit(commit, { author, lists, deleted })
    if (revision instanceof Lost) return revision
    return { revision, isBehind: !(await core.waitForView(revision)) }
  })
}

function deletedLists(table: ResourceTable, nsId: string): EditedList[] {
  return Array.from(table.counts(nsId).keys(), (type) => ({
    family: table.family,
    type,
    changes: Array.from(table.rows(type, nsId), (before) => ({ before, after: undefined })),
  }))
}

function notEmpty(path: string, what: string, count: number): RegistryError {
  const message = `"${path}" contains ${what} (${count}); move or delete them first.`
  return new RegistryError('not_empty', message, { details: { path, what, count } })
}
