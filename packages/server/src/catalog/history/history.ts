import { hasCode, limitExceeded } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Commit, CommitResult, Operation } from '../engine.ts'
import { retentionKey } from '../key-schema.ts'
import { HISTORY_LIMITS } from '../limits.ts'
import { unavailable } from '../refusals.ts'
import { drawUuid } from '../uuid.ts'
import type { ViewTables } from '../view/tables.ts'
import { encodeHistoryRecord, type VersionAuthor } from './history-record.ts'
import {
  editsOf,
  planVersions,
  presentOf,
  type Edit,
  type HistoryState,
  type Subjects,
} from './plan-versions.ts'
import { Trimmer } from './trimmer.ts'
import { historyOf, type Version } from './versions.ts'

/**
 * The recent versions of one family's records, by stored key. To get a history, a family must send
 * its commits through `commit`, and a retention rule must cover its keys.
 */
export class History {
  readonly #core: CatalogCore
  readonly #subjectsOf: (tables: ViewTables) => Subjects
  readonly #trimmer: Trimmer

  constructor(core: CatalogCore, subjectsOf: (tables: ViewTables) => Subjects) {
    this.#core = core
    this.#subjectsOf = subjectsOf
    this.#trimmer = new Trimmer(core)
  }

  /** As `CatalogCore.commit`, with a version for each subject that the commit changes. */
  commit(commit: Commit, signed: VersionAuthor): Promise<CommitResult> {
    const { view, memory } = this.#core
    // When memory is full, a delete must free its value instead of moving it into a version.
    if (!view.isBuilt || memory?.refuses('data')) return this.#core.commit(commit)
    const edits = editsOf(commit, this.#known)
    return edits.length === 0 ? this.#core.commit(commit) : this.#record(commit, edits, signed)
  }

  /** Returns a subject's versions, newest first. Empty if the subject has no history. */
  versionsOf(subject: string): Version[] {
    const { table, subjects } = this.#known
    const earlier = table.keptOf(subject)
    if (earlier === 0) return []
    return historyOf(table.of(subject), presentOf(subject, subjects)).slice(0, earlier + 1)
  }

  /** Sets or removes the rule of a prefix, and deletes the versions that are no longer kept. */
  async setRule(prefix: string, versions: number | undefined): Promise<WriteOutcome> {
    const { rules } = this.#core.tables.history
    if (versions !== undefined && !rules.has(prefix) && rules.size >= HISTORY_LIMITS.prefixes) {
      throw limitExceeded('prefixes with a history', HISTORY_LIMITS.prefixes, rules.size + 1)
    }
    const key = retentionKey(prefix)
    const write: Operation =
      versions === undefined
        ? { kind: 'delete', key }
        : { kind: 'put', key, value: encodeHistoryRecord({ versions }) }
    const { revision, isBehind } = await this.#core.write([write])
    const subjects = [...this.#core.tables.history.subjects()]
    await this.#trimmer.trim(
      subjects.filter((subject) => subject.startsWith(prefix)),
      revision,
    )
    return { revision, isBehind }
  }

  /** Resolves when no versions are being deleted. */
  settled(): Promise<void> {
    return this.#trimmer.settled()
  }

  get #known(): HistoryState {
    const { tables } = this.#core
    return { table: tables.history, subjects: this.#subjectsOf(tables) }
  }

  async #record(
    commit: Commit,
    edits: readonly Edit[],
    { principal, bearer }: VersionAuthor,
  ): Promise<CommitResult> {
    const { clock, random } = this.#core.options
    const after = this.#core.newestRevision
    const writing = {
      id: drawUuid(random),
      after,
      atMs: Math.round(clock.wallMs()),
      principal,
      bearer,
    }
    const plan = planVersions(commit, edits, { ...this.#known, ...writing })
    try {
      for (const copies of plan.before) await this.#copy(copies)
      const result = await this.#core.commit(plan.commit)
      const asked = result.succeeded ? commit.then : (commit.otherwise ?? [])
      return { ...result, results: result.results.slice(0, asked.length) }
    } catch (error) {
      // A full engine still accepts deletes, and may have room for the change without its versions.
      if (hasCode(error, 'engine_full')) return await this.#core.commit(commit)
      throw error
    } finally {
      const subjects = edits.map(({ subject }) => subject)
      void this.#trimmer.trim(subjects, this.#core.newestRevision)
    }
  }

  async #copy(copies: Commit): Promise<void> {
    try {
      await this.#core.commit(copies)
    } catch (error) {
      if (!hasCode(error, 'outcome_unknown')) throw error
      throw unavailable('The catalog did not answer, and no key was changed; try again.')
    }
  }
}
