/**
 * Tracks leases and their deadlines in memory. Every renewal gives the lease a higher sequence
 * number. Before expiring a lease, compare the sequence number from when it became due: if the
 * number has changed, the lease was renewed.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Lease, LeaseState } from '../engine.ts'
import { DeadlineHeap } from './deadline-heap.ts'

interface Held {
  readonly ttlMs: number
  sequence: number
  deadlineMs: number
  /**
   * The value of `sequence` when the lease last received the grace period after a process pause.
   */
  gracedSequence: number
}

/** A lease whose deadline has passed, with the sequence at that time. */
export interface Due {
  readonly id: number
  readonly sequence: number
}

export class LeaseBook {
  readonly #clock: Clock
  readonly #held = new Map<number, Held>()
  /**
   * At most one entry for each lease. An entry's time may be earlier than the lease's deadline, but
   * never later.
   */
  readonly #deadlines = new DeadlineHeap()
  #sequence = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#held.size
  }

  has(id: number): boolean {
    return this.#held.has(id)
  }

  /** Adds a lease with its full ttl. */
  add({ id, ttlMs }: Lease): void {
    const deadlineMs = this.#clock.monotonicMs() + ttlMs
    this.#held.set(id, { ttlMs, sequence: this.#nextSequence(), deadlineMs, gracedSequence: 0 })
    this.#deadlines.push({ id, atMs: deadlineMs })
  }

  /** Gives a lease its full ttl. Returns undefined if it does not exist. */
  renew(id: number): Lease | undefined {
    const held = this.#held.get(id)
    if (!held) return undefined
    held.sequence = this.#nextSequence()
    held.deadlineMs = this.#clock.monotonicMs() + held.ttlMs
    return { id, ttlMs: held.ttlMs }
  }

  /**
   * Extends every lease by the length of a process pause, but not beyond its full ttl, because the
   * lease may have been renewed since the pause. Adds `graceMs` only once per renewal, so that
   * repeated pauses do not accumulate grace.
   */
  postpone(pausedMs: number, graceMs: number): void {
    const nowMs = this.#clock.monotonicMs()
    for (const held of this.#held.values()) {
      const lostMs = Math.min(pausedMs, nowMs + held.ttlMs - held.deadlineMs)
      held.deadlineMs += Math.max(0, lostMs) + (held.gracedSequence === held.sequence ? 0 : graceMs)
      held.gracedSequence = held.sequence
    }
  }

  /** Gives every lease its full ttl. */
  renewAll(): void {
    for (const id of this.#held.keys()) this.renew(id)
  }

  remove(id: number): void {
    this.#held.delete(id)
  }

  /** Replaces all leases. Each gets its full ttl. */
  replace(leases: readonly Lease[]): void {
    this.#held.clear()
    this.#deadlines.clear()
    for (const lease of leases) this.add(lease)
  }

  state(id: number): LeaseState | undefined {
    const held = this.#held.get(id)
    if (!held) return undefined
    const remainingMs = Math.max(0, Math.ceil(held.deadlineMs - this.#clock.monotonicMs()))
    return { id, ttlMs: held.ttlMs, remainingMs }
  }

  list(): Lease[] {
    return Array.from(this.#held, ([id, { ttlMs }]) => ({ id, ttlMs }))
  }

  /** Whether the lease was not renewed since it was due. */
  isStillDue({ id, sequence }: Due): boolean {
    return this.#held.get(id)?.sequence === sequence
  }

  /** Returns the earliest deadline, or undefined if there are no leases. */
  nextMs(): number | undefined {
    this.#settleFirst()
    return this.#deadlines.first?.atMs
  }

  /** Takes the next overdue lease off the heap. If the lease is then not revoked, call `again`. */
  takeDue(): Due | undefined {
    this.#settleFirst()
    const first = this.#deadlines.first
    if (!first || first.atMs > this.#clock.monotonicMs()) return undefined
    this.#deadlines.pop()
    const held = this.#held.get(first.id)
    return held && { id: first.id, sequence: held.sequence }
  }

  /** Puts a lease from `takeDue` back on the heap, because it was not revoked. */
  again({ id }: Due): void {
    const held = this.#held.get(id)
    if (held) this.#deadlines.push({ id, atMs: held.deadlineMs })
  }

  #nextSequence(): number {
    this.#sequence += 1
    return this.#sequence
  }

  /**
   * Updates or drops outdated entries at the top of the heap, until the top entry matches its
   * lease's deadline.
   */
  #settleFirst(): void {
    for (;;) {
      const first = this.#deadlines.first
      if (!first) return
      const deadlineMs = this.#held.get(first.id)?.deadlineMs
      if (deadlineMs === first.atMs) return
      this.#deadlines.pop()
      if (deadlineMs !== undefined) this.#deadlines.push({ id: first.id, atMs: deadlineMs })
    }
  }
}
