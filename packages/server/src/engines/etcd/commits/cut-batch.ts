/**
 * Selects the waiting commits for the next batch.
 *
 * @module
 */

import { CombinedFootprint, hasPrefix, type Footprint } from './footprint.ts'
import type { RequestOp } from '../client/messages.ts'

/** Limit of a batch: the bytes of keys and values, and 64 for each operation. */
export const BATCH_BYTES = 1_024 * 1_024
/** Only this many waiting commits are examined for a batch. */
const LOOKED_AT = 4_000

/**
 * etcd's limit on the width of a transaction. The width of one nesting level is the largest of its
 * number of compares and the lengths of its two branches. etcd adds up the widths along the deepest
 * path.
 */
export const WIDTH_LIMIT = 128
/** Size of the groups of a batch that is too wide for one level. */
export const GROUP = 40

/** Requests that must be in the same batch. */
export interface BatchPart {
  readonly requests: readonly RequestOp[]
  /** The width of the transactions in this part, summed over their nesting levels. */
  readonly width: number
}

export interface QueuedCommit extends BatchPart {
  readonly footprint: Footprint
  readonly bytes: number
  readonly serial: string | undefined
}

export interface Cut<T> {
  readonly taken: T[]
  readonly left: T[]
}

/**
 * Takes commits from the queue in order. A commit waits if it does not fit, or if it conflicts with
 * a commit in the batch. Later commits that conflict with a waiting commit wait too. So no commit
 * overtakes another on the same key, and the first commit is always taken. A commit that uses a
 * prefix is sent alone.
 */
export function cutBatch<T extends QueuedCommit>(queue: readonly T[]): Cut<T> {
  const taken: T[] = []
  const left: T[] = []
  const inBatch = new CombinedFootprint()
  const blocked = new CombinedFootprint()
  const serials = new Set<string>()
  let bytes = 0
  let requests = 0
  let width = 0
  let isClosed = false
  for (const [at, waiting] of queue.entries()) {
    if (isClosed || at >= LOOKED_AT) {
      left.push(waiting)
      continue
    }
    const { footprint, serial } = waiting
    const fits =
      taken.length === 0 ||
      (!hasPrefix(footprint) &&
        bytes + waiting.bytes <= BATCH_BYTES &&
        isWithinWidth(requests + waiting.requests.length, Math.max(width, waiting.width)) &&
        (serial === undefined || !serials.has(serial)) &&
        !inBatch.conflictsWith(footprint) &&
        !blocked.conflictsWith(footprint))
    if (fits) {
      taken.push(waiting)
      inBatch.add(footprint)
      bytes += waiting.bytes
      requests += waiting.requests.length
      width = Math.max(width, waiting.width)
      isClosed = hasPrefix(footprint)
    } else {
      left.push(waiting)
      blocked.add(footprint)
    }
    if (serial !== undefined) serials.add(serial)
  }
  return { taken, left }
}

/** Whether a number of requests fits into one transaction, if the widest has this width. */
export function isWithinWidth(requests: number, width: number): boolean {
  return widthOfBatch(requests, width) <= WIDTH_LIMIT
}

/** The lane needs one operation beside the requests. */
function widthOfBatch(requests: number, width: number): number {
  const flat = 1 + requests + width
  const inGroups = 1 + Math.ceil(requests / GROUP) + GROUP + width
  return Math.min(flat, inGroups)
}
