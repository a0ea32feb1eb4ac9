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
import { start, together, type Actor, type RunningActor } from '@rollcall/runtime'
import { WorkingMemory } from '../bridges/index.ts'
import { TrafficPlans } from '../fronts/bilibili/index.ts'
import { AnswerCache, budgetFor } from '../fronts/shared/answers/answer-cache.ts'
import { listen, unlisten } from '../http/connections/listener.ts'
import { ServiceOrder } from '../http/order/service-order.ts'
import { Readiness } from '../http/readiness.ts'
import { Waiters } from '../http/waiters.ts'
import type { InstancePlane, WarmStart } from '../instances/index.ts'
import { assertSafeToListen, type RootToken } from '../security/index.ts'
import { createMetrics, type NodeMetrics } from '../telemetry/index.ts'
import { SERVER_VERSION } from '../version.ts'
import { accessMetadata, openAccessFile, type AccessFile } from './access/access.ts'
import { openRootToken } from './access/root-token.ts'
import { createBridges, type Bridges } from './bridges.ts'
import { NodeCatalog } from './catalog.ts'
import { certificateSource, NodeCluster } from './cluster.ts'
import { DataFolder } from './data-folder/data-folder.ts'
import { logRisks, openDoctor } from './doctor.ts'
import { gaugeBridges, gaugeDisk, gaugeFiles, gaugeMember, type NodeFiles } from './gauges.ts'
import { createPlane, openWarmStart } from './instances.ts'
import { Issuers } from './issuers/issuers.ts'
import { catalogMembersOf } from './members/catalog-members.ts'
import { openMemberCatalog, type MemberCatalog } from './members/index.ts'
import { ownMemoryLimit } from './memory.ts'
import type { NodeOptions } from './node-options.ts'
import { fitToFiles, openFilesMax } from './open-files.ts'
import type { NodeParts } from './parts.ts'
import { openSafekeeping, type Safekeeping } from './safekeeping.ts'
import { createServers, type Servers, type Serving } from './servers.ts'
import { delayedStop } from './stop.ts'
import { openTlsFiles } from './tls-files.ts'
import { followTrafficPlans } from './traffic-plan-file.ts'

/** What a node has before it opens its data folder. */
interface WithFiles {
  readonly access: AccessFile | undefined
  readonly tls: NodeFiles['tls']
  readonly signal: AbortSignal
  /**
   * A promise for each part started so far, which settles when the part ends. The node then stops.
   */
  readonly ends: readonly Promise<void>[]
}

/** What a node has after step 1. */
interface WithCatalog extends WithFiles {
  readonly base: NodeParts & { readonly metrics: NodeMetrics }
  readonly root: RootToken | undefined
  readonly issuers: Issuers
  readonly members: MemberCatalog | undefined
  readonly catalog: NodeCatalog
}

/** What a node has after step 2. */
interface WithPort extends WithCatalog {
  readonly instances: InstancePlane
  readonly cluster: NodeCluster
  readonly bridges: Bridges
  readonly records: Safekeeping
  readonly servers: Servers
  readonly url: string
}

/** Open requests are aborted after this time. */
const CLOSE_WITHIN_MS = 3_000

/**
 * Each step of the start is a method, which opens its parts and then calls the next step. So the
 * parts close in the reverse order when the last step returns.
 */
export class RegistryNode implements Actor {
  readonly #options: NodeOptions
  readonly #serving: Serving
  readonly #startedMs: number
  #members: MemberCatalog | undefined
  #bridges: Bridges | undefined

