import { isDeepStrictEqual } from 'node:util'
import { checkLimit, RegistryError } from '@rollcall/protocol/errors'
import { Listeners } from '@rollcall/runtime'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import type { History } from '../history/history.ts'
import type { IdempotentWrites, WriteOptions } from '../idempotency/idempotency.ts'
import { SENTINEL_RULES_PREFIX, sentinelRulesKey } from '../key-schema.ts'
import { SENTINEL_RULE_LIMITS } from '../limits.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import { unpackValue } from '../view/packed-value.ts'
import { WriteQueue } from '../concurrency/write-queue.ts'
import {
  decodeRules,
  type RuleKind,
  type Rules,
  type RuleTable,
  type StoredRules,
} from './rule-table.ts'

export interface RulesPlace {
  /** The application's name as it is stored. */
  readonly app: string
  readonly kind: RuleKind
}

export interface RulesOptions extends VersionAuthor, WriteOptions {
  /** Rejects with `revision_conflict` unless the rules have this revision; 0: none are stored. */
  readonly ifRevision?: number | undefined
}

export interface RulesWritten extends WriteOutcome {
  /** The rules after the write. Undefined if none are stored. */
  readonly stored: StoredRules | undefined
  readonly hasChanged: boolean
}

export interface RulesVersion extends VersionAuthor {
  readonly revision: number
  /** Epoch milliseconds; undefined if the history had no room for the record of the write. */
  readonly atMs: number | undefined
  /** Undefined for a removal. */
  readonly rules: Rules | undefined
}

const NO_KINDS: ReadonlyMap<RuleKind, StoredRules> = new Map()

/** The rules of Sentinel applications. Until the first view is built, reads return nothing. */
export class SentinelRuleSets {
  readonly #core: CatalogCore
  readonly #idempotent: IdempotentWrites
  readonly #history: History
  readonly #queue = new WriteQueue()
  readonly #listeners = new Listeners<[app: string]>()
  #table: RuleTable | undefined

  constructor(core: CatalogCore, idempotent: IdempotentWrites, history: History) {
    this.#core = core
    this.#idempotent = idempotent
    this.#history = history
    core.view.keyFeed.subscribe(SENTINEL_RULES_PREFIX, () => {
      this.#announce()
    })
  }

  get(app: string, kind: RuleKind): StoredRules | undefined {
    return this.of(app).get(kind)
  }

  /**
   * Returns an application's stored rules by kind. The map stays the same object until the rules of
   * some kind change.
   */
  of(app: string): ReadonlyMap<RuleKind, StoredRules> {
    return this.#apps?.get(app) ?? NO_KINDS
  }

  /** The applications that have rules, unsorted. */
  apps(): string[] {
    return [...(this.#apps?.keys() ?? [])]
  }

  /**
   * Calls `listener` when the view has a change of an application, and for every application when
   * the view is built or replaced. Returns a function that removes the listener.
   */
  onChange(listener: (app: string) => void): () => void {
    return this.#listeners.add(listener)
  }

  /** Returns the versions of the rules, newest first. */
  history(place: RulesPlace): RulesVersion[] {
    return [...this.versions(place)]
  }

  /** Like `history`, but decodes each version only when it is read. */
  *versions({ app, kind }: RulesPlace): Generator<RulesVersion> {
    if (!this.#apps) return
    const versions = this.#history.versionsOf(sentinelRulesKey(app, kind))
    for (const { revision, atMs, principal, bearer, bytes, value } of versions) {
      const rules = value === undefined ? undefined : decodeRules(unpackValue(value))
      if (rules || bytes === undefined) yield { revision, atMs, principal, bearer, rules }
    }
  }

  /**
   * Validates the rules, and replaces the stored rules of that kind. If the rules are unchanged,
   * they keep their revision.
   */
  async put(
    place: RulesPlace,
    given: readonly unknown[],
    options: RulesOptions = {},
  ): Promise<RulesWritten> {
    const rules = this.#core.options.readSentinelRules?.(place.kind, given) ?? (given as Rules)
    return await this.#write(place, options, () => rules)
  }

  /**
   * Removes the stored rules of one kind. The machines keep the rules of this kind that they
   * already have.
   */
  remove(place: RulesPlace, options: RulesOptions = {}): Promise<RulesWritten> {
    return this.#write(place, options, () => undefined)
  }

  /**
   * Rolls the rules back to a version, which may be a removal. The default is the version before
   * the current one.
   */
  rollback(
    place: RulesPlace,
    options: RulesOptions & { readonly revision?: number | undefined } = {},
  ): Promise<RulesWritten> {
    let { revision } = options
    return this.#write(place, options, (current) => {
      // After a restore, the history has the current rules under their earlier revision.
      if (current && current.revision === revision) return current.rules
      const versions = this.history(place)
      // Choose the version only once, so that a retry does not undo the write that beat the first
      // attempt.
      revision ??= versions[1]?.revision
      const version = versions.find((one) => one.revision === revision)
      if (!version) throw versionNotFound(place, revision)
      return version.rules
    })
  }

  get #apps(): RuleTable['apps'] | undefined {
    return this.#core.loadedTables?.sentinelRules.apps
  }

