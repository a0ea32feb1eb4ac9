/**
 * Holds the rows of all Eureka answers: the instances of the default env by application, and the
 * changes of the last three minutes.
 *
 * A client applies a delta to its copy, and fetches everything if the counts in the hash differ
 * from its own counts. The counts cannot show that one instance has replaced another. So a delta
 * contains every instance that may have changed in those three minutes, even before this object
 * existed. If this node has missed a removal, the client is left with too many instances, which the
 * hash does show.
 *
 * An update runs in time slices, and replaces the immutable rows and changes of one application at
 * a time. A list can therefore read them at any moment and get a matching hash.
 *
 * @module
 */

import { needsDefaultKey, originalName, type HostAndPort } from '@rollcall/protocol'
import {
  appendTo,
  compareText,
  holderOf,
  SizedQueue,
  stepwise,
  type Clock,
  type MemoryHolder,
  type Steps,
} from '@rollcall/runtime'
import {
  fixedInstance,
  contentBytes,
  effectiveStatus,
  hostAndPortOf,
  inCapitals,
  statusOverride,
  weightKeySourceOf,
  type Operations,
  type ShownInstance,
} from '../../operations/index.ts'
import { weightKeySourcesOf } from '../shared/weight-key-sources.ts'
import { ListKey } from './list-key.ts'
import { idOf, storedFields } from './fields.ts'
import { isReserved, SHOWN, STATUSES } from './names.ts'
import type { Row } from './rows.ts'

/** Audience bits: `NEAR` is callers on the node's machine, and `FAR` is all other callers. */
export const NEAR = 1
export const FAR = 2
const EVERYONE = NEAR | FAR

/** How long a change stays in the delta. It is the same as in Eureka. */
export const DELTA_MS = 180_000
/**
 * The directory updates itself this long after a change even if nobody reads it, so that a delta
 * includes the removal of a short-lived instance.
 */
const FOLLOW_MS = 1_000
/** The share of the node's memory limit for removed instances, whose records only the delta keeps. */
const REMOVALS_SHARE = 0.01
/** The estimated size of a row and its record, without the record's content. */
const ROW_BYTES = 600

/** The counts by status of a group of rows that the same callers can see. */
export interface RowCounts extends Pick<Row, 'service' | 'audiences'> {
  /** The number of rows with each status, in the order of `STATUSES`. */
  readonly counts: number[]
}

export interface App {
  /** A version number that changes whenever the rows change. */
  readonly state: number
  readonly key: ListKey
  /** The rows by instance id. */
  readonly rows: ReadonlyMap<string, Row>
  readonly shares: readonly RowCounts[]
}

/** One of an application's changed services, and the time of the application's last change. */
interface Changed {
  readonly service: string
  readonly atMs: number
}

export interface RowChange {
  readonly row: Row
  readonly atMs: number
}

export interface DirectoryOptions {
  /**
   * Operations with all rights, since callers share the rows. Each answer contains only the rows
   * that its caller may read.
   */
  readonly all: Operations
  readonly scope: 'chosen' | 'own-and-chosen'
  readonly clock: Clock
  readonly workingMemory?: {
    readonly limitBytes: number
    add(part: 'changeFeeds', holder: MemoryHolder): void
  }
}

export class Directory implements Disposable {
  /** The applications by uppercase name. Like all properties, this is current after `update`. */
  readonly apps = new Map<string, App>()
  /** The latest change of each instance that has changed recently, by application, oldest first. */
  readonly recent = new Map<string, readonly RowChange[]>()
  /** A version number that changes whenever any row changes. */
  state = 0
  /** A version number that changes whenever `recent` or any row changes. */
  deltaState = 0
  /** Whether `NEAR` and `FAR` have ever had different rows. */
  hasAudiences = false
  readonly #options: DirectoryOptions
  readonly #unsubscribe: () => void
  /** The services that have changed since the last update, with the monotonic time of that change. */
  #changed = new Map<string, number>()
  /** The rows of removed instances in `recent`. */
  readonly #removals = new SizedQueue<Row>()
  #expiresAtMs = Infinity
  #serial = 0
  #isBegun = false
  #running: Promise<void> | undefined
  #next: Promise<void> | undefined
  #cancel: (() => void) | undefined

