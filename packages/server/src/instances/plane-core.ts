/**
 * The state of the instance plane. The files of the operations decide when a record changes. This
 * file updates everything that depends on it: counts, the change feed, the wheel, protection.
 *
 * Everything is synchronous. Time, randomness and the logger are injected.
 *
 * @module
 */

import { invariant, Listeners, withoutRepeats, type Logger } from '@rollcall/runtime'
import type { InstanceKey } from './record/instance-key.ts'
import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { ChangeNote } from './change-note.ts'
import type { PlaneOptions, PlaneReactions } from './plane-options.ts'
import { ChangeFeed } from './changes/change-feed.ts'
import { Completeness } from './reads/completeness.ts'
import { HORIZON_MS, QUIET_MS, UNKNOWN } from './constants.ts'
import { DuplicateTracker } from './duplicates/duplicate-tracker.ts'
import { Digest } from './table/digest.ts'
import {
  shownStatus,
  type Entry,
  type LastBeat,
  type RemoteEntry,
  type HomeStanding,
} from './table/entry.ts'
import {
  hasSameFacts,
  isSameToClients,
  isLive,
  withVersion,
  type InstanceRecord,
} from './record/record.ts'
import { withReason } from './reads/history.ts'
import { Histories } from './retention/histories.ts'
import { shareBytes } from './retention/shares.ts'
import { retire } from './retention/retire.ts'
import { ownTombstones, remoteTombstones, type Tombstones } from './retention/tombstones.ts'
import { Homes } from './table/homes.ts'
import { HybridClock } from './record/hybrid-clock.ts'
import { LapseLog } from './liveness/lapse-log.ts'
import { LeadingClock } from './leading-clock.ts'
import { AgentIndex } from './machines/agent-index.ts'
import type { MachineRule } from './machines/machine-rule.ts'
import { isCountable, isProtectable } from './protection/protectable.ts'
import { transitionOf, type StatusEvent, type Transition } from './changes/transition.ts'
import { Memory } from './loading/memory.ts'
import { checkRoom, Table } from './table/table.ts'
import { merge } from './record/merge.ts'
import { NO_PEERS, type Neighbours } from './neighbours.ts'
import type { WriteContext, ZoneWrite } from './writes/write-context.ts'
import { PlaneTime } from './plane-time.ts'
import { dropUnusedPolicies } from './protection/policy-removal.ts'
import { Protection } from './protection/protection.ts'
import type { Origin } from './record/stamp.ts'
import { TimingWheel } from './liveness/timing-wheel.ts'
import { isNearHorizon } from './retention/horizon.ts'

export class PlaneCore {
  readonly options: PlaneOptions
  readonly table: Table
  readonly time: PlaneTime
  readonly stamps: HybridClock
  readonly leading: LeadingClock
  readonly wheel: TimingWheel<Entry>
  readonly feed: ChangeFeed
  readonly protection: Protection
  readonly homes: Homes
  readonly digest = new Digest()
  readonly agents = new AgentIndex()
  readonly duplicates: DuplicateTracker
  readonly completeness: Completeness
  readonly memory = new Memory()
  readonly lapseLog: LapseLog
  readonly limitedLog: Logger
  /** Notified when an instance appears, disappears or ends, or its content or override changes. */
  readonly changes = new Listeners<[Entry]>()
  /** Like `changes`, for entries that are or were persistent. */
  readonly persistentChanges = new Listeners<[Entry]>()
  /** Notified when the status that clients see changes, or protection begins or ceases to keep an entry. */
  readonly statusChanges = new Listeners<StatusEvent>()
  /** Notified of each change that clients can see. */
  readonly transitions = new Listeners<[Transition]>()
  readonly zoneWrites = new Listeners<[ZoneWrite]>()
  /**
   * The last report of each instance that has checks. It is not a field of `Entry`, because a field
   * would cost memory for every instance.
   */
  readonly lastReports = new WeakMap<Entry, LastBeat>()
  readonly tombstones: Tombstones
  /** Tombstones of instances that other zones no longer list. They displace no local tombstone. */
  readonly remoteTombstones: Tombstones<RemoteEntry>
  readonly histories: Histories
  liveCount = 0
  shownCount = 0
  /** The number of services that have a visible instance. */
  shownServices = 0
  /** Grows when a service gets its first visible instance, or loses its last. */
  listRevision = 0
  /** False while the node starts. Then the event loop may stall, since the node loads data. */
  isServing = false
  /** Counts every write, so that the warm start only writes a changed table. */
  writes = 0
  /** Identifies this process in resume tokens. Unlike an incarnation, it survives a stall. */
  feedOrigin: Origin
  /** Undefined for a plane without a catalog. See `MachineDrains`. */
  machineRule: MachineRule | undefined
  #neighbours: Neighbours = NO_PEERS

