/**
 * Counts the memory of the topics that watchers share. `Waiters` counts the memory of each
 * individual watcher.
 *
 * @module
 */

import type { MemoryHolder } from '@rollcall/runtime'

/** Estimates of the heap that a topic needs for itself, and for each instance that it remembers. */
export const TOPIC_BYTES = { own: 4_000, ofInstance: 120 } as const

export class TopicMemory implements MemoryHolder {
  heldBytes = 0

  /** Frees nothing, since a topic ends only after its last watcher. */
  release(): void {}

  /** Returns a function that sets the size of one topic, or of one group of topics. */
  counter(): (bytes: number) => void {
    let countedBytes = 0
    return (bytes) => {
      this.heldBytes += bytes - countedBytes
      countedBytes = bytes
    }
  }
}
