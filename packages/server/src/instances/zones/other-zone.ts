/**
 * One other zone: its replica, the follower that fills it, and whether the zone is reachable.
 *
 * @module
 */

import { DISCOVERY_SERVICE, type ZoneView } from '@rollcall/protocol'
import { addressOf, schemeOf, type Scheme } from '../replication/members/membership.ts'
import { FIRST_ANSWER_MS, LINK_ADVICE, UNREACHABLE_MS } from './constants.ts'
import type { Send, ZoneNote } from './messages.ts'
import type { Contact, Contacts } from './contacts.ts'
import { Follower } from './follower.ts'
import type { RemoteEntry, HomeZone } from '../table/entry.ts'
import { Replica, type ReplicaOptions } from './replica.ts'
import { Sources } from './sources.ts'

export interface OtherZoneOptions extends ReplicaOptions {
  readonly selection: readonly string[]
  readonly hideAfterMs: number
  readonly contacts: Contacts
  readonly send: Send
}

export class OtherZone {
  readonly zone: string
  readonly selection: readonly string[]
  readonly replica: Replica
  readonly sources: Sources
  readonly follower: Follower
  /** See `ZoneNote`. */
  epoch = 0
  readonly #options: OtherZoneOptions
  /** When this node warns that the zone has never answered. Infinite after the warning. */
  #warnAtMs: number

  constructor(options: OtherZoneOptions) {
    const self = options.core.options
    const { clock } = self
    this.#options = options
    this.#warnAtMs = clock.monotonicMs() + FIRST_ANSWER_MS
    this.zone = options.zone
    this.selection = options.selection
    this.replica = new Replica(options)
    this.sources = new Sources({ ...options, self, clock })
    this.follower = new Follower({
      ...options,
      clock,
      replica: this.replica,
      sources: this.sources,
    })
  }

  get isRemoved(): boolean {
    return isRemoval(this.epoch)
  }

  /** Whether the replica was ever filled. */
  get hasCopy(): boolean {
    return this.follower.currentAtMs > -Infinity
  }

  /** Removes the zone, or accepts it again, if `epoch` is later than the known epoch. */
  advance(epoch: number): void {
    if (epoch <= this.epoch) return
    this.epoch = epoch
    if (!this.isRemoved) return
    this.follower.stop()
    this.follower.currentAtMs = -Infinity
    this.replica.gap = 'starting'
    this.review()
  }

  tick(): void {
    // A peer of an older release cannot show remote instances. Wait for its upgrade, or the answers of this
    // zone would depend on the node that a client asks.
    const isWaiting = !this.hasCopy && this.#options.contacts.hasOlderPeer
    if (this.isRemoved || isWaiting) this.follower.stop()
    else {
      this.follower.tick()
      this.#warnIfNeverHeard()
    }
    this.review()
    this.replica.tick()
  }

  /** Updates the state of the zone, which its instances show as `homeZone`. */
  review(): void {
    const { zone, replica } = this
    const { clock, log } = this.#options.core.options
    const silentMs = clock.monotonicMs() - replica.heardAtMs
    const state = this.#stateAfter(silentMs)
    if (state === replica.homeZone.state) return
    const isSilent = state === 'unreachable' || state === 'expired'
    const facts = { zone, instances: replica.shownCount }
    replica.enter({
      zone,
      state,
      unreachableSinceMs: isSilent ? Math.round(clock.wallMs() - silentMs) : 0,
    })
    if (state === 'unreachable') log.warn(facts, 'a zone is unreachable; its instances stay listed')
    else if (state === 'expired')
      log.warn(facts, 'a zone is unreachable for too long; hid its instances')
    else if (state === 'removed') log.info(facts, 'a zone was removed')
    else log.info({ zone }, 'a zone is reachable again')
  }

  note(): ZoneNote {
    const { zone, epoch, follower, sources } = this
    const isRelay = follower.phase === 'synced' && sources.isDirect(follower.source)
    const ageMs = this.#options.core.options.clock.monotonicMs() - follower.currentAtMs
    return {
      zone,
      epoch,
      isRelay,
      ageMs: this.hasCopy ? Math.max(0, Math.round(ageMs)) : undefined,
    }
  }

  view(): ZoneView {
    const { zone, replica, follower, selection, hasCopy } = this
    const { state } = replica.homeZone
    const waits = this.#options.contacts.hasOlderPeer ? 'waiting_for_upgrade' : 'connecting'
    const nodes = this.contacts().filter(({ isListed }) => isListed)
    return {
      zone,
      state: hasCopy && state !== 'removed' ? state : waits,
      reachable: hasCopy && state === 'reachable',
      lagMs: this.note().ageMs ?? null,
      instances: replica.shownCount - this.#nodes().filter((node) => node.isShown()).length,
      services: [...selection],
      via: follower.phase === 'opening' ? null : (follower.source?.replace(' ', '/') ?? null),
      nodes: nodes.map(({ node, scheme, address }) => ({
        id: node,
        http: `${scheme}://${address}`,
      })),
    }
  }

  /** The nodes of the zone, including those that have recently stopped. */
  contacts(): (Contact & { readonly scheme: Scheme; readonly isListed: boolean })[] {
    return this.#nodes().map(({ id: node, copy: { record, isListed } }) => {
      const url = record.content?.addresses[0] ?? ''
      return { zone: this.zone, node, address: addressOf(url), scheme: schemeOf(url), isListed }
    })
  }

  #warnIfNeverHeard(): void {
    const { clock, log } = this.#options.core.options
    if (clock.monotonicMs() < this.#warnAtMs) return
    this.#warnAtMs = Infinity
    if (this.hasCopy || this.follower.phase === 'syncing') return
    log.warn({ zone: this.zone, reason: LINK_ADVICE }, 'a linked zone has never answered')
  }

  #nodes(): RemoteEntry[] {
    const nodes: RemoteEntry[] = []
    for (const { remotes } of this.#options.core.table.named(DISCOVERY_SERVICE)) {
      for (const ofSameId of remotes?.values() ?? []) {
        for (const remote of ofSameId)
          if (remote.replica === this.replica && remote.copy.record.content) nodes.push(remote)
      }
    }
    return nodes
  }

  #stateAfter(silentMs: number): HomeZone['state'] {
    const { state } = this.replica.homeZone
    if (this.isRemoved) return 'removed'
    // Before the end of a sync, the replica may contain instances that have ended.
    if (silentMs < UNREACHABLE_MS) return this.follower.phase === 'synced' ? 'reachable' : state
    if (silentMs === Infinity || (state === 'removed' && !this.hasCopy)) return state
    return silentMs < this.#options.hideAfterMs ? 'unreachable' : 'expired'
  }
}

export function isRemoval(epoch: number): boolean {
  return epoch % 2 === 1
}
