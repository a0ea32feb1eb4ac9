/**
 * The catalog of a node: the configured engine, and the catalog plane above it.
 *
 * A node does not start if its engine cannot be opened. After the start, the plane handles every
 * failure of the engine, and service discovery keeps working. Only a bug makes the node exit.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  decodePem,
  foldName,
  fileAdvice,
  invalidArgument,
  NACOS_HISTORY,
  typeFlagsOf,
  readSentinelRules,
  RegistryError,
} from '@rollcall/protocol'
import { checkAgentRule } from '@rollcall/protocol/agent-rules'
import { deferred, holderOf, start, untilAborted, type RunningActor } from '@rollcall/runtime'
import type { NodeParts } from './parts.ts'
import { selfRegistrationOf } from '../consul/index.ts'
import {
  Catalog,
  firstRevision,
  survivesRevisionShift,
  type CatalogNodes,
  type Engine,
} from '../catalog/index.ts'
import { gaugeCatalog } from './gauges.ts'
import type { EtcdAccess } from '../engines/etcd/index.ts'
import type { MemberCatalog } from './members/index.ts'
import type { Readiness } from '../http/readiness.ts'
import { SyntaxChecks } from './syntax/syntax-checks.ts'

export interface NodeCatalogOptions extends NodeParts {
  readonly readiness: Readiness
  readonly nodes: () => (CatalogNodes & { readonly needsEtcdExpiry: () => boolean }) | undefined
  /** Set if the catalog is in a cluster of members. */
  readonly members: MemberCatalog | undefined
}

const PART = 'catalog'
const FOLDER = 'catalog'
const SPOOL = 'restore'

export class NodeCatalog implements AsyncDisposable {
  readonly catalog: Catalog
  /**
   * Lets the plane use an external etcd. Call it once it is known that no running peer has the id
   * of this node.
   */
  readonly admit: () => void
  /** Starts the expiry of leases. Clients cannot renew a lease before the node serves them. */
  readonly serve: () => void
  /** Rejects when the engine or the plane fails, which is a bug. */
  readonly ended: Promise<void>
  readonly #engine: Engine & Partial<AsyncDisposable>
  readonly #engineRuns: RunningActor
  readonly #planeRuns: RunningActor
  readonly #looked: Promise<void>

