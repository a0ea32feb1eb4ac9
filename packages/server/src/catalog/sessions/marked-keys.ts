import { checkLimit } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import type { KvSyntax } from '../kv/kv-syntax.ts'
import { kvKey } from '../key-schema.ts'
import type { AmongLeases } from '../leases/find-lease.ts'
import { KV_LIMITS, MARKED_LIMITS } from '../limits.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import { checkFlags, checkKey, checkText, checkValue } from '../refusals.ts'
import { WriteQueue } from '../concurrency/write-queue.ts'
import type { IndexFloor } from './index-floor.ts'
import {
  flagsAfter,
  hasContent,
  isWriteStep,
  KeyDraft,
  PENDING,
  type Content,
  type KeyStep,
  type StepFailure,
} from './key-draft.ts'
import type { MarkedKey } from './mark-table.ts'
import {
  listMarked,
  listNames,
  sharedStart,
  storedRanges,
  visitBelow,
  type Below,
} from './marked-list.ts'
import { writeFlags } from './records.ts'
import { knownSession } from './sessions.ts'

/** The keys that the caller may read. Lists omit all other keys. */
export type Readable = Pick<Below, 'readable'>

export interface StepsAnswer {
  readonly hasWritten: boolean
  /** If there is a failure, nothing was written. */
  readonly failures: readonly StepFailure[]
  /** The keys of each step, if none has failed. Later writes do not change them. */
  readonly results: readonly Iterable<MarkedKey>[]
}

type StepOptions = VersionAuthor & AmongLeases & Readable

/** Reads and writes users' keys with their marks: the flags, and the session that holds the key. */
export class MarkedKeys {
  readonly #core: CatalogCore
  readonly #syntax: KvSyntax
  readonly #indexFloor: IndexFloor
  readonly #queue = new WriteQueue()

  constructor(core: CatalogCore, syntax: KvSyntax, indexFloor: IndexFloor) {
    this.#core = core
    this.#syntax = syntax
    this.#indexFloor = indexFloor
  }

  get(key: string): MarkedKey | undefined {
    return this.#core.tables.marks.get(key)
  }

