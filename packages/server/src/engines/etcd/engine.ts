/**
 * The engine for clusters, on an etcd that several nodes share. See `DESIGN.md`.
 *
 * @module
 */

import { checkLimit, hasCode, unlessCode } from '@rollcall/protocol/errors'
import {
  LinkedSignal,
  repeating,
  together,
  untilAborted,
  within,
  withoutRepeats,
  type Actor,
  type Random,
} from '@rollcall/runtime'
import { checkCommit, prefixesOf } from '../../catalog/engine/check-commit.ts'
import { COMMIT_LIMITS } from '../../catalog/engine/limits.ts'
import type {
  Batch,
  Commit,
  CommitResult,
  ContentSize,
  Engine,
  EngineStatus,
  Range,
  RangeQuery,
  RestoreOutcome,
  Restorable,
  Snapshot,
} from '../../catalog/engine.ts'
import { restoring, unavailable } from '../../catalog/engine/refusals.ts'
import { Committer } from './commits/committer.ts'
import { DeliveryProgress } from './delivered.ts'
import { EtcdClient } from './client/etcd-client.ts'
import { engineFull, noSpace } from './client/etcd-failure.ts'
import { toLogical } from './generation.ts'
import { Health } from './health.ts'
import { Keyspace } from './keyspace.ts'
import { EtcdLeases } from './leases/leases.ts'
import { LeaseExpiry } from './leases/lease-expiry.ts'
import { LeaseKeyLimit } from './leases/lease-key-limit.ts'
import type { Expirer } from './leases/lease-margin.ts'
import { LeaseSchedule } from './leases/lease-schedule.ts'
import { ProxyProbe } from './leases/proxy-probe.ts'
import { RaftProbes } from './member/raft-probes.ts'
import { MemberProbes } from './member-probes.ts'
import type { EtcdEngineOptions } from './engine-options.ts'
import { preferOwnMember } from './own-member-preference.ts'
import { Reader } from './reader.ts'
import { restoreInto } from './restore.ts'
import { RestoreLock } from './restore-lock.ts'
import { RollbackGuard } from './rollback/rollback-guard.ts'
import { LocalState } from './local-state.ts'
import { staleSnapshot } from './stale-snapshot.ts'
import { Sweeper } from './sweeper.ts'
import { Watcher } from './watch.ts'

const SWEEP_EVERY_MS = 60_000
/** How long a read waits for a majority. */
const FENCE_MS = 3_000

/**
 * The reasons for `unavailable` that are transient: they can clear without a configuration change.
 */
const PASSING: ReadonlySet<unknown> = new Set(['no_answer', 'busy', 'rejected'])

/**
 * Opens the catalog in an etcd, or creates it. If etcd does not answer, is full or temporarily
 * rejects calls, the engine starts nevertheless, and is unavailable until etcd works. Throws
 * `unavailable` if etcd denies access to the configured user.
 *
 * If `first` is `check`, nothing is written until the engine is used. The engine's first write
 * stops any running process that has the same node id.
 */
export async function openEtcdEngine(
  options: EtcdEngineOptions,
  first: 'reach' | 'check' = 'reach',
): Promise<EtcdEngine> {
  const engine = new EtcdEngine(options)
  try {
    await engine[first]()
  } catch (error) {
    if (hasCode(error, 'engine_full')) return engine
    if (hasCode(error, 'unavailable') && PASSING.has(error.details['reason'])) return engine
    await engine.close()
    throw error
  }
  return engine
}

export class EtcdEngine implements Engine, AsyncDisposable {
  readonly leases: EtcdLeases
  readonly #options: EtcdEngineOptions
  readonly #client: EtcdClient
  readonly #local: LocalState
  readonly #committer: Committer
  readonly #keyLimit: LeaseKeyLimit
  readonly #reader: Reader
  readonly #delivered: DeliveryProgress
  readonly #watcher: Watcher
  readonly #health: Health
  readonly #probes: MemberProbes | RaftProbes
  readonly #expiry: LeaseExpiry
  readonly #proxy: ProxyProbe | undefined
  readonly #preference: Actor | undefined
  readonly #sweeper: Sweeper
  readonly #lock: ConstructorParameters<typeof Sweeper>[0]['lock']
  readonly #closing = new AbortController()
  #isRestoring = false
  #closed: Promise<void> | undefined

