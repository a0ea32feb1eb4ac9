import { getOrAdd } from '@rollcall/runtime'
import { COMMIT_LIMITS, type Operation } from '../engine.ts'
import { FAMILY, type ListFamily } from '../key-schema.ts'
import { claimsOf, type HostClaimOptions } from '../machines/host-claims.ts'
import { withIpOrigin } from '../machines/ip-origin.ts'
import type { NamespaceReads } from '../namespaces/namespace-reads.ts'
import type { NamespaceNode } from '../namespaces/namespace-table.ts'
import type { TreeParts } from '../namespaces/tree-parts.ts'
import type { ChangeAuthor } from '../resource-history/recorder.ts'
import { agentRuleCheck } from '../resource-types/schema-checks.ts'
import type { ViewTables } from '../view/tables.ts'
import type { ResourceRow } from './resource-record.ts'
import { RowPlan } from './row-commit.ts'
import { RowDraft, type DraftRow, type RowChange } from './row-draft.ts'

export interface RowWrite extends HostClaimOptions {
  readonly type: string
  readonly family: ListFamily
  /**
   * Ids or hostnames that the write reads and changes. Writes of the same object on one node run
   * one after another.
   */
  readonly objects: readonly string[]
  /** Whether a user has chosen the values, and not an agent or a backup. */
  readonly isByUser?: boolean
  /** The client that the history names. Absent for a write of the node itself. */
  readonly author?: ChangeAuthor | undefined
  /** Operations that must be part of the commit, such as the record of an idempotent request. */
  readonly receipt: readonly Operation[]
  /**
   * Changes the draft step by step, and yields the rows for the answer. Reads the view, and runs
   * again with a newer one after a conflict. Throws if the write is rejected.
   */
  readonly decide: (
    draft: RowDraft,
    paths: SeenPaths,
  ) => Iterable<DraftRow | ResourceRow | undefined>
}

/** A row of the answer, with its path at the time of the write. The namespace may move later. */
export interface AnsweredRow {
  readonly row: DraftRow | ResourceRow
  readonly path: string
}

/** One attempt at a write: the draft based on the current view, and the commit. */
export class RowAttempt {
  readonly draft: RowDraft
  readonly plan: RowPlan
  readonly answered: AnsweredRow[] = []
  /** The changes of the draft that the plan writes. */
  readonly written: RowChange[] = []
  readonly #parts: TreeParts
  readonly #write: RowWrite
  readonly #tables: ViewTables
  readonly #paths: SeenPaths

  constructor(parts: TreeParts, write: RowWrite) {
    const { core, reads, schemas } = parts
    const { tables } = core
    const type = tables.types.get(write.type)
    const checkRule = agentRuleCheck(core, type)
    this.#parts = parts
    this.#write = write
    this.#tables = tables
    this.#paths = new SeenPaths(reads, write.family)
    this.plan = new RowPlan(write.family)
    this.draft = new RowDraft({
      table: tables.rowsOf(write.family),
      type,
      claims: claimsOf(core, write),
      checkSchema: (properties) => {
        schemas.check(type, properties)
        checkRule?.(properties)
      },
    })
  }

  /**
   * Runs the write. The caller may pause between steps if it has locked the type, and must check
   * `isAsSeen` afterwards.
   */
  *steps(): Generator<void, void, undefined> {
    const { reads } = this.#parts
    for (const row of this.#write.decide(this.draft, this.#paths)) {
      if (row) this.answered.push({ row, path: reads.pathOf(row.nsId) })
      yield
    }
    for (const change of this.draft.changes()) {
      this.plan.add(withIpOrigin(this.#tables, change, this.#write))
      if (!change.isSame) this.written.push(change)
      yield
    }
  }

  /** The write needs more compares than a commit may have. */
  get isLong(): boolean {
    return this.draft.size > COMMIT_LIMITS.compares
  }

  /** The write is long, or depends on something that no compare can check. */
  get needsLock(): boolean {
    return this.isLong || this.draft.needsLock
  }

  /**
   * Whether paths still lead to the same namespaces, and the view was not replaced. A lock does not
   * prevent such changes.
   */
  get isAsSeen(): boolean {
    return this.#parts.core.tables === this.#tables && this.#paths.areAsSeen
  }
}

/**
 * The namespaces that a draft has found by path. A draft is built in slices, and a rename in
 * between must not make a path lead to two namespaces. So each path is resolved once, and checked
 * again at the end.
 */
export class SeenPaths {
  readonly #reads: NamespaceReads
  readonly #family: ListFamily
  readonly #holders = new Map<string, NamespaceNode>()

  constructor(reads: NamespaceReads, family: ListFamily) {
    this.#reads = reads
    this.#family = family
  }

  /**
   * Returns the leaf for resources, or the inner namespace for templates. Throws
   * `namespace_not_found` or `invalid_parent`.
   */
  holder(path: string): NamespaceNode {
    return getOrAdd(this.#holders, path, () =>
      this.#family === FAMILY.resource ? this.#reads.leaf(path) : this.#reads.inner(path),
    )
  }

  /** Whether all paths still lead to the same namespaces. */
  get areAsSeen(): boolean {
    for (const [path, { id }] of this.#holders) if (this.#reads.find(path)?.id !== id) return false
    return true
  }
}
