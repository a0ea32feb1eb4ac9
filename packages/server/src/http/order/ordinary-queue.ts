/**
 * The ordinary requests that wait while the node is behind.
 *
 * In a single queue, a running program would wait behind thousands of programs that are starting. So
 * connections that were open before the node fell behind have a queue of their own, and the two queues
 * take turns. Neither group can starve the other.
 *
 * @module
 */

type Act = () => void

export class OrdinaryQueue {
  readonly #ofEarlier = new Fifo()
  readonly #ofLater = new Fifo()
  /**
   * When the node fell behind. It changes only while no request waits, so that the requests of a
   * connection keep their order.
   */
  #behindSinceMs = 0
  #wasEarlierLast = false

  get size(): number {
    return this.#ofEarlier.size + this.#ofLater.size
  }

  /** `openedMs` is the time at which the connection of the request was accepted. */
  add(serve: Act, openedMs: number, nowMs: number): void {
    if (this.size === 0) this.#behindSinceMs = nowMs
    const queue = openedMs < this.#behindSinceMs ? this.#ofEarlier : this.#ofLater
    queue.add(serve)
  }

  /** Removes and returns the next request. */
  take(): Act | undefined {
    const isEarlier =
      this.#ofEarlier.size > 0 && (!this.#wasEarlierLast || this.#ofLater.size === 0)
    this.#wasEarlierLast = isEarlier
    return isEarlier ? this.#ofEarlier.take() : this.#ofLater.take()
  }
}

class Fifo {
  readonly #acts = new Set<Act>()
  /**
   * A single iterator is reused, since a new iterator would first have to skip the slots of all
   * deleted requests.
   */
  readonly #oldest = this.#acts.values()

  get size(): number {
    return this.#acts.size
  }

  add(act: Act): void {
    this.#acts.add(act)
  }

  take(): Act | undefined {
    // An iterator that has reached the end would not see later requests.
    const act = this.size > 0 ? this.#oldest.next().value : undefined
    if (act) this.#acts.delete(act)
    return act
  }
}
