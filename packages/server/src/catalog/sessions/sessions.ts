import { hasCode, invalidArgument, limitExceeded } from '@rollcall/protocol/errors'
import { getOrAdd, inSlices } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { putRecord } from '../json-record.ts'
import type { AmongLeases, LeaseAttachment } from '../leases/find-lease.ts'
import type { OwnerFields } from '../leases/lease-owners.ts'
import { checkTtl } from '../leases/lease-meta.ts'
import { SESSION_LIMITS } from '../limits.ts'
import { checkText, unavailable } from '../refusals.ts'
import { drawUuid } from '../uuid.ts'
import type { ViewTables } from '../view/tables.ts'
import type { IndexFloor } from './index-floor.ts'
import { aliveKey, SESSION_PREFIX, sessionKey, type SessionRecord } from './records.ts'
import type { Session } from './session-table.ts'
import type { Sweeper } from './sweeper.ts'

export interface NewSession
  extends Omit<SessionRecord, 'owner' | 'principals'>, Pick<OwnerFields, 'principals'> {
  /** Without a ttl, the session lives until a caller destroys it or one of its `ties` fails. */
  readonly ttlMs: number | undefined
}

/** Returns a live session if the caller may see it. `among` filters it as it would a lease. */
export function knownSession(
  tables: ViewTables,
  id: string,
  how: AmongLeases,
): Session | undefined {
  return ifShown(tables, tables.sessions.living(id), how)
}

function ifShown(
  { marks }: ViewTables,
  session: Session | undefined,
  { among }: AmongLeases,
): Session | undefined {
  if (!session || !among) return session
  const { id, owner } = session
  const holdings = () =>
    Array.from(marks.heldBy(id), (name): LeaseAttachment => ({ kind: 'key', name }))
  return among({ name: '', kind: 'native', owner, holdings }) ? session : undefined
}

/**
 * The session that holds a key. Only the id is present if the caller may not see the session, or if
 * the session has ended.
 */
export type KeySession = Pick<Session, 'id'> & Partial<Pick<Session, 'name' | 'node' | 'owner'>>

/**
 * Returns a function that looks up sessions during one read. It evaluates the filter only once per
 * session.
 */
export function keySessions(tables: ViewTables, how: AmongLeases): (id: string) => KeySession {
  const known = new Map<string, KeySession>()
  const find = (id: string): KeySession => {
    const session = knownSession(tables, id, how)
    if (!session) return { id }
    const { name, node, owner } = session
    return { id, name, node, ...(owner !== undefined && { owner }) }
  }
  return (id) => getOrAdd(known, id, () => find(id))
}

/** Sessions hold keys. Unlike a lease, a session needs no ttl, and its keys may outlive it. */
export class Sessions {
  readonly #core: CatalogCore
  readonly #sweeper: Sweeper
  readonly #indexFloor: IndexFloor

  constructor(core: CatalogCore, sweeper: Sweeper, indexFloor: IndexFloor) {
    this.#core = core
    this.#sweeper = sweeper
    this.#indexFloor = indexFloor
  }

