/**
 * Computes the effect of a commit before anything is written: evaluates its compares and applies
 * its branch in memory. All rejections happen here, so only the disk can fail afterwards.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import type { Change, Commit, Compare, KeyValue, Operation, OperationResult } from '../engine.ts'
import { leaseNotFound } from './lease-terms.ts'
import { COMMIT_LIMITS, LEASE_KEYS_LIMIT } from './limits.ts'

/** A key without its value. */
export type KeyHead = Omit<KeyValue, 'value'>

/** The content before a commit. */
export interface Content {
  readonly revision: number
  get(key: string): KeyValue | undefined
  /** As `get`, but without reading the value. */
  head(key: string): KeyHead | undefined
  /** Returns the keys below a prefix, sorted and read on demand. */
  below(prefix: string): Iterable<KeyHead>
  hasLease(id: number): boolean
  /** The number of keys that are attached to a lease. */
  leaseKeys(id: number): number
}

/** A key before and after a commit. */
export interface Write {
  readonly before: KeyHead | undefined
  readonly change: Change
}

export interface Decision {
  readonly succeeded: boolean
  readonly results: readonly OperationResult[]
  /** One write per changed key. If empty, the commit changes nothing and gets no revision. */
  readonly writes: readonly Write[]
}

/**
 * Computes a commit that has passed `checkCommit`. Throws `lease_not_found` or `limit_exceeded`.
 */
export function decide(commit: Commit, content: Content): Decision {
  const scanned = { keys: 0 }
  const succeeded = commit.compares.every((compare) => holds(compare, content, scanned))
  const branch = new Branch(content, scanned)
  for (const operation of succeeded ? commit.then : (commit.otherwise ?? [])) {
    branch.do(operation)
  }
  branch.checkLeases()
  return { succeeded, results: branch.results, writes: [...branch.writes.values()] }
}

/**
 * Returns the writes for a lease that expires or is revoked: all its keys are deleted in one
 * revision.
 */
export function endOfLease(keys: Iterable<KeyHead>): Write[] {
  return Array.from(keys, (before) => ({ before, change: { kind: 'delete', key: before.key } }))
}

interface Scanned {
  keys: number
}

function holds(compare: Compare, content: Content, scanned: Scanned): boolean {
  if (compare.kind === 'empty') {
    const [first] = content.below(compare.prefix)
    return first === undefined
  }
  if (compare.kind === 'unchanged_since') {
    for (const head of content.below(compare.prefix)) {
      count(scanned)
      if (head.modRevision > compare.revision) return false
    }
    return true
  }
  if (compare.kind === 'value') {
    const entry = content.get(compare.key)
    return entry !== undefined && Buffer.compare(entry.value, compare.value) === 0
  }
  return holdsForHead(compare, content.head(compare.key))
}

type HeadCompare = Exclude<Extract<Compare, { readonly key: string }>, { readonly kind: 'value' }>

function holdsForHead(compare: HeadCompare, entry: KeyHead | undefined): boolean {
  if (compare.kind === 'exists') return (entry !== undefined) === compare.exists
  if (compare.kind === 'lease') return entry?.lease === compare.lease
  const actual = (compare.of === 'create' ? entry?.createRevision : entry?.modRevision) ?? 0
  if (compare.is === '=') return actual === compare.revision
  return compare.is === '<' ? actual < compare.revision : actual > compare.revision
}

/**
 * Counts a key that was read by prefix. Prefix scans do not yield to the event loop, so the number
 * of keys is limited.
 */
function count(scanned: Scanned): void {
  scanned.keys += 1
  checkLimit('keys by prefix in one commit', COMMIT_LIMITS.prefixKeys, scanned.keys)
}

/** Applies a branch without changing the content. */
class Branch {
  readonly results: OperationResult[] = []
  readonly writes = new Map<string, Write>()
  readonly #content: Content
  readonly #scanned: Scanned

  constructor(content: Content, scanned: Scanned) {
    this.#content = content
    this.#scanned = scanned
  }

  do(operation: Operation): void {
    switch (operation.kind) {
      case 'put':
        this.#put(operation)
        this.results.push({ kind: 'put' })
        return
      case 'delete': {
        const before = this.#content.head(operation.key)
        const isThere = before !== undefined && !this.writes.has(operation.key)
        if (isThere) this.#delete(before)
        this.results.push({ kind: 'deleted', count: isThere ? 1 : 0 })
        return
      }
      case 'delete_prefix':
        this.results.push({ kind: 'deleted', count: this.#deleteBelow(operation.prefix) })
        return
      case 'get':
        this.results.push({ kind: 'got', entry: this.#get(operation.key) })
    }
  }

  /** Throws if a put names a lease that has ended, or one with too many keys. */
  checkLeases(): void {
    const added = new Map<number, number>()
    const count = (lease: number, by: number) => added.set(lease, (added.get(lease) ?? 0) + by)
    for (const { before, change } of this.writes.values()) {
      const after = change.kind === 'put' ? change.entry.lease : 0
      if (after !== 0 && !this.#content.hasLease(after)) throw leaseNotFound(after)
      if (before && before.lease !== 0) count(before.lease, -1)
      if (after !== 0) count(after, 1)
    }
    for (const [lease, by] of added) {
      if (by <= 0) continue
      const keys = this.#content.leaseKeys(lease) + by
      checkLimit('keys on one lease', LEASE_KEYS_LIMIT, keys)
    }
  }

  #put({ key, value, lease = 0 }: Extract<Operation, { kind: 'put' }>): void {
    const revision = this.#content.revision + 1
    const before = this.#content.head(key)
    const createRevision = before?.createRevision ?? revision
    const entry = { key, value, createRevision, modRevision: revision, lease }
    this.writes.set(key, { before, change: { kind: 'put', entry } })
  }

  #delete(before: KeyHead): void {
    this.writes.set(before.key, { before, change: { kind: 'delete', key: before.key } })
  }

  /**
   * Skips keys that an earlier operation has deleted. `checkCommit` rejects puts below the prefix.
   */
  #deleteBelow(prefix: string): number {
    let deleted = 0
    for (const head of this.#content.below(prefix)) {
      count(this.#scanned)
      if (this.writes.has(head.key)) continue
      this.#delete(head)
      deleted += 1
    }
    return deleted
  }

  #get(key: string): KeyValue | undefined {
    const write = this.writes.get(key)
    if (!write) return this.#content.get(key)
    return write.change.kind === 'put' ? write.change.entry : undefined
  }
}
