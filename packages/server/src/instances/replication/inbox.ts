/**
 * Dispatches the messages of peers.
 *
 * @module
 */

import { LOST_MS, REFUSE_MS, UNKNOWN } from '../constants.ts'
import { reincarnateAfter } from '../liveness/lapse.ts'
import type { DiskCache } from '../loading/disk-cache.ts'
import { stampAt } from '../record/stamp.ts'
import type { Batches, BatchesOptions } from './batches.ts'
import { BATCH_RECORDS_MAX } from './constants.ts'
import type { RenewalForwarder } from './forwarding.ts'
import type {
  BatchMessage,
  Beat,
  DirectMessage,
  MemberMessage,
  ShippedRecord,
} from './wire/messages.ts'
import type { PeerLink } from './peer-link.ts'
import { receive, type Reception } from './receive.ts'
import type { Syncs } from './syncs.ts'

export interface InboxOptions extends BatchesOptions {
  readonly batches: Batches
  readonly forwarding: RenewalForwarder
  readonly isBooting: () => boolean
}

export class Inbox {
  readonly #options: InboxOptions
  /** Plane time of the last message whose sender probably had more records. */
  #backlogAtMs = Number.NEGATIVE_INFINITY

  constructor(options: InboxOptions) {
    this.#options = options
  }

  /** See `Neighbours`. */
  get isCatchingUp(): boolean {
    return this.#options.core.time.lastMs - this.#backlogAtMs < LOST_MS
  }

  /** Handles a message of an authenticated peer, for this node or for relaying. */
  take(node: string, message: MemberMessage, syncs: Syncs): void {
    const { core, routes } = this.#options
    // First, since this call detects a stall, which must be handled before the message.
    const nowMs = core.time.nowMs()
    core.options.metrics.peerMessagesReceived[message.kind].inc()
    if (message.kind !== 'relay') this.#handle(node, message, { nowMs, syncs })
    else if (message.to === core.options.node) {
      this.#handle(message.from, message.message, { nowMs, syncs })
    } else if (message.from === node) routes.passOn(node, message.to, message.message)
  }

  /**
   * Merges a record from a peer. `isNewChange` is true for a new change, and false for a record
   * that is part of a sync.
   */
  receive(from: string, shipped: ShippedRecord, isNewChange: boolean): Reception {
    const { core, forwarding, rejoinLog, isBooting } = this.#options
    const isReturning = rejoinLog.includes(from)
    const before = isReturning ? core.table.find(shipped.key)?.record : undefined
    const home = shipped.record.life?.home
    if (home) this.#reincarnateAfter(home.node, home.inc)
    const reception = receive(core, shipped, {
      isNewChange,
      isBooting: isBooting(),
      handOver: (entry, lastRenewalMs) => {
        forwarding.handOver(entry, lastRenewalMs, core.time.lastMs)
      },
    })
    const entry = isReturning ? core.table.find(shipped.key) : undefined
    if (entry && entry.record !== before) rejoinLog.received(from, entry, before)
    if (reception === 'merged') core.options.metrics.peerRecordsMerged.inc()
    else if (reception !== 'known' && reception !== 'incomplete') {
      core.options.metrics.peerRecordsRefused[reception].inc()
    }
    return reception
  }

