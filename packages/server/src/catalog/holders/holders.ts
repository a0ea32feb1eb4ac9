import { unlessCode } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { isAmong, type AmongLeases } from '../leases/find-lease.ts'
import type { LeaseMeta } from '../leases/lease-meta.ts'
import type { NativeLeases } from '../leases/native-leases.ts'
import { HOLDERS_ENDED } from '../limits.ts'
import { sessionNotFound } from '../refusals.ts'
import type { Session } from '../sessions/session-table.ts'
import { keySessions, knownSession, type KeySession, type Sessions } from '../sessions/sessions.ts'
import {
  leaseHolder,
  sessionHolder,
  type Holder,
  type HolderPlace,
  type HolderView,
} from './holder.ts'

interface Enders {
  readonly leases: Pick<NativeLeases, 'revoke'>
  readonly sessions: Pick<Sessions, 'destroy'>
}

export interface HolderQuery extends HolderView {
  readonly namePrefix: string
  /** Lists only leases or only sessions. Default: both kinds. */
  readonly kind?: HolderPlace['kind'] | undefined
  /**
   * Filters by owner: a subject, or a principal together with its subjects. Default: all owners.
   */
  readonly owner?: string | undefined
  readonly after?: HolderPlace | undefined
  readonly limit: number
}

export interface OwnerQuery extends AmongLeases, Pick<HolderQuery, 'kind'> {
  readonly owner: string
}

export interface LockedKeyQuery extends HolderView {
  readonly prefix: string
  /** Lists only the keys that this session holds. Default: all sessions. */
  readonly session?: string | undefined
  readonly after?: string | undefined
  readonly limit: number
}

export interface SessionDetail extends Holder {
  /** The time until the session expires. Absent if the session has no ttl. */
  readonly remainingMs?: number
  readonly lockDelayMs: number
}

export interface LockedKey {
  readonly key: string
  readonly session: KeySession
}

export interface HolderPage<Item> {
  readonly items: Item[]
  readonly more: boolean
}

/**
 * Shows who holds what: leases with their keys, locks, leaderships and group memberships, and
 * sessions with their keys.
 */
export class Holders {
  readonly #core: CatalogCore
  readonly #enders: Enders

  constructor(core: CatalogCore, enders: Enders) {
    this.#enders = enders
    this.#core = core
  }

  /** Returns leases and sessions, sorted as `HolderPlace` says. */
  list(query: HolderQuery): Promise<HolderPage<Holder>> {
    const core = this.#core
    return this.#page<LeaseMeta | Session, Holder>(
      query.limit,
      (last) => this.#sorted(query, last ? holderPlaceOf(last) : query.after),
      (one) => {
        if (query.owner !== undefined && !this.#isOf(query.owner, one)) return undefined
        if (isSession(one)) {
          return knownSession(core.tables, one.id, query) && sessionHolder(core, one, query)
        }
        return isAmong(core, one, query) ? leaseHolder(core, one, query) : undefined
      },
    )
  }

