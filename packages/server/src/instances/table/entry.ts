/**
 * An instance on this node: the record that all nodes share, and the local state of this node.
 * An entry, its service and the group of its home refer to each other, so they share this file.
 *
 * @module
 */

import {
  trafficStateOf,
  type InstanceStatus,
  type TrafficFacts,
  type TrafficState,
} from '@rollcall/protocol'
import { SmallMap } from '@rollcall/runtime'
import { UNKNOWN } from '../constants.ts'
import type { LossSet } from '../protection/loss-set.ts'
import { addressInId, type InstanceKey, type ServiceKey } from '../record/instance-key.ts'
import type { Origin } from '../record/stamp.ts'
import type { Copy } from '../zones/messages.ts'
import { NO_HISTORY, type History } from '../reads/history.ts'
import {
  effectiveStatus,
  EMPTY_RECORD,
  isLive,
  type InstanceRecord,
  type LiveRecord,
} from '../record/record.ts'
import type { SiteTally } from './site-tally.ts'
import { NOT_DUE, type WheelItem } from '../liveness/timing-wheel.ts'
import { counted, type Versions } from './versions.ts'

/** The part of a visible entry that readers of the plane use. */
export interface ShownInstance {
  readonly service: Readonly<Pick<ServiceTable, 'env' | 'name' | 'changedAtMs' | 'changedSeq'>>
  readonly zone: string
  readonly id: string
  readonly record: LiveRecord
  /** The revision of its last visible change on this node. */
  readonly revision: number
  /** Epoch milliseconds at which protection began to hold it, or 0. */
  readonly heldSinceMs: number
  /** Only for an instance that the nodes of another zone hold. */
  readonly homeZone?: HomeZone
}

export class Entry implements WheelItem<Entry> {
  readonly service: ServiceTable
  readonly zone: string
  readonly id: string
  record: InstanceRecord = EMPTY_RECORD
  /** Plane time of the entry's deadline, hide time or horizon, depending on its state. */
  dueAtMs = NOT_DUE
  wheelNext: Entry | null = null
  wheelPrevious: Entry | null = null
  /** Plane time of the last renewal on this node. */
  lastRenewalMs = UNKNOWN
  /** The time between the last two renewals on this node, or 0. */
  renewalGapMs = 0
  /**
   * Plane time at which this node first saw its current life; unknown unless it is a newcomer for
   * protection.
   */
  appearedAtMs = UNKNOWN
  /**
   * The group of the entry's home, and the links in that group's list. Only `homes.ts` writes them.
   */
  home: HomeGroup | null = null
  homeNext: Entry | null = null
  homePrevious: Entry | null = null
  /** Links of its bucket in the digest. Only `digest.ts` writes them. */
  bucketNext: Entry | null = null
  inDigest = false
  /**
   * Plane time at which this node hides the entry, or `UNKNOWN`. It is set when the home is lost.
   * It may also come from a peer or from loading the disk while the home is only doubted.
   */
  hideAtMs = UNKNOWN
  /** Set when `hideAtMs` has passed; cleared by a renewal or by a trusted home. */
  hidden = false
  /** Greater than 0 when the client sends its renewals to several nodes. Only `liveness/grace.ts` writes it. */
  roaming = 0
  /** True when another node received the last renewal. Only `liveness/grace.ts` writes it. */
  wasForwarded = false
  /** One bit for each protection set that counts the entry. Only `protection.ts` writes it. */
  countedIn = 0
  heldSinceMs = 0
  revision = 0
  history: History = NO_HISTORY
  /** Only a `RemoteEntry` has it. */
  declare readonly homeZone?: HomeZone

  constructor(service: ServiceTable, zone: string, id: string) {
    this.service = service
    this.zone = zone
    this.id = id
  }

  renewedAt(nowMs: number): void {
    this.renewalGapMs = this.lastRenewalMs === UNKNOWN ? 0 : nowMs - this.lastRenewalMs
    this.lastRenewalMs = nowMs
  }

  /** True when clients see the instance. */
  isShown(): this is ShownInstance & Entry {
    return !this.hidden && isLive(this.record)
  }
}

/** The plane time of the last heartbeat, and the interval between the last two heartbeats. */
export interface LastBeat {
  readonly atMs: number
  readonly gapMs: number
}

/**
 * The state of a home, as this node sees it. `own`: the current incarnation of this node.
 * `trusted`: alive and synchronized. `doubted`: alive again, or not heard from yet. `lost`: without
 * heartbeats, or an earlier incarnation of a node.
 */
