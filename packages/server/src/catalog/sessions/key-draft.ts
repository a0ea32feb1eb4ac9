/**
 * Evaluates steps against the view without changing it, and turns the result into one commit. The
 * commit compares everything that the steps have read. A compare of a key also covers its flags and
 * its holder.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import type { TypeFlagsOf } from '../catalog-core.ts'
import type { Commit, Compare, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { compareKeys } from '../engine/key-order.ts'
import { COMMIT_LIMITS } from '../engine/limits.ts'
import { kvKey } from '../key-schema.ts'
import type { KeySelection } from '../kv/key-selection.ts'
import { MARKED_LIMITS } from '../limits.ts'
import type { ViewTables } from '../view/tables.ts'
import { listMarked, type MarkedList } from './marked-list.ts'
import type { MarkedKey } from './mark-table.ts'
import { aliveKey, markKey, writeFlags, writeMark } from './records.ts'

export interface Content {
  readonly value: Uint8Array
  /** See `MarkedKey`. If undefined, the flags become 0, unless they store the type of the key. */
  readonly flags: string | undefined
  /** If `flags` is undefined, the key keeps its flags even if they store no type. */
  readonly keepsFlags?: boolean
}

/**
 * One step of a write. For `list` and `deletePrefix`, `key` is a prefix. A revision of 0 means that
 * the key does not exist.
 */
export type KeyStep = { readonly key: string } & (
  | ({ readonly kind: 'put'; readonly ifRevision?: number } & Content)
  | ({ readonly kind: 'acquire' | 'release'; readonly session: string } & Content)
  | { readonly kind: 'delete'; readonly ifRevision?: number }
  | { readonly kind: 'checkRevision'; readonly revision: number }
  | { readonly kind: 'checkHolder'; readonly session: string | undefined }
  | { readonly kind: 'get' | 'list' | 'deletePrefix' | 'checkAbsent' }
)

export interface StepFailure {
  /** The index of the step. */
  readonly at: number
  readonly reason: 'missing' | 'exists' | 'changed' | 'holder' | 'delayed' | 'session'
  /** The key as the step found it. Its revisions are below 0 if an earlier step has written it. */
  readonly found: MarkedKey | undefined
}

export interface DraftSource {
  readonly tables: Pick<ViewTables, 'kv' | 'marks' | 'sessions'>
  readonly revision: number
  /** The current time on the monotonic clock. */
  readonly nowMs: number
  /** Whether the caller may use a live session. */
  readonly mayUse: (session: string) => boolean
  /** The keys that a list shows. Default: all. */
  readonly readable: KeySelection | undefined
  readonly typeFlagsOf: TypeFlagsOf | undefined
}

/** Stands for the revision of the commit, which is not known yet. */
export const PENDING = -1
/** An acquire compares the lock delay of its key. Above this many keys, one compare covers all. */
const DELAY_COMPARES = 16

const WRITES = new Set<KeyStep['kind']>(['put', 'acquire', 'release', 'delete', 'deletePrefix'])

export function isWriteStep({ kind }: Pick<KeyStep, 'kind'>): boolean {
  return WRITES.has(kind)
}

type Outcome = Iterable<MarkedKey> | StepFailure['reason']
type KeyStepOf<Kind> = KeyStep & { readonly kind: Kind }

export class KeyDraft {
  /** The keys that each step has written, read or checked. */
  readonly results: Iterable<MarkedKey>[] = []
  readonly failures: StepFailure[] = []
  readonly #source: DraftSource
  readonly #changed = new Map<string, MarkedKey | undefined>()
  readonly #compares = new Map<string, Compare>()
  readonly #acquired = new Set<string>()
  #listedKeys = 0
  #listedBytes = 0

  constructor(source: DraftSource, steps: readonly KeyStep[]) {
    this.#source = source
    for (const [at, step] of steps.entries()) {
      const isPrefix = step.kind === 'list' || step.kind === 'deletePrefix'
      const found = isPrefix ? undefined : this.#read(step.key)
      const outcome = this.#run(step, found)
      if (typeof outcome === 'string') this.failures.push({ at, reason: outcome, found })
      else this.results.push(outcome)
    }
  }