  /** Throws `invalid_argument` when the configuration is not safe for its address. */
  constructor(options: NodeOptions) {
    assertSafeToListen(options.config)
    const limits = fitToFiles(options.config.limits, openFilesMax())
    const order = new ServiceOrder(options.clock)
    const workingMemory = new WorkingMemory(ownMemoryLimit(options.config))
    const waiters = new Waiters(limits.watchersMax, {
      usual: workingMemory.shareOf('waiters'),
      reserve: workingMemory.shareOf('connections'),
    })
    const answers = new AnswerCache(order.clock, budgetFor(workingMemory.limitBytes))
    workingMemory.add('cachedAnswers', answers)
    const readiness = new Readiness()
    readiness.block('instances', 'loading instances')

    this.#options = { ...options, clock: order.clock, config: { ...options.config, limits } }
    this.#startedMs = options.clock.monotonicMs()
    this.#serving = {
      readiness,
      order,
      workingMemory,
      waiters,
      answers,
      trafficPlans: new TrafficPlans(),
      certificate: certificateSource(options.config),
    }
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
    const access = await openAccessFile(this.#options.config, this.#options)
    await using followingAccess = access && start(access)
    const tls = await openTlsFiles(this.#options.config, this.#options)
    await using followingTls = tls && start(tls)
    await this.#openCatalog({ access, tls, signal, ends: endsOf(followingAccess, followingTls) })
  }

  /** Step 1. */
  async #openCatalog(node: WithFiles): Promise<void> {
    const { config, clock, random, log } = this.#options
    const { readiness, workingMemory, answers, certificate } = this.#serving
    await using folder = await DataFolder.open(config.data, log)

    const settings = { config, folder: folder.path, clock, tls: node.tls, access: node.access }
    const root = await openRootToken({ ...settings, log })
    await logRisks(settings, log)
    const issuers = new Issuers({ ...this.#options, ...settings })
    await using trusting = start(issuers)

    const metrics = createMetrics()
    await using _metrics = atEnd(async () => {
      metrics.close()
    })
    const base = { config, folder: folder.path, clock, random, log, metrics, workingMemory }

    await using members = await openMemberCatalog({ ...base, certify: certificate })
    this.#members = members
    await using joining = members && start(members)
    // Ignore the error here, because disposing `joining` throws it. If it were also thrown by
    // waiting for `ends`, it would count as a bug.
    const joiningEnds = endsOf(joining).map((end) => end.catch(() => {}))

    gaugeDisk(metrics, folder.path)
    const nodes = (): Bridges | undefined => this.#bridges
    await using catalog = await NodeCatalog.open({ ...base, members, readiness, nodes })
    // Clear the cached answers: a view from a damaged member had other values at the same
    // revisions.
    catalog.catalog.kv.onRestart(() => answers.clear())
    if (members) gaugeMember(metrics, members)

    const ends = [...node.ends, ...joiningEnds, ...endsOf(catalog, trusting)]
    await this.#openPort({ ...node, ends, base, root, issuers, members, catalog })
  }

  /** Step 2. */
  async #openPort(node: WithCatalog): Promise<void> {
    const { base, access, tls, root, issuers, members } = node
    const { config, clock, metrics } = base
    const { catalog } = node.catalog
    const instances = createPlane({ ...base, catalog })
    const cluster = this.#createCluster(node, instances)
    const bridges = this.#createBridges(node, instances, cluster)

    const parts = { ...base, ...bridges, instances, catalog, cluster: cluster.view, access, tls }
    const records = await openSafekeeping(parts)
    await using recording = start(records)
    const doctor = openDoctor(
      { ...parts, issuers, root },
      {
        ...parts,
        members,
        records,
        readiness: this.#serving.readiness,
        questions: cluster.questions,
        url: () => cluster.urls[0] ?? '',
      },
    )
    await using observing = start(doctor)
    gaugeFiles(metrics, { access, tls, config: this.#options.configReload })

    const servers = await createServers({
      ...parts,
      ...this.#serving,
      ...records.forApp,
      issuers,
      root,
      diagnose: doctor.diagnose,
      diagnoseCluster: doctor.diagnoseCluster,
      sentinelMachines: bridges.calls.machines,
      catalogMembers: members && catalogMembersOf(members, clock),
      peers: [...cluster.acceptors, ...(members ? [members.acceptor] : [])],
    })
    await using _port = atEnd(() => {
      // Browsers may be waiting on a node that stops before it was ready.
      this.#serving.waiters.drain()
      return unlisten(servers.app, clock, CLOSE_WITHIN_MS)
    })
    const url = await listen(servers.app, config.http, tls ? 'https' : 'http')
    // The command waits for this to change an option of V8: see `cli/bin/v8-options.js`.
    channel('rollcall.listening').publish({ url })
    cluster.listensAt(url)

    const ends = [...node.ends, ...endsOf(recording, observing, servers.nacos)]
    await this.#loadInstances({ ...node, ends, instances, cluster, bridges, records, servers, url })
  }

  /** Step 3. */
  async #loadInstances(node: WithPort): Promise<void> {
    const { base, instances, cluster, signal } = node
    const { trafficPlans, answers } = this.#serving
    const warmStart = await openWarmStart({ ...base, instances }, signal)
    const planPath = join(base.folder, 'scheduler.json')
    const planFile = await followTrafficPlans(trafficPlans, planPath, this.#options)
    if (signal.aborted) return

    await using planning = start(planFile)
    await using keeping = start(warmStart)
    await using ticking = start(together(instances, answers))
    await using channels = start(cluster)
    node.members?.follow(cluster)

    const failed = Promise.race([...node.ends, ...endsOf(planning, keeping, ticking, channels)])
    if (await Promise.race([catchUp(node, warmStart), failed])) await this.#serve(node, failed)
  }

  /** Step 4. Returns when the node has stopped serving. */
  async #serve(node: WithPort, failed: Promise<void>): Promise<void> {
    const { members, signal } = node
    const { readiness } = this.#serving
    // Disposed before the parts of step 3: the instance table must not change while it is written
    // to disk.
    await using _serving = atEnd(() => this.#leave(node))
    await this.#becomeReady(node)
    node.catalog.serve()
    node.records.beginBackups()
    await using following = start(node.bridges.all)
    await using stopping = start(delayedStop({ ...this.#options, readiness, members, signal }))
    await Promise.race([stopping.ended, failed, following.ended])
  }

  async #becomeReady({
    access,
    instances,
    cluster,
    bridges,
    url,
    signal,
  }: WithPort): Promise<void> {
    const { config, clock, log, onReady } = this.#options
    const { callers, memory } = bridges
    const version = SERVER_VERSION
    const register = (): void => {
      const metadata = { ...accessMetadata(access), ...callers.metadata, ...memory.metadata }
      if (config.sites !== 'all') metadata['sites'] = config.sites
      if (!signal.aborted) instances.registerSelf({ addresses: cluster.urls, version, metadata })
    }
    register()
    access?.onChange(register)
    callers.metadataChanges.add(register)
    memory.metadataChanges.add(register)

    await cluster.hasZones(signal)
    if (signal.aborted) return
    this.#serving.readiness.allow('instances')
    const tookMs = Math.round(clock.monotonicMs() - this.#startedMs)
    log.info({ url, node: config.id, version, tookMs }, 'ready')
    onReady?.(url)
  }

  async #leave({ servers, cluster }: WithPort): Promise<void> {
    const { clock, log } = this.#options
    const { readiness, waiters } = this.#serving
    await servers.nacos?.sendAway()
    readiness.block('node', 'shutting down')
    waiters.drain()
    await cluster.leave()
    await unlisten(servers.app, clock, CLOSE_WITHIN_MS)
    log.info({}, 'stopped serving')
  }

  #createCluster({ base, members }: WithCatalog, plane: InstancePlane): NodeCluster {
    return new NodeCluster({
      ...base,
      plane,
      seeds: [...base.config.peers, ...(members?.neighbours.seeds ?? [])],
      mayDial: (seed) => members?.neighbours.heldSeeds.has(seed) !== true,
      voters: () => members?.voters ?? [],
      certificate: this.#serving.certificate,
      readiness: this.#serving.readiness,
    })
  }

  #createBridges(node: WithCatalog, instances: InstancePlane, cluster: NodeCluster): Bridges {
    const { catalog } = node.catalog
    const bridges = createBridges({
      ...node.base,
      instances,
      catalog,
      access: node.access,
      cluster: cluster.view,
      questions: cluster.questions,
      isHearing: () => this.#serving.readiness.isReady && !cluster.isIsolated,
    })
    gaugeBridges(node.base.metrics, bridges, catalog)
    this.#bridges = bridges
    return bridges
  }
}

/** Copies the instances of the peers, and merges those on disk. Returns false when the node has to stop. */
async function catchUp(
  { cluster, catalog, signal }: WithPort,
  warmStart: WarmStart,
): Promise<boolean> {
  const end = await cluster.boot(signal)
  if (end === undefined) return false
  catalog.admit()
  await warmStart.fill(signal)
  await catalog.looked(signal)
  return !signal.aborted
}

function endsOf(...parts: (Pick<RunningActor, 'ended'> | undefined)[]): Promise<void>[] {
  return parts.flatMap((part) => part?.ended ?? [])
}

function atEnd(act: () => Promise<void>): AsyncDisposable {
  return { [Symbol.asyncDispose]: act }
}
