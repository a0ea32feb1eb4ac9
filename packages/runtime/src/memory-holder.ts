/**
 * The interfaces between a node's memory budget and the parts that hold working memory: all memory
 * that is not stored data, such as caches, change feeds and the buffers of connections.
 *
 * @module
 */

export interface MemoryHolder {
  /** An estimate that is at least the real size. The budget reads it often, so it must be a counter. */
  readonly heldBytes: number
  /**
   * Frees about this many bytes, starting with the least valuable data. The holder may free less.
   */
  release(bytes: number): void
}

/** The budget, as one kind of working memory sees it. */
export interface MemoryShare {
  /** Adds a holder to the budget for as long as the node runs. */
  add(holder: MemoryHolder): void
  /** Frees less important memory if necessary, and returns whether the caller may take this many bytes. */
  makeRoom(bytes: number): boolean
}

export const UNLIMITED_MEMORY: MemoryShare = { add() {}, makeRoom: () => true }
