import { RegistryError, unlessCode } from '@rollcall/protocol/errors'
import { entryOf, unchanged } from '../engine/commit-parts.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { presentHeld, type HeldKey } from '../view/kv-table.ts'
import type { RestartReason } from '../view/view.ts'
import type { KvChanges, KvListener } from './kv-feed.ts'
import type {
  Forecast,
  AnswerForecast,
  WriteOptions,
  IdempotentWrites,
} from '../idempotency/idempotency.ts'
import type { WriteOutcome, CatalogCore } from '../catalog-core.ts'
import type { Commit, CommitResult, Compare, KeyValue, Operation } from '../engine.ts'
import type { KvHistory } from '../history/kv-history.ts'
import type { KvSyntax } from './kv-syntax.ts'
import { kvKey } from '../key-schema.ts'
import { listKeys, type KvPage, type KvQuery } from './kv-list.ts'
import type { AmongLeases } from '../leases/find-lease.ts'
import { useLeases } from '../leases/lease-use.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import {
  checkDeletePrefix,
  checkKey,
  checkRevision,
  checkValue,
  keyNotFound,
  revisionConflict,
} from '../refusals.ts'
import { keySessions } from '../sessions/sessions.ts'

/** A precondition of a write. Set at most one of the two fields. */
export interface KvCondition {
  /**
   * The modRevision that the key must have, or 0 if the key must not exist. On a mismatch, the
   * write rejects with `revision_conflict`.
   */
  readonly ifRevision?: number | undefined
  /** Throws if the write must not replace this modRevision; 0: the key does not exist. */
  readonly check?: ((modRevision: number) => void) | undefined
}

export interface KvPut extends KvCondition, WriteOptions, AmongLeases, VersionAuthor {
  readonly lease?: number | undefined
}

export interface KvPutAnswer extends WriteOutcome {
  readonly key: string
  readonly modRevision: number
  readonly createRevision: number
  readonly created: boolean
}

export interface KvParts {
  readonly core: CatalogCore
  readonly idempotent: IdempotentWrites
  readonly syntax: KvSyntax
  readonly history: KvHistory
}

/**
 * The users' keys: 1 to 1,900 bytes of UTF-8, with values of up to 1 MiB. Reads are synchronous and
 * come from the view. Each write is one commit.
 */
export class Kv {
  readonly #core: CatalogCore
  readonly #idempotent: IdempotentWrites
  readonly #syntax: KvSyntax
  readonly #history: KvHistory

  constructor({ core, idempotent, syntax, history }: KvParts) {
    this.#history = history
    this.#syntax = syntax
    this.#core = core
    this.#idempotent = idempotent
  }

  get(key: string): KeyValue | undefined {
    const held = this.#core.tables.kv.get(kvKey(key))
    return held && presentHeld(held)
  }

  /**
   * Like `get`, but does not copy the value, and adds the id of the session that holds the key. The
   * `key` in the result includes its family prefix.
   */
  peek(key: string): (HeldKey & { readonly session?: string }) | undefined {
    const { kv, marks } = this.#core.tables
    const held = kv.get(kvKey(key))
    const session = marks.holderOf(key, held)
    return held && session !== undefined ? { ...held, session } : held
  }

