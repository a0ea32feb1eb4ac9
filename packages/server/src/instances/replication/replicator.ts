/**
 * Replicates the instances between nodes. It connects the parts in this folder, runs them at each
 * tick, and implements the port `Neighbours` of the plane.
 *
 *     plane ──wrote──▶ batches ─┐             ┌─▶ receive ──▶ plane
 *       │ ──forward─▶ forwarding ├─▶ routes ⇄ peers
 *       └ ─standing?─ members    ├─ syncs     └─▶ members, forwarding, syncs
 *                     boot ──────┘
 *
 * Everything runs synchronously, at a tick of the plane or for a message of a peer.
 *
 * @module
 */

import type { Entry, HomeStanding } from '../table/entry.ts'
import type { Neighbours } from '../neighbours.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive } from '../record/record.ts'
import type { Origin } from '../record/stamp.ts'
import { shareChannels } from '../zones/shared-channels.ts'
import { Zones } from '../zones/zones.ts'
import { Batches } from './batches.ts'
import { Boot } from './boot.ts'
import {
  clockAlarm,
  BEGINNING,
  replicationStateOf,
  type ReplicationState,
} from './replication-state.ts'
import { BEAT_MS } from './constants.ts'
import { MembershipLog } from './members/membership-log.ts'
import { endMember, memberEntry } from './members/membership.ts'
import { Departure } from './members/departure.ts'
import { MemberDialler } from './members/dialling.ts'
import { RenewalForwarder } from './forwarding.ts'
import { Inbox } from './inbox.ts'
import { Isolation } from './members/isolation.ts'
import { FactsRepair } from './facts-repair.ts'
import { Meetings } from './meetings.ts'
import { Members } from './members/members.ts'
import type { MemberMessage } from './wire/messages.ts'
import type { PeerIdentity, PeerListener, PeerTransport } from './peer-transport.ts'
import { PEER_VERSION } from './wire/peer-version.ts'
import { Replacements } from './members/replacements.ts'
import { RejoinLog } from './members/rejoin-log.ts'
import type { ReplicatorOptions } from './replicator-options.ts'
import { beginSyncs } from './sync-plan.ts'
import { Syncs, type EndedSync } from './syncs.ts'
import { tombstonesThatFit } from '../retention/shares.ts'
import { Routes } from './routes.ts'

export class Replicator implements Neighbours, Omit<PeerListener, 'received'> {
  readonly members: Members
  readonly replacements: Replacements
  readonly isolation: Isolation
  readonly routes: Routes
  readonly batches: Batches
  readonly forwarding: RenewalForwarder
  readonly syncs: Syncs
  readonly zones: Zones
  readonly core: PlaneCore
  readonly #options: ReplicatorOptions
  readonly #transport: PeerTransport
  readonly #departure: Departure
  readonly #dialling: MemberDialler
  readonly #inbox: Inbox
  readonly #laterFacts: FactsRepair
  readonly #meetings: Meetings
  readonly #membershipLog: MembershipLog
  readonly #rejoinLog: RejoinLog
  /**
   * The incarnation that identifies this process in handshakes. Peers may connect before the disk
   * is read, which changes the current incarnation, and they must still recognize the process
   * later.
   */
  readonly #processInc: number
  #boot: Boot | undefined
  #isStarted = false
  #state = BEGINNING

