/**
 * The shares of the node's memory limit for what the plane keeps about past changes.
 * `docs/reference/memory.md` lists them together with those of the catalog.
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
  /** Only a disk that does not respond lets it grow so far. */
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
 * Returns at least the number of tombstones that the node can keep. A longer queue of changed entries
 * would keep tombstones in memory that the table has dropped.
 */
export function tombstonesThatFit(options: Pick<PlaneOptions, 'memoryLimitBytes'>): number {
  return shareBytes(options, 'tombstones') / ENTRY_BYTES
}

/** Returns how much a queue must free: 0 within its limit, and otherwise enough for many more items. */
export function excessBytes(heldBytes: number, maxBytes: number): number {
  if (heldBytes <= maxBytes) return 0
  return heldBytes - maxBytes + Math.min(STEP_MAX_BYTES, STEP_SHARE * maxBytes)
}
