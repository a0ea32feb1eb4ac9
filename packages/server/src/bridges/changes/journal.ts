/**
 * Combines events into one record for each action, and keeps the records within their limits. Pure.
 *
 * @module
 */

import { getOrAdd, type Steps } from '@rollcall/runtime'
import { countOfVersion } from '../../instances/index.ts'
import { pair, type Pairing } from './deployments.ts'
import type { ChangeEvent } from './events.ts'
import {
  arrivalSlot,
  hasCounted,
  openOf,
  returnSlot,
  type Open,
  type Slots,
} from './open-record.ts'
import { Outages } from './outages.ts'
import {
  folderOf,
  IDS_MAX,
  newestFirst,
  placeText,
  sizeOf,
  sourceOf,
  type ChangeRecord,
  type JournalSource,
} from './record.ts'
import { surplusOf } from './surplus.ts'

export interface JournalLimits {
  readonly keepMs: number
  readonly maxBytes: number
}

interface Subject extends Pick<ChangeEvent, 'kind' | 'name'> {
  readonly env?: string | undefined
}

/** An action ends after a pause of this length. A deployment waits for each instance to start. */
const PAUSE_MS = { deployment: 600_000, other: 120_000 }
/** An action that never pauses gets a new record after this time. */
const SPAN_MAX_MS = 3_600_000
/** After this many records without a pause, further writes of a key, or weights, are only counted. */
const RUN_MAX = 5
/** The most open records of a subject. Each event scans them, and each version opens one. */
const OPEN_MAX = 32
/** The estimated memory of a subject with an open record. */
const OPEN_SUBJECT_BYTES = 450
/** The journal drops records until it is this full, so that it does not trim after each event. */
const TRIMMED_RATIO = 0.9
/** Between two trims, a flood of keys may fill the journal to this multiple of its limit. */
const FLOOD_RATIO = 1.25
/** Beyond that size, each folder may add this many writes until the next trim. */
const FLOOD_WRITES_MAX = 10

export class Journal {
  readonly records = new Map<string, ChangeRecord>()
  /** The records that have changed. Whoever stores them empties this set. */
  readonly unsaved = new Set<ChangeRecord>()
  /** For each source, the time before which events may be missing. */
  readonly completeSince: Record<JournalSource, number>
  readonly #limits: JournalLimits
  /** By subject. */
  readonly #open = new Map<string, Slots>()
  /** By service, the record that counted its last registration. A fast path for many of them. */
  readonly #arrivals = new Map<string, Open>()
  /** By folder, the writes since a flood has filled the journal. */
  readonly #floodWrites = new Map<string, number>()
  readonly #outages = new Outages(this.unsaved)
  #bytes = 0
  #lastId = 0