  constructor(options: DirectoryOptions) {
    const { clock } = options
    const { instances } = options.all
    const { env } = instances.place
    this.#options = options
    const release = (bytes: number): void => {
      // Do not drop removals while an update is paused, since it works with a copy of the changes.
      if (!this.#running) this.#dropRemovals(bytes)
    }
    options.workingMemory?.add(
      'changeFeeds',
      holderOf(() => this.#removals.bytes, release),
    )
    this.#unsubscribe = instances.subscribeAll((key) => {
      if (key.env !== env) return
      this.#changed.set(key.service, clock.monotonicMs())
      this.#cancel ??= clock.after(FOLLOW_MS, () => {
        this.#cancel = undefined
        void this.update()
      })
    })
  }

  /** Reads the applications that have changed before the call. */
  update(): void | Promise<void> {
    if (this.#running) {
      // The running update may have missed a change, so all new callers share the next update.
      return (this.#next ??= this.#running.then(() => {
        this.#next = undefined
        return this.update()
      }))
    }
    const { clock } = this.#options
    if (this.#isBegun && this.#changed.size === 0 && clock.monotonicMs() < this.#expiresAtMs)
      return undefined
    const done = stepwise(clock, this.#update())
    if (!(done instanceof Promise)) return undefined
    return (this.#running = done.finally(() => (this.#running = undefined)))
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
    this.#cancel?.()
  }

  *#update(): Steps {
    const services = this.#isBegun ? this.#changed : this.#allServices(this.#changed)
    this.#isBegun = true
    this.#changed = new Map()
    const apps = new Map<string, Changed>()
    for (const [service, atMs] of services) {
      const app = inCapitals(service)
      apps.set(app, { service, atMs: Math.max(atMs, apps.get(app)?.atMs ?? atMs) })
      yield 1
    }
    for (const [app, changed] of apps) {
      if (!isReserved(app)) yield* this.#read(app, changed)
      yield 1
    }
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs >= this.#expiresAtMs) yield* this.#expire(nowMs)
    const { limitBytes = Infinity } = this.#options.workingMemory ?? {}
    this.#dropRemovals(this.#removals.bytes - REMOVALS_SHARE * limitBytes)
  }

  *#allServices(changed: ReadonlyMap<string, number>): Iterable<readonly [string, number]> {
    const {
      clock,
      all: { instances },
    } = this.#options
    const { env } = instances.place
    const offsetMs = clock.monotonicMs() - clock.wallMs()
    for (const { service } of instances.list({ env })) {
      const { changedAtMs } = instances.snapshot({ env, service })
      yield [service, Math.min(changedAtMs + offsetMs, clock.monotonicMs())]
    }
    yield* changed
  }

  *#read(app: string, { service, atMs }: Changed): Steps {
    const { clock } = this.#options
    const before = this.apps.get(app)?.rows
    const known = yield* byContent(before?.values() ?? [])
    const rows = new Map<string, Row>()
    const shares: RowCounts[] = []
    const changed = new Map<string, Row>()
    const instances = yield* this.#instancesOf(service)
    const records = instances.map(({ record }) => record)
    const needsKey = needsDefaultKey(yield* weightKeySourcesOf(records))
    for (const shown of instances) {
      const found = this.#rowOf(app, shown, known.get(shown.record.content))
      const row = found && this.#withUniqueId(this.#withDefaultKey(found, needsKey), rows)
      yield 1
      if (!row) continue
      rows.set(row.id, row)
      count(row, shares)
      if (before?.get(row.id) !== row) changed.set(row.id, row)
    }
    for (const row of before?.values() ?? []) {
      yield 1
      if (rows.has(row.id)) continue
      const serial = this.#newSerial()
      const removal: Row = { ...row, serial, action: 'DELETED', removedAtMs: clock.wallMs() }
      changed.set(row.id, removal)
      this.#removals.set(removal, ROW_BYTES + contentBytes(row.record.content))
    }
    if (changed.size === 0) return
    this.recent.set(app, yield* this.#withChanges(this.recent.get(app) ?? [], changed, atMs))
    this.#expiresAtMs = Math.min(this.#expiresAtMs, atMs + DELTA_MS)
    this.state = this.deltaState = this.#newSerial()
    if (rows.size === 0) this.apps.delete(app)
    else this.apps.set(app, { state: this.state, key: new ListKey(`app ${app}`), rows, shares })
  }

  *#instancesOf(service: string): Steps<ShownInstance[]> {
    const { all, scope } = this.#options
    const { instances } = all
    let found: ShownInstance[] = []
    for (const key of instances.names.inAnyCase({ env: instances.place.env, service })) {
      // Sort by zone, so that all nodes assign a duplicate id to the same instance.
      found = found.concat(yield* byZone(instances.snapshot(key, scope).instances))
    }
    return found
  }

  /**
   * Returns the row of an instance; undefined if it has no address that a client could call. `known`
   * is the previous row with the same content, which is reused if nothing else has changed.
   */
  #rowOf(app: string, shown: ShownInstance, known: Row | undefined): Row | undefined {
    if (!known) return this.#describe(app, shown, 'ADDED')
    const isSame = statusOverride(known.record) === statusOverride(shown.record)
    return isSame ? known : this.#describe(app, shown, 'MODIFIED')
  }

  /** Returns a new row if the instance gains or loses the default key, so that the delta has it. */
  #withDefaultKey(row: Row, isNeeded: boolean): Row {
    const hasDefaultKey = isNeeded && weightKeySourceOf(row.record.content) === 'none'
    if (hasDefaultKey === row.hasDefaultKey) return row
    return { ...row, hasDefaultKey, serial: this.#newSerial() }
  }

  /** Adds the service and the zone to the id of a row if another row has taken its own id. */
  #withUniqueId(row: Row, taken: ReadonlyMap<string, Row>): Row {
    const { ownId, service, zone } = row
    const id = taken.has(ownId) ? `${ownId}@${service}@${zone}` : ownId
    return id === row.id ? row : { ...row, id, serial: this.#newSerial() }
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
      serial: this.#newSerial(),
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
      hasDefaultKey: false,
      vipAddress: fields?.vipAddress,
      secureVipAddress: fields?.secureVipAddress,
    }
  }

  #targetFor({ id, record }: ShownInstance, caller: string | undefined): HostAndPort | undefined {
    return hostAndPortOf(this.#options.all.locations.offered({ id, facts: record.content }, caller))
  }

  /**
   * Drops expired changes from the delta. Runs at most once per `FOLLOW_MS`, since each run changes
   * the delta.
   */
  *#expire(nowMs: number): Steps {
    let oldestMs = Infinity
    for (const [app, changes] of this.recent) {
      const first = changes.findIndex(({ atMs }) => atMs + DELTA_MS > nowMs)
      oldestMs = Math.min(oldestMs, changes[first]?.atMs ?? Infinity)
      const expired = first < 0 ? changes : changes.slice(0, first)
      for (const { row } of expired) this.#removals.delete(row)
      if (first < 0) this.recent.delete(app)
      else if (first > 0) this.recent.set(app, changes.slice(first))
      yield 1
    }
    this.deltaState = this.#newSerial()
    this.#expiresAtMs = Math.max(oldestMs + DELTA_MS, nowMs + FOLLOW_MS)
  }

  *#withChanges(
    earlier: readonly RowChange[],
    changed: ReadonlyMap<string, Row>,
    atMs: number,
  ): Steps<RowChange[]> {
    const changes: RowChange[] = []
    for (const change of earlier) {
      if (changed.has(change.row.id)) this.#removals.delete(change.row)
      else changes.push(change)
      yield 1
    }
    for (const row of changed.values()) {
      changes.push({ row, atMs })
      yield 1
    }
    return changes
  }

  /** Drops the oldest removals. A client that has missed a removal notices that from the hash. */
  #dropRemovals(bytes: number): void {
    const dropped = new Set(this.#removals.oldest(bytes))
    if (dropped.size === 0) return
    for (const row of dropped) this.#removals.delete(row)
    for (const app of new Set(Array.from(dropped, (row) => row.app))) {
      const kept = this.recent.get(app)?.filter(({ row }) => !dropped.has(row)) ?? []
      if (kept.length > 0) this.recent.set(app, kept)
      else this.recent.delete(app)
    }
    this.deltaState = this.#newSerial()
  }

  #newSerial(): number {
    return (this.#serial += 1)
  }
}

function count({ service, audiences, status }: Row, shares: RowCounts[]): void {
  let share = shares.find((one) => one.service === service && one.audiences === audiences)
  if (!share) shares.push((share = { service, audiences, counts: STATUSES.map(() => 0) }))
  const at = STATUSES.indexOf(status)
  share.counts[at] = (share.counts[at] ?? 0) + 1
}

/**
 * Indexes the rows of one application by the content of their records. A lasting `WeakMap` of all
 * rows would save this work, but with a million entries it slows down every garbage collection.
 */
function* byContent(rows: Iterable<Row>): Steps<ReadonlyMap<object, Row>> {
  const index = new Map<object, Row>()
  for (const row of rows) {
    index.set(row.record.content, row)
    yield 1
  }
  return index
}

function* byZone(instances: Iterable<ShownInstance>): Steps<ShownInstance[]> {
  const zones = new Map<string, ShownInstance[]>()
  for (const shown of instances) {
    appendTo(zones, shown.zone, fixedInstance(shown))
    yield 1
  }
  const sorted = [...zones].sort(([left], [right]) => compareText(left, right))
  return ([] as ShownInstance[]).concat(...sorted.map(([, list]) => list))
}
