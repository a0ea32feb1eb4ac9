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

/** A condition of a commit. For a key that does not exist, both revisions count as 0. */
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
  /** Compares the lease of an existing key. 0 means no lease. */
  | { readonly kind: 'lease'; readonly key: string; readonly lease: number }
  | { readonly kind: 'empty'; readonly prefix: string }
  /**
   * True if no existing key below the prefix was put after `revision`. This does not detect
   * deletes, so writers that need to detect them also put a key with each delete.
   */
  | { readonly kind: 'unchanged_since'; readonly prefix: string; readonly revision: number }

/** The operations of a branch run in order; a `get` sees the writes before it. */
export type Operation =
  | {
      readonly kind: 'put'
      readonly key: string
      readonly value: Uint8Array
      /** The lease to attach the key to. If absent, the key is detached from its current lease. */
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
   * The revision at which all entries were read. It includes every commit that was acknowledged
   * before the call.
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
  /** The time until the lease expires unless it is renewed. */
  readonly remainingMs: number
}

/**
 * The engine's leases. A lease expires one ttl after the last renewal that the engine processed,
 * never earlier. All its keys are deleted in the same revision. When the engine restarts, every
 * lease gets its full ttl again.
 */
export interface Leases {
  /**
   * Creates a lease. The ttl is at most ten days. Without an `id`, the engine chooses an id from 1
   * to 2^53 - 1. Rejects with `already_exists` if the id is in use.
   */
  grant(request: { readonly ttlMs: number; readonly id?: number }): Promise<Lease>
  /**
   * Renews leases. Returns them in the order of the ids, with undefined for a lease that does not
   * exist.
   */
  keepAlive(ids: readonly number[]): Promise<readonly (Lease | undefined)[]>
  /**
   * Ends a lease and deletes its keys in one revision. Returns that revision, or a later one if the
   * store's first answer was lost. Rejects with `lease_not_found`, or with `outcome_unknown` as a
   * commit does.
   */
  revoke(id: number): Promise<{ readonly revision: number }>
  timeToLive(id: number): Promise<LeaseState | undefined>
}

/** All content at one revision. */
export interface Snapshot extends AsyncDisposable {
  readonly revision: number
  /** The generation of the content, which increases with every restore. */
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
  /**
   * The number of entries larger than `LARGE_ENTRY_BYTES`. These may take more disk space than
   * their size.
   */
  readonly large: number
}

/** The result of a restore. */
export interface RestoreOutcome {
  /** The revision of the new content. */
  readonly revision: number
  readonly generation: number
  /**
   * The number of revisions that were committed after the restore began, and that the restore
   * discarded. This is a lower bound, because some engines do not count writes that were later
   * overwritten or deleted.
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
   * An optional final part with the keys below one prefix, which `pages` then omits. The engine
   * reads this part last, and its remaining work depends only on the size of this part. The keys
   * can therefore be copied from the content that is being replaced.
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
  /** `unknown` means that this node has no address at which it can probe the member. */
  readonly state: 'running' | 'failed' | 'unknown'
}

/** The cluster of an engine that has one. */
export interface EngineCluster {
  /**
   * The cluster's version. Empty if the cluster has not been reached yet, or if our user lacks
   * permission to read the version.
   */
  readonly version: string
  /** All members, running or not. Empty in the same cases as `version`. */
  readonly members: readonly EngineMember[]
  /**
   * The id of the leading member. Undefined if no leader is known. Null if there is a leader, but
   * our user lacks permission to read its id.
   */
  readonly leader: string | null | undefined
  readonly term: number
  /**
   * The offset of the revisions. Its initial value comes from the wall clock, so different catalogs
   * have different offsets.
   */
  readonly revisionBase?: number | undefined
  /** The longest time for which a lease has been waiting for this node to check its expiry. */
  readonly expiryLagMs?: number
  /** Whether this node reaches the cluster through `etcd grpc-proxy`. */
  readonly isBehindGrpcProxy?: boolean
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
  /** The bytes that are left under the quota, if the engine reports one. */
  readonly freeBytes?: number | undefined
  /** The generation of the current content. */
  readonly generation: number
  /** Whether the engine still has to delete replaced content, or content of a failed restore. */
  readonly isCleaning: boolean
  /** Absent if the node stores the content itself. */
  readonly cluster?: EngineCluster
}

/**
 * A storage engine. While it runs as an actor, it revokes expired leases, compacts, and recovers
 * from failures.
 */
export interface Engine extends Actor {
  readonly leases: Leases
  /** Applies a commit atomically and durably. All commits are totally ordered. */
  commit(commit: Commit): Promise<CommitResult>
  /** Reads one page of the keys below a prefix. The read is linearizable. */
  range(query: RangeQuery): Promise<Range>
  /** Returns the newest revision. Linearizable. */
  revision(): Promise<number>
  snapshot(): Promise<Snapshot>
  /**
   * Takes a snapshot without a majority, so the snapshot may lack the latest commits. Resolves to
   * undefined if no member responds. Absent if the node stores the content itself.
   */
  staleSnapshot?(): Promise<Snapshot | undefined>
  /** Rejects with `engine_full` if the new content does not fit beside the existing content. */
  checkSpace(size: ContentSize): Promise<void>
  /**
   * Replaces all content atomically. The new revision is greater than every earlier revision of
   * this engine and of the source, and no key has a higher revision. Every lease has its full ttl
   * again. Watches end with `generation_changed`. Rejects with `unavailable` if another restore is
   * running.
   */
  restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome>
  /**
   * Returns every change from `fromRevision`, each revision once, complete and in order. Nothing
   * arrives while nothing changes; call `revision()` to get the current revision. Ends when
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
