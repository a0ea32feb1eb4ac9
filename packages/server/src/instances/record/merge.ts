/**
 * Merges two versions of one record.
 *
 * Every write uses this function: local writes, records of peers and records from disk. The order
 * and the number of merges must not change the result; `merge.property.test.ts` checks that.
 *
 * Records do not contain renewals. A deadline is measured on one machine's clock and means
 * nothing on another, so only home keeps one.
 *
 * @module
 */

import type { Content, InstanceRecord, Life, Override } from './record.ts'
import { hasLaterFacts } from './record-codec.ts'
import { compareStamps } from './stamp.ts'

/** Returns the later version of each part. Returns `left` itself when no part of `right` is later. */
export function merge(left: InstanceRecord, right: InstanceRecord): InstanceRecord {
  const life = greater(left.life, right.life, compareLives)
  const content = greater(left.content, right.content, compareContents)
  const override = greater(left.override, right.override, compareOverrides)
  if (life === left.life && content === left.content && override === left.override) return left
  if (life === right.life && content === right.content && override === right.override) return right
  return { life, content, override }
}

/**
 * A cancel wins over every version of its lifetime, even over later ones. An eviction only wins
 * over the version that it marks.
 */
export function compareLives(left: Life, right: Life): number {
  return (
    compareStamps(left.lifetime, right.lifetime) ||
    Number(left.cancelled) - Number(right.cancelled) ||
    compareStamps(left.lifeVersion, right.lifeVersion) ||
    Number(left.evicted) - Number(right.evicted)
  )
}

/**
 * Compares two contents. Two copies of the same version can differ, since a node of the first
 * release drops the facts that it does not know. The complete copy wins.
 */
function compareContents(left: Content, right: Content): number {
  return (
    compareStamps(left.lifetime, right.lifetime) ||
    compareStamps(left.contentVersion, right.contentVersion) ||
    Number(hasLaterFacts(left)) - Number(hasLaterFacts(right))
  )
}

function compareOverrides(left: Override, right: Override): number {
  return compareStamps(left.over, right.over)
}

function greater<T>(left: T | null, right: T | null, compare: (left: T, right: T) => number) {
  if (left === null) return right
  if (right === null || right === left) return left
  return compare(left, right) >= 0 ? left : right
}
