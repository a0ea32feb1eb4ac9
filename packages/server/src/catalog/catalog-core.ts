import { RegistryError } from '@rollcall/protocol/errors'
import { withoutRepeats, type Logger, type Surroundings } from '@rollcall/runtime'
import type { SelfRegistrationOf } from './definitions/definition-record.ts'
import type { Counter, Metrics } from '../telemetry/index.ts'
import { feedLimitsFor } from './collections/change-ring.ts'
import type { Commit, CommitResult, Compare, Engine, Operation } from './engine.ts'
import type { RetentionRule } from './history/history-table.ts'
import { KV_PREFIX } from './key-schema.ts'
import type { CheckedValue } from './kv/syntax-table.ts'
import { READ_WAIT_MS, WRITE_WAIT_MS } from './limits.ts'
import { checkRevision, shuttingDown, unavailable } from './refusals.ts'
import type { FoldName } from './machines/host-index.ts'
import { Placement } from './machines/placement.ts'
import { RevisionWaiters } from './view/revision-waiters.ts'
import type { RuleKind, Rules } from './sentinel/rule-table.ts'
import { SharedQuestion } from './engine/shared-question.ts'
import { Freshness } from './view/freshness.ts'
import type { ViewTables } from './view/tables.ts'
import { View } from './view/view.ts'

/** The limit of releases before 0.4.0. */
const EARLIER_KEY_BYTES = 512

/** What every write returns besides its own result. */
export interface WriteOutcome {
  readonly revision: number
  /** True if the view had not applied the write after a second. The write is committed all the same. */
  readonly isBehind: boolean
}

export interface ReadQuery {
  /** `linearizable`: the read sees every write that any node answered before the call. */
  readonly consistency?: 'view' | 'linearizable' | undefined
  /** The oldest revision that the view may have. */
  readonly minRevision?: number | undefined
}

/** The state of the view that a read is answered from. */
export interface ReadPoint {
  readonly revision: number
  /** How long the view may have been behind the engine; undefined while it follows the engine. */
  readonly staleMs: number | undefined
}

/** What the catalog asks about the memory of the nodes. */
export interface CatalogMemory {
  refuses(growth: 'data'): boolean
  /** Rejects with `engine_full` if `neededBytes` do not fit beside the present content. */
  checkRestore(neededBytes: number): Promise<void>
}

/** What the catalog asks about the nodes that use it. */
export interface CatalogNodes {
  /** A restore must fit into it, and changes get no versions while it is full. */
  readonly memory?: CatalogMemory | undefined
  /** Whether one of them runs a release before 0.4.0. */
  hasEarlierRelease(): boolean
}

/**
 * Returns the flags that store the type of a user's key: `"0"` if the given flags name no type, and
 * undefined for a key that cannot have a type.
 */
export type TypeFlagsOf = (key: string, flags: string) => string | undefined

export interface CatalogOptions extends Surroundings {
  /** The id of this node. Records of idempotent requests are stored under it. */
  readonly node: string
  readonly engine: Engine
  readonly metrics: Metrics
  /** A node with little memory keeps fewer changes for watchers that resume. */
  readonly memoryLimitBytes?: number | undefined
  /** Returns undefined while the node starts, since the parts that know the nodes need the catalog. */
  readonly nodes?: (() => CatalogNodes | undefined) | undefined
  /** Called whenever the view is loaded, or the engine fails to deliver it or its changes. */
  readonly onLooked?: () => void
  /** The name of the root namespace in foreign protocols. */
  readonly rootName?: string | undefined
  /** Whether the node has principals. If not, its records contain no names of principals. */
  readonly hasPrincipals?: boolean | undefined
  /** Says which spellings are one hostname. Default: none are. */
  readonly foldName?: FoldName
  /** The history of the keys that no stored rule covers. It must be the same on all nodes. Default: none. */
  readonly defaultHistory?: readonly RetentionRule[]
  /** Recognizes the keys whose flags store the type of their value. Default: no key has a type. */
  readonly typeFlagsOf?: TypeFlagsOf
  /** Rejects if one of the values is not valid in its format. Default: all are valid. */
  readonly checkSyntax?: (values: readonly CheckedValue[]) => Promise<void>
  /** Throws for the properties of an `agent-rule` that an agent would refuse. */
  readonly checkAgentRule?: (properties: Readonly<Record<string, string>>) => void
  /** Returns Sentinel's rules as they are stored. Throws for one that a client would ignore. */
  readonly readSentinelRules?: (kind: RuleKind, rules: readonly unknown[]) => Rules
  /** Recognizes the definitions that a restore keeps. Default: it keeps none. */
  readonly selfRegistrationOf?: SelfRegistrationOf
  /** The protocol whose clients create sessions, for the list of holders. */
  readonly sessionProtocol?: string
  /** Stores a backup while it is being restored. No other plane may use the folder. */
  readonly spoolFolder: string
}

/**
 * Shared by all parts of the plane: commits, reads of the view, and waits until the view has a
 * revision.
 */
export class CatalogCore {
  readonly options: CatalogOptions
  /** For failures that many requests may have at once. */
  readonly failureLog: Logger
  readonly waiters: RevisionWaiters
  readonly view: View
  readonly freshness: Freshness
  readonly placement: Placement = new Placement()
  /** Aborted when the plane stops. */
  readonly stopping = new AbortController()
  readonly #newestOfEngine: SharedQuestion<number>
  /** Why clients must not read the view, although it exists. */
  refusal: string | undefined
  #newest = 0
  #isShared: boolean | undefined