  constructor(limits: JournalLimits, nowMs: number) {
    this.#limits = limits
    this.completeSince = { instances: nowMs, keys: nowMs, leases: nowMs }
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /** The memory of open records and outages besides `heldBytes`. It is freed when they end or are dropped. */
  get openBytes(): number {
    return this.#open.size * OPEN_SUBJECT_BYTES + this.#outages.heldBytes
  }

  get isFull(): boolean {
    return this.#bytes > this.#limits.maxBytes
  }

  /** Adds a record of an earlier process, in place of its earlier state. */
  load(record: ChangeRecord): void {
    const earlier = this.records.get(record.id)
    this.#bytes += sizeOf(record) - (earlier ? sizeOf(earlier) : 0)
    this.records.set(record.id, record)
    this.#lastId = Math.max(this.#lastId, Number(record.id) || 0)
  }

  add(event: ChangeEvent, atMs: number): void {
    const { name, env, version, action } = event
    const last = action === 'registered' ? this.#arrivals.get(name) : undefined
    const isSame = last && last.record.env === env && last.record.version === version
    if (isSame && !hasEnded(last.record, atMs)) {
      if (version) last.net += 1
      this.#extend(last, event, atMs)
    } else if (event.isStart === true) this.#addStart(event, atMs)
    else if (this.#isFlood(event)) this.#miss(event, atMs)
    else this.#addToSubject(event, atMs)
  }

  /** Whether the folder of a key goes on filling the journal far beyond its limit, before a trim. */
  #isFlood({ revision, name }: ChangeEvent): boolean {
    if (revision === undefined || this.#bytes <= FLOOD_RATIO * this.#limits.maxBytes) return false
    const folder = folderOf(name)
    const writes = (this.#floodWrites.get(folder) ?? 0) + 1
    this.#floodWrites.set(folder, writes)
    return writes > FLOOD_WRITES_MAX
  }

  #miss(lost: Pick<ChangeRecord, 'kind'>, atMs: number): void {
    const source = sourceOf(lost)
    this.completeSince[source] = Math.max(this.completeSince[source], atMs + 1)
  }

  /** The end of a start updates the record of the arrival or restart. It gets a row if it ends an outage of another record. */
  #addStart(event: ChangeEvent, atMs: number): void {
    const { env, name, instance = '', up } = event
    const slots = this.#slotsOf({ kind: 'deployment', env, name }, atMs)
    const [arrival] = [...slots.values()]
      .filter((open) => open.record.action !== 'deregistered' && hasCounted(open, instance))
      .sort((left, right) => newestFirst(left.record, right.record))
    if (up === 1 && arrival?.record.up !== 0) this.#addToSubject(event, atMs)
    if (arrival) this.#touch(arrival.record, event, atMs)
  }

  #addToSubject(given: ChangeEvent, atMs: number): void {
    this.#arrivals.delete(given.name)
    const slots = this.#slotsOf(given, atMs)
    const {
      event,
      isNet = false,
      deployment,
      offset,
    }: Pairing = given.kind === 'deployment'
      ? pair(slots, given)
      : { event: withFewWeights(given, slots) }
    if (offset) this.unsaved.add(offset.record)
    if (deployment) {
      this.#addPlace(deployment.record, given)
      this.#touch(deployment.record, given, atMs)
    }
    if (!event) return
    const open = this.#recordFor(slots, event, atMs)
    this.#extend(open, event, atMs)
    if (isNet) open.net += 1
    // After a restart, the next arrival may be one too, which the fast path would not see.
    if (event.action === 'registered' && event.env !== undefined && (isNet || !event.version))
      this.#arrivals.set(event.name, open)
  }

  #slotsOf({ kind, env, name }: Subject, atMs: number): Slots {
    const slots = getOrAdd(this.#open, `${kind} ${env} ${name}`, (): Slots => new Map())
    this.#closeEnded(slots, atMs)
    return slots
  }

