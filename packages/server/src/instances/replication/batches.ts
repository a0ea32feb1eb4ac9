/**
 * Sends changed records and heartbeats to each peer.
 *
 * The first change after a quiet time is sent at once, and the changes of the next 5 ms together.
 * A heartbeat is sent every second in any case. If a peer cannot be reached directly, another peer
 * relays its records. An empty heartbeat then also takes the direct route, to notice when it works
 * again.
 *
 * @module
 */

import type { Entry } from '../table/entry.ts'
import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { ACK_FRESH_MS, BATCH_EVERY_MS, BEAT_MS } from './constants.ts'
import type { AckMessage, BatchMessage, Beat } from './wire/messages.ts'
import { BACKLOG_PEER_VERSION } from './wire/peer-version.ts'
import { EMPTY_BATCH, type NextBatch } from './outbox.ts'
import type { PeerLink } from './peer-link.ts'
import type { RejoinLog } from './members/rejoin-log.ts'
import type { Routes } from './routes.ts'
import { isStale } from '../liveness/deadline.ts'
import { isLive } from '../record/record.ts'
import type { Members } from './members/members.ts'
import { memberEntry } from './members/membership.ts'

export interface BatchesOptions {
  readonly core: PlaneCore
  readonly routes: Routes
  readonly rejoinLog: RejoinLog
  readonly members: Members
}

export class Batches {
  readonly #options: BatchesOptions
  /** Callbacks that wait until a peer has the current state of an entry. */
  readonly #shipped = new Map<Entry, Set<() => void>>()
  #seq = 0
  #beatCounter = 0
  #beatAtMs = 0
  #flushing = false

  constructor(options: BatchesOptions) {
    this.#options = options
  }

  /** Queues a changed record for every peer. */
  wrote(entry: Entry, lifeOnly: boolean): void {
    const { core, routes } = this.#options
    for (const link of routes.links.values()) this.#enqueue(link, entry, lifeOnly)
    if (routes.links.size > 0) this.#flushSoon(core.time.lastMs)
  }

  /** Queues the complete record of an entry for one peer. */
  queueFor(link: PeerLink, entry: Entry): void {
    this.#enqueue(link, entry, false)
    this.#flushSoon(this.#options.core.time.lastMs)
  }

  /**
   * Calls `done` when any peer has the current state of an entry, or at once if no peer responds.
   * Returns a function that cancels the call.
   */
  whenShippedToAny(entry: Entry, done: () => void): () => void {
    const { core, routes } = this.#options
    for (const link of routes.links.values()) {
      if (!link.isSilent(core.time.lastMs)) return this.#whenShipped(entry, done)
    }
    done()
    return () => {}
  }

