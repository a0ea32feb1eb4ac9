/**
 * Removes rules of the protocol from the production code, one function each.
 *
 * @module
 */

import { FOLLOW_MS, HORIZON_MS } from '../../../src/instances/constants.ts'
import * as deadlines from '../../../src/instances/liveness/deadline.ts'
import * as lapses from '../../../src/instances/liveness/lapse.ts'
import { stampsOf } from '../../../src/instances/loading/load.ts'
import { PlaneCore } from '../../../src/instances/plane-core.ts'
import { InstancePlane } from '../../../src/instances/plane.ts'
import * as merging from '../../../src/instances/record/merge.ts'
import { isLive, type InstanceRecord, type Life } from '../../../src/instances/record/record.ts'
import { compareStamps, stampAt, type Origin } from '../../../src/instances/record/stamp.ts'
import { Members } from '../../../src/instances/replication/members/members.ts'
import type { DirectMessage } from '../../../src/instances/replication/wire/messages.ts'
import { Outbox } from '../../../src/instances/replication/outbox.ts'
import * as receiving from '../../../src/instances/replication/receive.ts'
import { Replicator } from '../../../src/instances/replication/replicator.ts'
import * as plans from '../../../src/instances/replication/sync-plan.ts'
import { Routes } from '../../../src/instances/replication/routes.ts'
import { replace } from './replace.ts'

/** A home is a node, not an incarnation: after a restart it is still the home of its earlier instances. */
export function homeIsNode(): void {
  const latest = (members: Members, { node, inc }: Origin) => ({
    node,
    inc: Math.max(inc, members.incarnationOf(node)),
  })
  replace(PlaneCore.prototype, 'isOwn', () => {
    return function (this: PlaneCore, { node }) {
      return node === this.options.node
    }
  })
  replace(Members.prototype, 'standing', (original) => {
    return function (this: Members, home, nowMs) {
      return original.call(this, latest(this, home), nowMs)
    }
  })
  replace(Members.prototype, 'lostAtMs', (original) => {
    return function (this: Members, home, nowMs) {
      return original.call(this, latest(this, home), nowMs)
    }
  })
}

/** A home that hears a peer again extends all its deadlines by a ttl, since renewals may have been lost. */
export function freshTtlAtHeal(): void {
  replace(Replicator.prototype, 'received', (original) => {
    return function (this: Replicator, node, message) {
      const { core, members } = this
      const wasLost = members.isKnown(node) && !members.isAlive(node, core.time.lastMs)
      original.call(this, node, message)
      if (!wasLost || !members.isAlive(node, core.time.lastMs)) return
      for (const entry of core.table.entries()) {
        if (entry.home?.standing !== 'own') continue
        entry.lastRenewalMs = core.time.lastMs
        deadlines.watchDeadline(core, entry)
      }
    }
  })
}

/** Renewals never refresh the version. */
export function noRefresh(): void {
  replace(deadlines, 'isStale', () => () => false)
}

/** Records beyond the horizon are kept until they end. */
export function noHorizonDrop(): void {
  replace(PlaneCore.prototype, 'drop', (original) => {
    return function (this: PlaneCore, entry) {
      if (isLive(entry.record)) this.wheel.schedule(entry, this.time.lastMs + HORIZON_MS)
      else original.call(this, entry)
    }
  })
}

/** A returning home is trusted at once, without a sync. */
export function trustedUnsynced(): void {
  replace(Members.prototype, 'standing', (original) => {
    return function (this: Members, home, nowMs) {
      const standing = original.call(this, home, nowMs)
      return standing === 'doubted' && this.isAlive(home.node, nowMs) ? 'trusted' : standing
    }
  })
}

/** A node does not take a later incarnation than the one that a peer knows. */
export function outlivesNobody(): void {
  replace(lapses, 'reincarnateAfter', () => () => {})
}

/** Records with a stamp more than a minute ahead are rejected. */
export function refusesAhead(): void {
  replace(receiving, 'receive', (original) => (core, shipped, way) => {
    const lastStamp = stampAt(core.options.clock.wallMs() + FOLLOW_MS)
    if (stampsOf(shipped.record).some((at) => at > lastStamp)) return 'future'
    return original(core, shipped, way)
  })
}

/** A record has a single version for all its parts. */
export function oneWhole(): void {
  replace(merging, 'merge', () => (left, right) => {
    if (!left.life || !right.life) return right.life ? right : left
    if (merging.compareLives(left.life, right.life) >= 0) return left
    return { ...right, content: right.content ?? left.content }
  })
  replace(PlaneCore.prototype, 'write', (original) => {
    return function (this: PlaneCore, ...[entry, parts, note]) {
      const { life, content, override } = entry.record
      const lifeVersion = life && this.stamps.next(life.lifeVersion)
      const whole = { content, override, ...parts }
      if (!parts.life && life && lifeVersion)
        original.call(this, entry, { ...whole, life: { ...life, lifeVersion } }, note)
      else original.call(this, entry, whole, note)
    }
  })
  replace(Outbox.prototype, 'add', (original) => {
    return function (this: Outbox, entry) {
      original.call(this, entry, false)
    }
  })
}

/** The later version of a life wins, even over a cancel of its lifetime. */
export function byVersionAlone(): void {
  replace(merging, 'merge', () => mergeByVersion)
}

function mergeByVersion(left: InstanceRecord, right: InstanceRecord): InstanceRecord {
  const life = later(left.life, right.life, compareVersions)
  const content = later(left.content, right.content, (one, other) =>
    compareStamps(one.contentVersion, other.contentVersion),
  )
  const override = later(left.override, right.override, (one, other) =>
    compareStamps(one.over, other.over),
  )
  if (life === left.life && content === left.content && override === left.override) return left
  return { life, content, override }
}

function compareVersions(left: Life, right: Life): number {
  return (
    compareStamps(left.lifeVersion, right.lifeVersion) ||
    Number(left.evicted) - Number(right.evicted)
  )
}

function later<T>(
  left: T | null,
  right: T | null,
  compare: (left: T, right: T) => number,
): T | null {
  if (left === null || right === null) return left ?? right
  return compare(left, right) >= 0 ? left : right
}

/** Clients send no session. */
export function noSessions(): void {
  replace(InstancePlane.prototype, 'register', (original) => {
    return function (this: InstancePlane, request) {
      return original.call(this, { ...request, session: undefined })
    }
  })
  replace(InstancePlane.prototype, 'renew', (original) => {
    return function (this: InstancePlane, ref, evidence) {
      return original.call(this, ref, { ...evidence, session: undefined })
    }
  })
  replace(InstancePlane.prototype, 'cancel', (original) => {
    return function (this: InstancePlane, ...[ref, , context]) {
      original.call(this, ref, undefined, context)
    }
  })
}

/** Messages without a direct way are dropped. */
export function noRelay(is: (message: DirectMessage) => boolean = () => true): void {
  replace(Routes.prototype, 'send', (original) => {
    return function (this: Routes, ...[to, message, nowMs]) {
      return is(message) ? this.sendDirect(to, message) : original.call(this, to, message, nowMs)
    }
  })
}

/** A sent message counts as acknowledged. */
export function sentIsTaken(): void {
  replace(Outbox.prototype, 'sent', (original) => {
    return function (this: Outbox, ...sent) {
      original.apply(this, sent)
      this.acked(sent[0], [], sent[2].atMs)
    }
  })
}

/** Only booting nodes start syncs. */
export function noSyncs(): void {
  replace(plans, 'beginSyncs', () => () => {})
}
