/**
 * Keeps the transport from running ahead of the main thread.
 *
 * Node.js can pause neither an HTTP/2 session nor a listening socket. So the whole transport thread
 * sleeps while the main thread is behind. Requests and new connections then wait in the kernel, and
 * take none of the node's memory or file descriptors. The main thread never sleeps here.
 *
 * @module
 */

import type { Report } from './protocol.ts'

const UNHANDLED_MAX = 3
/**
 * This many new sockets count as one batch. They use the file descriptors that the node reserves for
 * itself, until the main thread has made room for them.
 */
const SOCKETS_PER_BATCH = 8

export class UnhandledBatches {
  /** The other thread creates its instance with this memory. */
  readonly memory: SharedArrayBuffer
  readonly #count: Int32Array

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory
    this.#count = new Int32Array(memory)
  }

  /** Counts a batch that the transport has posted, and blocks until there is room for another. */
  add(reports: readonly Report[]): void {
    Atomics.add(this.#count, 0, weightOf(reports))
    for (;;) {
      const count = Atomics.load(this.#count, 0)
      if (count < UNHANDLED_MAX) return
      Atomics.wait(this.#count, 0, count)
    }
  }

  /** Call this when the main thread has handled a batch. */
  remove(reports: readonly Report[]): void {
    const before = Atomics.sub(this.#count, 0, weightOf(reports))
    if (before >= UNHANDLED_MAX) Atomics.notify(this.#count, 0)
  }
}

function weightOf(reports: readonly Report[]): number {
  const sockets = reports.filter(({ kind }) => kind === 'accepted').length
  return Math.max(1, Math.ceil(sockets / SOCKETS_PER_BATCH))
}