export type HomeStanding = 'own' | 'trusted' | 'doubted' | 'lost'

export interface HomeGroup {
  readonly origin: Origin
  standing: HomeStanding
  head: Entry | null
  size: number
  /** The next entry to visit in the walk that follows a change of standing. */
  walker: Entry | null
}

/** The zone that holds a remote instance, as this node sees it. Immutable. */
export interface HomeZone {
  readonly zone: string
  /** `expired`: unreachable for longer than the operator's limit. */
  readonly state: 'reachable' | 'unreachable' | 'expired' | 'removed'
  /** Epoch milliseconds at which the zone was last heard from; 0 while it is reachable. */
  readonly unreachableSinceMs: number
}

export class RemoteEntry extends Entry {
  declare homeZone: HomeZone
  /**
   * The latest state received from the instance's zone. `record` is the state that readers on this
   * node have seen.
   */
  copy: Copy = { record: EMPTY_RECORD, isListed: false, heldSinceMs: 0 }
  /** The last stream that contained this instance. */
  stream = 0
  readonly replica: {
    readonly homeZone: HomeZone
    shownCount: number
    drop(remote: RemoteEntry): void
  }

  constructor({ service, zone, id }: EntryPlace, replica: RemoteEntry['replica']) {
    super(service, zone, id)
    this.replica = replica
    this.homeZone = replica.homeZone
  }
}

export type EntryPlace = Pick<Entry, 'service' | 'zone' | 'id'>

/** The entries of a zone share one string for its name, which saves memory with a million instances. */
interface Zone {
  readonly zone: string
  readonly entries: Map<string, Entry>
}

/**
 * The upper limit of `changedSeq`. It is the number of nanoseconds in a millisecond, since some
 * clients expect nanoseconds.
 */
const SEQ_END = 1_000_000

/** The entries of one service, by zone and id, with the counts for lists. */
export class ServiceTable {
  readonly env: string
  readonly name: string
  /** The revision of the last visible change on this node. */
  revision = 0
  /** Wall time of that change, or 0. Never goes back. */
  changedAtMs = 0
  /** The number of earlier changes in the same millisecond. Below a million. */
  changedSeq = 0
  records = 0
  shownCount = 0
  versions: Versions = ''
  /** The visible instances in each state. */
  readonly states: Record<TrafficState, number> = {
    up: 0,
    zero_weight: 0,
    held: 0,
    unreachable: 0,
    starting: 0,
    out_of_service: 0,
    down: 0,
  }
  /** Visible instances that the nodes of this zone hold. */
  ownCount = 0
  /** The instances of other zones, by id. Only readers use them. Undefined while there are none. */
  remotes: Map<string, readonly RemoteEntry[]> | undefined
  /** Created when a site is first chosen for a service that other zones have. */
  tally: SiteTally | undefined
  /** The state of protection. Created at the first registration. */
  losses: LossSet<Entry> | undefined
  /** Entries that are visible only because this node is cut off, the oldest first. Created when that happens. */
  isolated: Set<Entry> | undefined
  readonly #zones = new SmallMap<string, Zone>()
  /**
   * The entries whose id is an address with a suffix, keyed by that address. The map is created
   * with the first such entry.
   */
  #suffixed: Map<string, readonly Entry[]> | undefined
  readonly #shownByZone = new SmallMap<string, number>()

  /** The revision of the node when this table was created. It has no earlier changes. */
  readonly createRevision: number

  constructor({ env, service }: ServiceKey, createRevision: number) {
    this.env = env
    this.name = service
    this.createRevision = createRevision
  }

  get(zone: string, id: string): Entry | undefined {
    return this.#zones.get(zone)?.entries.get(id)
  }

