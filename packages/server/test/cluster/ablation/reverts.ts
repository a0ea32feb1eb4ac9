/**
 * Reverts the fixes of faults that the simulator or an operator has found, one function each.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import { LOST_MS, UNKNOWN } from '../../../src/instances/constants.ts'
import { find } from '../../../src/instances/table/find.ts'
import * as aging from '../../../src/instances/loading/aged.ts'
import * as memories from '../../../src/instances/loading/memory.ts'
import { hide } from '../../../src/instances/liveness/orphans.ts'
import { InstancePlane } from '../../../src/instances/plane.ts'
import { HybridClock } from '../../../src/instances/record/hybrid-clock.ts'
import { isLive } from '../../../src/instances/record/record.ts'
import { BATCHES_IN_FLIGHT_MAX } from '../../../src/instances/replication/constants.ts'
import { Meetings } from '../../../src/instances/replication/meetings.ts'
import { Members } from '../../../src/instances/replication/members/members.ts'
import { memberEntry } from '../../../src/instances/replication/members/membership.ts'
import { EMPTY_BATCH, Outbox } from '../../../src/instances/replication/outbox.ts'
import { PeerLink } from '../../../src/instances/replication/peer-link.ts'
import * as receiving from '../../../src/instances/replication/receive.ts'
import { Replicator } from '../../../src/instances/replication/replicator.ts'
import { replace } from './replace.ts'

type Load = InstancePlane['load']

function loadWith(
  change: (plane: InstancePlane, ...given: Parameters<Load>) => Parameters<Load>,
): void {
  replace(InstancePlane.prototype, 'load', (original) => {
    return function (this: InstancePlane, ...given) {
      return original.apply(this, change(this, ...given))
    }
  })
}

/** A node that has copied the instances of a peer discards its disk. */
export function discardsDisk(): void {
  loadWith((plane, instances, downMs) => [
    plane.core.memory.peersServedMs > 0 ? [] : instances,
    downMs,
  ])
}

/** A disk has no tombstones. */
export function savesNoTombstones(): void {
  loadWith((_plane, instances, downMs) => [
    [...instances].filter(({ record }) => isLive(record)),
    downMs,
  ])
}

/** An instance that the peers lack has ended if its home is trusted. */
export function trustsHomeOverDisk(): void {
  loadWith(({ core }, instances, downMs) => [
    [...instances].filter(
      ({ record: { life } }) => !life || core.homes.standingOf(life.home) !== 'trusted',
    ),
    downMs,
  ])
}

/** Every instance from disk gets a full ttl. */
export function ignoresDowntime(): void {
  loadWith((_plane, instances) => [instances, 0])
}

/** A record that the peers lack is always news to them. */
export function peersForgetNothing(): void {
  replace(memories.Memory.prototype, 'mayBeForgotten', () => () => false)
}

/** Records that are too old for syncs stay on their node. */
export function keepsAgedRecords(): void {
  replace(aging, 'reviewAged', () => () => {})
}

/** A node knows only the peers in its options. */
export function forgetsPeers(): void {
  replace(Meetings.prototype, 'start', () => () => {})
}

/** A request that changes nothing on its node is never a write. */
export function trustsOwnTable(): void {
  replace(memories, 'isLatest', () => () => true)
}

function dropsHideTime(when: (way: receiving.ReceiveOptions, isKnown: boolean) => boolean): void {
  replace(receiving, 'receive', (original) => (core, shipped, way) => {
    const { key, record } = shipped
    return original(
      core,
      when(way, core.table.find(key) !== undefined) ? { key, record } : shipped,
      way,
    )
  })
}

/** Only syncs contain hide times. */
export function batchesWithoutHideTimes(): void {
  dropsHideTime(({ isNewChange }) => isNewChange)
}

/** A running node uses the hide time of a peer only for a new key. */
export function hideTimesOnlyForNewKeys(): void {
  dropsHideTime(({ isBooting }, isKnown) => isKnown && !isBooting)
}

/** A booting node keeps its own hide times. */
export function bootsWithOwnHideTimes(): void {
  dropsHideTime(({ isBooting }, isKnown) => isKnown && isBooting)
}

/** An instance that the sender hides is first shown, then hidden. */
export function showsBeforeHiding(): void {
  replace(receiving, 'receive', (original) => (core, shipped, way) => {
    const { key, orphan } = shipped
    if (orphan?.hidden !== true) return original(core, shipped, way)
    const reception = original(core, { ...shipped, orphan: { ...orphan, hidden: false } }, way)
    const entry = core.table.find(key)
    if (entry?.isShown() === true && reception === 'merged') hide(core, entry)
    return reception
  })
}

/** Instances that register at other homes are no newcomers. */
export function newcomersOnlyAtHome(): void {
  replace(receiving, 'receive', (original) => (core, shipped, way) => {
    return original(core, shipped, { ...way, isNewChange: false })
  })
}

/** An instance stays held in the set of its service when another node claims it. */
export function holdsAfterHandOver(): void {
  replace(receiving, 'receive', (original) => (core, shipped, way) => {
    const entry = core.table.find(shipped.key)
    const wasHeld = entry !== undefined && core.protection.isHeld(entry)
    const reception = original(core, shipped, way)
    if (wasHeld && entry.isShown()) core.protection.lapse(entry, core.time.lastMs)
    return reception
  })
}

/** A long stall gives every visible instance another ttl. */
export function stallRenewsAll(): void {
  replace(Replicator.prototype, 'fenced', (original) => {
    return function (this: Replicator) {
      original.call(this)
      for (const entry of this.core.table.entries()) if (!entry.hidden) entry.hideAtMs = UNKNOWN
    }
  })
}