  /** Returns the open record that counts an event, which may be a new one. */
  #recordFor(slots: Slots, event: ChangeEvent, atMs: number): Open {
    const slot = slotOf(event)
    const open = slots.get(slot)
    const isWrite = event.revision !== undefined
    if (open && (!isWrite || open.run >= RUN_MAX)) return open
    const {
      instance: _instance,
      isFirst: _isFirst,
      isStart: _isStart,
      isReturn: _isReturn,
      place: _place,
      drain: _drain,
      versions: _versions,
      upBefore: _upBefore,
      ...fields
    } = event
    this.#lastId += 1
    const record = { id: String(this.#lastId), at: atMs, firstAt: atMs, count: 0, ...fields }
    const opened = openOf(record, (open?.run ?? 0) + 1)
    slots.set(slot, opened)
    this.load(record)
    return opened
  }

  /** Drops old records. If the journal is full, the owner with the most bytes loses records first. */
  *trim(nowMs: number): Steps {
    for (const record of this.records.values()) {
      if (record.at < nowMs - this.#limits.keepMs) this.#drop(record)
      yield 1
    }
    const keptBytes = TRIMMED_RATIO * this.#limits.maxBytes
    for (const record of this.isFull ? yield* surplusOf(this.records.values(), keptBytes) : []) {
      if (this.#bytes <= keptBytes) break
      this.#drop(record)
      yield 1
    }
    yield* this.#outages.trim(this.records)
    this.#arrivals.clear()
    this.#floodWrites.clear()
    for (const [subject, slots] of this.#open) {
      this.#closeEnded(slots, nowMs)
      if (slots.size === 0) this.#open.delete(subject)
      yield 1
    }
  }

  #extend(open: Open, event: ChangeEvent, atMs: number): void {
    const { record } = open
    const { instance, revision, earlierVersion, action, leadMs } = event
    if (revision !== undefined) {
      if (record.count === 1) record.firstRevision = record.revision ?? revision
      Object.assign(record, { revision, action })
    } else if (earlierVersion !== undefined) {
      record.action = action
      record.earlierVersion ??= earlierVersion
    }
    if (record.leadMs !== undefined) {
      if (leadMs === undefined) delete record.leadMs
      else record.leadMs = Math.min(record.leadMs, leadMs)
    }
    const isNew = instance === undefined || event.isFirst === true || !hasCounted(open, instance)
    if (!isNew || record.repeats !== undefined)
      record.repeats = (record.repeats ?? record.count) + 1
    if (isNew) record.count += 1
    if (isNew && instance !== undefined) {
      if (Array.isArray(open.instances)) open.instances.push(instance)
      else open.instances.add(instance)
      if (record.count <= IDS_MAX) record.ids = [...(record.ids ?? []), instance]
    }
    if (instance === undefined ? record.count === 1 : isNew) this.#addPlace(record, event)
    this.#touch(record, event, atMs)
  }

  #touch(record: ChangeRecord, event: ChangeEvent, atMs: number): void {
    const { total, up, versions } = event
    this.#outages.mark(record, event, atMs)
    if (record.action === 'deployed' && versions !== undefined)
      record.running = countOfVersion(versions, record.version ?? '', total ?? 0)
    else if (record.running !== undefined) delete record.running
    record.at = Math.max(record.at, atMs)
    if (total !== undefined && up !== undefined) {
      record.total = total
      record.up = up
    }
    this.unsaved.add(record)
  }

  #addPlace(record: ChangeRecord, { place }: ChangeEvent): void {
    if (!place) return
    const text = placeText(place)
    record.hosts = (record.hosts ?? '') + text
    this.#bytes += text.length
  }

  #closeEnded(slots: Slots, nowMs: number): void {
    for (const [slot, { record }] of slots) {
      if (hasEnded(record, nowMs) || slots.size > OPEN_MAX || !this.records.has(record.id))
        slots.delete(slot)
    }
  }

  #drop(record: ChangeRecord): void {
    this.#miss(record, record.at)
    this.records.delete(record.id)
    this.unsaved.delete(record)
    this.#arrivals.delete(record.name)
    this.#bytes -= sizeOf(record)
  }
}

function hasEnded({ kind, at, firstAt }: ChangeRecord, nowMs: number): boolean {
  const pauseMs = kind === 'deployment' ? PAUSE_MS.deployment : PAUSE_MS.other
  return nowMs - at > pauseMs || nowMs - firstAt > SPAN_MAX_MS
}

/** Omits the weight if the service already has many open records of weights, as during a warm-up. */
function withFewWeights(event: ChangeEvent, slots: Slots): ChangeEvent {
  if (event.action !== 'weighted') return event
  const weights = [...slots.values()].filter(({ record }) => record.action === 'weighted')
  const { detail: _weight, ...counted } = event
  return weights.length < RUN_MAX ? event : counted
}

/** Returns what the events of one record have in common, besides their subject. */
function slotOf(event: ChangeEvent): string {
  const { kind, action, version, principal, subject, detail, holdMs, drain, total } = event
  if (event.isReturn === true) return returnSlot(version)
  if (action === 'registered' || action === 'deployed') return arrivalSlot(version)
  const signer = `${principal} ${subject}`
  if (event.revision !== undefined) return `${signer} ${detail}`
  if (kind === 'machine') return `${action} ${signer} ${holdMs} ${total} ${detail}`
  if (action === 'weighted') return `${action} ${signer} ${detail}`
  // The reason of a failure often has the address of the instance, so only the status counts.
  if (action === 'failed') return `${action} ${signer} ${detail?.split(':', 1)[0]}`
  return `${action} ${signer} ${version} ${drain}`
}
