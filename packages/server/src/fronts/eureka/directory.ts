/**
 * The rows of all answers: the instances of the default env by application, and the changes of the
 * last three minutes.
 *
 * A client adds a delta to its copy, and fetches everything if the counts in the hash differ from its
 * own. The counts cannot show that one instance has replaced another. So a delta has every instance
 * that may have changed in that time, also before this object existed. A removal that this node has
 * not seen then leaves the client with too many instances, which the hash does show.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import { compareText, type Clock } from '@rollcall/runtime'
import {
  effectiveStatus,
  hostAndPortOf,
  inCapitals,
  statusOverride,
  type HostAndPort,
  type Operations,
  type ShownInstance,
} from '../../operations/index.ts'
import { idOf, storedFields } from './fields.ts'
import { isReserved } from './names.ts'
import type { Row } from './rows.ts'
import { SHOWN, STATUSES } from './statuses.ts'

/** Callers on the machine of the node, and all others. */
export const NEAR = 1
export const FAR = 2
const EVERYONE = NEAR | FAR

/** As in the original. */
export const DELTA_MS = 180_000
/** Follows changes without a read too, so that a delta has the removal of a short-lived instance. */
const FOLLOW_MS = 1_000

/** Rows that the same callers see. */
export interface Share extends Pick<Row, 'service' | 'audiences'> {
  /** In the order of `STATUSES`. */
  readonly counts: number[]
}

export interface App {
  /** Changes with the rows. */
  readonly state: number
  /** By id. */
  readonly rows: ReadonlyMap<string, Row>
  readonly shares: readonly Share[]
}

/** One of the services of an application, and the time of their last change. */
interface Changed {
  readonly service: string
  readonly atMs: number
}

interface Change {
  readonly row: Row
  readonly atMs: number
}

export interface DirectoryOptions {
  /** With all rights, since callers share the rows. Each answer has those that its caller may read. */
  readonly all: Operations
  readonly clock: Clock
}

export class Directory implements Disposable {
  /** By name in capitals. Current after `update`, like all properties. */
  readonly apps = new Map<string, App>()
  /** Changes with any row. */
  state = 0
  /** Changes with the recent rows, and with any row. */
  deltaState = 0
  /** Whether `NEAR` and `FAR` have ever had different rows. */
  hasAudiences = false
  readonly #options: DirectoryOptions
  readonly #unsubscribe: () => void
  /** The services that have changed since the last update, with the monotonic time of that change. */
  readonly #changed = new Map<string, number>()
  /** By application and id. Within an application, the oldest first. */
  readonly #recent = new Map<string, Map<string, Change>>()
  readonly #byContent = new WeakMap<object, Row>()
  #expiresAtMs = Infinity
  #serial = 0
  #cancel: (() => void) | undefined

