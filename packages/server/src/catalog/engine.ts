/**
 * The interface of the storage engines. It offers what etcd v3 can do, and only what the catalog
 * needs. `engines/memory`, `engines/lmdb` and `engines/etcd` implement it, and
 * `testing/engine-contract/` tests all three against the rules below.
 *
 * Keys are well-formed Unicode, ordered by their UTF-8 bytes (`compareKeys`). Revisions are
 * *logical*: they only grow, even after a restore or a move to another engine. There may be gaps
 * between them, for example if other programs write to the same etcd.
 *
 * Every promise rejects with a `RegistryError`: `limit_exceeded`, `invalid_argument`,
 * `lease_not_found` (a put names a lease that has ended), `unavailable` (nothing was written; retry
 * later), `engine_full` (nothing was written; free some space), `generation_changed` (nothing was
 * written; the content was replaced meanwhile), `outcome_unknown` (it may have been written) or
 * `shutting_down`. Any other error is a bug.
 *
 * @module
 */

import type { Actor } from '@rollcall/runtime'

/** A key with its last value. */
export interface KeyValue {
  readonly key: string
  readonly value: Uint8Array
  /** The revision that created the key, or created it again after a delete. */
  readonly createRevision: number
  /** The revision of its last put. */
  readonly modRevision: number
  /** The lease to which the key is attached; 0: none. */
  readonly lease: number
}

/** A condition of a commit. A key that does not exist has the revisions 0. */
export type Compare =
  | { readonly kind: 'exists'; readonly key: string; readonly exists: boolean }
  | {
      readonly kind: 'revision'
      readonly key: string
      readonly of: 'create' | 'mod'
      readonly is: '=' | '<' | '>'
      readonly revision: number
    }
  /** False if the key does not exist. */
  | { readonly kind: 'value'; readonly key: string; readonly value: Uint8Array }
  /** The lease of an existing key; 0: none. */
  | { readonly kind: 'lease'; readonly key: string; readonly lease: number }
  | { readonly kind: 'empty'; readonly prefix: string }
  /**
   * No existing key below the prefix was put after `revision`. This does not detect deletes. A
   * writer that has to detect them also puts a key with each delete.
   */
  | { readonly kind: 'unchanged_since'; readonly prefix: string; readonly revision: number }

/** The operations of a branch run in order; a `get` sees the writes before it. */
export type Operation =
  | {
      readonly kind: 'put'
      readonly key: string
      readonly value: Uint8Array
      /** Absent: the key is detached from its lease. */
      readonly lease?: number
    }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'delete_prefix'; readonly prefix: string }
  | { readonly kind: 'get'; readonly key: string }

/**
 * An atomic write. A branch must not write a key twice, nor put a key below a prefix that it
 * deletes. The caller must not change the bytes of a value afterwards.
 */
export interface Commit {
  readonly compares: readonly Compare[]
  /** Runs if all compares hold. */
  readonly then: readonly Operation[]
  /** Runs if a compare does not hold. */
  readonly otherwise?: readonly Operation[]
  /** Commits with the same `serial` never share a revision, even if they write different keys. */
  readonly serial?: string
}

/** The result of each operation of the branch that ran, in order. */
export type OperationResult =
  | { readonly kind: 'put' }
  | { readonly kind: 'deleted'; readonly count: number }
  | { readonly kind: 'got'; readonly entry: KeyValue | undefined }

export interface CommitResult {
  /** The revision of this commit, or the current one if it changed nothing. */
  readonly revision: number
  /** Whether `then` ran. */
  readonly succeeded: boolean
  readonly results: readonly OperationResult[]
}

export {
  COMMIT_LIMITS,
  LARGE_ENTRY_BYTES,
  LEASE_KEYS_LIMIT,
  RANGE_BYTES,
  RANGE_LIMIT,
} from './engine/limits.ts'

export interface RangeQuery {
  readonly prefix: string
  /** Starts after this key. */
  readonly after?: string
  /** 1 to `RANGE_LIMIT`, else `invalid_argument`. A page of large values ends at `RANGE_BYTES`. */
  readonly limit: number
}

export interface Range {
  readonly entries: readonly KeyValue[]
  readonly more: boolean
  /**
   * The revision at which all entries were read. It includes every commit that was answered before
   * the call.
   */
  readonly revision: number
}

export type Change =
  | { readonly kind: 'put'; readonly entry: KeyValue }
  | { readonly kind: 'delete'; readonly key: string }

/**
 * The changes of one revision, at most one for each key. A batch without changes only reports that
 * its revision was reached.
 */
export interface Batch {
  readonly revision: number
  readonly changes: readonly Change[]
}

export interface Lease {
  readonly id: number
  /** The granted ttl: whole seconds, at least 2,000 ms, never less than requested. */
  readonly ttlMs: number
}

export interface LeaseState extends Lease {
  /** The time until the lease ends without a renewal. */
  readonly remainingMs: number
}

/**
 * A lease ends one ttl after the last renewal that the engine processed, never earlier. All its
 * keys are deleted in the same revision. After a restart of the engine, every lease has its full
 * ttl again.
 */
