/**
 * Tracks whether this process has met its peers. Until it has, a node that was down at a different
 * time may have newer records on its disk, so this node marks its lists as incomplete.
 *
 * A process has met its peers when it has synchronized with all of them, or with one peer that has
 * itself met them.
 *
 * @module
 */

import { reviewAged } from '../loading/aged.ts'
import { HORIZON_MS, QUIET_MS, VISITS_PER_TICK } from '../constants.ts'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { showsInstances } from './boot.ts'
import { BEAT_MS } from './constants.ts'
import { membersSeen } from './members/membership.ts'
import type { PeerMemory } from './wire/messages.ts'
import type { ReplicatorOptions } from './replicator-options.ts'

export class Meetings {
  readonly #core: PlaneCore
  readonly #address: () => string
  /** The seeds, except those that are known to be nodes of another zone. */
  readonly #seeds: Set<string>
  /** Seeds that have not answered yet. */
  readonly #unanswered: Set<string>
  /** The node at each seed that leads to a peer. */
  readonly #seedNodes = new Map<string, string>()
  readonly #met = new Set<string>()
  /** The number of peers that the previous process of this node had. */
  #expected = 0
  #hasPeerThatMetAll = false
  #hasCompletePeer = false
  /** True when a sync or the disk has brought records since the last review. */
  #needsReview = false
  #servingSinceMs: number | undefined
  #countedAtMs = 0
  #aged: Iterator<Entry> | undefined

  constructor(core: PlaneCore, { seeds, address }: Pick<ReplicatorOptions, 'seeds' | 'address'>) {
    this.#core = core
    this.#address = address
    this.#seeds = new Set(seeds)
    this.#unanswered = new Set(seeds)
  }

  /** Starts tracking. Call it after `core.memory` was read from disk, and before the first sync. */
  start(): void {
    this.#expected = this.#core.memory.peerCount
    this.#core.memory.hasUnmetPeers = !this.#hasMetAll()
  }

  /** Records the node at an address, or `undefined` when the address is not a peer. */
  answered(address: string, node: string | undefined): void {
    if (!this.#unanswered.delete(address) && !this.#seedNodes.has(address)) return
    if (node === undefined) this.#seedNodes.delete(address)
    else this.#seedNodes.set(address, node)
    this.#core.memory.hasUnmetPeers &&= !this.#hasMetAll()
    this.#needsReview ||= this.#met.size > 0
  }

  /**
   * Records that a seed is in another zone. A node whose seeds are all in other zones has no peer
   * to wait for, like a node without seeds.
   */
  foundOtherZone(address: string): void {
    if (this.#seeds.delete(address)) this.#needsReview ||= this.#seeds.size === 0
  }

  /** Records a sync of all records. A peer of an earlier release reports no `PeerMemory`. */
  synced(node: string, theirs: PeerMemory = this.#assumed()): void {
    const { memory } = this.#core
    memory.peersForgottenMs = Math.max(memory.peersForgottenMs, theirs.forgottenMs)
    memory.peersServedMs = Math.max(memory.peersServedMs, theirs.servedMs)
    memory.forgottenMs = Math.max(memory.forgottenMs, theirs.forgottenMs)
    this.#met.add(node)
    this.#hasPeerThatMetAll ||= theirs.hasMetAll
    this.#hasCompletePeer = theirs.isComplete
    this.#needsReview = true
    this.#countPeers()
    this.#review()
  }

  /** Call it when the records on disk are in the table. */
  loaded(): void {
    this.#needsReview ||= this.#seeds.size === 0
    this.#review()
  }

  /** Call it after a long stall, in which this node has missed changes. */
  startOver(): void {
    this.#needsReview = false
    this.#servingSinceMs = undefined
  }

  /** The memory of this node, for the answer to a sync. */
  report(): PeerMemory {
    const { memory, completeness, time, leading } = this.#core
    return {
      forgottenMs: memory.forgottenMs,
      servedMs: time.lastMs - (this.#servingSinceMs ?? time.lastMs),
      hasMetAll: !memory.hasUnmetPeers,
      isComplete: completeness.startingForMs(time.lastMs) === undefined,
      leadingMs: leading.sharedMs(),
    }
  }

  tick(nowMs: number, isBooting: boolean): void {
    if (this.#core.isServing && !isBooting) this.#servingSinceMs ??= nowMs
    if (nowMs - this.#countedAtMs >= BEAT_MS) this.#countPeers()
    this.#review()
  }

  #review(): void {
    const core = this.#core
    const { memory } = core
    if (memory.isLoading) return
    if (this.#needsReview) {
      this.#needsReview = false
      memory.hasUnmetPeers &&= !this.#hasMetAll()
      // If all peers have started empty too, clients may still have to register, so the lists stay
      // incomplete. `hasBegunEmpty` records that no other node knows more.
      const hasMet = !memory.hasUnmetPeers || this.#hasCompletePeer
      if (hasMet && showsInstances(core)) core.completeness.complete()
      else core.completeness.hasBegunEmpty = hasMet
      if (this.#met.size > 0) this.#aged = memory.aged.values()
    }
    for (let left = VISITS_PER_TICK; this.#aged && left > 0; left -= 1) {
      const next = this.#aged.next()
      if (next.done === true) this.#aged = undefined
      else reviewAged(core, next.value)
    }
  }

  #hasMetAll(): boolean {
    if (this.#hasPeerThatMetAll) return true
    if (this.#unanswered.size > 0 || this.#met.size < this.#expected) return false
    return [...this.#seedNodes.values()].every((node) => this.#met.has(node))
  }

  /**
   * Counts the peers that the next start must wait for. Counts addresses, since a node may have had
   * several ids. Includes nodes that have left, since they may return.
   */
  #countPeers(): void {
    const { memory, completeness, time } = this.#core
    const addresses = new Set(Array.from(membersSeen(this.#core), ({ address }) => address))
    addresses.delete(this.#address())
    // A tombstone from a peer may lack the address.
    addresses.delete('')
    const isComplete = completeness.startingForMs(time.lastMs) === undefined
    const count = Math.max(addresses.size, isComplete ? 0 : memory.peerCount)
    this.#countedAtMs = time.lastMs
    if (count === memory.peerCount) return
    memory.peerCount = count
    memory.peerCountChanges.notify()
  }

  /**
   * Returns the `PeerMemory` for a peer of an earlier release, which reports none. It assumes the
   * worst case: that the peer has been running all the time.
   */
  #assumed(): PeerMemory {
    const forgottenMs = this.#core.options.clock.wallMs() - HORIZON_MS + QUIET_MS
    return { forgottenMs, servedMs: HORIZON_MS, hasMetAll: false, isComplete: true }
  }
}