/** A goodbye ends the latest known incarnation of its node. */
export function goodbyeEndsLatest(): void {
  replace(Members.prototype, 'leave', (original) => {
    return function (this: Members, node, inc) {
      original.call(this, node, Math.max(inc, this.incarnationOf(node)))
    }
  })
}

/** A process continues the membership of the earlier one. */
export function continuesMembership(): void {
  replace(InstancePlane.prototype, 'registerSelf', (original) => {
    return function (this: InstancePlane, facts) {
      const own = memberEntry(this.core, this.place.node)
      if (own) this.core.adopt(own)
      original.call(this, facts)
    }
  })
}

function dropsLinks(when: (link: PeerLink, hasLeft: boolean) => boolean): void {
  const left = new Set<string>()
  replace(Members.prototype, 'leave', (original) => {
    return function (this: Members, node, inc) {
      left.add(node)
      original.call(this, node, inc)
    }
  })
  replace(Replicator.prototype, 'tick', (original) => {
    return function (this: Replicator, nowMs) {
      original.call(this, nowMs)
      const { links } = this.routes
      for (const link of links.values())
        if (when(link, left.has(link.node))) links.delete(link.node)
      left.clear()
    }
  })
}

/** A goodbye removes the link, although its channel is open. */
export function goodbyeDropsLink(): void {
  dropsLinks((_link, hasLeft) => hasLeft)
}

/** A member has a link only once a channel was open. */
export function linksOnlyReached(): void {
  dropsLinks(({ peer }) => peer === undefined)
}

/** The queue for a silent peer is always dropped. */
export function dropsQueueOfSilent(): void {
  replace(PeerLink.prototype, 'giveUp', () => {
    return function (this: PeerLink) {
      this.needsSync = true
      this.outbox.clear()
    }
  })
}

/** The queue for a silent peer is never dropped. */
export function keepsQueueOfDead(): void {
  replace(PeerLink.prototype, 'giveUp', () => {
    return function (this: PeerLink) {
      this.needsSync = true
    }
  })
}

/** All unacknowledged batches to a peer fill one window, also the heartbeats on a broken link. */
export function routesShareWindow(): void {
  const sentTimes = new Map<Outbox, Map<number, number>>()
  replace(Outbox.prototype, 'sent', (original) => {
    return function (this: Outbox, ...[seq, batch, how]) {
      getOrAdd(sentTimes, this, () => new Map<number, number>()).set(seq, how.atMs)
      original.call(this, seq, batch, how)
    }
  })
  replace(Outbox.prototype, 'acked', (original) => {
    return function (this: Outbox, ...[seq, missing, nowMs]) {
      sentTimes.get(this)?.delete(seq)
      return original.call(this, seq, missing, nowMs)
    }
  })
  replace(Outbox.prototype, 'take', (original) => {
    return function (this: Outbox, nowMs, route) {
      const sinceMs = nowMs - Math.min(LOST_MS, 4 * this.resendMs)
      const awaited = [...(sentTimes.get(this)?.values() ?? [])].filter((atMs) => atMs > sinceMs)
      if (awaited.length < BATCHES_IN_FLIGHT_MAX) return original.call(this, nowMs, route)
      return EMPTY_BATCH
    }
  })
}

/** A node confirms the changes of every node that it hears. */
export function confirmsUnsynced(): void {
  replace(Members.prototype, 'known', () => {
    return function (this: Members, nodes, nowMs) {
      return nodes.filter((node) => this.isAlive(node, nowMs))
    }
  })
}

function renewsDespite(
  isAccepted: (named: number, current: { content: number; client: number }) => boolean,
): void {
  replace(InstancePlane.prototype, 'renew', (original) => {
    return function (this: InstancePlane, ref, evidence = {}) {
      const content = find(this.core, ref)?.record.content
      const current = {
        content: content?.contentVersion.at ?? 0,
        client: content?.clientVersion.at ?? 0,
      }
      const isIgnored = isAccepted(evidence.content ?? 0, current)
      return original.call(this, ref, isIgnored ? { session: evidence.session } : evidence)
    }
  })
}

/** A renewal may name any earlier content. */
export function acceptsEarlierContent(): void {
  renewsDespite((named, { client }) => named < client)
}

/** A patch counts as later than every registration with an earlier stamp. */
export function patchHidesRegistration(): void {
  renewsDespite((named, { content, client }) => content !== client && named <= content)
}

/** Every node creates the same successor of a stamp that is ahead. */
export function sameSuccessors(): void {
  replace(HybridClock.prototype, 'next', (original) => {
    return function (this: HybridClock, ...previous) {
      const { at, by } = original.call(this)
      return { at: Math.max(at, ...previous.map((stamp) => (stamp?.at ?? 0) + 1)), by }
    }
  })
}

/** A starting node accepts forwarded renewals, whose age it does not know. */
export function startsWithForwards(): void {
  replace(Replicator.prototype, 'received', (original) => {
    return function (this: Replicator, node, message) {
      original.call(this, node, message)
      if (message.kind !== 'forward' || this.state.ready) return
      this.forwarding.received(message, this.core.time.lastMs)
    }
  })
}

/** An earlier incarnation of this node is a home like any other. */
export function forwardsToItself(): void {
  replace(Replicator.prototype, 'standing', () => {
    return function (this: Replicator, home) {
      return this.members.standing(home, this.core.time.lastMs)
    }
  })
}