export interface Leases {
  /**
   * The ttl is at most ten days. Without an `id`, the engine chooses one from 1 to 2^53 - 1.
   * Rejects with `already_exists`.
   */
  grant(request: { readonly ttlMs: number; readonly id?: number }): Promise<Lease>
  /**
   * Renews leases. Returns them in the order of the ids, with undefined for a lease that does not
   * exist.
   */
  keepAlive(ids: readonly number[]): Promise<readonly (Lease | undefined)[]>
  /**
   * Ends a lease and deletes its keys. Rejects with `lease_not_found`, or with `outcome_unknown` as
   * a commit does.
   */
  revoke(id: number): Promise<{ readonly revision: number }>
  timeToLive(id: number): Promise<LeaseState | undefined>
}

/** All content at one revision. */
export interface Snapshot extends AsyncDisposable {
  readonly revision: number
  /** The generation of the content. Every restore starts a greater one. */
  readonly generation: number
  readonly leases: readonly Lease[]
  /** Entries sorted by key, in pages that are small enough not to block the event loop. */
  pages(): AsyncIterable<readonly KeyValue[]>
}

/** The size of the content that a restore would write. */
export interface ContentSize {
  readonly entries: number
  /** The size of all keys and values. */
  readonly bytes: number
  /** Entries above `LARGE_ENTRY_BYTES`. They may need more space than their bytes. */
  readonly large: number
}

/** The result of a restore. */
export interface RestoreOutcome {
  /** The revision of the new content. */
  readonly revision: number
  readonly generation: number
  /**
   * Revisions that were committed after the restore began, and were replaced with the rest. This is
   * a lower bound, because some engines do not count writes that were overwritten or deleted since.
   */
  readonly lostRevisions: number
}

/**
 * The source of a restore: a snapshot of any engine, or a backup. Its keys must be unique and
 * sorted, and their leases must be listed; otherwise `restore` rejects with `invalid_argument`.
 */
export interface Restorable {
  /** The greatest logical revision of the source. */
  readonly revision: number
  readonly leases: readonly Lease[]
  pages(): AsyncIterable<readonly Pick<KeyValue, 'key' | 'value' | 'lease'>[]>
  /**
   * The keys below one prefix, which `pages` then omits. The engine reads them last, and afterwards
   * does only work that depends on their size. So they can be copied from the content that is replaced.
   */
  readonly last?: { readonly prefix: string; readonly pages: Restorable['pages'] }
}

export interface EngineMember {
  /** The id that the engine uses. */
  readonly id: string
  /** The name that its operator chose; empty if the member was never started. */
  readonly name: string
  /** `HOST:PORT` at which the other members reach it. */
  readonly address: string
  readonly hasVote: boolean
  /** `unknown`: this node has no address at which it can expect an answer. */
  readonly state: 'running' | 'failed' | 'unknown'
}

/** The cluster of an engine that has one. */
export interface EngineCluster {
  /** Empty if the cluster was not reached yet, or if our user may not read it. */
  readonly version: string
  /** All members, running or not. Empty as above. */
  readonly members: readonly EngineMember[]
  /**
   * The id of the leading member. Undefined: there is no leader, as far as is known. Null: there is
   * one, but our user may not read it.
   */
  readonly leader: string | null | undefined
  readonly term: number
}

export interface EngineStatus {
  readonly name: 'memory' | 'lmdb' | 'etcd'
  /** Why the engine rejects writes; undefined if it accepts them. */
  readonly broken: string | undefined
  /** Whether clients must not read the content either, for the reason in `broken`. */
  readonly isUnreadable?: boolean
  /** Bytes on disk, as far as known. */
  readonly sizeBytes: number
  /** The size that the engine may grow to; undefined: limited by the disk only. */
  readonly quotaBytes: number | undefined
  /** The generation of the valid content. */
  readonly generation: number
  /** Whether the engine still has to delete replaced content, or content of a failed restore. */
  readonly isCleaning: boolean
  /** Absent if the node stores the content itself. */
  readonly cluster?: EngineCluster
}

/** A storage engine. As an actor, it ends expired leases, compacts, and recovers from failures. */
export interface Engine extends Actor {
  readonly leases: Leases
  /** Applies a commit atomically and durably, in one order with all others. */
  commit(commit: Commit): Promise<CommitResult>
  /** Linearizable. */
  range(query: RangeQuery): Promise<Range>
  /** Returns the newest revision. Linearizable. */
  revision(): Promise<number>
  snapshot(): Promise<Snapshot>
  /**
   * Needs no majority, and may lack the last commits. Resolves to undefined if no member answers.
   * Absent if the node stores the content itself.
   */
  staleSnapshot?(): Promise<Snapshot | undefined>
  /** Rejects with `engine_full` if the new content does not fit beside the existing content. */
  checkSpace(size: ContentSize): Promise<void>
  /**
   * Replaces all content atomically. Afterwards the revision is greater than any before, both here
   * and in the source; no key has a greater one. Every lease has its full ttl again. Watches end
   * with `generation_changed`. Rejects with `unavailable` if another restore is running.
   */
  restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome>
  /**
   * Returns every change from `fromRevision`, each revision once, complete and in order. Nothing
   * arrives while nothing changes; call `revision()` to learn how far the content is. Ends when
   * `signal` aborts.
   *
   * Throws `compacted` if the engine no longer has the changes, `generation_changed` if the content
   * was replaced, and `unavailable` if the connection is lost; then watch again from the last
   * revision.
   */
  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]>
  status(): EngineStatus
  /**
   * Calls `listener` whenever `status().broken` changes. Returns a function that removes the
   * listener.
   */
  onStatus(listener: () => void): () => void
}