  /** Calls `done` when every responding peer has the current state of an entry. */
  whenShippedToAll(entry: Entry, done: () => void): void {
    const { core, routes } = this.#options
    const isPending = [...routes.links.values()].some((link) => {
      return !link.isSilent(core.time.lastMs) && link.outbox.has(entry)
    })
    if (!isPending) done()
    else {
      this.#whenShipped(entry, () => {
        this.whenShippedToAll(entry, done)
      })
    }
  }

  /** Returns the newest beat of every node, starting with this node. */
  beats(): Beat[] {
    const { core, members } = this.#options
    const { node } = core.options
    const { inc } = core.stamps.origin
    const own = { node, inc, counter: this.#beatCounter, ageMs: 0 }
    return [own, ...members.beats(core.time.lastMs)]
  }

  /** Sends a heartbeat if it is due and this node is not leaving. Otherwise repeats unacknowledged changes. */
  tick(nowMs: number, isLeaving: boolean): void {
    if (nowMs - this.#beatAtMs < BEAT_MS) this.#resend(nowMs)
    else {
      this.#beatAtMs = nowMs
      this.#beatCounter += 1
      if (!isLeaving) this.#beat(nowMs)
    }
  }

  #beat(nowMs: number): void {
    const { core, routes } = this.#options
    for (const link of routes.links.values()) {
      if (link.isSilent(nowMs)) link.giveUp()
      if (link.waitedMs(nowMs) >= BEAT_MS) link.forgetMatch()
      this.#flush(link, nowMs, true)
    }
    const own = memberEntry(core, core.options.node)
    if (own && isLive(own.record) && isStale(core, own.record)) core.adopt(own)
  }

  #resend(nowMs: number): void {
    for (const link of this.#options.routes.links.values()) {
      if (link.outbox.size > 0 && !link.isSilent(nowMs)) this.#flush(link, nowMs, false)
    }
  }

  /** Sends the next batch to a peer. With `beat`, sends a message even if the queue is empty. */
  #flush(link: PeerLink, nowMs: number, beat: boolean): void {
    const { routes, members } = this.#options
    const via = routes.firstHop(link.node, nowMs)
    const needsFullBatches = routes.versionTo(link.node, nowMs) < BACKLOG_PEER_VERSION
    const isHeard = (members.silentMs(link.node, nowMs) ?? Infinity) < ACK_FRESH_MS
    const taken = link.outbox.take(nowMs, { via, needsFullBatches, isHeard })
    if (taken.entries.length === 0 && !beat) return
    if (beat && via !== link.node) this.#send(link, EMPTY_BATCH, { nowMs, via: link.node })
    const isSent = this.#send(link, taken, { nowMs, via })
    // Send the next batch in a later turn of the event loop, so that heartbeats are handled in
    // between.
    if (taken.isFull && isSent) this.#flushSoon(nowMs)
  }

  acked(link: PeerLink, { seq, missing }: AckMessage, nowMs: number): void {
    const sent = link.outbox.acked(seq, missing, nowMs)
    link.heardAckAtMs = nowMs
    if (!sent) return
    // Only the acknowledgement of a direct batch proves that the direct route works.
    if (sent.via === link.node) link.ackedAtMs = nowMs
    if (link.outbox.size === 0) link.waitingSinceMs = UNKNOWN
    else if (sent.entries.length > 0 && !sent.isFull) {
      // All earlier changes were sent with that batch or before it. Under steady writes, the queue
      // is never empty.
      link.waitingSinceMs = Math.max(link.waitingSinceMs, sent.atMs)
    }
    this.#options.core.options.metrics.peerRecordsSent.inc(sent.entries.length)
    this.#options.rejoinLog.sent(link.node, sent.entries)
    sent.entries.forEach((entry, at) => {
      if (entry.record === sent.records[at]) this.#notifyShipped(entry)
    })
    if (link.outbox.size > 0) this.#flushSoon(nowMs)
  }

  #whenShipped(entry: Entry, done: () => void): () => void {
    const waiting = this.#shipped.get(entry) ?? new Set()
    this.#shipped.set(entry, waiting.add(done))
    return () => {
      waiting.delete(done)
      if (waiting.size === 0 && this.#shipped.get(entry) === waiting) this.#shipped.delete(entry)
    }
  }

  #notifyShipped(entry: Entry): void {
    const waiting = this.#shipped.get(entry)
    this.#shipped.delete(entry)
    for (const done of waiting ?? []) done()
  }

  #enqueue(link: PeerLink, entry: Entry, lifeOnly: boolean): void {
    link.outbox.add(entry, lifeOnly)
    if (link.waitingSinceMs === UNKNOWN) link.waitingSinceMs = this.#options.core.time.lastMs
    if (!link.outbox.takeOverflow()) return
    link.needsSync = true
    this.#options.core.options.metrics.peerOutboxOverflows.inc()
  }

  #flushSoon(nowMs: number): void {
    if (this.#flushing) return
    this.#flushing = true
    const { core, routes } = this.#options
    const lastMs = Math.max(UNKNOWN, ...[...routes.links.values()].map((link) => link.batchedAtMs))
    const waitMs = lastMs === UNKNOWN ? 0 : Math.max(0, lastMs + BATCH_EVERY_MS - nowMs)
    core.options.clock.after(waitMs, () => {
      this.#flushing = false
      const laterMs = core.time.nowMs()
      for (const link of routes.links.values()) {
        if (link.outbox.size > 0) this.#flush(link, laterMs, false)
      }
    })
  }

  #send(
    link: PeerLink,
    batch: NextBatch,
    { nowMs, via }: { readonly nowMs: number; readonly via: string },
  ): boolean {
    const { core, routes } = this.#options
    this.#seq += 1
    const seq = this.#seq
    const message: BatchMessage = {
      kind: 'batch',
      seq,
      inc: core.stamps.origin.inc,
      wallMs: core.options.clock.wallMs(),
      leadingMs: core.leading.sharedMs(),
      beats: this.beats(),
      direct: routes.direct(nowMs),
      root: core.digest.root,
      records: batch.records,
      ...(link.outbox.hasBacklog(nowMs) && { hasBacklog: true }),
    }
    const route =
      via === link.node
        ? routes.sendDirect(link.node, message)
        : routes.send(link.node, message, nowMs)
    if (route === 'none') return false
    link.outbox.sent(seq, batch, { atMs: nowMs, via })
    link.batchedAtMs = nowMs
    return true
  }
}
