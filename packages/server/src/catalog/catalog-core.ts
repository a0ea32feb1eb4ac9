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

/** The maximum key size in releases before 0.4.0. */
const EARLIER_KEY_BYTES = 512

/** What every write returns besides its own result. */
export interface WriteOutcome {
  readonly revision: number
  /** True if the view had not applied the write after a second. The write is committed all the same. */
  readonly isBehind: boolean
}

export interface ReadQuery {
  /** With `linearizable`, the read sees every write that any node acknowledged before the call. */
  readonly consistency?: 'view' | 'linearizable' | undefined
  /** The view must have reached at least this revision. */
  readonly minRevision?: number | undefined
}

/** The state of the view that a read is answered from. */
export interface ReadPoint {
  readonly revision: number
  /** How long the view may have been behind the engine; undefined while it follows the engine. */
  readonly staleMs: number | undefined
}

/** Lets the catalog check the memory budget of the nodes. */
export interface CatalogMemory {
  refuses(growth: 'data'): boolean
  /** Rejects with `engine_full` if `neededBytes` do not fit in addition to the current content. */
  checkRestore(neededBytes: number): Promise<void>
}

/** What the catalog needs to know about the nodes that use it. */
export interface CatalogNodes {
  /**
   * The nodes' memory budget. A restore must fit into it, and no history versions are recorded
   * while it is full.
   */
  readonly memory?: CatalogMemory | undefined
  /** Whether any node runs a release before 0.4.0. */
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
  /**
   * Returns information about the nodes. Returns undefined during startup, because the components
   * that provide it depend on the catalog.
   */
  readonly nodes?: (() => CatalogNodes | undefined) | undefined
  /**
   * Called whenever the view has been loaded, and whenever the engine fails to deliver the content
   * or its changes.
   */
  readonly onLooked?: () => void
  /** The name of the root namespace in foreign protocols. */
  readonly rootName?: string | undefined
  /** Whether the node has principals. If not, its records contain no names of principals. */
  readonly hasPrincipals?: boolean | undefined
  /**
   * Normalises a hostname, so that equivalent spellings compare equal. By default, all spellings
   * are distinct.
   */
  readonly foldName?: FoldName
  /**
   * History retention for keys that no stored rule covers. It must be the same on all nodes.
   * Default: no history.
   */
  readonly defaultHistory?: readonly RetentionRule[]
  /** The limits of the history of resources. They should be the same on all nodes. */
  readonly resourceHistory?: { readonly maxAgeMs: number; readonly maxBytes: number }
  /** Recognizes the keys whose flags store the type of their value. Default: no key has a type. */
  readonly typeFlagsOf?: TypeFlagsOf
  /** Rejects if one of the values is not valid in its format. Default: all are valid. */
  readonly checkSyntax?: (values: readonly CheckedValue[]) => Promise<void>
  /** Validates the properties of an `agent-rule`. Throws if an agent would reject them. */
  readonly checkAgentRule?: (properties: Readonly<Record<string, string>>) => void
  /**
   * Converts Sentinel rules to their stored form. Throws if a client would ignore one of the rules.
   */
  readonly readSentinelRules?: (kind: RuleKind, rules: readonly unknown[]) => Rules
  /** Recognizes the definitions that a restore keeps. Default: it keeps none. */
  readonly selfRegistrationOf?: SelfRegistrationOf
  /** The protocol whose clients create sessions, for the list of holders. */
  readonly sessionProtocol?: string
  /** The folder that stores an uploaded backup during a restore. No other plane may use it. */
  readonly spoolFolder: string
}

/**
 * Shared by all parts of the plane: commits, reads of the view, and waits until the view has a
 * revision.
 */
export class CatalogCore {
  readonly options: CatalogOptions
  /** A logger that suppresses repeats, for failures that may hit many requests at once. */
  readonly failureLog: Logger
  readonly waiters: RevisionWaiters
  readonly view: View
  readonly freshness: Freshness
  readonly placement: Placement = new Placement()
  /** Aborted when the plane stops. */
  readonly stopping = new AbortController()
  readonly #newestOfEngine: SharedQuestion<number>
  /** If set, the reason why clients must not read the view even though it has been built. */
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

  /**
   * Whether a node that shares the catalog runs a release before 0.4.0. While this is true, the
   * catalog rejects keys that such a release would reject.
   */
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
 * Throws `limit_exceeded` if the commit would create a key that is too long for releases before
 * 0.4.0 while a node of such a release shares the catalog. That node would exit when it had to
 * release the key. Keys that already exist can still be written.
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
