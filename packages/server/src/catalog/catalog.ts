import { allOf, start, type Actor, type MemoryHolder } from '@rollcall/runtime'
import { Backups } from './backup/backups.ts'
import { CatalogCore, type CatalogOptions, type ReadPoint, type ReadQuery } from './catalog-core.ts'
import { Definitions } from './definitions/definitions.ts'
import { DrainedMachines } from './machines/drained-machines.ts'
import { Elections } from './elections/elections.ts'
import { Leaders, Locks } from './elections/queues.ts'
import type { EngineCluster } from './engine.ts'
import { Groups } from './groups/groups.ts'
import { History } from './history/history.ts'
import { KeySubjects } from './history/key-subjects.ts'
import { KvHistory } from './history/kv-history.ts'
import { Holders } from './holders/holders.ts'
import { TypeLocks } from './concurrency/type-locks.ts'
import { IdempotentWrites } from './idempotency/idempotency.ts'
import { FAMILY } from './key-schema.ts'
import { KeySizes } from './kv/key-sizes.ts'
import { KeyTexts } from './kv/key-texts.ts'
import { Kv, type KvParts } from './kv/kv.ts'
import { KvSyntax } from './kv/kv-syntax.ts'
import { KeyedLeases } from './leases/keyed-leases.ts'
import { NativeLeases } from './leases/native-leases.ts'
import { Machines } from './machines/machines.ts'
import { NamespaceReads } from './namespaces/namespace-reads.ts'
import { Namespaces } from './namespaces/namespaces.ts'
import { Recorder } from './resource-history/recorder.ts'
import { ResourceHistory } from './resource-history/resource-history.ts'
import { Retention } from './resource-history/retention.ts'
import { ResourceTypes } from './resource-types/resource-types.ts'
import { SchemaChecks } from './resource-types/schema-checks.ts'
import { Resources } from './resources/resources.ts'
import { RowWriter } from './resources/row-writer.ts'
import { ResourceSearch } from './search/resource-search.ts'
import { SentinelMachines } from './sentinel/sentinel-machines.ts'
import { SentinelRuleSets } from './sentinel/sentinel-rules.ts'
import { IndexFloor } from './sessions/index-floor.ts'
import { MarkedKeys } from './sessions/marked-keys.ts'
import { Sessions } from './sessions/sessions.ts'
import { Sweeper } from './sessions/sweeper.ts'
import { Subtrees } from './subtree/subtrees.ts'
import { runTxn, type Txn, type TxnAnswer, type TxnOptions } from './kv/txn.ts'
import { Usage } from './usage/usage.ts'
import type { AppliedWrite } from './view/applied-writes.ts'
import { ViewFollower } from './view/follower.ts'
import { WriteQueue } from './concurrency/write-queue.ts'

const PARTS = [
  [FAMILY.kv, 'keys'],
  [FAMILY.history, 'keys'],
  [FAMILY.syntax, 'keys'],
  [FAMILY.lease, 'leases'],
  [FAMILY.session, 'leases'],
  [FAMILY.election, 'elections'],
  [FAMILY.group, 'groups'],
  [FAMILY.drain, 'groups'],
  [FAMILY.namespace, 'namespaces'],
  [FAMILY.resource, 'namespaces'],
  [FAMILY.template, 'namespaces'],
] as const

export interface CatalogStatus {
  readonly engine: 'memory' | 'lmdb' | 'etcd'
  readonly state: 'ok' | 'stale' | 'unavailable'
  /** The reason why `state` is not `ok`. */
  readonly reason: string | undefined
  /** How long the view may have been behind the engine; undefined while it follows the engine. */
  readonly staleMs: number | undefined
  /** The newest revision that this node knows of. */
  readonly revision: number
  readonly viewRevision: number
  readonly sizeBytes: number
  readonly quotaBytes: number | undefined
  /** The engine's cluster. Undefined for a single-machine engine. */
  readonly cluster: EngineCluster | undefined
  /** Keys in the view. */
  readonly keys: number
  /** Leases in the view. */
  readonly leases: number
  /** Live sessions in the view. */
  readonly sessions: number
}

/**
 * The catalog on one node: a view in memory that follows the engine, and commits to the engine.
 * Reads are synchronous and come from the view; call `readable` first if the data must be fresh. A
 * write resolves once the view has applied it. Stop this actor before stopping the engine.
 */
export class Catalog implements Actor {
  readonly kv: Kv
  readonly kvHistory: KvHistory
  readonly kvSyntax: KvSyntax
  readonly keySizes: KeySizes
  readonly usage: Usage
  readonly marked: MarkedKeys
  readonly keyTexts: KeyTexts
  readonly sessions: Sessions
  readonly holders: Holders
  readonly leases: NativeLeases
  readonly keyedLeases: KeyedLeases
  readonly elections: Elections
  readonly leaders: Leaders
  readonly locks: Locks
  readonly groups: Groups
  readonly namespaces: Namespaces
  readonly backups: Backups
  readonly subtrees: Subtrees
  readonly resources: Resources
  readonly resourceHistory: ResourceHistory
  readonly machines: Machines
  readonly drainedMachines: DrainedMachines
  readonly types: ResourceTypes
  readonly sentinel: SentinelMachines
  readonly sentinelRules: SentinelRuleSets
  readonly definitions: Definitions
  readonly search: ResourceSearch['search']
  readonly #core: CatalogCore
  readonly #history: History
  readonly #ruleHistory: History
  readonly #kvParts: KvParts
  readonly #sweeper: Sweeper
  readonly #retention: Retention