  /** Returns the commit for the steps, or undefined if a step has failed or nothing changes. */
  commit(): Commit | undefined {
    if (this.failures.length > 0) return undefined
    const then = [...this.#changed].flatMap(([key, after]) => this.#writesOf(key, after))
    if (then.length === 0) return undefined
    const { tables, revision } = this.#source
    const acquired = [...this.#acquired]
    const delays: Compare[] =
      acquired.length > DELAY_COMPARES
        ? [{ kind: 'unchanged_since', prefix: markKey('w', ''), revision }]
        : acquired.map((key) =>
            unchanged(markKey('w', key), tables.marks.delays.get(key)?.modRevision ?? 0),
          )
    return { compares: [...this.#compares.values(), ...delays], then }
  }

  #run(step: KeyStep, found: MarkedKey | undefined): Outcome {
    switch (step.kind) {
      case 'put':
        return isOtherRevision(step.ifRevision, found)
          ? 'changed'
          : this.#put(step, found, found?.holder)
      case 'acquire':
        return this.#acquire(step as KeyStepOf<'acquire'>, found)
      case 'release':
        if (found?.holder !== step.session || !this.#isUsable(step.session)) return 'holder'
        return this.#put(step, found, undefined)
      case 'delete':
        if (found && isOtherRevision(step.ifRevision, found)) return 'changed'
        this.#changed.set(step.key, undefined)
        return []
      case 'deletePrefix':
        return this.#deleteBelow(step.key)
      case 'list':
        return this.#list(step.key)
      case 'checkAbsent':
        return found ? 'exists' : []
      case 'get':
      case 'checkRevision':
      case 'checkHolder':
        break
    }
    return found ? this.#check(step, found) : 'missing'
  }

  #check(step: KeyStep, found: MarkedKey): Outcome {
    if (step.kind === 'checkRevision' && step.revision !== found.modRevision) return 'changed'
    if (step.kind !== 'checkHolder') return [found]
    const { session } = step
    const holds = found.holder === session && (session === undefined || this.#isAlive(session))
    return holds ? [found] : 'holder'
  }

  #acquire(step: KeyStepOf<'acquire'>, found: MarkedKey | undefined): Outcome {
    const { tables, nowMs } = this.#source
    if (nowMs < (tables.marks.delays.get(step.key)?.untilMs ?? nowMs)) return 'delayed'
    if (!this.#isUsable(step.session)) return 'session'
    // This also rejects if the holder has ended: the sweeper must first release the key, and start
    // its lock delay.
    if (found?.holder !== undefined && found.holder !== step.session) return 'holder'
    this.#acquired.add(step.key)
    return this.#put(step, found, step.session)
  }

  #put(step: KeyStep & Content, found: MarkedKey | undefined, holder: string | undefined): Outcome {
    const { key, value } = step
    const flags = flagsAfter(step, found, this.#source.typeFlagsOf)
    if (found && found.holder === holder && hasContent(found, { value, flags })) return [found]
    const isAcquired = holder !== undefined && holder !== found?.holder
    const lockCount = (found?.lockCount ?? 0) + Number(isAcquired)
    // If an earlier step has deleted the key, the commit contains only the put, so the key keeps
    // its `createRevision`.
    const createRevision = this.#source.tables.kv.get(kvKey(key))?.createRevision ?? PENDING
    const revisions = { createRevision, modRevision: PENDING, lease: 0 }
    const written = { key, value, flags, lockCount, holder, ...revisions }
    this.#changed.set(key, written)
    return [written]
  }

  #read(key: string): MarkedKey | undefined {
    const stored = this.#source.tables.marks.get(key)
    this.#compares.set(kvKey(key), unchanged(kvKey(key), stored?.modRevision ?? 0))
    return this.#changed.has(key) ? this.#changed.get(key) : stored
  }

  #list(prefix: string): Iterable<MarkedKey> {
    const { readable } = this.#source
    const changed = [...this.#changed]
      .filter(([key]) => key.startsWith(prefix) && readable?.has(key) !== false)
      .sort(([left], [right]) => compareKeys(left, right))
    return withChanges(this.#stored(prefix, readable), changed)
  }

  #deleteBelow(prefix: string): Outcome {
    const stored = this.#stored(prefix)
    // The engine would refuse the commit too, but only after it has been built.
    checkLimit('operations in one commit', COMMIT_LIMITS.operations, stored.size)
    for (const key of this.#changed.keys()) {
      if (key.startsWith(prefix)) this.#changed.set(key, undefined)
    }
    for (const { key } of stored) this.#changed.set(key, undefined)
    return []
  }

  #stored(prefix: string, readable?: KeySelection): MarkedList {
    const { tables, revision } = this.#source
    this.#compares.set(`*${prefix}`, { kind: 'unchanged_since', prefix: kvKey(prefix), revision })
    const list = listMarked(tables, { prefix, readable })
    this.#listedKeys += list.size
    this.#listedBytes += list.bytes
    const { allListedKeys, allListedBytes } = MARKED_LIMITS
    checkLimit('keys in the lists of a transaction', allListedKeys, this.#listedKeys)
    checkLimit('bytes in the lists of a transaction', allListedBytes, this.#listedBytes)
    return list
  }

  /** Also adds a compare, so that the commit fails if the session ends first. */
  #isAlive(session: string): boolean {
    if (!this.#source.tables.sessions.living(session)) return false
    const key = aliveKey(session)
    this.#compares.set(key, { kind: 'exists', key, exists: true })
    return true
  }

  #isUsable(session: string): boolean {
    return this.#isAlive(session) && this.#source.mayUse(session)
  }

  #writesOf(key: string, after: MarkedKey | undefined): Operation[] {
    const before = this.#source.tables.marks.get(key)
    if (!after) return before ? [{ kind: 'delete', key: kvKey(key) }] : []
    const { value, flags, lockCount: count, holder } = after
    const writes: Operation[] = [{ kind: 'put', key: kvKey(key), value }]
    if (flags !== (before?.flags ?? '0')) writes.push(writeFlags(key, flags))
    if (count !== (before?.lockCount ?? 0) || holder !== before?.holder) {
      const hold = { count, ...(holder !== undefined && { holder }) }
      writes.push(writeMark('h', key, count === 0 ? undefined : hold))
    }
    return writes
  }
}

/** Merges two sorted lists. A change without an entry is a delete. */
function* withChanges(
  stored: Iterable<MarkedKey>,
  changes: readonly (readonly [string, MarkedKey | undefined])[],
): Generator<MarkedKey, void> {
  const changed = new Set(changes.map(([key]) => key))
  const written = changes.flatMap(([, entry]) => entry ?? [])
  for (const entry of stored) {
    while (written[0] && compareKeys(written[0].key, entry.key) < 0) yield* written.splice(0, 1)
    if (!changed.has(entry.key)) yield entry
  }
  yield* written
}

/** Returns the flags that a key has after a put of this content. */
export function flagsAfter(
  { flags, keepsFlags }: Content,
  found: MarkedKey | undefined,
  typeFlagsOf: TypeFlagsOf | undefined,
): string {
  if (flags !== undefined || !found) return flags ?? '0'
  return keepsFlags ? found.flags : (typeFlagsOf?.(found.key, found.flags) ?? '0')
}

/** Whether a put of this value and these flags would leave the key as it is. */
export function hasContent(
  found: MarkedKey,
  { value, flags }: Pick<MarkedKey, 'value' | 'flags'>,
): boolean {
  return found.lease === 0 && found.flags === flags && Buffer.compare(found.value, value) === 0
}

function isOtherRevision(ifRevision: number | undefined, found: MarkedKey | undefined): boolean {
  return ifRevision !== undefined && ifRevision !== (found?.modRevision ?? 0)
}