  /**
   * Returns the keys with a prefix, sorted. Later writes do not change the result. Throws
   * `limit_exceeded`.
   */
  list(prefix: string, { readable }: Readable = {}): Iterable<MarkedKey> {
    return listMarked(this.#core.tables, { prefix, readable })
  }

  /** Returns the sorted names, each cut after the first separator that follows the prefix. */
  names(prefix: string, separator: string, { readable }: Readable = {}): string[] {
    return listNames(this.#core.tables.kv, { prefix, readable }, separator)
  }

  /**
   * Returns the prefix to watch for a blocking list query. This is `prefix` itself, unless it has
   * no keys. In that case, clients expect to be woken by the keys that share the longest start with
   * `prefix`, which form the nearest branch in a radix tree.
   */
  watchedFor(prefix: string, { readable }: Readable = {}): string {
    return sharedStart(this.#core.tables.kv, { prefix, readable })
  }

  /** Waits until all nodes use the same index floor. Call it before `changedAt` and `changedBelow`. */
  agree(): Promise<void> | undefined {
    return this.#indexFloor.waitUntilShared()
  }

  /** Returns a revision since which a key has not changed. It rises with each put and delete. */
  changedAt(key: string): number {
    const { tables, view } = this.#core
    const stored = kvKey(key)
    const held = tables.kv.get(stored)
    return held?.modRevision ?? Math.max(this.#indexFloor.revision, view.feed.deleted.of(stored))
  }

  /**
   * Like `changedAt`, but for all keys with a prefix. If there are none, returns the catalog's
   * revision. Spring relies on this: it polls its prefixes in turn, and never updates its index for
   * a prefix without keys. With a constant index, each such poll would block for its whole wait
   * time and delay the changes to the other prefixes.
   */
  changedBelow(prefix: string, { readable }: Readable = {}): number {
    const { tables, view } = this.#core
    let last = 0
    visitBelow(tables.kv, { prefix, readable }, ({ modRevision }) => {
      if (modRevision > last) last = modRevision
    })
    last = Math.max(last || view.revision, this.#indexFloor.revision)
    for (const [from, to] of storedRanges({ prefix, readable })) {
      last = Math.max(last, view.feed.deleted.lastBetween(from, to))
    }
    return last
  }

  /**
   * Sets a key's value and flags, unless they are unchanged. The key keeps its holder. The commit
   * needs no compare.
   */
  async put(
    key: string,
    content: Pick<Content, 'value' | 'flags'>,
    signed: VersionAuthor = {},
  ): Promise<void> {
    checkStep({ kind: 'put', key, ...content })
    const { value } = content
    const { typeFlagsOf } = this.#core.options
    const isUnchanged = (): boolean => {
      const found = this.get(key)
      if (!found) return false
      return hasContent(found, { value, flags: flagsAfter(content, found, typeFlagsOf) })
    }
    if (isUnchanged()) {
      await this.#core.readable({ consistency: 'linearizable' })
      if (isUnchanged()) return
    }
    const put = { kind: 'put', key: kvKey(key), value } as const
    // The view may be stale, so a type is kept by not writing the flags at all.
    const keepsType = content.flags === undefined && this.#hasOnlyTypeFlags(key)
    const then = keepsType ? [put] : [put, writeFlags(key, content.flags ?? '0')]
    const { revision } = await this.#syntax.commit({ compares: [], then }, signed)
    await this.#core.waitForView(revision)
  }

  /**
   * Applies all steps atomically, in one commit. Each step sees the results of the earlier steps.
   * If the steps only read, they are answered from the current view.
   */
  async apply(steps: readonly KeyStep[], options: StepOptions = {}): Promise<StepsAnswer> {
    const limit = MARKED_LIMITS.steps
    checkLimit('steps in one write', limit, steps.length)
    for (const step of steps) checkStep(step)
    const written = steps.filter(isWriteStep).map(({ key }) => key)
    if (written.length === 0) return this.#answerWithoutCommit(this.#draft(steps, options))
    const subject = { what: written[0] ?? '', lossesMax: MARKED_LIMITS.losses }
    return this.#queue.run({ exclusive: written }, () =>
      untilWon(this.#core, subject, () => this.#attempt(steps, options)),
    )
  }

  /** Whether the key can have a type, and has no flags with another meaning. */
  #hasOnlyTypeFlags(key: string): boolean {
    const { typeFlagsOf } = this.#core.options
    if (typeFlagsOf?.(key, '0') === undefined) return false
    const flags = this.get(key)?.flags ?? '0'
    return typeFlagsOf(key, flags) === flags
  }

  async #attempt(steps: readonly KeyStep[], options: StepOptions): Promise<StepsAnswer | Lost> {
    let draft = this.#draft(steps, options)
    let commit = draft.commit()
    if (!commit) {
      // The steps fail or change nothing, but the view may be stale. No commit will check that, so
      // catch up and evaluate them again.
      await this.#core.readable({ consistency: 'linearizable' })
      draft = this.#draft(steps, options)
      commit = draft.commit()
      if (!commit) return this.#answerWithoutCommit(draft)
    }
    const readAt = this.#core.view.revision
    const { succeeded, revision } = await this.#syntax.commit(commit, options)
    if (!succeeded) return new Lost(revision)
    await this.#core.waitForView(revision)
    const results = draft.results.map((entries, at) => {
      const step = steps[at]
      const gone = step?.kind === 'list' ? this.#deleted(step.key, readAt, revision) : undefined
      return committedAt(revision, entries, gone)
    })
    return { hasWritten: true, failures: [], results }
  }

  /** The steps may have created a key and deleted it again, which needs no commit. */
  #answerWithoutCommit({ failures, results }: KeyDraft): StepsAnswer {
    const { revision } = this.#core.view
    const shown = results.map((entries) => committedAt(revision, entries))
    return { hasWritten: false, failures, results: failures.length > 0 ? [] : shown }
  }

  /**
   * Returns the keys deleted between reading and committing. A compare of a prefix misses deletes.
   */
  #deleted(prefix: string, after: number, before: number): Set<string> {
    const changes = this.#core.view.feed.since(prefix, after) ?? []
    return new Set(changes.flatMap(({ revision, deletes }) => (revision < before ? deletes : [])))
  }

  #draft(steps: readonly KeyStep[], options: StepOptions): KeyDraft {
    const { tables, view } = this.#core
    const source = {
      tables,
      revision: view.revision,
      nowMs: this.#core.options.clock.monotonicMs(),
      mayUse: (id: string) => knownSession(tables, id, options) !== undefined,
      readable: options.readable,
      typeFlagsOf: this.#core.options.typeFlagsOf,
    }
    return new KeyDraft(source, steps)
  }
}

/** Gives the written keys the commit's revision, and omits unwritten keys that are in `gone`. */
function* committedAt(
  revision: number,
  entries: Iterable<MarkedKey>,
  gone?: ReadonlySet<string>,
): Generator<MarkedKey, void> {
  for (const entry of entries) {
    if (entry.modRevision === PENDING) {
      const createRevision = entry.createRevision === PENDING ? revision : entry.createRevision
      yield { ...entry, createRevision, modRevision: revision }
    } else if (gone?.has(entry.key) !== true) yield entry
  }
}

function checkStep(step: KeyStep): void {
  if (step.kind === 'list' || step.kind === 'deletePrefix') {
    checkText('prefix', step.key, KV_LIMITS.keyBytes)
  } else checkKey(step.key)
  if (!('value' in step)) return
  checkValue(step.value)
  if (step.flags !== undefined) checkFlags(step.flags)
}
