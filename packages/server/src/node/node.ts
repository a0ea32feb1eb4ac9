/**
 * A registry node: creates all parts, and runs them as one actor.
 *
 *      requests ─▶ http/ ─▶ fronts/                      ┌─ warm-start/ ⇄ <data>/instances*.ndjson
 *                             ╰─▶ operations/ ─┬─▶ instances/ ─▶ change feed ─▶ watchers, long polls
 *                                              │   ▲   ▲
 *                                              │   │   └── clock: a tick every 250 ms
 *                                              │   bridges/  presence of machines, Sentinel
 *                                              │   ▼
 *                                              ╰─▶ catalog/ ⇄ engines/ ⇄ <data>/catalog
 *      peers ⇄ http/peers ⇄ replication ⇄ instances/
 *      readiness ◀── this file ──▶ waiters
 *
 * Start:
 * 1. Open the engine of the catalog. A foreign or damaged folder fails the start here. The view is
 *    read in the background.
 * 2. Open the port, so that a port conflict is reported before instances are loaded. Probes and
 *    peers get answers from now on.
 * 3. Copy the instances of the peers, and merge the warm-start files with them.
 * 4. Register the node itself, copy other zones, and become ready. Leases expire and machines
 *    become absent only from now on, since clients could not renew them before.
 *
 * Stop, within `stopDelay` and ten seconds:
 * 1. Fail the probes, so that load balancers choose other nodes. Keep serving for `stopDelay`.
 * 2. Close the connections of Nacos clients. Then refuse requests, and end long polls and watch
 *    streams.
 * 3. Tell the peers, and close the port once the open requests have finished.
 * 4. Complete the warm-start files, since nothing changes the table any more.
 * 5. Stop the catalog plane, close its engine, and release the data folder.
 *
 * @module
 */

