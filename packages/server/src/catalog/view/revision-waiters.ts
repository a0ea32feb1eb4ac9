import { getOrAdd, removeFrom, type Clock } from '@rollcall/runtime'
import { OrderedMap } from '../collections/ordered-map.ts'

export type WaitEnd = 'reached' | 'late' | 'stopped'

interface Waiter {
  readonly revision: number
  readonly deadlineMs: number
  readonly end: (end: WaitEnd) => void
}

/**
 * Waits until the view reaches a revision. A new revision wakes only the waiters that it satisfies.
 * All waits with the same timeout share a timer, because they time out in order.
 */
export class RevisionWaiters {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly #buckets = new OrderedMap<number, Set<Waiter>>()
  /** By timeout. A set keeps the order of insertion. */
  readonly #queues = new Map<number, Set<Waiter>>()
  /** Cancels the timer of a queue, by timeout. */
  readonly #timers = new Map<number, () => void>()
  #reached = 0
  #isStopped = false

  constructor(clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#clock = clock
  }

  /**
   * Waits until the view reaches `revision` or `withinMs` has passed. Callers use only a few
   * distinct timeouts.
   */
  wait(revision: number, withinMs: number): Promise<WaitEnd> {
    if (revision <= this.#reached) return Promise.resolve('reached')
    if (this.#isStopped) return Promise.resolve('stopped')
    return new Promise((end) => {
      const deadlineMs = this.#clock.monotonicMs() + withinMs
      const waiter = { revision, deadlineMs, end }
      this.#enqueue(withinMs, waiter)
      getOrAdd(this.#buckets, revision, () => new Set()).add(waiter)
    })
  }

  /** Wakes all who wait for this revision or an earlier one. */
  reach(revision: number): void {
    this.#reached = Math.max(this.#reached, revision)
    for (;;) {
      const first = this.#buckets.minKey()
      if (first === undefined || first > revision) return
      for (const waiter of this.#buckets.get(first) ?? []) this.#end(waiter, 'reached')
    }
  }

  /**
   * Ends all waits with `stopped`. Later waits for a revision that has not been reached end
   * immediately in the same way.
   */
  stop(): void {
    this.#isStopped = true
    for (const bucket of this.#buckets.valuesArray()) {
      for (const waiter of bucket) this.#end(waiter, 'stopped')
    }
    // A pending timer keeps the process alive, and the longest is a minute.
    for (const cancel of this.#timers.values()) cancel()
  }

  #end(waiter: Waiter, end: WaitEnd): void {
    removeFrom(this.#buckets, waiter.revision, waiter)
    for (const queue of this.#queues.values()) queue.delete(waiter)
    waiter.end(end)
  }

  #enqueue(withinMs: number, waiter: Waiter): void {
    const queue = this.#queues.get(withinMs)
    if (queue) {
      queue.add(waiter)
      return
    }
    this.#queues.set(withinMs, new Set([waiter]))
    this.#expireAfter(withinMs, withinMs)
  }

  #expireAfter(ms: number, withinMs: number): void {
    const cancel = this.#clock.after(ms, () => {
      const queue = this.#queues.get(withinMs) ?? new Set()
      const nowMs = this.#clock.monotonicMs()
      for (const waiter of queue) {
        if (waiter.deadlineMs > nowMs) {
          this.#expireAfter(waiter.deadlineMs - nowMs, withinMs)
          return
        }
        this.#end(waiter, 'late')
      }
      this.#queues.delete(withinMs)
      this.#timers.delete(withinMs)
    })
    this.#timers.set(withinMs, cancel)
  }
}