  private constructor(engine: Engine & Partial<AsyncDisposable>, options: NodeCatalogOptions) {
    const { config, clock, random, log, metrics, readiness, members, workingMemory } = options
    const { promise, resolve } = deferred()
    this.#looked = promise
    const looked = (): void => {
      readiness.allow(PART)
      resolve()
    }
    readiness.block(PART, 'loading the catalog')
    this.#engine = engine
    this.catalog = new Catalog({
      node: config.id,
      rootName: config.rootName,
      hasPrincipals: config.access !== undefined,
      foldName,
      defaultHistory: [NACOS_HISTORY],
      resourceHistory: {
        maxAgeMs: config.limits.resourceHistoryKeepMs,
        maxBytes: config.limits.resourceHistoryMaxBytes,
      },
      typeFlagsOf,
      checkSyntax: new SyntaxChecks(clock).check,
      checkAgentRule,
      readSentinelRules,
      selfRegistrationOf,
      sessionProtocol: 'consul',
      engine,
      clock,
      random,
      log,
      metrics,
      memoryLimitBytes: workingMemory.limitBytes,
      nodes: options.nodes,
      onLooked: looked,
      spoolFolder: join(options.folder, SPOOL),
    })
    for (const feed of this.catalog.changeFeeds) workingMemory.add('changeFeeds', feed)
    workingMemory.add(
      'resourceHistory',
      holderOf(() => this.catalog.resourceHistory.heldBytes),
    )
    gaugeCatalog(metrics, this.catalog)
    const { promise: served, resolve: serve } = deferred()
    this.serve = serve
    this.#engineRuns = start({
      run: async (signal) => {
        await Promise.race([served, untilAborted(signal)])
        // If another node with this id runs, the engine's first check would already take its lane.
        if (!signal.aborted) await engine.run(signal)
      },
    })
    const { promise: admitted, resolve: admit } = deferred()
    this.admit = admit
    const begun = config.etcd.length > 0 ? admitted : members?.begun
    this.#planeRuns = start({
      run: async (signal) => {
        // Before the node has entered its cluster, there is nothing to read.
        await Promise.race([begun, untilAborted(signal)])
        await this.catalog.run(signal)
      },
    })
    this.ended = Promise.race([this.#engineRuns.ended, this.#planeRuns.ended])
    // Prevents an unhandled rejection if it fails before the node awaits it.
    this.ended.catch(() => {})
  }

  /** Opens the engine, and starts engine and plane. Throws `unavailable` when the engine cannot be opened. */
  static async open(options: NodeCatalogOptions): Promise<NodeCatalog> {
    const { config, log } = options
    if (config.peers.length > 0 && config.etcd.length === 0 && !options.members) {
      const reason =
        'The nodes share instances, but each has its own keys and leases. Start the nodes of a site with --raft and --join to share one catalog.'
      log.info({ reason }, 'the catalog is on this node only')
    }
    const own = new NodeCatalog(await openEngine(options), options)
    await own.catalog.backups.tidy()
    return own
  }

  /** Resolves when the catalog was read or is unavailable, or when `signal` aborts. */
  async looked(signal: AbortSignal): Promise<void> {
    await Promise.race([this.#looked, untilAborted(signal)])
  }

  /** Stops the plane first, which ends its waiting requests. The engine then flushes its commits. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#planeRuns[Symbol.asyncDispose]()
    } finally {
      await this.#engineRuns[Symbol.asyncDispose]()
      await this.#engine[Symbol.asyncDispose]?.()
    }
  }
}

/** Loads only the configured engine, since their drivers are large. */
async function openEngine(options: NodeCatalogOptions) {
  const { config, folder, clock, random, log, metrics, members } = options
  const startRevision = firstRevision(clock.wallMs())
  const parts = { clock, random, log, startRevision, metrics }
  if (members || config.etcd.length > 0) {
    const { id: node, etcdPrefix: prefix } = config
    const { EtcdEngine, openEtcdEngine } = await import('../engines/etcd/index.ts')
    const needsEtcdExpiry = (): boolean => options.nodes()?.needsEtcdExpiry() === true
    const etcd = { ...parts, node, prefix, needsEtcdExpiry }
    if (members) return new EtcdEngine({ ...etcd, ...members.engineOptions })
    const external = { ...etcd, isLasting: survivesRevisionShift, access: etcdAccess(config) }
    return await openEtcdEngine(external, 'check')
  }
  if (config.engine === 'memory') {
    const { createMemoryEngine } = await import('../engines/memory/index.ts')
    return createMemoryEngine({ ...parts, keepsOnlyUnread: true })
  }
  const { openLmdbEngine } = await import('../engines/lmdb/index.ts')
  return await openLmdbEngine({ ...parts, folder: join(folder, FOLDER) })
}

/**
 * Builds the connection settings for an external etcd. Throws `invalid_argument` if a file cannot
 * be read, or if an option is missing.
 */
function etcdAccess({
  etcd: endpoints,
  etcdUser,
  etcdCa,
  etcdCert,
  etcdKey,
}: NodeCatalogOptions['config']): EtcdAccess {
  if ((etcdCert === undefined) !== (etcdKey === undefined)) {
    throw invalidArgument('etcdCert and etcdKey only work together; set both, or omit both.')
  }
  const [name = '', ...password] = etcdUser?.split(':') ?? []
  return {
    endpoints,
    tls: {
      ...(etcdCa !== undefined && { ca: readPem('etcdCa', etcdCa) }),
      ...(etcdCert !== undefined && { cert: readPem('etcdCert', etcdCert) }),
      ...(etcdKey !== undefined && { key: readPem('etcdKey', etcdKey) }),
    },
    ...(etcdUser !== undefined && { user: { name, password: password.join(':') } }),
  }
}

function readPem(option: string, path: string): Buffer {
  try {
    return Buffer.from(decodePem(readFileSync(path), `The file of ${option}, "${path}",`))
  } catch (error) {
    if (error instanceof RegistryError) throw error
    const { code = 'unknown' } = error as NodeJS.ErrnoException
    throw invalidArgument(
      `The file of ${option}, "${path}", cannot be read (${code}); ${fileAdvice(code, 'read')}.`,
    )
  }
}