  #handle(
    from: string,
    message: DirectMessage,
    { nowMs, syncs }: { readonly nowMs: number; readonly syncs: Syncs },
  ): void {
    const { core, routes, batches, forwarding } = this.#options
    const link = routes.links.get(from)
    if (showsBacklog(message)) this.#backlogAtMs = nowMs
    if (core.memory.diskCache) countReceived(core.memory.diskCache, message)
    switch (message.kind) {
      case 'batch':
        this.#batch(from, message, nowMs)
        break
      case 'ack':
        if (link) batches.acked(link, message, nowMs)
        break
      case 'forward':
        // After a stall, this node does not know how old the message is. The sender will claim the entry.
        if (this.#options.isBooting()) break
        forwarding.received(message, nowMs)
        routes.send(from, { kind: 'forward-ack', seq: message.seq }, nowMs)
        break
      case 'forward-ack':
        forwarding.acked(message.seq)
        break
      case 'digest':
        syncs.answerDigest(from, message, batches.beats())
        break
      case 'digest-answer':
        this.#hear(message.beats, nowMs)
        core.leading.follow(message.memory?.leadingMs)
        syncs.digestAnswered(from, message)
        break
      case 'buckets':
        syncs.answerBuckets(from, message)
        break
      case 'buckets-answer':
        syncs.bucketsAnswered(from, message)
        break
      case 'copy':
        syncs.answerCopy(from, message)
        break
      case 'copy-page':
        syncs.copyAnswered(from, message)
        break
    }
  }

  #batch(from: string, message: BatchMessage, nowMs: number): void {
    const { core, routes } = this.#options
    this.#hear(message.beats, nowMs)
    core.leading.follow(message.leadingMs)
    const missing: number[] = []
    message.records.forEach((record, at) => {
      if (this.receive(from, record, true) === 'incomplete') missing.push(at)
    })
    const { inc } = core.stamps.origin
    routes.send(from, { kind: 'ack', seq: message.seq, inc, missing }, nowMs)
    const link = routes.links.get(from)
    if (!link) return
    link.direct = new Set(message.direct)
    link.clockOffsetMs = message.wallMs - core.options.clock.wallMs()
    core.leading.hear(message.wallMs)
    if (message.hasBacklog !== true) link.backlogSinceMs = UNKNOWN
    else if (link.backlogSinceMs === UNKNOWN) link.backlogSinceMs = nowMs
    if (message.hasBacklog === true) link.forgetMatch()
    // The digest of an overtaken batch may lack the changes of the batch that overtook it.
    const isOvertaken = message.seq < link.heardSeq
    link.heardSeq = message.seq
    const isIdle = message.records.length === 0 && message.hasBacklog !== true
    if (!isOvertaken && isIdle && link.outbox.size === 0) this.#compare(link, message)
  }

  /** Compares the digests. Without pending changes they should be equal. */
  #compare(link: PeerLink, { root }: BatchMessage): void {
    const [a, b] = this.#options.core.digest.root
    link.digestEqual = root[0] === a && root[1] === b
    link.mismatches = link.digestEqual ? 0 : link.mismatches + 1
  }

  /** See `reincarnateAfter`. Does nothing unless a peer knows a later incarnation of this node. */
  #reincarnateAfter(node: string, inc: number): void {
    const { core } = this.#options
    if (node === core.options.node && inc > core.stamps.origin.inc) reincarnateAfter(core, inc)
  }

  #hear(beats: readonly Beat[], nowMs: number): void {
    const { core, members } = this.#options
    const incMax = stampAt(core.options.clock.wallMs() + REFUSE_MS)
    for (const beat of beats) {
      if (beat.inc <= incMax) this.#reincarnateAfter(beat.node, beat.inc)
      if (beat.node === core.options.node || !members.hear(beat, nowMs, incMax)) continue
      // This is the first beat from that node. Until now, this node decided about the other node's
      // instances, which it knew from disk, so visit those instances again.
      for (const group of core.homes.groups()) {
        if (group.origin.node === beat.node) core.homes.walk(group)
      }
    }
  }
}

/** Tells the cache of a starting node which records a message carries whole. */
function countReceived(cache: DiskCache, message: DirectMessage): void {
  if ('records' in message) for (const { record } of message.records) cache.received(record)
  if (message.kind !== 'copy-page') return
  for (const item of message.items) if ('record' in item) cache.received(item.record)
}

/** True for a batch that reports a backlog, and for any full message. */
function showsBacklog(message: DirectMessage): boolean {
  if (message.kind === 'batch' && message.hasBacklog === true) return true
  return recordCountOf(message) >= BATCH_RECORDS_MAX
}

/** Returns the number of records that a message carries or compares. */
function recordCountOf(message: DirectMessage): number {
  if (message.kind === 'buckets') return message.held.length
  if (message.kind === 'copy-page') return message.items.length
  return 'records' in message ? message.records.length : 0
}
