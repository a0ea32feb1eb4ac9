/**
 * Checks of a commit that need no stored data.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import type { Commit, Compare, Operation } from '../engine.ts'
import { checkStoredKey, checkPrefix } from './check-key.ts'
import { firstBelow } from './key-order.ts'
import { checkLeaseId } from './lease-terms.ts'
import { COMMIT_LIMITS } from './limits.ts'

const BYTES_EACH = 64

/**
 * Throws `limit_exceeded` or `invalid_argument` for a commit that no engine accepts. Returns its
 * size, as counted by the limit.
 */
export function checkCommit({ compares, then, otherwise = [] }: Commit): number {
  const operations = then.length + otherwise.length
  checkLimit('compares in one commit', COMMIT_LIMITS.compares, compares.length)
  checkLimit('operations in one commit', COMMIT_LIMITS.operations, operations)
  let bytes = (compares.length + operations) * BYTES_EACH
  for (const compare of compares) bytes += checkCompare(compare)
  for (const operation of then) bytes += checkOperation(operation)
  for (const operation of otherwise) bytes += checkOperation(operation)
  checkLimit('commit bytes', COMMIT_LIMITS.bytes, bytes)
  checkDoubleWrites(then)
  checkDoubleWrites(otherwise)
  return bytes
}

/** Returns the size of an operation, as counted by the limit. */
export function operationBytes(operation: Operation): number {
  return BYTES_EACH + checkOperation(operation)
}

function checkCompare(compare: Compare): number {
  if ('prefix' in compare) return checkPrefix(compare.prefix)
  return checkStoredKey(compare.key) + (compare.kind === 'value' ? compare.value.byteLength : 0)
}

function checkOperation(operation: Operation): number {
  if (operation.kind === 'delete_prefix') return checkPrefix(operation.prefix)
  const bytes = checkStoredKey(operation.key)
  if (operation.kind !== 'put') return bytes
  if (operation.lease !== undefined) checkLeaseId(operation.lease)
  return bytes + operation.value.byteLength
}

/**
 * Rejects a branch that writes a key twice. etcd rejects such a branch, and a watcher could not
 * tell how the revision changed the key.
 */
function checkDoubleWrites(branch: readonly Operation[]): void {
  if (branch.length < 2) return
  const written = new Set<string>()
  const puts: string[] = []
  const prefixes: string[] = []
  for (const operation of branch) {
    if (operation.kind === 'get') continue
    if (operation.kind === 'delete_prefix') {
      prefixes.push(operation.prefix)
      continue
    }
    if (written.has(operation.key)) throw writtenTwice(operation.key)
    written.add(operation.key)
    if (operation.kind === 'put') puts.push(operation.key)
  }
  const below = firstBelow(prefixes, puts)
  if (below !== undefined) throw writtenTwice(below)
}

function writtenTwice(key: string) {
  const message = 'A branch of the commit writes a key twice; remove one of the writes.'
  return invalidArgument(message, { key })
}

/** The prefixes below which a commit reads all keys. */
export function prefixesOf({ compares, then, otherwise = [] }: Commit): string[] {
  const prefixes: string[] = []
  for (const compare of compares) {
    if (compare.kind === 'unchanged_since') prefixes.push(compare.prefix)
  }
  for (const operation of [...then, ...otherwise]) {
    if (operation.kind === 'delete_prefix') prefixes.push(operation.prefix)
  }
  return prefixes
}
