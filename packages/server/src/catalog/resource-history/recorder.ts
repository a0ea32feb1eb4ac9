/**
 * Adds the record of a transaction to its commit. The history never makes a write fail.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { hasCode, RegistryError, unlessBug } from '@rollcall/protocol/errors'
import { stepwise } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import type { Commit, Operation } from '../engine.ts'
import { checkCommit } from '../engine/check-commit.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { putRecord } from '../json-record.ts'
import { buildParts, type EditedList } from './part-builder.ts'
import { drawChangeId, drawRecordId, HEAD, recordKey, type RecordHead } from './record-format.ts'
import { deleteKeys, type Retention } from './retention.ts'

/** The client that makes a change. */
export interface ChangeAuthor extends VersionAuthor {
  /** The id that the client gives all transactions of one action. Default: a new id. */
  readonly change?: string | undefined
  /** The id of the change that this one undoes. */
  readonly undoes?: string | undefined
}

export interface RecordedWrite {
  /** The namespace that the write deletes. */
  readonly deleted?: RecordHead['deleted']
  /** Undefined for a write of the node itself. */
  readonly author: ChangeAuthor | undefined
  readonly lists: readonly EditedList[]
}

interface RecordWrites {
  readonly parts: readonly Extract<Operation, { kind: 'put' }>[]
  readonly head: Operation
}

/** One transaction may take this share of the history. A larger one leaves a gap. */
const RECORD_MAX_SHARE = 0.5
/** Leaves room for a suffix within the 64 characters of an id. */
const SUFFIXED_LENGTH = 55

export class Recorder {
  readonly #core: CatalogCore
  readonly #retention: Retention

  constructor(core: CatalogCore, retention: Retention) {
    this.#core = core
    this.#retention = retention
  }

  /** As `commitOrLose`. It may pause before the commit, so the compares must be complete. */
  async commit(commit: Commit, { author, lists, deleted }: RecordedWrite): Promise<number | Lost> {
    const core = this.#core
    const { clock, random } = core.options
    if (this.#retention.isOff) return commitOrLose(core, commit)
    const { limits } = this.#retention
    const maxBytes = limits.maxBytes * RECORD_MAX_SHARE
    const options = { tables: core.tables, isOfNode: !author, maxBytes }
    const values = await stepwise(clock, buildParts(lists, options))
    if (values?.length === 0 && !deleted) return commitOrLose(core, commit)
    const id = drawRecordId(clock.wallMs(), random)
    const head = { ...this.#headOf(author, values?.length ?? 1), ...(deleted && { deleted }) }
    this.#retention.enforce(limits)
    return this.#commitWith(commit, {
      parts: (values ?? []).map((value, at) => ({ kind: 'put', key: recordKey(id, at), value })),
      head: putRecord(recordKey(id, HEAD), head),
    })
  }

  /** If the record does not fit, its parts go ahead. They are deleted again unless the write succeeds. */
  async #commitWith(commit: Commit, { parts, head }: RecordWrites): Promise<number | Lost> {
    const inOne = await this.#attempt(commit, [...parts, head])
    if (!(inOne instanceof RegistryError)) return inOne
    checkCommit(commit)
    // On a full engine, the parts could take the room that the write needs.
    if (inOne.code === 'engine_full') return this.#commitBefore(commit, head)
    await this.#store(parts)
    let isInVain = true
    try {
      const confirmed = await this.#attempt(commit, [head])
      const revision =
        confirmed instanceof RegistryError ? await this.#commitBefore(commit, head) : confirmed
      isInVain = revision instanceof Lost
      return revision
    } catch (error) {
      isInVain = !hasCode(error, 'outcome_unknown')
      throw error
    } finally {
      if (isInVain)
        await deleteKeys(
          this.#core,
          parts.map(({ key }) => key),
        ).catch(unlessBug)
    }
  }

  /** The last resort: the head follows the write. */
  async #commitBefore(commit: Commit, head: Operation): Promise<number | Lost> {
    const revision = await commitOrLose(this.#core, commit)
    if (!(revision instanceof Lost)) await this.#store([head])
    return revision
  }

  /** Returns the error if the commit has no room for the further operations. */
  async #attempt(
    commit: Commit,
    further: readonly Operation[],
  ): Promise<number | Lost | RegistryError> {
    try {
      return await commitOrLose(this.#core, { ...commit, then: [...commit.then, ...further] })
    } catch (error) {
      if (hasCode(error, 'limit_exceeded') || hasCode(error, 'engine_full')) return error
      throw error
    }
  }

  /** Stops at the first failure, which leaves a gap. */
  async #store(operations: readonly Operation[]): Promise<void> {
    try {
      for (const one of operations) await this.#core.commit({ compares: [], then: [one] })
    } catch (error) {
      const reason = unlessBug(error).message
      this.#core.failureLog.warn({ reason }, 'the history of resources has a gap')
    }
  }

  #headOf(signed: ChangeAuthor | undefined, parts: number): RecordHead {
    const { tables, newestRevision: after, options } = this.#core
    const { principal, bearer, undoes } = signed ?? {}
    const author = signed && { ...(principal !== undefined && { principal }), ...bearer }
    let change = signed?.change ?? drawChangeId(options.random)
    const [first] = tables.resourceHistory.of(change)
    // A change has one author, so nobody can add edits to the change of another.
    if (first && ownerOf(first.head.author) !== ownerOf(author))
      change = `${change.slice(0, SUFFIXED_LENGTH)}-${crc32(ownerOf(author)).toString(16)}`
    const continues = tables.resourceHistory.of(change).length > 0
    const rare = { ...(continues && { continues }), ...(undoes !== undefined && { undoes }) }
    return { change, after, parts, ...(author && { author }), ...rare }
  }
}

function ownerOf(author: RecordHead['author']): string {
  return JSON.stringify(author ? [author.principal, author.subject] : [])
}