  /** Creates a session. Its owner is the caller's subject, or else the caller's principal. */
  async create(
    request: NewSession,
    { principal, bearer }: VersionAuthor = {},
  ): Promise<{ readonly id: string }> {
    this.#check(request)
    const { ttlMs, atEnd, lockDelayMs, note, ties, principals } = request
    const { engine, random } = this.#core.options
    const id = drawUuid(random)
    const lease = ttlMs === undefined ? undefined : await engine.leases.grant({ ttlMs })
    const then = [
      putRecord(sessionKey(id), {
        atEnd,
        lockDelayMs,
        note,
        ties,
        owner: bearer?.subject ?? principal,
        principals,
      }),
      { ...putRecord(aliveKey(id), {}), ...(lease && { lease: lease.id }) },
    ]
    await this.#core.write(then).catch((error: unknown) => {
      if (!hasCode(error, 'lease_not_found')) throw error
      throw unavailable('The session ended before it was stored; try again.')
    })
    return { id }
  }

  get(id: string, how: AmongLeases = {}): Session | undefined {
    return knownSession(this.#core.tables, id, how)
  }

  /**
   * Returns the live sessions, sorted by id. A session that the filter rejects is yielded as
   * undefined, so that the reader can pause after any step.
   */
  list(how: AmongLeases = {}): Iterable<Session | undefined> {
    const { tables } = this.#core
    const all = tables.sessions.all()
    return {
      *[Symbol.iterator]() {
        for (const session of all) yield ifShown(tables, session, how)
      },
    }
  }

  /** The ids of the sessions with each tie. Some of them may have ended. */
  byTie(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.#core.tables.sessions.byTie
  }

  /**
   * Returns the wanted sessions that have no ttl, unsorted. Runs in time slices, so a returned
   * session may already have ended.
   */
  async withoutTtl(isWanted: (session: Session) => boolean): Promise<Session[]> {
    const { sessions } = this.#core.tables
    const found: Session[] = []
    await inSlices(this.#core.options.clock, sessions.leases, ([id, lease]) => {
      const session = lease === 0 ? sessions.recordOf(id) : undefined
      if (session && isWanted(session)) found.push(session)
    })
    return found
  }

  /** Returns a revision since which no session has started or ended. See `MarkedKeys.agree`. */
  changedAt(): number {
    return Math.max(this.#indexFloor.revision, this.#core.tables.sessions.changedAt)
  }

  /** Calls `listener` when `changedAt` may have changed. */
  subscribe(listener: () => void): () => void {
    return this.#core.view.keyFeed.subscribe(SESSION_PREFIX, listener)
  }

  /**
   * Restarts a session's ttl without writing anything. Returns undefined if the session has ended.
   */
  async renew(id: string, how: AmongLeases = {}): Promise<Session | undefined> {
    // A session without a ttl has no lease that the engine could confirm, and the view may lack its
    // creation or its end.
    if (this.#core.tables.sessions.leaseOf(id) === 0)
      await this.#core.readable({ consistency: 'linearizable' })
    const session = this.get(id, how)
    const lease = this.#core.tables.sessions.leaseOf(id)
    if (!session || lease === 0) return session
    const [renewed] = await this.#core.options.engine.leases.keepAlive([lease])
    return renewed && session
  }

  /**
   * Destroys a session, and waits until its keys are released. Returns false if the session had
   * already ended.
   */
  async destroy(id: string, how: AmongLeases = {}): Promise<boolean> {
    await this.#core.readable({ consistency: 'linearizable' })
    if (!this.get(id, how)) return false
    const revision = await this.#end(id)
    this.#core.learn(revision)
    await this.#core.waitForView(revision)
    await this.#sweeper.sweep()
    return true
  }

  async #end(id: string): Promise<number> {
    const lease = this.#core.tables.sessions.leaseOf(id)
    try {
      if (lease !== 0) return (await this.#core.options.engine.leases.revoke(lease)).revision
    } catch (error) {
      if (!hasCode(error, 'lease_not_found')) throw error
    }
    const then = [{ kind: 'delete', key: aliveKey(id) }] as const
    return (await this.#core.commit({ compares: [], then })).revision
  }

  #check({ ttlMs, lockDelayMs, note }: NewSession): void {
    const limits = SESSION_LIMITS
    if (ttlMs !== undefined) checkTtl(ttlMs, limits.ttlMs)
    checkText('session description', note, limits.noteBytes)
    if (!(lockDelayMs >= 0 && lockDelayMs <= limits.lockDelayMs)) {
      const message = `The lock delay must be from 0 to ${limits.lockDelayMs} ms.`
      throw invalidArgument(message, { field: 'lockDelayMs' })
    }
    const { size } = this.#core.tables.sessions
    if (size >= limits.sessions) throw limitExceeded('sessions', limits.sessions, size + 1)
  }
}