  constructor(options: DirectoryOptions) {
    const { clock } = options
    const { instances } = options.all
    const { env } = instances.place
    this.#options = options
    const offsetMs = clock.monotonicMs() - clock.wallMs()
    for (const { service } of instances.list({ env })) {
      const { changedAtMs } = instances.snapshot({ env, service })
      this.#changed.set(service, Math.min(changedAtMs + offsetMs, clock.monotonicMs()))
    }
    this.#unsubscribe = instances.subscribeAll((key) => {
      if (key.env !== env) return
      this.#changed.set(key.service, clock.monotonicMs())
      this.#cancel ??= clock.after(FOLLOW_MS, () => {
        this.#cancel = undefined
        this.update()
      })
    })
  }

  /** Reads the applications that have changed. */
  update(): void {
    if (this.#changed.size > 0) {
      const apps = new Map<string, Changed>()
      for (const [service, atMs] of this.#changed) {
        const app = inCapitals(service)
        apps.set(app, { service, atMs: Math.max(atMs, apps.get(app)?.atMs ?? atMs) })
      }
      this.#changed.clear()
      for (const [app, changed] of apps) if (!isReserved(app)) this.#read(app, changed)
    }
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs >= this.#expiresAtMs) this.#expire(nowMs)
  }

  /** Returns the latest row of each instance with a recent change, by application. */
  recentRows(): Row[] {
    const rows: Row[] = []
    for (const changes of this.#recent.values()) {
      for (const row of inOrderOfDelta(changes.values())) rows.push(row)
    }
    return rows
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
    this.#cancel?.()
  }

  #read(app: string, { service, atMs }: Changed): void {
    const { all, clock } = this.#options
    const { instances } = all
    const before = this.apps.get(app)?.rows
    const rows = new Map<string, Row>()
    const changed: Row[] = []
    for (const key of instances.names.inAnyCase({ env: instances.place.env, service })) {
      const snapshot = instances.snapshot(key)
      // Sorted, so that all nodes give an id that is used twice to the same instance.
      for (const shown of [...snapshot.instances].sort(byZone)) {
        const row = this.#rowOf(app, shown, rows)
        if (!row) continue
        rows.set(row.id, row)
        if (before?.get(row.id) !== row) changed.push(row)
      }
    }
    for (const row of before?.values() ?? []) {
      if (rows.has(row.id)) continue
      changed.push({ ...row, serial: this.#next(), action: 'DELETED', removedAtMs: clock.wallMs() })
    }
    if (changed.length === 0) return
    this.state = this.deltaState = this.#next()
    if (rows.size === 0) this.apps.delete(app)
    else this.apps.set(app, appOf(rows, this.state))
    this.#remember(app, changed, atMs)
  }

  /** Returns undefined for an instance without an address that a client could call. */
  #rowOf(app: string, shown: ShownInstance, taken: ReadonlyMap<string, Row>): Row | undefined {
    const { record, service, zone } = shown
    const known = this.#byContent.get(record.content)
    const isSame = known && statusOverride(known.record) === statusOverride(record)
    const row = isSame ? known : this.#describe(app, shown, known ? 'MODIFIED' : 'ADDED')
    if (!row) return undefined
    const id = taken.has(row.ownId) ? `${row.ownId}@${service.name}@${zone}` : row.ownId
    if (row === known && id === row.id) return row
    const made = id === row.id ? row : { ...row, id, serial: this.#next() }
    this.#byContent.set(record.content, made)
    return made
  }

  #describe(app: string, shown: ShownInstance, action: Row['action']): Row | undefined {
    const { record, service, zone } = shown
    const { foreign, hostname } = record.content
    const fields = storedFields(foreign)
    const far = fields ? undefined : this.#targetFor(shown, undefined)
    const target = fields ? undefined : (far ?? this.#targetFor(shown, '127.0.0.1'))
    if (!fields && !target) return undefined
    const audiences = fields || far ? EVERYONE : NEAR
    this.hasAudiences ||= audiences !== EVERYONE
    const ownId = fields ? idOf(fields, hostname) : originalName(shown.id)
    const isUnknown = fields?.status === 'UNKNOWN' && statusOverride(record) === undefined
    return {
      serial: this.#next(),
      app,
      ownId,
      id: ownId,
      service: service.name,
      zone,
      storedId: shown.id,
      record,
      status: isUnknown ? 'UNKNOWN' : SHOWN[effectiveStatus(record)],
      action,
      removedAtMs: 0,
      audiences,
      target,
      vipAddress: fields?.vipAddress,
      secureVipAddress: fields?.secureVipAddress,
    }
  }

  #targetFor({ id, record }: ShownInstance, caller: string | undefined): HostAndPort | undefined {
    return hostAndPortOf(this.#options.all.locations.offered({ id, facts: record.content }, caller))
  }

  #remember(app: string, rows: readonly Row[], atMs: number): void {
    const changes = this.#recent.get(app) ?? new Map<string, Change>()
    this.#recent.set(app, changes)
    for (const row of rows) {
      changes.delete(row.id)
      changes.set(row.id, { row, atMs })
    }
    this.#expiresAtMs = Math.min(this.#expiresAtMs, atMs + DELTA_MS)
  }

  /** Runs at most once in `FOLLOW_MS`, since each run changes the delta. */
  #expire(nowMs: number): void {
    let oldestMs = Infinity
    for (const [app, changes] of this.#recent) {
      for (const [id, { atMs }] of changes) {
        if (atMs + DELTA_MS > nowMs) {
          oldestMs = Math.min(oldestMs, atMs)
          break
        }
        changes.delete(id)
      }
      if (changes.size === 0) this.#recent.delete(app)
    }
    this.deltaState = this.#next()
    this.#expiresAtMs = Math.max(oldestMs + DELTA_MS, nowMs + FOLLOW_MS)
  }

  #next(): number {
    return (this.#serial += 1)
  }
}

/**
 * Removals come last: for an application that it lacks, the Java client adopts all rows of the delta,
 * and undoes only later removals. But eureka-js-client removes by host and port, so a removal comes
 * before a new instance at the same address.
 */
function inOrderOfDelta(changes: Iterable<Change>): Row[] {
  const [live, removed]: [Row[], Row[]] = [[], []]
  for (const { row } of changes) (row.action === 'DELETED' ? removed : live).push(row)
  if (removed.length === 0) return live
  const addressOf = ({ record }: Row): string | undefined => record.content.addresses[0]
  const used = new Set(live.map(addressOf))
  const isReplaced = (row: Row): boolean => used.has(addressOf(row))
  return removed.filter(isReplaced).concat(
    live,
    removed.filter((row) => !isReplaced(row)),
  )
}

function appOf(rows: ReadonlyMap<string, Row>, state: number): App {
  const shares: Share[] = []
  for (const { service, audiences, status } of rows.values()) {
    let share = shares.find((one) => one.service === service && one.audiences === audiences)
    if (!share) shares.push((share = { service, audiences, counts: STATUSES.map(() => 0) }))
    const at = STATUSES.indexOf(status)
    share.counts[at] = (share.counts[at] ?? 0) + 1
  }
  return { state, rows, shares }
}

function byZone({ zone: left }: ShownInstance, { zone: right }: ShownInstance): number {
  return compareText(left, right)
}
