/**
 * Nests many operations in one transaction. etcd limits the width of each level, not the number of
 * operations, so a long list becomes a tree. The order of execution stays the same.
 *
 * @module
 */

import { chunksOf } from '@rollcall/runtime'
import type { RequestOp, ResponseOp } from '../client/messages.ts'

export interface NestedOperations {
  readonly operations: readonly RequestOp[]
  /** The width, summed over the levels. */
  readonly width: number
  /** The number of levels above each operation. */
  readonly depth: number
}

/** Up to this width the operations stay in one list, because each level costs time. */
const FLAT = 64

/** Returns undefined if no tree is narrow enough. */
export function nest(
  operations: readonly RequestOp[],
  widthLimit: number,
): NestedOperations | undefined {
  if (operations.length <= Math.min(FLAT, widthLimit)) {
    return { operations, width: operations.length, depth: 0 }
  }
  for (let levels = 2; 2 ** (levels - 1) < operations.length; levels += 1) {
    const fanOut = fanOutFor(operations.length, levels)
    if (fanOut * levels > widthLimit) continue
    let level = operations
    for (let above = 1; above < levels; above += 1) level = grouped(level, fanOut)
    return { operations: level, width: fanOut * levels, depth: levels - 1 }
  }
  return undefined
}

/** Returns the responses to nested operations, in the original order. */
export function unnest(responses: readonly ResponseOp[], depth: number): readonly ResponseOp[] {
  let level = responses
  for (let above = 0; above < depth; above += 1) {
    level = level.flatMap((response) => response.response_txn?.responses ?? [])
  }
  return level
}

/** Wraps groups of operations in transactions without conditions. */
export function grouped(operations: readonly RequestOp[], size: number): RequestOp[] {
  return Array.from(chunksOf(operations, size), (success) => ({
    request_txn: { compare: [], success },
  }))
}

function fanOutFor(count: number, levels: number): number {
  let fanOut = Math.max(2, Math.floor(count ** (1 / levels)))
  while (fanOut ** levels < count) fanOut += 1
  return fanOut
}