  /** Returns the entry, or creates an empty one. */
  take(zone: string, id: string): Entry {
    let place = this.#zones.get(zone)
    if (!place) {
      place = { zone, entries: new Map() }
      this.#zones.set(zone, place)
    }
    let entry = place.entries.get(id)
    if (!entry) {
      entry = new Entry(this, place.zone, id)
      place.entries.set(id, entry)
      this.records += 1
      const address = addressInId(id)
      if (address !== id)
        (this.#suffixed ??= new Map()).set(address, [...this.suffixed(address), entry])
    }
    return entry
  }

  /** Removes an entry, which must not be visible any more. */
  drop(entry: Entry): void {
    const entries = this.#zones.get(entry.zone)?.entries
    if (entries?.delete(entry.id) !== true) return
    this.records -= 1
    if (entries.size === 0) this.#zones.delete(entry.zone)
    const address = addressInId(entry.id)
    const left = this.suffixed(address).filter((other) => other !== entry)
    if (left.length > 0) this.#suffixed?.set(address, left)
    else this.#suffixed?.delete(address)
  }

  /** The entries with an id of the form `ADDRESS/SUFFIX`. */
  suffixed(address: string): readonly Entry[] {
    return this.#suffixed?.get(address) ?? []
  }

  /** Returns the zone of a service that has only one. This is a fast path for nearly all services. */
  onlyZone(): Zone | undefined {
    return this.#zones.only()
  }

  /** The entries of an id, at most one per zone. */
  withId(id: string): Entry[] {
    const found: Entry[] = []
    for (const [, { entries }] of this.#zones) {
      const entry = entries.get(id)
      if (entry) found.push(entry)
    }
    return found
  }

  *entries(): Iterable<Entry> {
    for (const [, { entries }] of this.#zones) yield* entries.values()
  }

  addRemote(remote: RemoteEntry): void {
    this.remotes ??= new Map()
    this.remotes.set(remote.id, [...(this.remotes.get(remote.id) ?? []), remote])
  }

  dropRemote(remote: RemoteEntry): void {
    const left = this.remotes?.get(remote.id)?.filter((other) => other !== remote) ?? []
    if (left.length > 0) this.remotes?.set(remote.id, left)
    else this.remotes?.delete(remote.id)
    if (this.remotes?.size === 0) this.remotes = undefined
  }

  /** The entries of this zone and then the remote instances: all, or those with an id. */
  *withRemotes(id?: string): Iterable<Entry> {
    yield* id === undefined ? this.entries() : this.withId(id)
    if (id !== undefined) yield* this.remotes?.get(id) ?? []
    else for (const remotes of this.remotes?.values() ?? []) yield* remotes
  }

  *shown(entries = this.withRemotes()): Iterable<ShownInstance> {
    for (const entry of entries) if (entry.isShown()) yield entry
  }

  /** The number of visible instances in each zone. */
  shownByZone(): ReadonlyMap<string, number> {
    return new Map(this.#shownByZone)
  }

  /**
   * The number of visible instances with the status `up`, including those that are held,
   * unreachable or have the weight 0.
   */
  get statusUpCount(): number {
    const { starting, out_of_service: drained, down } = this.states
    return this.shownCount - starting - drained - down
  }

  /** Records the revision and the time of a visible change. */
  changed(revision: number, wallMs: number): void {
    this.revision = revision
    const isFull = this.changedSeq + 1 === SEQ_END
    const atMs = Math.max(wallMs, this.changedAtMs + Number(isFull))
    this.changedSeq = atMs > this.changedAtMs ? 0 : this.changedSeq + 1
    this.changedAtMs = atMs
  }

  /** Adds (1) or subtracts (-1) a visible entry. Subtract it before its record changes, and add it after. */
  count(entry: Entry, by: 1 | -1): void {
    if (!entry.isShown()) return
    const { version } = entry.record.content
    this.versions = counted(this.versions, { version, by, total: this.shownCount })
    this.shownCount += by
    if (!entry.homeZone) this.ownCount += by
    const facts = trafficFactsOf(entry)
    this.states[trafficStateOf(facts)] += by
    this.tally?.count(facts, entry.record.content, by)
    const inZone = (this.#shownByZone.get(entry.zone) ?? 0) + by
    if (inZone === 0) this.#shownByZone.delete(entry.zone)
    else this.#shownByZone.set(entry.zone, inZone)
  }
}

/** The status that clients see; undefined for an instance that they do not see. */
export function shownStatus(entry: Entry): InstanceStatus | undefined {
  return entry.isShown() ? effectiveStatus(entry.record) : undefined
}

/** Returns the argument for `trafficStateOf`. */
export function trafficFactsOf({ record, heldSinceMs, homeZone }: ShownInstance): TrafficFacts {
  return {
    status: effectiveStatus(record),
    weight: record.content.weight,
    heldSince: heldSinceMs > 0 ? heldSinceMs : undefined,
    homeZone: homeZone?.zone,
    unreachableSince: homeZone?.state === 'unreachable' ? homeZone.unreachableSinceMs : undefined,
  }
}

export function instanceKeyOf({ service, zone, id }: EntryPlace | ShownInstance): InstanceKey {
  return { env: service.env, service: service.name, zone, id }
}