  /**
   * Revokes up to `HOLDERS_ENDED` leases and sessions of an owner, and returns those that this call
   * revoked. Rejects only if it revoked none, so that every revocation reaches the audit log.
   */
  async end(query: OwnerQuery): Promise<HolderPage<HolderPlace>> {
    await this.#core.readable({ consistency: 'linearizable' })
    const { items, more } = await this.list({ ...query, namePrefix: '', limit: HOLDERS_ENDED })
    const results = await Promise.allSettled(items.map((one) => this.#end(one, query)))
    const ended = results.flatMap((one) => (one.status === 'fulfilled' && one.value) || [])
    const failure = results.find((one) => one.status === 'rejected')
    if (failure && ended.length === 0) throw failure.reason
    return { items: ended, more: more || failure !== undefined }
  }

  /** Returns the keys that sessions hold, sorted. */
  keys(query: LockedKeyQuery): Promise<HolderPage<LockedKey>> {
    const { session, mayRead } = query
    const sessionOf = keySessions(this.#core.tables, query)
    return this.#page<readonly [string, string], LockedKey>(
      query.limit,
      (last) => this.#locked(query.prefix, last?.[0] ?? query.after),
      ([key, id]) =>
        (session ?? id) === id && mayRead?.({ kind: 'key', name: key }) !== false
          ? { key, session: sessionOf(id) }
          : undefined,
    )
  }

  /** Rejects with `session_not_found`. */
  async session(id: string, view: HolderView = {}): Promise<SessionDetail> {
    const { tables, options } = this.#core
    const session = knownSession(tables, id, view)
    if (!session) throw sessionNotFound(id)
    const detail = { ...sessionHolder(this.#core, session, view), lockDelayMs: session.lockDelayMs }
    const lease = tables.sessions.leaseOf(id)
    if (lease === 0) return detail
    const state = await options.engine.leases.timeToLive(lease)
    if (!state) throw sessionNotFound(id)
    return { ...detail, remainingMs: state.remainingMs }
  }

  /** Revokes a lease or destroys a session. Returns undefined if the holder had already ended. */
  async #end(holder: Holder, { among }: AmongLeases): Promise<Holder | undefined> {
    const { leases, sessions } = this.#enders
    if (holder.kind === 'session') {
      return (await sessions.destroy(holder.id, { among })) ? holder : undefined
    }
    const revoke = () => leases.revoke(Number(holder.id), { among }).then(() => holder)
    return await unlessCode('lease_not_found', revoke)
  }

  #isOf(name: string, one: LeaseMeta | Session): boolean {
    if (isSession(one)) return one.owner === name || (one.principals?.includes(name) ?? false)
    const { owners, bearers } = this.#core.tables
    return owners.get(one.id) === name || bearers.listOf(one.id).includes(name)
  }

  *#sorted(query: HolderQuery, after: HolderPlace | undefined): Iterable<LeaseMeta | Session> {
    const { namePrefix, kind } = query
    const { tables } = this.#core
    const { name = namePrefix, id = '0' } = after ?? {}
    const isAfterSession = after?.kind === 'session'
    const leaseAfter = { name, id: isAfterSession ? Number.POSITIVE_INFINITY : Number(id) }
    const leases = tables.leases.named(namePrefix, leaseAfter)
    let lease = kind === 'session' ? undefined : leases.next().value
    const sessions = tables.sessions.after({ name, id: isAfterSession ? id : '' })
    for (const session of kind === 'lease' ? [] : sessions) {
      if (!session.name.startsWith(namePrefix)) break
      for (; lease && compareKeys(lease.name, session.name) <= 0; lease = leases.next().value) {
        yield lease
      }
      yield session
    }
    for (; lease; lease = leases.next().value) yield lease
  }

  *#locked(prefix: string, after: string | undefined): Iterable<readonly [string, string]> {
    for (const locked of this.#core.tables.marks.lockedFrom(after ?? prefix)) {
      if (!locked[0].startsWith(prefix)) return
      if (locked[0] !== after) yield locked
    }
  }

  /**
   * Fills a page in time slices, since many rows may be hidden from the caller. The view can change
   * between slices, so each slice asks again for the rows after the last row seen.
   */
  async #page<Row, Item>(
    limit: number,
    rowsAfter: (last: Row | undefined) => Iterable<Row>,
    itemOf: (row: Row) => Item | undefined,
  ): Promise<HolderPage<Item>> {
    const slices = new Slices(this.#core.options.clock)
    const items: Item[] = []
    for (let last: Row | undefined; ; await slices.pause()) {
      const rows = rowsAfter(last)
      last = undefined
      for (const row of rows) {
        const item = itemOf(row)
        if (item !== undefined && items.length === limit) return { items, more: true }
        if (item !== undefined) items.push(item)
        if (!slices.isOver()) continue
        last = row
        break
      }
      if (last === undefined) return { items, more: false }
    }
  }
}

function isSession(one: LeaseMeta | Session): one is Session {
  return typeof one.id === 'string'
}

function holderPlaceOf(one: LeaseMeta | Session): HolderPlace {
  return { name: one.name, kind: isSession(one) ? 'session' : 'lease', id: String(one.id) }
}
