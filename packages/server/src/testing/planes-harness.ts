/**
 * The planes and bridges of one node, and the operations on them. It has a fake clock, and no server.
 *
 * @module
 */

import { conclude } from '@rollcall/protocol/diagnosis'
import { present } from '@rollcall/protocol'
import { silentLog, type Logger } from '@rollcall/runtime'
import { secondFamilyOf } from '../consul/index.ts'
import {
  ChangeRecorder,
  Changes,
  ClusterAudit,
  ConnectedInstances,
  Consumers,
  GroupCoordinator,
  hasEarlierRelease,
  Limits,
  Locations,
  MachineInstances,
  MachineReports,
  OverdueHeartbeats,
  Principals,
  Shortfalls,
  SentinelHistories,
  type LimitsOptions,
  type MemoryRoom,
  type MemoryRoomOptions,
  type PersistentInstances,
  type PersistentOptions,
  type Resolve,
  type SentinelDirectory,
  type HistorySettings,
} from '../bridges/index.ts'
import type { Catalog, CatalogNodes } from '../catalog/index.ts'
import { NODE_LIMITS, ChangingAccess } from './security/access.ts'
import { gaugeLimits } from '../node/gauges.ts'
import { createOperations, healthOf, type Operations, type Planes } from '../operations/index.ts'
import type { PlaneLimits } from '../instances/index.ts'
import { Audit, TokenUses, type AuditWriter, type Caller } from '../security/index.ts'
import { createMetrics, type NodeMetrics } from '../telemetry/index.ts'
import { setUpCatalog, type CatalogHarness } from './catalog/catalog-harness.ts'
import { setUpPlane, type PlaneHarness, type PlaneSetUp } from './instances/plane-harness.ts'
import { LinkedShares } from './instances/linked-shares.ts'
import { createPersistent } from './instances/persistent-harness.ts'
import { createDelivery, createDirectory, createTraffic } from './protocols/sentinel-harness.ts'
import { threeMembers, type ThreeMembers } from './routes/three-members.ts'

export interface PlanesSetUp extends Pick<PlaneSetUp, 'node' | 'zone' | 'sites' | 'statusExpiry'> {
  /** The text of an access file. `accessText` writes one. */
  readonly access?: string
  readonly auditLog?: AuditWriter
  readonly log?: Logger
  /** The name of the root namespace in foreign protocols. */
  readonly rootName?: string
  /** The revision of the empty catalog. Default: 0. */
  readonly startRevision?: number
  readonly catalogMembers?: Planes['catalogMembers']
  readonly persistent?: Partial<Omit<PersistentOptions, 'catalog'>>
  /** The resolver of the node. By default, it has none. */
  readonly resolve?: Resolve
  /** Returns the guard of the memory. By default, the node has enough. */
  readonly memoryOf?: (
    parts: Pick<MemoryRoomOptions, 'instances' | 'instanceCounts' | 'catalog'>,
  ) => MemoryRoom
  /** Returns the served catalog. By default, the catalog of the harness. */
  readonly catalogOf?: (harness: CatalogHarness) => Promise<Catalog>
  /** The source of charts, which have the clock of the catalog. By default, there is none. */
  readonly sentinelHistory?: HistorySettings
  readonly limits?: Partial<PlaneLimits & LimitsOptions['ofNode']>
}

export interface PlanesHarness extends PlaneHarness, AsyncDisposable {
  readonly planes: Planes
  readonly uses: TokenUses
  readonly operationsOf: (caller: Caller) => Operations
  /** Undefined without `access`. */
  readonly accessFile: ChangingAccess | undefined
  readonly metrics: NodeMetrics
  readonly cluster: ThreeMembers
  /** The running catalog with the memory engine. Both have their own clock. */
  readonly catalog: CatalogHarness
  /** Assigns the shards of worker groups when a test starts it. Has the clock of the catalog. */
  readonly coordinator: GroupCoordinator
  /** Checks and renews persistent instances when a test starts it. They need `cluster.hidesOthers`. */
  readonly persistent: PersistentInstances
  /** Fills the list of changes when a test starts it. */
  readonly recorder: ChangeRecorder
  readonly shortfalls: Shortfalls
  readonly ofPrincipals: Limits
  /** Stores the machines of Sentinel's clients when a test starts it. */
  readonly sentinel: SentinelDirectory
}

const ENOUGH_MEMORY: Planes['memory'] = { refuses: () => false, check: () => undefined }

const CHANGE_LIMITS = { keepMs: 86_400_000, maxBytes: 16_777_216 }

const REPORTS = { reportTtlMs: 1_800_000, registers: true }

