/**
 * When a lost node is back and synchronized, logs how many changes each of the two nodes had
 * missed.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { Entry } from '../../table/entry.ts'
import { isLive, type InstanceRecord } from '../../record/record.ts'
import type { Members } from './members.ts'
import type { Routes } from '../routes.ts'

/** Instances of which one side had a newer state since the loss. */
interface Differences {
  readonly received: Set<Entry>
  readonly sent: Set<Entry>
  /** Counts the instances that did not fit into `sent`. One may count twice. */
  sentUntracked: number
  /** Instances that have ended at the other node. */
  readonly removed: Set<Entry>
  /** Plane time of the sync. */
  syncedAtMs: number | undefined
}

/**
 * How long to wait after the sync for the last changes to be acknowledged. Waiting for an empty
 * queue is not enough, since it never empties while records change constantly.
 */
const SETTLE_MS = 2_000

/** An empty node lacks all instances, and enlarging a set of that size would stall this node. */
const TRACKED_MAX = 50_000

export interface RejoinLogOptions {
  readonly members: Members
  readonly routes: Routes
  readonly log: Logger
}

export class RejoinLog {
  readonly #options: RejoinLogOptions
  /** The differences for each lost node, kept until the sync after its return. */
  readonly #differences = new Map<string, Differences>()

  constructor(options: RejoinLogOptions) {
    this.#options = options
  }

  /** True for a lost node, until the sync after its return. */
  includes(node: string): boolean {
    return this.#differences.has(node)
  }

  /** Counts an entry that was changed by a record from `node`. */
  received(node: string, entry: Entry, before: InstanceRecord | undefined): void {
    const differences = this.#differences.get(node)
    if (!differences || entry.service.name === DISCOVERY_SERVICE) return
    differences.sent.delete(entry)
    if (isLive(entry.record)) differences.received.add(entry)
    else if (before && isLive(before)) differences.removed.add(entry)
  }

  /** Counts the entries that `node` lacked or had in an older state. */
  sent(node: string, entries: Iterable<Entry>): void {
    const differences = this.#differences.get(node)
    if (!differences) return
    for (const entry of entries) {
      if (!isLive(entry.record) || entry.service.name === DISCOVERY_SERVICE) continue
      if (differences.sent.size < TRACKED_MAX) differences.sent.add(entry)
      else differences.sentUntracked += 1
    }
  }

  tick(nowMs: number): void {
    const { members, routes, log } = this.#options
    for (const node of this.#differences.keys()) {
      if (!routes.links.has(node)) this.#differences.delete(node)
    }
    for (const { node, outbox } of routes.links.values()) {
      const differences = this.#differences.get(node)
      const isLost = members.silentMs(node, nowMs) !== undefined && !members.isAlive(node, nowMs)
      if (isLost && !differences) {
        this.#differences.set(node, nothing())
      }
      if (!differences || members.known([node], nowMs).length === 0) continue
      differences.syncedAtMs ??= nowMs
      if (outbox.size > 0 && nowMs - differences.syncedAtMs < SETTLE_MS) continue
      this.#differences.delete(node)
      const { received, sent, sentUntracked, removed } = differences
      const facts = {
        received: received.size,
        sent: sent.size + sentUntracked,
        removed: removed.size,
      }
      log.info({ member: node, ...facts }, 'synchronized with a lost node that is back')
    }
  }
}

function nothing(): Differences {
  return {
    received: new Set(),
    sent: new Set(),
    sentUntracked: 0,
    removed: new Set(),
    syncedAtMs: undefined,
  }
}