  list(query: KvQuery): KvPage {
    const { kv, marks } = this.#core.tables
    const page = listKeys(kv, query)
    const sessionOf = keySessions(this.#core.tables, { among: query.sessions })
    const entries = page.entries.map((listed) => {
      const entry = query.details
        ? { ...listed, changed: this.#history.of(listed.key).changed }
        : listed
      const flags = marks.flagsOf(entry.key, entry)
      const holder = marks.holderOf(entry.key, entry)
      const flagged = flags === undefined ? entry : { ...entry, flags }
      return holder === undefined ? flagged : { ...flagged, session: sessionOf(holder) }
    })
    return { ...page, entries }
  }

  /**
   * Rejects with `revision_conflict`, `lease_not_found`, `limit_exceeded`, `invalid_argument`,
   * `idempotency_conflict` or `outcome_unknown`.
   */
  async put(key: string, value: Uint8Array, options: KvPut = {}): Promise<KvPutAnswer> {
    checkKey(key)
    checkValue(value)
    const { ifRevision, check, lease, idempotency } = options
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    const stored = kvKey(key)
    const recover = (revision: number, foreseen?: AnswerForecast) =>
      this.#putAnswer(key, revision, foreseen)
    const toAnswer = ({ revision, succeeded, results }: CommitResult) => {
      if (!succeeded) throw conflict(key, ifRevision, entryOf(results[0]))
      return this.#putAnswer(key, revision)
    }
    const send = (commit: Commit) => this.#syntax.commit(commit, options)
    if (lease === undefined && !check) {
      const commit = putCommit(stored, value, options)
      const forecast = idempotency && this.#forecast(stored, ifRevision)
      return this.#idempotent.commitOnce(idempotency, commit, { toAnswer, recover, forecast, send })
    }
    const perform = async (receipt: readonly Operation[]) => {
      const write = async (condition: KvCondition) => {
        const used = lease === undefined ? [] : await useLeases(this.#core, [lease], options)
        const commit = putCommit(stored, value, { ...condition, lease })
        return send({ ...commit, then: [...commit.then, ...used, ...receipt] })
      }
      return toAnswer(await (check ? this.#checked(key, check, write) : write({ ifRevision })))
    }
    return this.#idempotent.once(idempotency, perform, recover)
  }

  /** Rejects with `key_not_found` or `revision_conflict`. */
  async delete(
    key: string,
    options: KvCondition & WriteOptions & VersionAuthor = {},
  ): Promise<WriteOutcome> {
    checkKey(key)
    const { ifRevision, check, idempotency } = options
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    const stored = kvKey(key)
    const recover = (revision: number) => this.#core.written(revision)
    const toAnswer = ({ revision, succeeded, results }: CommitResult) => {
      if (succeeded) return recover(revision)
      const entry = entryOf(results[0])
      throw entry ? conflict(key, ifRevision, entry) : keyNotFound(key)
    }
    const send = (commit: Commit) => this.#syntax.commit(commit, options)
    if (!check) {
      const commit = deleteCommit(stored, ifRevision)
      const forecast = { foreseen: {} }
      return this.#idempotent.commitOnce(idempotency, commit, { toAnswer, recover, forecast, send })
    }
    // If the key does not exist, the condition is not evaluated (RFC 9110, section 13.2.1).
    const checkFound = (revision: number) => {
      if (revision === 0) throw keyNotFound(key)
      check(revision)
    }
    const perform = async (receipt: readonly Operation[]) => {
      const result = await this.#checked(key, checkFound, (condition) => {
        const commit = deleteCommit(stored, condition.ifRevision)
        return send({ ...commit, then: [...commit.then, ...receipt] })
      })
      return toAnswer(result)
    }
    return this.#idempotent.once(idempotency, perform, recover)
  }

  /** Rejects with `limit_exceeded` if the prefix has more than 10,000 keys. */
  async deletePrefix(
    prefix: string,
    options: WriteOptions & VersionAuthor = {},
  ): Promise<WriteOutcome & { readonly deleted: number }> {
    checkDeletePrefix(prefix)
    const commit: Commit = {
      compares: [],
      then: [{ kind: 'delete_prefix', prefix: kvKey(prefix) }],
    }
    const toAnswer = async ({ revision, results: [result] }: CommitResult) => {
      const deleted = result?.kind === 'deleted' ? result.count : 0
      return { revision, isBehind: !(await this.#core.waitForView(revision)), deleted }
    }
    const send = (whole: Commit) => this.#syntax.commit(whole, options)
    return this.#idempotent.commitOnce(options.idempotency, commit, { toAnswer, send })
  }

  /** Calls `listener` with every later revision that changes a key with the prefix. */
  subscribe(prefix: string, listener: KvListener): () => void {
    return this.#core.view.feed.subscribe(prefix, listener)
  }

  /**
   * Returns the changes below a prefix after `revision`, one item for each revision. Returns
   * undefined if they are no longer known, or if `revision` is newer than this catalog.
   */
  changesSince(prefix: string, revision: number): readonly KvChanges[] | undefined {
    return this.#core.view.feed.since(prefix, revision)
  }

  /** Calls `listener` when changes are lost, so that subscribers have to read everything again. */
  onRestart(listener: (reason: RestartReason) => void): () => void {
    return this.#core.view.onRestart(listener)
  }

  /**
   * Writes a key only if it still has the revision that was checked. After a concurrent write,
   * checks again.
   */
  #checked(
    key: string,
    check: (modRevision: number) => void,
    write: (condition: KvCondition) => Promise<CommitResult>,
  ): Promise<CommitResult> {
    const revisionNow = () => this.peek(key)?.modRevision ?? 0
    return untilWon<CommitResult>(this.#core, key, async () => {
      try {
        check(revisionNow())
      } catch {
        // The view may be behind.
        await this.#core.readable({ consistency: 'linearizable' })
        check(revisionNow())
      }
      const result = await write({ ifRevision: revisionNow() })
      return result.succeeded ? result : new Lost(result.revision)
    })
  }

  /** Predicts the `createRevision` of a put from the view, which may be stale. */
  #forecast(stored: string, ifRevision: number | undefined): Forecast | undefined {
    if (!this.#core.view.isBuilt) return undefined
    const held = this.#core.tables.kv.get(stored)
    const revision = held?.createRevision ?? 0
    const foreseen = { createRevision: revision }
    if (ifRevision === undefined) {
      return {
        foreseen,
        assumes: { kind: 'revision', key: stored, of: 'create', is: '=', revision },
      }
    }
    return ifRevision === (held?.modRevision ?? 0) ? { foreseen } : undefined
  }

  async #putAnswer(key: string, revision: number, foreseen?: AnswerForecast): Promise<KvPutAnswer> {
    const isBehind = !(await this.#core.waitForView(revision))
    const known = foreseen?.createRevision === 0 ? revision : foreseen?.createRevision
    const seen = known ?? (isBehind ? undefined : this.#createRevisionSeen(key, revision))
    const createRevision = seen ?? (await this.#createRevisionStored(key, revision))
    const created = createRevision === revision
    return { key, modRevision: revision, createRevision, created, revision, isBehind }
  }

  /**
   * Returns the revision that created the key which a put wrote at `revision`; undefined if the
   * view does not know it.
   */
  #createRevisionSeen(key: string, revision: number): number | undefined {
    const held = this.peek(key)
    if (held && held.createRevision <= revision) return held.createRevision
    // The key was deleted after the put.
    const [changes] = this.changesSince(key, revision - 1) ?? []
    return changes?.puts.find((put) => put.key === key)?.createRevision
  }

  /** Reads the `createRevision` from the engine. Used if the view is behind or was rebuilt. */
  async #createRevisionStored(key: string, revision: number): Promise<number> {
    const get: Operation = { kind: 'get', key: kvKey(key) }
    const found = await unlessCode('any', () => this.#core.commit({ compares: [], then: [get] }))
    const entry = entryOf(found?.results[0])
    if (entry && entry.createRevision <= revision) return entry.createRevision
    const message = `The key was written at revision ${revision}, but the node cannot tell whether the write created it; read the key.`
    throw new RegistryError('outcome_unknown', message, { details: { key, revision } })
  }
}

function putCommit(stored: string, value: Uint8Array, { ifRevision, lease }: KvPut): Commit {
  const put: Operation = { kind: 'put', key: stored, value }
  return {
    compares: compareOf(stored, ifRevision),
    then: [lease === undefined ? put : { ...put, lease }],
    ...(ifRevision === undefined ? {} : { otherwise: [{ kind: 'get', key: stored }] }),
  }
}

function deleteCommit(stored: string, ifRevision: number | undefined): Commit {
  return {
    compares: [{ kind: 'exists', key: stored, exists: true }, ...compareOf(stored, ifRevision)],
    then: [{ kind: 'delete', key: stored }],
    otherwise: [{ kind: 'get', key: stored }],
  }
}

function compareOf(stored: string, ifRevision: number | undefined): Compare[] {
  return ifRevision === undefined ? [] : [unchanged(stored, ifRevision)]
}

function conflict(key: string, ifRevision = 0, entry?: KeyValue): RegistryError {
  return revisionConflict({ key, expected: ifRevision, actual: entry?.modRevision ?? 0 })
}