  constructor(options: CatalogOptions) {
    const core = new CatalogCore(options)
    const idempotent = new IdempotentWrites(core)
    this.#core = core
    this.#history = new History(core, (tables) => new KeySubjects(tables, options.typeFlagsOf))
    this.kvHistory = new KvHistory(core, this.#history)
    this.kvSyntax = new KvSyntax(core, this.#history)
    this.#kvParts = { core, idempotent, syntax: this.kvSyntax, history: this.kvHistory }
    this.kv = new Kv(this.#kvParts)
    this.keySizes = new KeySizes(core)
    this.usage = new Usage(core)
    const indexFloor = new IndexFloor(core)
    this.#sweeper = new Sweeper(core, this.#history)
    this.marked = new MarkedKeys(core, this.kvSyntax, indexFloor)
    this.keyTexts = new KeyTexts(core, this.marked)
    this.sessions = new Sessions(core, this.#sweeper, indexFloor)
    this.groups = new Groups(core, idempotent)
    this.leases = new NativeLeases(core, idempotent, (meta) => this.groups.members.evict(meta))
    this.holders = new Holders(core, { leases: this.leases, sessions: this.sessions })
    this.keyedLeases = new KeyedLeases(core)
    this.elections = new Elections(core, idempotent)
    this.leaders = new Leaders(core, this.elections)
    this.locks = new Locks(core, this.elections)
    this.backups = new Backups(core)
    this.#retention = new Retention(core)
    this.resourceHistory = new ResourceHistory(core, this.#retention)
    const tree = {
      core,
      idempotent,
      reads: new NamespaceReads(core),
      typeLocks: new TypeLocks(core),
      queue: new WriteQueue(),
      schemas: new SchemaChecks(),
      recorder: new Recorder(core, this.#retention),
    }
    const rows = { ...tree, writer: new RowWriter(tree) }
    this.namespaces = new Namespaces(tree)
    this.resources = new Resources(rows)
    this.types = new ResourceTypes(tree)
    this.subtrees = new Subtrees({ ...rows, namespaces: this.namespaces, types: this.types })
    this.machines = new Machines(rows)
    this.drainedMachines = new DrainedMachines(core)
    this.sentinel = new SentinelMachines(core)
    this.#ruleHistory = new History(core, ({ sentinelRules }) => sentinelRules.held)
    this.sentinelRules = new SentinelRuleSets(core, idempotent, this.#ruleHistory)
    this.definitions = new Definitions(core)
    this.search = new ResourceSearch(core).search
  }

  /** The recent changes, which are kept for watchers that resume. */
  get changeFeeds(): readonly MemoryHolder[] {
    const { feed, namespaceFeed } = this.#core.view
    return [feed, namespaceFeed]
  }

  /** Builds the view and updates it until `signal` aborts. Pending reads and writes then reject. */
  async run(signal: AbortSignal): Promise<void> {
    const { view, freshness, waiters, options } = this.#core
    const { engine } = options
    const look = () => {
      const { broken, isUnreadable = false } = engine.status()
      this.#core.refusal = isUnreadable ? broken : undefined
      if (broken === undefined) freshness.clear('engine')
      else freshness.report('engine', broken)
    }
    const stopLooking = engine.onStatus(look)
    look()
    const retention = start(this.#retention)
    try {
      await new ViewFollower({ ...options, view, freshness }).run(signal)
    } finally {
      stopLooking()
      waiters.stop()
      this.#core.stopping.abort()
      await this.#sweeper.stop()
      await retention[Symbol.asyncDispose]()
      await this.#kvParts.idempotent.settled()
      await this.#history.settled()
      await this.#ruleHistory.settled()
      await this.backups.stop()
    }
  }

  /** Checks several conditions on the users' keys and applies several operations, as one commit. */
  txn(txn: Txn, options?: TxnOptions): Promise<TxnAnswer> {
    return runTxn(this.#kvParts, txn, options)
  }

  /** Calls `listener` with the part of the view that has changed. */
  subscribe(listener: (part: (typeof PARTS)[number][1]) => void): () => void {
    const { keyFeed } = this.#core.view
    const follow = ([family, part]: (typeof PARTS)[number]) =>
      keyFeed.subscribe(`${family}/`, () => listener(part))
    return allOf(...PARTS.map(follow))
  }

  /** Calls `listener` after each change of a key, of Sentinel rules, or of the drain of a machine. */
  onWrite(listener: (write: AppliedWrite) => void): () => void {
    return this.#core.view.writes.add(listener)
  }

  /** Returns the state of the view; undefined before the first view exists. */
  readNow(): ReadPoint | undefined {
    return this.#core.readNow()
  }

  /**
   * Resolves when the view is as fresh as requested. Rejects with `unavailable` if that takes more
   * than 5 s, or before the first view exists.
   */
  readable(query: ReadQuery): Promise<ReadPoint> {
    return this.#core.readable(query)
  }

  /** Whether other nodes use the same engine. Unlike `status`, this does not access the disk. */
  get isShared(): boolean {
    return this.#core.isShared
  }

  status(): CatalogStatus {
    const { view, freshness, newestRevision, options } = this.#core
    const { name, sizeBytes, quotaBytes, cluster } = options.engine.status()
    const staleMs = freshness.staleMs()
    return {
      engine: name,
      state: this.readNow() ? (staleMs === undefined ? 'ok' : 'stale') : 'unavailable',
      reason: freshness.reason(),
      staleMs,
      revision: newestRevision,
      viewRevision: view.revision,
      sizeBytes,
      quotaBytes,
      cluster,
      keys: view.isBuilt ? view.tables.kv.size : 0,
      leases: view.isBuilt ? view.tables.leases.size : 0,
      sessions: view.isBuilt ? view.tables.sessions.livingCount : 0,
    }
  }
}