/** Creates the parts of an empty node: node `n1`, env `default`, zone `z1`, in a cluster of three. */
export async function setUpPlanes(setUp: PlanesSetUp = {}): Promise<PlanesHarness> {
  const { access, limits, log = silentLog, rootName } = setUp
  const accessFile = access === undefined ? undefined : new ChangingAccess(access)
  const metrics = createMetrics({ ofProcess: false })
  let memory: MemoryRoom | undefined
  const nodes = (): CatalogNodes => ({ memory, hasEarlierRelease: () => hasEarlierRelease(plane) })
  const catalog = await setUpCatalog({
    rootName,
    startRevision: setUp.startRevision ?? 0,
    nodes,
    hasPrincipals: !!accessFile,
  })
  const served = (await setUp.catalogOf?.(catalog)) ?? catalog.catalog
  const harness = setUpPlane({
    definitions: served.definitions,
    metrics,
    statusExpiry: setUp.statusExpiry,
    ...present({ node: setUp.node, zone: setUp.zone, sites: setUp.sites }),
    ...(limits && { limits: planeLimitsOf(limits) }),
  })
  const { plane, clock } = harness
  const cluster = threeMembers()
  const sentinel = createDirectory({ instances: plane, catalog: served, clock })
  const ofPrincipals = new Limits({
    instances: plane,
    catalog: served,
    access: accessFile,
    clock,
    ofNode: { ...NODE_LIMITS, ...limits },
  })
  gaugeLimits(metrics, ofPrincipals)
  memory = setUp.memoryOf?.({
    instances: plane,
    instanceCounts: ofPrincipals.instances,
    catalog: served,
  })
  const coordinator = new GroupCoordinator({
    node: plane.place.node,
    instances: plane,
    catalog: served,
    sentinel,
    limits: ofPrincipals,
    clock: catalog.clock,
    log,
  })
  const persistent = createPersistent({
    instances: plane,
    catalog: served,
    cluster,
    clock,
    ...setUp.persistent,
  })
  const audit = new Audit({
    log: setUp.auditLog,
    refusals: metrics.accessRefusals,
    hasPrincipals: access !== undefined,
  })
  const ofHistory = { catalog: served, clock: catalog.clock }
  const history = await SentinelHistories.open(setUp.sentinelHistory ?? {}, ofHistory)
  const shortfalls = new Shortfalls(clock)
  const shares = new LinkedShares().add(plane.place.node)
  const ofTokens = { node: plane.place.node, file: accessFile, clock }
  const uses = new TokenUses(ofTokens)
  const consumers = new Consumers({
    catalog: catalog.catalog,
    secondFamilyOf,
    instances: plane,
    shares,
    cluster,
    clock,
    usesMax: 100_000,
  })
  const clusterAudit = new ClusterAudit({ node: plane.place.node, audit, shares, cluster, clock })
  const ofChanges = { instances: plane, catalog: served, clock, log }
  const recorder = new ChangeRecorder({ ...ofChanges, limits: CHANGE_LIMITS })
  const planes: Planes = {
    principals: new Principals({ ...ofTokens, uses, shares, cluster, isStored: () => true }),
    audit,
    instances: plane,
    catalog: served,
    machineReports: new MachineReports({ instances: plane, catalog: served, clock, ...REPORTS }),
    sentinel,
    sentinelTraffic: createTraffic(sentinel, clock),
    sentinelHistory: history,
    sentinelMachines: createDelivery({
      instances: plane,
      catalog: served,
      directory: sentinel,
      clock,
    }).machines,
    persistent,
    connected: new ConnectedInstances({ instances: plane, clock }),
    machineInstances: new MachineInstances({
      instances: plane,
      catalog: served,
      access: accessFile,
      clock,
      secondFamilyOf,
    }),
    locations: new Locations({
      secondFamilyOf,
      instances: plane,
      clock,
      log,
      resolve: setUp.resolve,
    }),
    consumers,
    changes: new Changes({ ...ofChanges, recorder, consumers, audit, clusterAudit }),
    overdue: new OverdueHeartbeats({ instances: plane, shares, clock }),
    clusterAudit,
    shortfalls,
    limits: ofPrincipals,
    memory: memory ?? ENOUGH_MEMORY,
    coordinator,
    cluster,
    health: () => healthOf(cluster),
    catalogMembers: setUp.catalogMembers,
    metrics,
    diagnose: async () => {
      const nowMs = await Promise.resolve(clock.wallMs())
      return { node: plane.place.node, nowMs, checks: ['disk'], risks: [] }
    },
    diagnoseCluster: () =>
      Promise.resolve({
        node: plane.place.node,
        ...conclude({ observations: [] }),
        observations: [],
        unexamined: [],
      }),
  }
  return {
    ...harness,
    planes,
    operationsOf: createOperations(planes),
    uses,
    accessFile,
    metrics,
    cluster,
    catalog,
    coordinator,
    persistent,
    sentinel,
    recorder,
    shortfalls,
    ofPrincipals,
    async [Symbol.asyncDispose]() {
      await catalog[Symbol.asyncDispose]()
      history[Symbol.dispose]()
      metrics.close()
    },
  }
}

/** Returns the limits of the instance plane only. */
function planeLimitsOf(limits: Partial<PlaneLimits>): Partial<PlaneLimits> {
  const { instancesMax, tombstonesMax, changeRingSize, defaultTtlMs } = limits
  return {
    ...(instancesMax !== undefined && { instancesMax }),
    ...(tombstonesMax !== undefined && { tombstonesMax }),
    ...(changeRingSize !== undefined && { changeRingSize }),
    ...(defaultTtlMs !== undefined && { defaultTtlMs }),
  }
}