  constructor(options: PlaneOptions, { onStall, evictOrHide }: PlaneReactions) {
    const { node, clock, random, limits } = options
    this.options = options
    this.table = new Table(options.aliases)
    this.duplicates = new DuplicateTracker(this.table, options, this.agents)
    this.time = new PlaneTime(clock, onStall)
    this.completeness = new Completeness(this.time.nowMs())
    this.stamps = new HybridClock(node, clock)
    this.leading = new LeadingClock(clock)
    this.feedOrigin = this.stamps.origin
    this.wheel = new TimingWheel(this.time.nowMs())
    const maxBytes = shareBytes(options, 'changes')
    this.feed = new ChangeFeed({ clock, ringSize: limits.changeRingSize, maxBytes })
    this.histories = new Histories(shareBytes(options, 'histories'))
    this.tombstones = ownTombstones(options, {
      drop: (entry) => this.drop(entry),
      beforeContentDrop: (entry) => this.duplicates.forget(entry),
    })
    this.remoteTombstones = remoteTombstones(options)
    this.homes = new Homes((origin) => this.#standingOf(origin))
    this.protection = new Protection({
      clock,
      random,
      defaultTtlMs: limits.defaultTtlMs,
      isShared: () => this.homes.areShared,
      isPaused: () => this.neighbours.isolation.isHolding,
      evictOrHide,
      markHeld: (entry) => {
        entry.service.isolated?.delete(entry)
        this.markHeld(entry)
      },
    })
    this.lapseLog = new LapseLog({ protection: this.protection, clock, log: options.log })
    this.limitedLog = withoutRepeats(options.log, clock)
  }

  get neighbours(): Neighbours {
    return this.#neighbours
  }

  /** Connects the plane to its peers before it is used. The replicator needs the plane first. */
  connect(neighbours: Neighbours): void {
    this.#neighbours = neighbours
  }

  /** Continues after the last stamp of an earlier process of this node. Must be the first call. */
  startAfter(lastStamp: number): void {
    invariant(this.writes === 0, 'startAfter must be the first call')
    this.feedOrigin = this.stamps.startAfter(lastStamp)
  }

  /** True when this incarnation is the home of an entry. */
  isHome(entry: Entry): boolean {
    const home = entry.record.life?.home
    return home !== undefined && this.isOwn(home)
  }

  /** True when an origin is the current incarnation of this node. */
  isOwn({ node, inc }: Origin): boolean {
    const { origin } = this.stamps
    return inc === origin.inc && node === origin.node
  }

  /** Returns `found`, or a new entry if there is none. Throws `limit_exceeded` when another live instance does not fit. */
  takeForLife(key: InstanceKey, found: Entry | undefined): Entry {
    checkRoom(this, found)
    return found ?? this.table.take(key, this.feed.revision)
  }

  /** Merges a write into an entry, and replicates it unless it is `local`. */
  write(entry: Entry, parts: Partial<InstanceRecord> & WriteContext, note?: ChangeNote): void {
    const { life = null, content = null, override = null, local = false } = parts
    this.setRecord(entry, merge(entry.record, { life, content, override }), note)
    if (!local) this.neighbours.wrote(entry, content === null && override === null)
  }

  /**
   * Sets the merged record of an entry, and updates the counts, the group of its home, the digest,
   * protection and the history. Records a change if the entry looks different to clients.
   */
  setRecord(entry: Entry, record: InstanceRecord, given?: ChangeNote): void {
    const note = given && withReason(given, entry.record, record)
    this.#alter(entry, note, () => {
      entry.record = record
    })
    if (note) this.remember(entry, note)
    if (!isLive(record)) this.tombstones.update(entry)
    this.writes += 1
  }

  setHidden(entry: Entry, hidden: boolean, note: ChangeNote): void {
    if (entry.hidden === hidden) return
    this.#alter(entry, note, () => {
      entry.hidden = hidden
    })
    this.remember(entry, note)
    this.writes += 1
  }

  /**
   * Shows a hidden entry again. Protection counted it as a loss, and now counts it as a newcomer.
   */
  reveal(entry: Entry, nowMs: number): void {
    entry.appearedAtMs = nowMs
    this.setHidden(entry, false, { event: 'shown' })
  }

  /** Gives a record a new version, with the current incarnation as its home. */
  adopt(entry: Entry): void {
    const { life } = entry.record
    if (!life) return
    const lifeVersion = this.stamps.next(life.lifeVersion)
    this.write(entry, { life: withVersion(life, lifeVersion, this.stamps.origin) })
  }

  /** Records a renewal, after which the entry is no longer held. */
  renewed(entry: Entry, nowMs: number): void {
    entry.renewedAt(nowMs)
    if (entry.heldSinceMs === 0 && !this.protection.isHeld(entry)) return
    this.protection.recover(entry)
    const note = { event: 'renewed_while_held' } as const
    if (entry.heldSinceMs > 0) this.remember(entry, note)
    this.release(entry, note)
  }

  /** Removes the mark `held` from an entry, which is a visible change. */
  release(entry: Entry, note: ChangeNote = { event: 'released' }): void {
    if (entry.heldSinceMs === 0) return
    this.#alter(entry, note, () => {
      entry.heldSinceMs = 0
    })
  }

  /** Keeps a lapsed entry visible as held, which is a visible change. */
  markHeld(entry: Entry, detail?: string): void {
    const note: ChangeNote = { event: 'held', ...(detail !== undefined && { detail }) }
    this.#alter(entry, note, () => {
      entry.heldSinceMs = this.options.clock.wallMs()
    })
    this.remember(entry, note)
  }

  /** Holds an entry because this node is cut off, which is a visible change. */
  isolate(entry: Entry): void {
    const { service } = entry
    service.isolated ??= new Set()
    if (service.isolated.has(entry)) return
    service.isolated.add(entry)
    this.markHeld(entry, 'this node reaches fewer than half of the members')
  }

  /**
   * Schedules a tombstone's removal in `leftMs`. The oldest tombstone may be dropped to make room.
   */
  scheduleTombstone(entry: Entry, nowMs: number, leftMs = HORIZON_MS): void {
    // A tombstone from disk may be past the horizon, but must last until `reviewAged` sees it.
    const keptMs = this.memory.aged.has(entry) ? HORIZON_MS : leftMs
    this.wheel.schedule(entry, nowMs + Math.max(0, keptMs - QUIET_MS))
    this.tombstones.add(entry)
  }

  /** Removes an entry from the table. If clients still see it, it disappears. */
  drop(entry: Entry): void {
    if (entry.isShown()) this.setHidden(entry, true, { event: 'hidden', reason: 'hidden' })
    if (isLive(entry.record)) this.liveCount -= 1
    this.neighbours.forget(entry)
    this.homes.place(entry, undefined)
    this.removeFromDigest(entry)
    this.memory.aged.delete(entry)
    this.wheel.cancel(entry)
    this.tombstones.delete(entry)
    this.duplicates.forget(entry)
    retire(this, entry)
    this.table.drop(entry)
    this.writes += 1
    dropUnusedPolicies(this, entry.service)
  }

  /** Removes an entry from the digest, so that syncs no longer send it to peers. */
  removeFromDigest(entry: Entry): void {
    this.digest.remove(entry, this.time.lastMs)
    if (this.canLapse(entry)) this.memory.forget(entry.record)
  }

  /** Adds an event to the history of an entry. */
  remember(entry: Entry, { event, detail }: ChangeNote): void {
    const atMs = this.options.clock.wallMs()
    this.histories.add(entry, detail === undefined ? { atMs, event } : { atMs, event, detail })
  }

  /** False for the nodes of the registry, which never lapse and do not count in protection. */
  canLapse(entry: Entry): boolean {
    return entry.service.name !== DISCOVERY_SERVICE
  }

  #standingOf(origin: Origin): HomeStanding {
    return this.isOwn(origin) ? 'own' : this.neighbours.standing(origin)
  }

  /**
   * True when this node decides whether an entry has lapsed: it is the home, was the home in an
   * earlier incarnation, or knows nothing of the home, so that no other node will decide.
   */
  decidesLapse(entry: Entry): boolean {
    const { home } = entry
    if (!home || !this.canLapse(entry)) return false
    const { node } = home.origin
    return home.standing === 'own' || node === this.options.node || !this.neighbours.isKnown(node)
  }

  /**
   * Updates the two protection sets. The service's set has all its visible entries, and the node's
   * set has the entries whose lapse this node decides.
   */
  updateProtection(entry: Entry): void {
    const isCounted = entry.isShown() && this.canLapse(entry) && isCountable(entry)
    if (!isCounted && entry.countedIn === 0) return
    const ttlMs = entry.record.content?.ttlMs ?? 0
    const isOurs = isCounted && this.decidesLapse(entry) && isProtectable(entry)
    this.protection.count(entry, { isCounted, isOurs, ttlMs }, this.time.lastMs)
  }

  /** Updates the parts that depend on a record but are not visible to clients. */
  #updateIndexes(entry: Entry, before: InstanceRecord): void {
    const { record } = entry
    if (record !== before) {
      this.homes.place(entry, isLive(record) ? record.life.home : undefined)
      const nowMs = this.time.lastMs
      if (entry.inDigest) this.digest.replace(entry, before, nowMs)
      if (isNearHorizon(this, entry)) this.digest.remove(entry, nowMs)
      else this.digest.add(entry, nowMs)
    }
    if (!entry.isShown()) entry.heldSinceMs = 0
    if (entry.heldSinceMs === 0) entry.service.isolated?.delete(entry)
    this.updateProtection(entry)
  }

  /** Changes an entry, and updates the counts. */
  recount(entry: Entry, change: () => void): void {
    const { service } = entry
    const shownBefore = service.shownCount
    this.table.recount(entry, change)
    const gained = Number(service.shownCount > 0) - Number(shownBefore > 0)
    this.shownServices += gained
    if (gained !== 0) this.listRevision += 1
  }

  /** Runs `change`, then updates all that depends on the entry, and notifies listeners. */
  #alter(entry: Entry, note: ChangeNote | undefined, change: () => void): void {
    const { record, heldSinceMs: heldMs } = entry
    const before = { record, shown: entry.isShown(), heldMs, status: shownStatus(entry) }
    const wasLive = isLive(entry.record)
    this.recount(entry, change)
    const live = isLive(entry.record)
    const shown = entry.isShown()
    this.#updateIndexes(entry, before.record)
    this.liveCount += Number(live) - Number(wasLive)
    this.shownCount += Number(shown) - Number(before.shown)
    if (live) this.tombstones.delete(entry)
    else if (wasLive) entry.lastRenewalMs = UNKNOWN
    const hasEnded = !live && entry.record.life !== before.record.life
    if (shown !== before.shown || hasEnded || !hasSameFacts(before.record, entry.record)) {
      this.agents.changed(entry)
      this.duplicates.changed(entry, before.record.content)
      this.changes.notify(entry)
      if (entry.record.content?.persistence ?? before.record.content?.persistence)
        this.persistentChanges.notify(entry)
    }
    const isEquallyHeld = entry.heldSinceMs > 0 === before.heldMs > 0
    if (!isEquallyHeld || shownStatus(entry) !== before.status)
      this.statusChanges.notify(entry, before.status, note)
    const looksSame =
      entry.heldSinceMs === before.heldMs && isSameToClients(before.record, entry.record)
    const isVisible = shown !== before.shown || (shown && !looksSame)
    if (isVisible) {
      this.feed.append(entry, shown ? undefined : note?.reason)
      this.options.metrics.changes.inc()
      this.transitions.notify(transitionOf(entry, before, note))
    }
    // Other sites also need the stamp of an override, to confirm their writes and for their digests.
    if (isVisible || (shown && entry.record.override !== before.record.override))
      this.#neighbours.zones?.changed(entry)
  }
}
