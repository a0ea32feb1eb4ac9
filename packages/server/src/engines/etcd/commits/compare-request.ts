/**
 * Translates the engine interface's compares to etcd compares. In both, a missing key has revision
 * 0.
 *
 * Spreads come last in the object literals: otherwise V8 gives each compare its own hidden class,
 * which slows down encoding.
 *
 * @module
 */

import type { Compare } from '../../../catalog/engine.ts'
import type { ContentLocation } from '../generation.ts'
import { etcdLease } from '../keyspace.ts'
import { RESULT, TARGET, type CompareRequest, type KeySpan } from '../client/messages.ts'

const RESULT_OF = { '=': RESULT.equal, '<': RESULT.less, '>': RESULT.greater } as const
/** No key has this revision. */
const NEVER = -1

export function comparesOf(
  place: ContentLocation,
  compares: readonly Compare[],
): readonly CompareRequest[] {
  return compares.flatMap((compare) => requestsOf(place, compare))
}

export function isAbsent(key: Buffer): CompareRequest {
  return createdAt({ key }, RESULT.equal, 0)
}

/** Returns a compare that succeeds if the key was last changed at this etcd revision. */
export function isAt(key: Buffer, modRevision: number): CompareRequest {
  return modifiedAt({ key }, RESULT.equal, modRevision)
}

/** Returns a compare that succeeds if the known generation is still active. */
export function isActive({ keyspace, generation }: ContentLocation): CompareRequest {
  return isAt(keyspace.generation, generation.modRevision)
}

function requestsOf(place: ContentLocation, compare: Compare): readonly CompareRequest[] {
  const { keyspace, generation } = place
  if (compare.kind === 'empty') {
    return [createdAt(keyspace.below(generation.number, compare.prefix), RESULT.equal, 0)]
  }
  if (compare.kind === 'unchanged_since') {
    const span = keyspace.below(generation.number, compare.prefix)
    const newest = Math.max(0, compare.revision - generation.base)
    return [modifiedAt(span, RESULT.less, newest + 1)]
  }
  const span = { key: keyspace.entry(generation.number, compare.key) }
  if (compare.kind === 'exists') {
    return [createdAt(span, compare.exists ? RESULT.greater : RESULT.equal, 0)]
  }
  if (compare.kind === 'value') {
    return [{ result: RESULT.equal, target: TARGET.value, value: compare.value, ...span }]
  }
  if (compare.kind === 'lease') {
    const lease = compare.lease === 0 ? 0 : etcdLease(generation.number, compare.lease)
    const isOnIt = { result: RESULT.equal, target: TARGET.lease, lease, ...span } as const
    // For etcd, a missing key has lease 0, too.
    return compare.lease === 0 ? [isOnIt, createdAt(span, RESULT.greater, 0)] : [isOnIt]
  }
  const made = compare.of === 'mod' ? modifiedAt : createdAt
  return [made(span, RESULT_OF[compare.is], bound(compare, generation.base))]
}

/**
 * Converts the revision in a compare to an etcd revision. Missing keys have revision 0 in both
 * systems. In the engine interface, every existing key has a revision above `base`.
 */
function bound({ is, revision }: Extract<Compare, { kind: 'revision' }>, base: number): number {
  if (revision <= 0) return revision
  const there = revision - base
  if (there > 0) return there
  return { '=': NEVER, '<': 1, '>': 0 }[is]
}

function createdAt(
  span: KeySpan,
  result: CompareRequest['result'],
  revision: number,
): CompareRequest {
  return { result, target: TARGET.create, create_revision: revision, ...span }
}

function modifiedAt(
  span: KeySpan,
  result: CompareRequest['result'],
  revision: number,
): CompareRequest {
  return { result, target: TARGET.mod, mod_revision: revision, ...span }
}
