/**
 * Stamps order the writes of all nodes without coordination.
 *
 * A stamp is a hybrid logical clock in one safe integer, `wallMs × 2048 + counter`. The node that
 * wrote it breaks ties (Kulkarni et al., "Logical Physical Clocks", 2014).
 *
 * @module
 */

/** One incarnation of one node. */
export interface Origin {
  readonly node: string
  /** The stamp at which this incarnation began. Unique for the node. */
  readonly inc: number
}

export interface Stamp {
  readonly at: number
  readonly by: Origin
}

/**
 * The origin of lifetimes that come from a client's process start. With this fixed origin, equal
 * process starts give the same lifetime on every node.
 */
export const CLIENT: Origin = { node: '', inc: 0 }

const COUNTERS_PER_MS = 2_048

/** The wall time in a stamp, epoch milliseconds. */
export function wallMsOf(stamp: Pick<Stamp, 'at'>): number {
  return Math.floor(stamp.at / COUNTERS_PER_MS)
}

/** The smallest stamp number of a wall time. */
export function stampAt(wallMs: number): number {
  return wallMs * COUNTERS_PER_MS
}

/** The lifetime of a client process. */
export function lifetimeOf(processStartMs: number): Stamp {
  return { at: processStartMs * COUNTERS_PER_MS, by: CLIENT }
}

/**
 * Returns the process start that a lifetime stands for. A client with a later process start is
 * newer.
 */
export function processStartOf(lifetime: Stamp): number {
  return Math.floor(lifetime.at / COUNTERS_PER_MS)
}

/** Whether a client has given this lifetime, as opposed to a node that has chosen it. */
export function isProcessStart(lifetime: Stamp): boolean {
  return lifetime.by.node === CLIENT.node
}

/** Orders two stamps. Returns 0 if they belong to the same write. */
export function compareStamps(left: Stamp, right: Stamp): number {
  if (left === right) return 0
  if (left.at !== right.at) return left.at - right.at
  if (left.by.node !== right.by.node) return left.by.node < right.by.node ? -1 : 1
  return left.by.inc - right.by.inc
}
