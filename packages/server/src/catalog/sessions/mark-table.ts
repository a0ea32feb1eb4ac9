import { compareText, removeFrom, type Clock } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { decodeRecord } from '../json-record.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import { presentHeld, type HeldKey, type KvTable } from '../view/kv-table.ts'
import type { Reducer } from '../view/reducer.ts'
import { INDEX_FLOOR_KEY, markKey, MARKS, parseMarkKey, type Mark } from './records.ts'
import type { SessionTable } from './session-table.ts'

export interface MarkedKey extends KeyValue {
  /** An unsigned 64-bit integer, in decimal. */
  readonly flags: string
  /** How often a session has acquired the key. */
  readonly lockCount: number
  /** The id of the session that holds the key. */
  readonly holder: string | undefined
}

export interface WithModRevision {
  readonly modRevision: number
}

type Created = Pick<KeyValue, 'createRevision'>

type Marks<Kind extends 'f' | 'h'> = Pick<ReadonlyMap<string, Mark<Kind> & WithModRevision>, 'get'>

export interface Delay extends WithModRevision {
  /**
   * The end of a lock delay, on the monotonic clock. A node counts from when it sees the record, so
   * the delay may be longer than configured, but never shorter.
   */
  readonly untilMs: number
}

/**
 * The marks of users' keys. A mark is always written together with its key, and is valid only if it
 * is not older than the key's creation. Deleting a key therefore invalidates its marks in the same
 * revision.
 */
export class MarkTable implements Reducer {
  /** Keys that may have been deleted while their marks remain. The sweeper empties this set. */
  readonly toSweep = new Set<string>()
  readonly delays = new Map<string, Delay>()
  /** Tells the sweeper to set its timer for the end of a lock delay. The sweeper resets it. */
  hasNewDelay = false
  /** The revision of the floor key; see `IndexFloor`. */
  indexFloor = 0
  /** `#flags` and `#locks` are trees, so that `frozen` can copy them in constant time. */
  readonly #flags = new OrderedMap<string, Mark<'f'> & WithModRevision>(undefined, compareText)
  readonly #locks = new OrderedMap<string, Mark<'h'> & WithModRevision>(undefined, compareText)
  readonly #ofHolder = new Map<string, Set<string>>()
  /** The keys whose mark names a holder. */
  readonly #locked = new OrderedMap<string, string>(undefined, compareKeys)
  readonly #kv: KvTable
  readonly #sessions: SessionTable
  readonly #clock: Clock | undefined

  constructor(kv: KvTable, sessions: SessionTable, clock: Clock | undefined) {
    this.#kv = kv
    this.#sessions = sessions
    this.#clock = clock
  }

  get(key: string): MarkedKey | undefined {
    const held = this.#kv.get(kvKey(key))
    return held && withMarks(held, this.#flags, this.#locks)
  }

  /** Returns a function that adds marks to a key, using a snapshot of the current marks. */
  frozen(): (held: HeldKey) => MarkedKey {
    const flags = this.#flags.clone()
    const locks = this.#locks.clone()
    return (held) => withMarks(held, flags, locks)
  }

  /** Returns undefined if the flags are 0. */
  flagsOf(key: string, held: Created): string | undefined {
    return ifCurrent(this.#flags.get(key), held)?.flags
  }

  /** Returns the id of the session that holds the key. */
  holderOf(key: string, held: Created | undefined): string | undefined {
    return ifCurrent(this.#locks.get(key), held)?.holder
  }

  /** Returns the keys that sessions hold, sorted, from a key on. Each comes with its holder. */
  *lockedFrom(from: string): Generator<readonly [string, string], void, undefined> {
    for (const [key, holder] of this.#locked.entries(from)) {
      if (this.holderOf(key, this.#kv.get(kvKey(key))) === holder) yield [key, holder]
    }
  }

  /** Returns the keys that a session holds. */
  *heldBy(session: string): Generator<string, void, undefined> {
    for (const key of this.#ofHolder.get(session) ?? []) {
      if (ifCurrent(this.#locks.get(key), this.#kv.get(kvKey(key)))) yield key
    }
  }

  /** Returns the marks that remain from a deleted key, or from an earlier key with this name. */
  staleMarksOf(key: string): (WithModRevision & { readonly stored: string })[] {
    const held = this.#kv.get(kvKey(key))
    return (['f', 'h'] as const).flatMap((kind) => {
      const mark = (kind === 'f' ? this.#flags : this.#locks).get(key)
      if (!mark || ifCurrent(mark, held)) return []
      return [{ stored: markKey(kind, key), modRevision: mark.modRevision }]
    })
  }

  /** Call it for each deleted key of any family. */
  noteDelete(stored: string): void {
    if (this.#flags.size + this.#locks.size === 0 || !stored.startsWith(KV_PREFIX)) return
    const key = userKey(stored)
    if (this.#flags.has(key) || this.#locks.has(key)) this.toSweep.add(key)
  }

  put({ key: stored, value, modRevision }: KeyValue): void {
    if (stored === INDEX_FLOOR_KEY) this.indexFloor = modRevision
    const place = parseMarkKey(stored)
    if (!place) return
    this.delete(stored)
    const { kind, key } = place
    if (kind === 'w') {
      const { delayMs = 0 } = decodeRecord(MARKS.w, value) ?? {}
      this.delays.set(key, { modRevision, untilMs: (this.#clock?.monotonicMs() ?? 0) + delayMs })
      this.hasNewDelay = true
      return
    }
    const flags = kind === 'f' && decodeRecord(MARKS.f, value)
    if (flags) this.#flags.set(key, { ...flags, modRevision })
    const lock = kind === 'h' && decodeRecord(MARKS.h, value)
    if (lock) this.#putLock(key, { ...lock, modRevision })
    if (!ifCurrent({ modRevision }, this.#kv.get(kvKey(key)))) this.toSweep.add(key)
  }

  delete(stored: string): void {
    const place = parseMarkKey(stored)
    if (place?.kind === 'f') this.#flags.delete(place.key)
    else if (place?.kind === 'w') this.delays.delete(place.key)
    else if (place) {
      const holder = this.#locks.get(place.key)?.holder ?? ''
      this.#locks.delete(place.key)
      this.#locked.delete(place.key)
      removeFrom(this.#ofHolder, holder, place.key)
    }
  }

  #putLock(key: string, lock: Mark<'h'> & WithModRevision): void {
    this.#locks.set(key, lock)
    const { holder } = lock
    if (holder === undefined) return
    this.#locked.set(key, holder)
    this.#ofHolder.set(holder, (this.#ofHolder.get(holder) ?? new Set<string>()).add(key))
    if (!this.#sessions.living(holder)) this.#sessions.toSweep.add(holder)
  }
}

function withMarks(held: HeldKey, ofFlags: Marks<'f'>, ofLocks: Marks<'h'>): MarkedKey {
  const { key, value, createRevision, modRevision, lease } = presentHeld(held)
  const flags = ifCurrent(ofFlags.get(key), held)?.flags ?? '0'
  const { count: lockCount = 0, holder } = ifCurrent(ofLocks.get(key), held) ?? {}
  return { key, value, createRevision, modRevision, lease, flags, lockCount, holder }
}

function ifCurrent<T extends WithModRevision>(
  mark: T | undefined,
  held: Created | undefined,
): T | undefined {
  return mark && held && mark.modRevision >= held.createRevision ? mark : undefined
}