  constructor(options: EtcdEngineOptions) {
    const { access, prefix, node, clock, random, log, metrics } = options
    this.#options = options
    const incarnation = drawIncarnation(random)
    const keyspace = new Keyspace(prefix)
    const client = new EtcdClient({ ...access, clock, log })
    const { startRevision = 0, own, isLasting } = options
    const lock = { client, keyspace, node, incarnation, clock, random }
    const rollbacks =
      isLasting &&
      new RollbackGuard({
        ...lock,
        log,
        isLasting,
        keysIn: (span) => this.#reader.keysIn(span),
        adopt: (generation) => this.#local.adopt(generation),
      })
    const local = new LocalState({ ...lock, log, startRevision, rollbacks })
    const parts = { client, local, clock, random, log }
    this.#client = client
    this.#local = local
    this.#keyLimit = new LeaseKeyLimit(client)
    this.#committer = new Committer({ ...parts, log: withoutRepeats(log, clock), metrics })
    this.#reader = new Reader(parts)
    this.#delivered = new DeliveryProgress(clock)
    local.onGeneration(() => this.#delivered.reset())
    this.#watcher = new Watcher({
      ...parts,
      delivered: this.#delivered,
      closing: this.#closing.signal,
    })
    this.#health = new Health({ ...own, ...parts })
    const members = () => this.#health.seen?.members ?? own?.remembered() ?? []
    this.#probes = own
      ? new RaftProbes({ ...own, clock, members })
      : new MemberProbes({ ...access, clock, members })
    this.#preference = own && preferOwnMember(parts, access.endpoints)
    this.#lock = lock
    this.#sweeper = new Sweeper({ ...parts, lock })
    const schedule = new LeaseSchedule({ ...parts, reader: this.#reader })
    const ofLeases = { ...parts, committer: this.#committer, schedule }
    this.#expiry = new LeaseExpiry({ ...ofLeases, renew: (lease) => this.leases.renew(lease) })
    this.#proxy = own ? undefined : new ProxyProbe(parts)
    this.leases = new EtcdLeases({
      ...ofLeases,
      isGrpcProxy: () => this.#proxy?.isGrpcProxy === true,
      expirer: () => this.#expirer(),
      keyLimit: this.#keyLimit,
      checkReached: () => this.#checkReached(),
    })
  }

  /** Resolves when etcd has answered. Rejects with `unavailable`. */
  async reach(): Promise<void> {
    await this.#local.ensure()
  }

  /** Like `reach`, but writes nothing. */
  async check(): Promise<void> {
    await this.#local.checkAccess()
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    const sweep = repeating(clock, SWEEP_EVERY_MS, (stop) => this.#sweep(stop))
    // Two nodes with the same id would keep taking the lane from each other. The node that started
    // later keeps it.
    const guard: Actor = { run: (stop) => Promise.race([this.#local.taken, untilAborted(stop)]) }
    const actors = [
      this.#health,
      this.#probes,
      this.#preference,
      this.#proxy,
      this.#expiry,
      sweep,
      guard,
    ]
    try {
      await together(...actors.filter((actor) => actor !== undefined)).run(signal)
    } finally {
      await this.close()
    }
  }

  async commit(commit: Commit): Promise<CommitResult> {
    this.#committer.checkOpen()
    const bytes = checkCommit(commit)
    this.#checkReached()
    await this.#checkPrefixes(commit)
    if (!this.#keyLimit.isFree(commit)) {
      await this.#local.ensure()
      await this.#keyLimit.take(this.#local.place, commit)
    }
    const result = await this.#committer.commit(commit, bytes)
    this.#health.noteCommit()
    return result
  }

  async range(query: RangeQuery): Promise<Range> {
    this.#committer.checkOpen()
    this.#checkReached()
    return await this.#reader.range(query)
  }

  /**
   * Returns the catalog's newest revision. If another user of the same etcd wrote etcd's newest
   * revision, no watch of the catalog will deliver that revision. In that case, the engine commits
   * an empty batch and returns the batch's revision.
   */
  async revision(): Promise<number> {
    this.#committer.checkOpen()
    this.#checkReached()
    const { place, revision, isOurs } = await this.#reader.newest()
    const isReached = isOurs || (await this.#delivered.includes(revision, this.#closing.signal))
    return isReached ? toLogical(place.generation, revision) : await this.#fence()
  }

  async snapshot(): Promise<Snapshot> {
    this.#committer.checkOpen()
    return await this.#reader.snapshot()
  }

  async staleSnapshot(): Promise<Snapshot | undefined> {
    return await staleSnapshot(this.#client, this.#local)
  }

  /**
   * Rejects with `engine_full` if the content does not fit. Before 3.6, etcd does not report its
   * quota, only that the quota is exceeded.
   */
  async checkSpace({ bytes: neededBytes }: ContentSize): Promise<void> {
    this.#committer.checkOpen()
    if (this.#health.isFull) throw engineFull()
    const { freeBytes } = this.#health.seen ?? {}
    if (freeBytes !== undefined && neededBytes > freeBytes)
      throw noSpace({ neededBytes, freeBytes }, this.#options.own ? 'own' : 'external')
    await Promise.resolve()
  }

  async restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome> {
    this.#committer.checkOpen()
    if (this.#isRestoring) throw restoring()
    this.#isRestoring = true
    try {
      await this.#local.ensure()
      return await this.#restore(source, signal)
    } finally {
      // The sweeper removes the remains of a failed restore later.
      await unlessCode('any', () => this.#sweeper.sweep(this.#closing.signal))
      this.#isRestoring = false
    }
  }

  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]> {
    return this.#watcher.watch(fromRevision, signal)
  }

  status(): EngineStatus {
    const { broken, seen } = this.#health
    const { sizeBytes = 0, quotaBytes, freeBytes, version = '', term = 0, leader } = seen ?? {}
    const active = this.#local.isOpen ? this.#local.generation : undefined
    const { number: generation = 0, base: revisionBase } = active ?? {}
    const { isPending: isCleaning } = this.#sweeper
    const expiry = {
      expiryLagMs: this.#expiry.lagMs,
      isBehindGrpcProxy: this.#proxy?.isGrpcProxy === true,
    }
    const cluster = { version, members: this.#probes.view(), term, leader, revisionBase, ...expiry }
    const isUnreadable = this.#options.own?.isDisplaced() === true
    const size = { sizeBytes, quotaBytes, freeBytes }
    return { name: 'etcd', broken, isUnreadable, ...size, generation, isCleaning, cluster }
  }

  onStatus(listener: () => void): () => void {
    return this.#health.onChange(listener)
  }

  /** Completes the batch in flight, rejects the rest, and closes the connections. Idempotent. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #close(): Promise<void> {
    this.#closing.abort()
    await this.#committer.close()
    this.leases.close()
    this.#client.close()
  }

  /** Commits an empty batch. Its outcome does not matter, so a time-out is safe. */
  async #fence(): Promise<number> {
    const fence = unlessCode('outcome_unknown', () =>
      this.#committer.commit({ compares: [], then: [] }, 0),
    )
    const result = await within(fence, { clock: this.#options.clock, ms: FENCE_MS })
    if (result) return result.revision
    throw unavailable('etcd does not answer; try again later.', 'no_answer')
  }

  async #expirer(): Promise<Expirer> {
    await this.#proxy?.untilProbed()
    const needsEtcd =
      this.#proxy?.isGrpcProxy === true || this.#options.needsEtcdExpiry?.() === true
    return needsEtcd ? 'etcd' : 'rollcall'
  }

  /** Fails fast while etcd is known to be unreachable. */
  #checkReached(): void {
    const { broken, isFull } = this.#health
    if (broken !== undefined && !isFull) throw unavailable(broken, 'no_answer')
  }

  async #restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome> {
    const { clock, log } = this.#options
    await using lock = await RestoreLock.take(this.#lock, 'restore')
    const number = await this.#sweeper.nextNumber()
    const { place } = this.#local
    using either = new LinkedSignal(signal, this.#closing.signal)
    const { generation, begunAt } = await restoreInto({
      client: this.#client,
      local: this.#local,
      reader: this.#reader,
      lock,
      number,
      source,
      clock,
      signal: either.signal,
      expirer: await this.#expirer(),
      renew: (lease) => this.leases.renew(lease),
    })
    this.#local.adopt(generation)
    const revision = toLogical(generation, generation.modRevision)
    log.info({ revision }, 'restored the catalog')
    const lostRevisions = await this.#reader.putsSince(place, begunAt)
    return { revision, generation: generation.number, lostRevisions }
  }

  async #sweep(stop: AbortSignal): Promise<void> {
    if (this.#isRestoring || !this.#local.isOpen) return
    // After an expected failure, the next sweep tries again.
    await unlessCode('any', () => this.#sweeper.sweep(stop))
  }

  /**
   * Enforces the limit on the number of keys below a commit's prefixes. etcd has no such limit, and
   * would send all the changes to watchers at once.
   */
  async #checkPrefixes(commit: Commit): Promise<void> {
    let keys = 0
    for (const prefix of new Set(prefixesOf(commit))) {
      const { response } = await this.#reader.now(({ keyspace, generation }) => ({
        ...keyspace.below(generation.number, prefix),
        count_only: true,
      }))
      keys += Number(response.count)
    }
    checkLimit('keys by prefix in one commit', COMMIT_LIMITS.prefixKeys, keys)
  }
}

function drawIncarnation(random: Random): string {
  return Array.from({ length: 4 }, () => Math.floor(random() * 2 ** 32).toString(36)).join('-')
}
