/**
 * The state of the cluster from the view of this node, for operators.
 *
 * @module
 */

import { RegistryError, type ZoneView } from '@rollcall/protocol'
import { isLive } from '../../record/record.ts'
import { HEX, LANE_DIGITS } from '../constants.ts'
import { hasOtherMembers, membersSeen, type Scheme } from './membership.ts'
import type { Replicator } from '../replicator.ts'

/** The part of `GET /cluster` about the instance plane. */
export interface ClusterStatus {
  readonly ready: boolean
  /** The number of members, including this node and excluding replaced members. */
  readonly members: number
  readonly alive: number
  /** The number of lost members whose address now leads to another node. */
  readonly replaced: number
  /** True while this node hears fewer than half of the members. */
  readonly minority: boolean
  /** True while protection holds an instance. */
  readonly protected: boolean
  readonly records: number
  /** The digest of all records, hexadecimal. Equal on nodes with the same records. */
  readonly root: string
}

/** One line of `GET /cluster/members`. */
export interface MemberStatus {
  readonly id: string
  /** `host:port` */
  readonly address: string
  readonly scheme: Scheme
  readonly zone: string
  readonly incarnation: number
  readonly self: boolean
  readonly state: 'alive' | 'lost' | 'removed'
  /** The node that now has the address of this lost member, if any. */
  readonly replacedBy: string | undefined
  readonly lastHeardMs: number | undefined
  /** The number of records that are queued for this member. */
  readonly outbox: number
  /**
   * Age of the oldest queued record in milliseconds, or 0. For a lost member, at least the time for
   * which it has been silent.
   */
  readonly lag: number
  /**
   * See `PeerLink.isInSync`. Undefined for a member that is not alive.
   */
  readonly digestEqual: boolean | undefined
  /** The member's wall clock minus this node's wall clock. */
  readonly clockOffsetMs: number | undefined
}

export class ClusterStatusView {
  readonly #replicator: Replicator

  constructor(replicator: Replicator) {
    this.#replicator = replicator
  }

  get hasOthers(): boolean {
    return hasOtherMembers(this.#replicator.core)
  }

  status(): ClusterStatus {
    const { core, state, isolation } = this.#replicator
    const present = this.members().filter((member) => member.state !== 'removed')
    const members = present.filter((member) => member.replacedBy === undefined)
    const { digest, protection, liveCount, tombstones } = core
    return {
      ready: state.ready,
      members: members.length,
      alive: members.filter((member) => member.state === 'alive').length,
      replaced: present.length - members.length,
      minority: isolation.isCutOff,
      protected: protection.heldCount > 0,
      records: liveCount + tombstones.size,
      root: digest.root.map((lane) => lane.toString(HEX).padStart(LANE_DIGITS, '0')).join(''),
    }
  }

  /** Returns every member including this node, and former members until their tombstones expire. */
  members(): MemberStatus[] {
    const { core, members: heard, routes, address, replacements } = this.#replicator
    const { node, zone } = core.options
    const nowMs = core.time.nowMs()
    const seen = [...membersSeen(core)].map((member): MemberStatus => {
      const link = routes.links.get(member.node)
      const self = member.node === node
      const silentMs = heard.silentMs(member.node, nowMs)
      const isAlive = self || heard.isAlive(member.node, nowMs)
      const isMember = isLive(member.entry.record)
      const isLost = isMember && !isAlive
      const waitedMs = link?.waitedMs(nowMs) ?? 0
      return {
        id: member.node,
        address: self ? address : member.address,
        scheme: member.scheme,
        zone,
        incarnation: self ? core.stamps.origin.inc : heard.incarnationOf(member.node),
        self,
        state: !isMember ? 'removed' : isAlive ? 'alive' : 'lost',
        replacedBy: isLost ? replacements.successorOf(member.node) : undefined,
        lastHeardMs: self ? 0 : silentMs && Math.round(silentMs),
        outbox: link?.outbox.size ?? 0,
        lag: Math.round(isLost ? Math.max(waitedMs, silentMs ?? 0) : waitedMs),
        digestEqual: self ? true : isAlive ? link?.isInSync(nowMs) : undefined,
        clockOffsetMs: self ? 0 : link?.clockOffsetMs,
      }
    })
    return seen.toSorted((left, right) => (left.id < right.id ? -1 : 1))
  }

  zones(): readonly ZoneView[] {
    return this.#replicator.zones.views()
  }

  removeZone(zone: string): void {
    this.#replicator.zones.remove(zone)
  }

  /** Removes a member from the cluster. Throws `member_not_found`. */
  removeMember(node: string): 'left' | 'dead' {
    const removed = this.#replicator.remove(node)
    if (removed !== undefined) return removed === 'alive' ? 'left' : 'dead'
    const message = `There is no member "${node}"; GET /registry/v1/cluster/members lists them.`
    throw new RegistryError('member_not_found', message, { details: { member: node } })
  }
}