  #announce(): void {
    const table = this.#core.tables.sentinelRules
    const replaced = table === this.#table ? [] : (this.#table?.apps.keys() ?? [])
    const apps = new Set([...table.changed, ...replaced])
    table.changed.clear()
    this.#table = table
    for (const app of apps) this.#listeners.notify(app)
  }

  #write(
    place: RulesPlace,
    { ifRevision, principal, bearer, idempotency }: RulesOptions,
    next: (current: StoredRules | undefined) => Rules | undefined,
  ): Promise<RulesWritten> {
    const core = this.#core
    const key = sentinelRulesKey(place.app, place.kind)
    const attempt = async (receipt: readonly Operation[]): Promise<RulesWritten | Lost> => {
      // A stale view could show the rules as unchanged although another node has replaced them.
      await core.readable({ consistency: 'linearizable' })
      const current = this.get(place.app, place.kind)
      const actual = current?.revision ?? 0
      if (ifRevision !== undefined && ifRevision !== actual) {
        throw conflict(place, ifRevision, actual)
      }
      const rules = next(current)
      if (isDeepStrictEqual(rules, current?.rules)) {
        return { revision: core.view.revision, isBehind: false, stored: current, hasChanged: false }
      }
      const seen = core.tables.sentinelRules.held.get(key)?.modRevision ?? 0
      const compare = unchanged(key, seen)
      const write: Operation = rules
        ? { kind: 'put', key, value: this.#encode(place, rules) }
        : { kind: 'delete', key }
      const commit = { compares: [compare], then: [write, ...receipt] }
      const { revision, succeeded } = await this.#history.commit(commit, { principal, bearer })
      if (!succeeded) return new Lost(revision)
      const isBehind = !(await core.waitForView(revision))
      return { revision, isBehind, stored: rules && { revision, rules }, hasChanged: true }
    }
    return this.#idempotent.once(idempotency, (receipt) =>
      this.#queue.run({ exclusive: [key] }, () =>
        untilWon(core, nameOf(place), () => attempt(receipt)),
      ),
    )
  }

  #encode({ app, kind }: RulesPlace, rules: Rules): Uint8Array {
    const table = this.#core.tables.sentinelRules
    const { bytes, totalBytes, apps } = SENTINEL_RULE_LIMITS
    const value = encodeJson(rules)
    checkLimit('Sentinel rule bytes', bytes, value.length)
    const added = value.length - table.bytesOf(sentinelRulesKey(app, kind))
    if (added > 0) checkLimit('bytes of all Sentinel rules', totalBytes, table.bytes + added)
    if (!table.apps.has(app))
      checkLimit('applications with Sentinel rules', apps, table.apps.size + 1)
    return value
  }
}

function nameOf({ app, kind }: RulesPlace): string {
  return `${app}/${kind}`
}

function conflict(place: RulesPlace, expected: number, actual: number): RegistryError {
  const state = actual === 0 ? 'are not stored' : `are at revision ${actual}`
  const wanted = expected === 0 ? 'that none are stored' : `revision ${expected}`
  const message = `The ${place.kind} rules of "${place.app}" ${state}, but the request expects ${wanted}; read them again.`
  const details = { key: nameOf(place), expected, actual }
  return new RegistryError('revision_conflict', message, { details })
}

function versionNotFound(place: RulesPlace, revision: number | undefined): RegistryError {
  const version = revision === undefined ? 'earlier version' : `version ${revision}`
  const message = `The ${place.kind} rules of "${place.app}" have no ${version}; "rollcall sentinel rules history ${place.app} ${place.kind}" lists their versions.`
  const details = { key: nameOf(place), ...(revision !== undefined && { revision }) }
  return new RegistryError('key_not_found', message, { details })
}