  /** Pass the new replicator to `PlaneCore.connect`. It dials no peer before `start`. */
  constructor(options: ReplicatorOptions) {
    const { core, metrics } = options
    this.#options = options
    this.core = core
    this.#processInc = core.feedOrigin.inc
    this.#transport = shareChannels(this, options.transport)
    const isReady = (): boolean => core.isServing && this.#state.ready && !this.#departure.isLeaving
    this.zones = new Zones({
      core,
      settings: options.zones,
      transport: this.#transport,
      isReady,
    })
    this.members = new Members(core.time.nowMs())
    const outboxMax = tombstonesThatFit(core.options)
    const { node } = core.options
    this.routes = new Routes({ node, transport: this.#transport, metrics, outboxMax })
    const { members, routes } = this
    this.replacements = new Replacements({ ...options, members, routes })
    const { replacements } = this
    this.isolation = new Isolation({ core, members, replacements, log: options.log })
    this.#membershipLog = new MembershipLog({ ...options, members })
    this.#dialling = new MemberDialler({ ...options, routes, transport: this.#transport })
    this.#rejoinLog = new RejoinLog({ members, routes, log: options.log })
    const rejoinLog = this.#rejoinLog
    this.batches = new Batches({ core, members, routes, rejoinLog })
    this.forwarding = new RenewalForwarder({ core, routes, metrics })
    const { batches, forwarding } = this
    this.#departure = new Departure({ core, batches, membershipLog: this.#membershipLog })
    this.#laterFacts = new FactsRepair({ core, routes, batches })
    this.#meetings = new Meetings(core, options)
    const isBooting = () => this.#boot !== undefined
    const parts = { core, members, routes, batches, forwarding, rejoinLog }
    this.#inbox = new Inbox({ ...parts, isBooting })
    this.syncs = new Syncs({
      core,
      send: (node, message) => {
        this.routes.send(node, message, core.time.lastMs)
      },
      receive: (record, node) => this.#inbox.receive(node, record, false),
      differed: (node, entries) => {
        rejoinLog.sent(node, entries)
      },
      queueFor: (node, entry) => {
        const link = routes.links.get(node)
        if (link) batches.queueFor(link, entry)
      },
      isBooting: () => isBooting() || core.memory.isLoading,
      memory: () => this.#meetings.report(),
      direct: () => this.members.known(this.routes.direct(core.time.lastMs), core.time.lastMs),
      resendMs: (node) => routes.resendMs(node),
      versionTo: (node) => routes.versionTo(node, core.time.lastMs),
      progressed: () => this.#progressed(),
      ended: (sync) => {
        this.#synced(sync)
      },
    })
  }

  /** Begins to boot: dials the seeds and copies their instances. */
  start(): void {
    const nowMs = this.core.time.nowMs()
    this.#isStarted = true
    this.members.startOver(nowMs)
    this.#meetings.start()
    this.#boot = new Boot(this.#options.seeds, nowMs)
    this.#dialling.dialSeeds()
    this.#endBoot(nowMs)
  }

  /** `host:port` at which peers reach this node. */
  get address(): string {
    return this.#options.address()
  }

  get isStarted(): boolean {
    return this.#isStarted
  }

  get state(): ReplicationState {
    return this.#state
  }

  /** See `Departure.leave`. */
  leave(done: () => void): void {
    this.#departure.leave(done)
  }

  /** Removes a node from the cluster. Returns whether it was alive; undefined when it is not a member. */
  remove(node: string): 'alive' | 'dead' | undefined {
    const entry = memberEntry(this.core, node)
    if (!entry || !isLive(entry.record)) return undefined
    const nowMs = this.core.time.nowMs()
    const isAlive = node === this.core.options.node || this.members.isAlive(node, nowMs)
    endMember(this.core, entry)
    return isAlive ? 'alive' : 'dead'
  }

  // Neighbours

  standing(home: Origin): Exclude<HomeStanding, 'own'> {
    // An earlier incarnation of this node.
    if (home.node === this.core.options.node) return 'lost'
    return this.members.standing(home, this.core.time.lastMs)
  }

  lostAtMs(home: Origin, nowMs: number): number {
    return this.members.lostAtMs(home, nowMs)
  }

  isKnown(node: string): boolean {
    return !this.isolation.isAlone && this.members.isKnown(node)
  }

  get isCatchingUp(): boolean {
    return this.#inbox.isCatchingUp
  }

  wrote(entry: Entry, lifeOnly: boolean): void {
    this.batches.wrote(entry, lifeOnly)
  }

  forward(entry: Entry, nowMs: number): boolean {
    return this.forwarding.take(entry, nowMs)
  }

  whenShipped(entry: Entry, done: () => void): () => void {
    return this.batches.whenShippedToAny(entry, done)
  }

  forget(entry: Entry): void {
    this.forwarding.forget(entry)
  }

  loaded(): void {
    this.#meetings.loaded()
  }

  fenced(): void {
    const nowMs = this.core.time.lastMs
    this.members.startOver(nowMs)
    this.forwarding.clear()
    this.syncs.clear()
    const links = [...this.routes.links.values()]
    if (!this.#isStarted || links.length === 0) return
    this.core.completeness.startOver(nowMs)
    this.#meetings.startOver()
    this.#boot = new Boot(
      links.map(({ node }) => node),
      nowMs,
    )
    for (const { node, connected } of links) if (connected) this.#boot.answered(node, node)
    this.#review()
  }

  tick(nowMs: number): void {
    if (!this.#isStarted) return
    this.#dialling.tick(nowMs, (node) => {
      this.#drop(node)
    })
    this.#departure.tick()
    this.#membershipLog.tick(nowMs)
    this.#rejoinLog.tick(nowMs)
    this.batches.tick(nowMs, this.#departure.isLeaving)
    this.core.homes.review()
    this.replacements.tick(nowMs)
    this.isolation.update(nowMs, this.#boot !== undefined)
    this.forwarding.tick(nowMs)
    this.syncs.tick(nowMs)
    this.#beginSyncs(nowMs)
    this.#endBoot(nowMs)
    this.#meetings.tick(nowMs, this.#boot !== undefined)
    this.#review()
    this.zones.tick(nowMs)
  }

  // PeerListener

  identity(): PeerIdentity {
    const { node, zone } = this.core.options
    const inc = this.#processInc
    return { node, zone, inc, address: this.#options.address(), version: PEER_VERSION }
  }

  takenAt(peer: PeerIdentity): string | undefined {
    return this.routes.takenAt(peer, this.core.time.nowMs())
  }

  idTaken(address: string): void {
    // If a peer works with this process, the refusal comes from the peers of a duplicate.
    if (this.routes.direct(this.core.time.nowMs()).length === 0) this.#options.onClash(address)
  }

  accepted(peer: PeerIdentity, from: string | undefined): void {
    const { node, zone } = this.core.options
    if (peer.node === node || peer.zone !== zone) return
    this.#membershipLog.admitted(peer, from)
    this.#dialling.dialBack(peer)
  }

  reached(address: string, isReached: boolean): void {
    this.#boot?.reached(address, isReached)
  }

  connected(address: string, peer: PeerIdentity): void {
    const nowMs = this.core.time.nowMs()
    const { node, zone } = this.core.options
    const isMember = peer.zone === zone && peer.node !== node
    this.#boot?.answered(address, isMember ? peer.node : undefined)
    this.#meetings.answered(address, isMember ? peer.node : undefined)
    if (peer.zone !== zone) this.#meetings.foundOtherZone(address)
    if (isMember) this.#link(address, peer, nowMs)
    else if (peer.zone === zone) {
      this.#transport.disconnect(address)
      if (peer.inc < this.#processInc) this.#options.onClash(address)
    } else if (this.#boot) this.#options.onOtherZone?.(address, peer.zone)
  }

  disconnected(address: string, node: string): void {
    const link = this.routes.links.get(node)
    link?.open.delete(address)
    if (link?.connected === true) return
    this.#boot?.gone(node)
    if (!this.#dialling.isMember(node)) this.routes.links.delete(node)
  }

  refused(address: string, reason: string, isBusy = false): void {
    if (!isBusy) this.#boot?.answered(address, undefined)
    this.#options.log.warn({ address, reason }, 'cannot connect to a peer')
  }

  received(node: string, message: MemberMessage): void {
    this.#inbox.take(node, message, this.syncs)
  }

  // Events of the parts

  #progressed(): void {
    if (!this.#boot) return
    const { time, completeness } = this.core
    this.#boot.progressed(time.lastMs)
    completeness.postpone(time.lastMs)
  }

  #synced({ node, outcome, startedAtMs, whole, direct, memory }: EndedSync): void {
    const link = this.routes.links.get(node)
    this.#options.metrics.peerSyncs[outcome].inc()
    if (link) link.isBooting = outcome === 'unready'
    if (outcome === 'failed' || outcome === 'unready') {
      if (outcome === 'failed') this.#boot?.failed(node)
      else this.#boot?.unready(node, this.core.time.lastMs)
      if (link) link.syncAgainAtMs = this.core.time.lastMs + BEAT_MS
      if (link && whole) link.needsSync = true
      return
    }
    if (!whole) return
    this.#boot?.synced(node)
    this.#meetings.synced(node, memory)
    for (const covered of [node, ...direct]) this.members.synced(covered, startedAtMs)
    this.core.homes.review()
  }

  // Periodic work

  #beginSyncs(nowMs: number): void {
    if (this.#boot) {
      const next = this.#boot.next(nowMs)
      if (next !== undefined && this.syncs.running === 0) this.syncs.start(next, true, true)
      return
    }
    beginSyncs(this, nowMs)
  }

  #endBoot(nowMs: number): void {
    const end = this.#boot?.end(nowMs)
    if (end === undefined || this.#dialling.isProbing(nowMs)) return
    this.#boot = undefined
    this.#options.onBooted(end)
    this.#review()
  }

  #link(address: string, peer: PeerIdentity, nowMs: number): void {
    const link = this.routes.linkTo(peer.node, nowMs)
    const isNew = !link.connected
    link.open.add(address)
    link.peer = peer
    this.#dialling.connected(peer.node, link.open)
    // A booting node starts its own syncs.
    if (isNew && !this.#boot) link.needsSync = true
    this.#laterFacts.connected(peer)
  }

  /** Handles a node that has left or was removed. */
  #drop(node: string): void {
    const ended = memberEntry(this.core, node)?.record.life?.home.inc
    this.members.leave(node, ended ?? this.members.incarnationOf(node))
    // Keep a link with an open channel: it may lead to the next process of the node already, and
    // the transport would not report it again.
    if (this.routes.links.get(node)?.connected !== true) this.routes.links.delete(node)
    this.#laterFacts.left(node)
  }

  #review(): void {
    const state = replicationStateOf({
      isBooting: this.#boot !== undefined,
      isRemoved: this.#departure.isRemoved,
      clock: clockAlarm(this.routes.links.values()),
    })
    if (state.reasons.join() === this.#state.reasons.join()) return
    this.#state = state
    this.#options.onState(state)
  }
}
