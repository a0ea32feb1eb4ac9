/**
 * The shares of the node's memory limit that the plane may use for data about past changes.
 * `docs/reference/memory.md` lists them together with the catalog's shares.
 *
 * @module
 */

import type { PlaneOptions } from '../plane-options.ts'
import { ENTRY_BYTES } from './sizes.ts'

const SHARES = {
  tombstones: 0.07,
  tombstoneContents: 0.015,
  remoteTombstones: 0.01,
  remoteContents: 0.005,
  histories: 0.01,
  changes: 0.015,
  /** The queue only grows this large if the disk does not respond. */
  unwrittenTimeline: 0.1,
} as const

/** A release frees at most this much, so that it does not block the event loop for long. */
export const RELEASE_MAX_BYTES = 8 * 1_024 * 1_024
const STEP_MAX_BYTES = 256 * 1_024
const STEP_SHARE = 0.02

/** Returns the most memory that a part may use. */
export function shareBytes(
  { memoryLimitBytes = Infinity }: Pick<PlaneOptions, 'memoryLimitBytes'>,
  part: keyof typeof SHARES,
): number {
  return SHARES[part] * memoryLimitBytes
}

/**
 * Returns an upper bound for the number of tombstones that the node can keep. A queue of changed
 * entries should not be longer, or it would keep tombstones in memory that the table has dropped.
 */
export function tombstonesThatFit(options: Pick<PlaneOptions, 'memoryLimitBytes'>): number {
  return shareBytes(options, 'tombstones') / ENTRY_BYTES
}

/**
 * Returns how many bytes a queue must free: 0 while it is within its limit, and otherwise the
 * excess plus room for many more items.
 */
export function excessBytes(heldBytes: number, maxBytes: number): number {
  if (heldBytes <= maxBytes) return 0
  return heldBytes - maxBytes + Math.min(STEP_MAX_BYTES, STEP_SHARE * maxBytes)
}