import { channel } from 'node:diagnostics_channel'
import { join } from 'node:path'
import { start, together, type Actor, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import type { NodeOptions } from './node-options.ts'
import type { NodeParts } from './parts.ts'
import { SentinelHistories, WorkingMemory } from '../bridges/index.ts'
import {
  accessMetadata,
  admissionOf,
  openAccessFile,
  type AccessFile,
  type AdmissionOptions,
} from './access/access.ts'
import { openRootToken } from './access/root-token.ts'
import { gaugeBridges, gaugeMember, gaugeDisk, gaugeFiles, type NodeFiles } from './gauges.ts'
import { createBridges, type Bridges, type BridgesOptions } from './bridges.ts'
import { DataFolder } from './data-folder/data-folder.ts'
import { DASHBOARD_FOLDER } from './dashboard-folder.ts'
import { Issuers } from './issuers/issuers.ts'
import { openDns, openNacos } from './ports.ts'
import { logRisks, openDoctor, type DoctorOptions } from './doctor.ts'
import { createApp, type AppOptions } from '../fronts/app.ts'
import { AnswerCache, budgetFor } from '../fronts/shared/answers/answer-cache.ts'
import { TrafficPlans } from '../fronts/bilibili/index.ts'
import { followTrafficPlans } from './traffic-plan-file.ts'
import { listen, unlisten } from '../http/connections/listener.ts'
import { Readiness } from '../http/readiness.ts'
import { ConnectionRoom } from '../http/connections/connection-room.ts'
import { ServiceOrder } from '../http/order/service-order.ts'
import { Waiters } from '../http/waiters.ts'
import type { InstancePlane, WarmStart } from '../instances/index.ts'
import { NodeCatalog } from './catalog.ts'
import { certificateSource, NodeCluster } from './cluster.ts'
import { catalogMembersOf } from './members/catalog-members.ts'
import { openMemberCatalog, type MemberCatalog } from './members/index.ts'
import { openTlsFiles } from './tls-files.ts'
import { fitToFiles, openFilesMax } from './open-files.ts'
import { ownMemoryLimit } from './memory.ts'
import { openSafekeeping } from './safekeeping.ts'
import { createPlane, openWarmStart } from './instances.ts'
import { delayedStop } from './stop.ts'
import { assertSafeToListen } from '../security/index.ts'
import { createMetrics, type Metrics } from '../telemetry/index.ts'
import { createOperations, healthOf, type Planes } from '../operations/index.ts'
import { SERVER_VERSION } from '../version.ts'

interface CheckedSettings extends Pick<AdmissionOptions, 'issuers' | 'root'> {
  /** What the checks of `doctor` need. */
  readonly checking: DoctorOptions & {
    readonly access: AccessFile | undefined
    readonly clock: Clock
  }
}

/** Open requests are aborted after this time. */
const CLOSE_WITHIN_MS = 3_000

export class RegistryNode implements Actor {
  readonly #options: NodeOptions
  readonly #readiness = new Readiness()
  readonly #workingMemory: WorkingMemory
  readonly #waiters: Waiters
  readonly #order: ServiceOrder
  readonly #answers: AnswerCache
  readonly #startedMs: number
  readonly #certificate: ReturnType<typeof certificateSource>
  #members: MemberCatalog | undefined
  #bridges: Bridges | undefined
  #access: AccessFile | undefined
  #tls: NodeFiles['tls']
  #nacos: Awaited<ReturnType<typeof openNacos>>

  /** Throws `invalid_argument` when the configuration is not safe for its address. */
  constructor(options: NodeOptions) {
    assertSafeToListen(options.config)
    const limits = fitToFiles(options.config.limits, openFilesMax())
    this.#order = new ServiceOrder(options.clock)
    this.#options = { ...options, clock: this.#order.clock, config: { ...options.config, limits } }
    const memory = new WorkingMemory(ownMemoryLimit(options.config))
    this.#workingMemory = memory
    const shares = { usual: memory.shareOf('waiters'), reserve: memory.shareOf('connections') }
    this.#waiters = new Waiters(limits.watchersMax, shares)
    this.#answers = new AnswerCache(this.#order.clock, budgetFor(memory.limitBytes))
    memory.add('cachedAnswers', this.#answers)
    this.#startedMs = options.clock.monotonicMs()
    this.#certificate = certificateSource(options.config)
    this.#readiness.block('instances', 'loading instances')
  }

  /**
   * Whether `run` returned because the node has changed to another cluster. The revisions of that
   * catalog may be lower, which no part expects, so the caller starts a new node.
   */
  get hasChangedCluster(): boolean {
    return this.#members?.hasChangedCluster === true
  }

  /** Runs until `signal` aborts. Rejects when it cannot start, or when a part of it fails. */
  async run(signal: AbortSignal): Promise<void> {
    this.#access = await openAccessFile(this.#options.config, this.#options)
    await using access = this.#access && start(this.#access)
    this.#tls = await openTlsFiles(this.#options.config, this.#options)
    await using tls = this.#tls && start(this.#tls)
    const ended = [access, tls].flatMap((part) => part?.ended ?? [])
    await this.#runParts(signal, Promise.race(ended))
  }

  /** `filesFailed` rejects if the node can no longer follow its files. */
  async #runParts(signal: AbortSignal, filesFailed: Promise<void>): Promise<void> {
    const { config, clock, random, log } = this.#options
    await using folder = await DataFolder.open(config.data, log)
    const { checking, root, issuers } = await this.#checkSettings(folder.path)
    await using trusting = start(issuers)
    const metrics = createMetrics()
    await using _metrics = atEnd(async () => {
      metrics.close()
    })
    const workingMemory = this.#workingMemory
    const surroundings = { clock, random, log }
    const base: NodeParts = { ...surroundings, config, folder: folder.path, metrics, workingMemory }
    await using members = await openMemberCatalog({ ...base, certify: this.#certificate })
    this.#members = members
    await using joining = members && start(members)
    // Ignore the error here, because disposing `joining` throws it. If the race below threw it too,
    // it would count as a bug.
    const joiningEnded = joining?.ended.catch(() => {})
    await using catalog = await this.#openCatalog(base, members)
    if (members) gaugeMember(metrics, members)
    const instances = createPlane({ ...base, catalog: catalog.catalog })
    const cluster = this.#createCluster({ ...base, plane: instances }, members)
    const trafficPlans = new TrafficPlans()
    const planes = { instances, catalog: catalog.catalog }
    const bridges = this.#createBridges({ ...base, ...planes }, cluster)
    const shared = { ...planes, ...bridges, cluster: cluster.view, members, clock, log, metrics }
    const records = await openSafekeeping({ ...checking, ...shared, workingMemory })
    await using recording = start(records)
    const app = await this.#createApp({
      ...planes,
      ...bridges,
      ...records.forApp,
      issuers,
      root,
      metrics,
      trafficPlans,
      sentinelMachines: bridges.calls.machines,
      cluster: cluster.view,
      catalogMembers: members && catalogMembersOf(members, this.#options.clock),
      peers: [...cluster.acceptors, ...(members ? [members.acceptor] : [])],
      diagnose: openDoctor({ ...checking, issuers, root }, { ...shared, records }),
    })
    await using _port = atEnd(() => {
      // Browsers may be waiting on a node that stops before it was ready.
      this.#waiters.drain()
      return unlisten(app, clock, CLOSE_WITHIN_MS)
    })
    const url = await listen(app, config.http, this.#tls ? 'https' : 'http')
    // The command waits for this to change an option of V8: see `cli/bin/v8-options.js`.
    channel('rollcall.listening').publish({ url })
    cluster.listensAt(url)
    const warmStart = await openWarmStart({ ...base, instances }, signal)
    const planPath = join(folder.path, 'scheduler.json')
    const planFile = await followTrafficPlans(trafficPlans, planPath, this.#options)
    if (signal.aborted) return
    await using planning = start(planFile)
    await using keeping = start(warmStart)
    await using ticking = start(together(instances, this.#answers))
    await using channels = start(cluster)
    members?.follow(cluster)
    const parts = [planning, keeping, ticking, channels, catalog, recording, trusting]
    const ends = [...parts, this.#nacos].flatMap((part) => part?.ended ?? [])
    const failed = Promise.race([...ends, filesFailed, ...(joiningEnded ? [joiningEnded] : [])])
    const waitUntilSynced = this.#catchUp({ cluster, warmStart, catalog }, signal)
    if (!(await Promise.race([waitUntilSynced, failed]))) return
    // Declared last, so that it is disposed first: the instance table must not change while it is
    // written to disk.
    await using _serving = atEnd(() => this.#leave(app, cluster))
    await this.#serve({ ...bridges, instances, cluster }, url, signal)
    catalog.serve()
    records.beginBackups()
    await using following = start(bridges.all)
    await using stopping = start(this.#delayedStop(signal))
    await Promise.race([stopping.ended, failed, following.ended])
  }

  /** Rejects if the root token must not be used, and logs the other risks of the configuration. */
  async #checkSettings(folder: string): Promise<CheckedSettings> {
    const { config, clock, log } = this.#options
    const checking = { config, folder, clock, tls: this.#tls, access: this.#access }
    const root = await openRootToken({ ...checking, log })
    await logRisks(checking, log)
    return { checking, root, issuers: new Issuers({ ...this.#options, ...checking }) }
  }

  /** Copies the instances of the peers, and merges those on disk. Returns false when the node has to stop. */
  async #catchUp(
    { cluster, warmStart, catalog }: Omit<CatchingUp, 'instances'>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const end = await cluster.boot(signal)
    if (end === undefined) return false
    catalog.admit()
    await warmStart.fill(signal)
    await catalog.looked(signal)
    return !signal.aborted
  }

  async #openCatalog(base: NodeParts, members: MemberCatalog | undefined): Promise<NodeCatalog> {
    gaugeDisk(base.metrics, base.folder)
    const nodes = (): Bridges | undefined => this.#bridges
    const own = await NodeCatalog.open({ ...base, members, readiness: this.#readiness, nodes })
    // A view from a damaged member had other values with the same revisions.
    own.catalog.kv.onRestart(() => this.#answers.clear())
    return own
  }

  async #serve(
    { instances, cluster, callers, memory }: Pick<CatchingUp, 'instances' | 'cluster'> & Bridges,
    url: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { config, clock, log, onReady } = this.#options
    const version = SERVER_VERSION
    const register = (): void => {
      const metadata = { ...accessMetadata(this.#access), ...callers.metadata, ...memory.metadata }
      if (config.sites !== 'all') metadata['sites'] = config.sites
      if (!signal.aborted) instances.registerSelf({ addresses: cluster.urls, version, metadata })
    }
    register()
    this.#access?.onChange(register)
    callers.metadataChanges.add(register)
    memory.metadataChanges.add(register)
    await cluster.hasZones(signal)
    if (signal.aborted) return
    this.#readiness.allow('instances')
    const tookMs = Math.round(clock.monotonicMs() - this.#startedMs)
    log.info({ url, node: config.id, version, tookMs }, 'ready')
    onReady?.(url)
  }

  #delayedStop(signal: AbortSignal): Actor {
    const parts = { readiness: this.#readiness, members: this.#members }
    return delayedStop({ ...this.#options, ...parts, signal })
  }

  async #leave(app: FastifyInstance, cluster: NodeCluster): Promise<void> {
    const { clock, log } = this.#options
    await this.#nacos?.sendAway()
    this.#readiness.block('node', 'shutting down')
    this.#waiters.drain()
    await cluster.leave()
    await unlisten(app, clock, CLOSE_WITHIN_MS)
    log.info({}, 'stopped serving')
  }

  #createCluster(
    parts: NodeParts & { readonly plane: InstancePlane },
    members: MemberCatalog | undefined,
  ): NodeCluster {
    return new NodeCluster({
      ...parts,
      seeds: [...parts.config.peers, ...(members?.neighbours.seeds ?? [])],
      mayDial: (seed) => members?.neighbours.heldSeeds.has(seed) !== true,
      voters: () => members?.voters ?? [],
      certificate: this.#certificate,
      readiness: this.#readiness,
    })
  }

  #createBridges(
    parts: NodeParts & Pick<BridgesOptions, 'instances' | 'catalog'>,
    cluster: NodeCluster,
  ): Bridges {
    const isHearing = () => this.#readiness.isReady && !cluster.isIsolated
    const others = { cluster: cluster.view, questions: cluster.questions, isHearing }
    const bridges = createBridges({ ...parts, ...others, access: this.#access })
    gaugeBridges(parts.metrics, bridges, parts.catalog)
    this.#bridges = bridges
    return bridges
  }

  #createRoom(metrics: Metrics): ConnectionRoom {
    const { config, clock, log } = this.#options
    const memory = this.#workingMemory.shareOf('connections')
    return new ConnectionRoom({ max: config.limits.connectionsMax, memory, metrics, clock, log })
  }

  /**
   * Creates the HTTP server, and the DNS and Nacos gRPC servers, which use the same operations and
   * close with it.
   */
  async #createApp(
    parts: Omit<Planes, 'health' | 'metrics' | 'sentinelHistory'> &
      Pick<AppOptions, 'metrics' | 'trafficPlans' | 'peers' | 'consul'> &
      Omit<AdmissionOptions, 'clock'>,
  ) {
    const { instances, consul, metrics, trafficPlans, peers = [] } = parts
    const { config, clock, log } = this.#options
    gaugeFiles(metrics, {
      access: this.#access,
      tls: this.#tls,
      config: this.#options.configReload,
    })
    const sentinelHistory = await SentinelHistories.open(config.sentinel, {
      ...parts,
      clock,
      workingMemory: this.#workingMemory,
    })
    const health: Planes['health'] = () => healthOf(parts.cluster)
    const operationsOf = createOperations({ ...parts, sentinelHistory, health })
    const options: AppOptions = {
      node: config.id,
      version: SERVER_VERSION,
      dashboardFolder: DASHBOARD_FOLDER,
      ...admissionOf(config, this.#access, { ...parts, clock }),
      tls: this.#tls && { files: this.#tls, allowsPlain: config.tlsAllowPlain },
      audit: parts.audit,
      readiness: this.#readiness,
      waiters: this.#waiters,
      order: this.#order,
      room: this.#createRoom(metrics),
      workingMemory: this.#workingMemory,
      answers: this.#answers,
      certificate: this.#certificate,
      limits: config.limits,
      clock,
      log,
      metrics,
      trafficPlans,
      peers,
      operationsOf,
      consul,
      consulInt32Folder: config.consulInt32Folder,
      sinceStallMs: () => instances.sinceStallMs(),
    }
    const app = await createApp(options)
    app.addHook('onClose', async () => sentinelHistory[Symbol.dispose]())
    const shared = {
      access: this.#access,
      readiness: this.#readiness,
      operationsOf,
      consul,
      metrics,
    }
    try {
      const dns = await openDns({ ...this.#options, ...shared, workingMemory: this.#workingMemory })
      if (dns) app.addHook('onClose', async () => dns[Symbol.asyncDispose]())
      this.#nacos = await openNacos(app, { ...this.#options, ...options })
    } catch (error) {
      await app.close()
      throw error
    }
    return app
  }
}

interface CatchingUp {
  readonly instances: InstancePlane
  readonly cluster: NodeCluster
  readonly warmStart: WarmStart
  readonly catalog: NodeCatalog
}

function atEnd(act: () => Promise<void>): AsyncDisposable {
  return { [Symbol.asyncDispose]: act }
}
