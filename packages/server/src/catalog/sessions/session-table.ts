import { removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { decodeRecord } from '../json-record.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { Reducer } from '../view/reducer.ts'
import { describedBy, type SessionDescription } from './note.ts'
import { parseSessionKey, SessionRecord } from './records.ts'

export interface Session extends SessionRecord, SessionDescription {
  readonly id: string
  readonly createRevision: number
}

type SessionSortKey = Pick<Session, 'name' | 'id'>

export class SessionTable implements Reducer {
  /**
   * Sessions that may have ended while their record or locks remain. The sweeper empties this set.
   */
  readonly toSweep = new Set<string>()
  /** The ids of the sessions with each tie. A session stays here until its keys are released. */
  readonly byTie = new Map<string, Set<string>>()
  readonly #records = new Map<string, Session>()
  readonly #order = new OrderedMap<SessionSortKey, Session>(undefined, comparePlaces)
  /** The live sessions by id. This is a tree, so that `all` can copy it in constant time. */
  readonly #living = new OrderedMap<string, Session>(undefined, compareKeys)
  readonly #leases = new Map<string, number>()
  #hasChanged = false
  #changedAt = 0

  get size(): number {
    return this.#records.size
  }

  get livingCount(): number {
    return this.#leases.size
  }

  /** The engine lease of each live session, or 0 if the session has no ttl. */
  get leases(): ReadonlyMap<string, number> {
    return this.#leases
  }

  /** The last revision at which a session started or ended in this view, or 0 if there was none. */
  get changedAt(): number {
    return this.#changedAt
  }

  /** Returns a session's record. Includes a session that has ended but may still hold keys. */
  recordOf(id: string): Session | undefined {
    return this.#records.get(id)
  }

  living(id: string): Session | undefined {
    return this.#leases.has(id) ? this.#records.get(id) : undefined
  }

  leaseOf(id: string): number {
    return this.#leases.get(id) ?? 0
  }

  /** Returns the live sessions, sorted by id. Later changes do not affect the result. */
  all(): Iterable<Session> {
    return this.#living.clone().values()
  }

  /** Returns the live sessions after a position, sorted by name and then by id. */
  *after(place: SessionSortKey): Generator<Session, void, undefined> {
    for (const [{ id }, session] of this.#order.entries(place)) {
      if (this.#leases.has(id) && comparePlaces(session, place) > 0) yield session
    }
  }

  put({ key, value, lease, createRevision }: KeyValue): void {
    const { id, isAlive } = parseSessionKey(key)
    if (isAlive) {
      this.#leases.set(id, lease)
      this.#hasChanged = true
    } else {
      const record = decodeRecord(SessionRecord, value)
      if (record) this.#putRecord({ ...record, ...describedBy(record.note), id, createRevision })
    }
    const session = this.living(id)
    if (session) {
      this.#living.set(id, session)
      this.toSweep.delete(id)
    } else this.toSweep.add(id)
  }

  delete(stored: string): void {
    const { id, isAlive } = parseSessionKey(stored)
    this.#living.delete(id)
    if (!isAlive) {
      this.#deleteRecord(id)
      return
    }
    this.#leases.delete(id)
    this.#hasChanged = true
    this.toSweep.add(id)
  }

  /** Updates `changedAt`. Call it after the view has applied a revision; with 0 for a new view. */
  stamp(revision: number): void {
    if (this.#hasChanged) this.#changedAt = revision
    this.#hasChanged = false
  }

  #putRecord(session: Session): void {
    this.#deleteRecord(session.id)
    this.#records.set(session.id, session)
    this.#order.set(session, session)
    for (const tie of session.ties ?? []) {
      this.byTie.set(tie, (this.byTie.get(tie) ?? new Set<string>()).add(session.id))
    }
  }

  #deleteRecord(id: string): void {
    const session = this.#records.get(id)
    if (session) this.#order.delete(session)
    for (const tie of session?.ties ?? []) removeFrom(this.byTie, tie, id)
    this.#records.delete(id)
  }
}

function comparePlaces(left: SessionSortKey, right: SessionSortKey): number {
  return compareKeys(left.name, right.name) || compareKeys(left.id, right.id)
}
