import type { CatalogCore } from '../catalog-core.ts'
import { COMMIT_LIMITS, type Operation } from '../engine.ts'
import { FAMILY, type ListFamily } from '../key-schema.ts'
import { claimsOf, type Claiming } from '../machines/host-claims.ts'
import type { NamespaceReads } from '../namespaces/namespace-reads.ts'
import { agentRuleCheck, type SchemaChecks } from '../resource-types/schema-checks.ts'
import type { ViewTables } from '../view/tables.ts'
import type { ResourceRow } from './resource-index.ts'
import { RowPlan } from './row-commit.ts'
import { RowDraft, type DraftRow } from './row-draft.ts'
import { SeenPaths } from './seen-paths.ts'

export interface RowWrite extends Claiming {
  readonly type: string
  readonly family: ListFamily
  /**
   * Ids or hostnames that the write reads and changes. Writes of the same object on one node run
   * one after another.
   */
  readonly objects: readonly string[]
  /** Records an idempotent request. It must be part of the commit. */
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

export interface RowAttemptOptions {
  readonly core: CatalogCore
  readonly reads: NamespaceReads
  readonly schemas: SchemaChecks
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
  readonly #options: RowAttemptOptions
  readonly #write: RowWrite
  readonly #tables: ViewTables
  readonly #paths: SeenPaths

  constructor(options: RowAttemptOptions, write: RowWrite) {
    const { core, reads, schemas } = options
    const { tables } = core
    const type = tables.types.get(write.type)
    const checkRule = agentRuleCheck(core, type)
    this.#options = options
    this.#write = write
    this.#tables = tables
    this.#paths = new SeenPaths(reads, write.family)
    this.plan = new RowPlan(write.family)
    this.draft = new RowDraft({
      table: write.family === FAMILY.resource ? tables.resources : tables.templates,
      type,
      claims: claimsOf(core, write),
      checkSchema: (properties) => {
        schemas.check(type, properties)
        checkRule?.(properties)
      },
    })
  }

  /**
   * Runs the write. The caller may pause between steps if it holds the type, and must check
   * `isAsSeen` afterwards.
   */
  *steps(): Generator<void, void, undefined> {
    const { reads } = this.#options
    for (const row of this.#write.decide(this.draft, this.#paths)) {
      if (row) this.answered.push({ row, path: reads.pathOf(row.nsId) })
      yield
    }
    for (const change of this.draft.changes()) {
      this.plan.add(change)
      yield
    }
  }

  /** The write needs more compares than a commit may have. */
  get isLong(): boolean {
    return this.draft.size > COMMIT_LIMITS.compares
  }

  /** The write is long, or depends on something that no compare can check. */
  get needsHold(): boolean {
    return this.isLong || this.draft.needsHold
  }

  /**
   * Whether paths still lead to the same namespaces, and the view was not replaced. A hold does not
   * prevent such changes.
   */
  get isAsSeen(): boolean {
    return this.#options.core.tables === this.#tables && this.#paths.areAsSeen
  }
}