  constructor(options: CatalogOptions) {
    this.options = options
    this.failureLog = withoutRepeats(options.log, options.clock)
    this.waiters = new RevisionWaiters(options.clock)
    this.view = new View(this.waiters, options.clock, feedLimitsFor(options.memoryLimitBytes))
    this.freshness = new Freshness(options.clock)
    this.#newestOfEngine = new SharedQuestion(() => options.engine.revision(), options.clock)
  }

  /** Throws `unavailable` before the first view exists. */
  get tables(): ViewTables {
    return this.view.tables
  }

  /** Like `tables`, but undefined while the catalog is loading. */
  get loadedTables(): ViewTables | undefined {
    return this.view.isBuilt ? this.view.tables : undefined
  }

  get memory(): CatalogMemory | undefined {
    return this.options.nodes?.()?.memory
  }

  /** While this is true, the catalog takes no key that a release before 0.4.0 refuses. */
  hasEarlierRelease(): boolean {
    return this.isShared && this.options.nodes?.()?.hasEarlierRelease() === true
  }

  /** The newest revision that this node knows of. */
  get newestRevision(): number {
    return Math.max(this.#newest, this.view.revision)
  }

  /**
   * Commits without waiting for the view. Rejects with `unavailable` before the first view exists.
   */
  async commit(commit: Commit): Promise<CommitResult> {
    const { engine, clock, metrics } = this.options
    const startedMs = clock.monotonicMs()
    this.#checkBuilt()
    try {
      checkLongKeys(commit, this.tables, this)
      const result = await engine.commit(commit)
      this.learn(result.revision)
      metrics.commitSeconds.observe((clock.monotonicMs() - startedMs) / 1_000)
      return result
    } catch (error) {
      if (error instanceof RegistryError) refusalCounter(metrics, error.code).inc()
      throw error
    }
  }

  /** Records a revision that the engine has reported. */
  learn(revision: number): void {
    if (revision > this.#newest) this.#newest = revision
  }

  /** Waits until the view has a revision. Returns false if it still lacks it after `waitMs`. */
  async waitForView(revision: number, waitMs = WRITE_WAIT_MS): Promise<boolean> {
    if (this.view.revision >= revision) return true
    const end = await this.waiters.wait(revision, waitMs)
    if (end !== 'reached') this.options.metrics.catalogBehind.inc()
    return end === 'reached'
  }

  /** Waits for the view, and returns the answer to a write with this revision. */
  async written(revision: number): Promise<WriteOutcome> {
    return { revision, isBehind: !(await this.waitForView(revision)) }
  }

  /** Commits operations, and waits until the view has them. */
  async write(
    then: readonly Operation[],
    compares: readonly Compare[] = [],
  ): Promise<WriteOutcome> {
    return await this.written((await this.commit({ compares, then })).revision)
  }

  /** See `Catalog.isShared`. */
  get isShared(): boolean {
    return (this.#isShared ??= this.options.engine.status().cluster !== undefined)
  }

  /** See `Catalog.readNow`. */
  readNow(): ReadPoint | undefined {
    if (!this.view.isBuilt || this.refusal !== undefined) return undefined
    return { revision: this.view.revision, staleMs: this.freshness.staleMs() }
  }

  /** See `Catalog.readable`. */
  async readable({ consistency = 'view', minRevision = 0 }: ReadQuery): Promise<ReadPoint> {
    checkRevision('minRevision', minRevision)
    let revision = minRevision
    const isLinearizable = consistency === 'linearizable'
    if (this.refusal !== undefined) throw unavailable(this.refusal)
    this.#checkBuilt()
    if (isLinearizable) revision = Math.max(revision, await this.#engineRevision())
    if (this.view.revision < revision) await this.#reach(revision)
    const staleMs = isLinearizable ? undefined : this.freshness.staleMs()
    return { revision: this.view.revision, staleMs }
  }

  #checkBuilt(): void {
    if (this.view.isBuilt) return
    const { broken = 'The catalog is still loading; try again in a moment.' } =
      this.options.engine.status()
    throw unavailable(broken)
  }

  async #engineRevision(): Promise<number> {
    const revision = await this.#newestOfEngine.ask()
    this.learn(revision)
    return revision
  }

  async #reach(revision: number): Promise<void> {
    const end = await this.waiters.wait(revision, READ_WAIT_MS)
    if (end === 'reached') return
    if (end === 'stopped') throw shuttingDown()
    throw new RegistryError(
      'unavailable',
      `This node did not reach revision ${revision} in time; ask another node, or try again.`,
      { details: { revision, viewRevision: this.view.revision } },
    )
  }
}

function refusalCounter({ catalogRefusals }: Metrics, code: string): Counter {
  const byCode: Partial<Record<string, Counter>> = catalogRefusals
  return byCode[code] ?? catalogRefusals.other
}

/**
 * Keeps long keys out of a catalog that a node of an earlier release shares, since such a node exits
 * when it has to release one. Throws `limit_exceeded` if the commit would create such a key. A key that
 * exists can be written.
 */
function checkLongKeys(
  { then, otherwise = [] }: Commit,
  { kv }: ViewTables,
  nodes: { hasEarlierRelease(): boolean },
): void {
  for (const branch of [then, otherwise]) {
    for (const operation of branch) {
      if (operation.kind !== 'put' || !operation.key.startsWith(KV_PREFIX)) continue
      const actual = Buffer.byteLength(operation.key) - KV_PREFIX.length
      if (actual <= EARLIER_KEY_BYTES || kv.get(operation.key)) continue
      if (!nodes.hasEarlierRelease()) return
      const message = `A key has at most ${EARLIER_KEY_BYTES} bytes while a node runs a release before 0.4.0, and this one has ${actual}; finish the upgrade.`
      const details = { what: 'key bytes', limit: EARLIER_KEY_BYTES, actual }
      throw new RegistryError('limit_exceeded', message, { details })
    }
  }
}
