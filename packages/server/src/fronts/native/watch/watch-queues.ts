/**
 * Counts the memory of the short events that slow watchers have not read. `UnreadAnswers` counts the
 * long events.
 *
 * @module
 */

import type { Writable } from 'node:stream'
import { appendTo, type MemoryHolder, type MemoryShare } from '@rollcall/runtime'

/**
 * The memory of the objects of one pending write. Unlike the event's bytes, they are not shared
 * between streams.
 */
const WRITE_BYTES = 400

export class WatchQueues implements MemoryHolder {
  readonly #memory: MemoryShare
  /** The unread events of each stream. The stream that has been waiting longest comes first. */
  readonly #queues = new Map<Writable, Buffer[]>()
  /** The number of queues that contain each event. */
  readonly #readers = new Map<Buffer, number>()
  #bytes = 0

  constructor(memory: MemoryShare) {
    this.#memory = memory
    memory.add(this)
  }

  get heldBytes(): number {
    return this.#bytes
  }

  hasRoom(event: Buffer): boolean {
    return this.#memory.makeRoom(this.#growthBy(event))
  }

  add(stream: Writable, event: Buffer): void {
    this.#bytes += this.#growthBy(event)
    this.#readers.set(event, (this.#readers.get(event) ?? 0) + 1)
    appendTo(this.#queues, stream, event)
  }

  /** Forgets the events of a stream after the client has read them or the stream has ended. */
  clear(stream: Writable): void {
    for (const event of this.#queues.get(stream) ?? []) {
      const others = (this.#readers.get(event) ?? 0) - 1
      if (others > 0) this.#readers.set(event, others)
      else this.#readers.delete(event)
      this.#bytes -= this.#growthBy(event)
    }
    this.#queues.delete(stream)
  }

  /**
   * Frees memory by disconnecting the slowest watchers, since a write to a socket cannot be taken
   * back. Those watchers reconnect and resume.
   */
  release(bytes: number): void {
    const goalBytes = this.#bytes - bytes
    for (const stream of this.#queues.keys()) {
      if (this.#bytes <= goalBytes) return
      this.clear(stream)
      stream.destroy()
    }
  }

  #growthBy(event: Buffer): number {
    return WRITE_BYTES + (this.#readers.has(event) ? 0 : event.length)
  }
}
