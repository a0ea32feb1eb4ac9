/**
 * The components of a node that need both planes. They run while the node serves requests.
 *
 * @module
 */

import { hostname } from 'node:os'
import { Prober, systemLookup } from '@rollcall/checks'
import { holderOf, together, within, type Actor } from '@rollcall/runtime'
import type { NodeParts } from './parts.ts'
import { silentPortTest } from './silent-port.ts'
import { checksOfNode, ConsulModel, secondFamilyOf } from '../consul/index.ts'
import {
  CallingNodes,
  ChangeRecorder,
  ConnectedInstances,
  Consumers,
  GroupCoordinator,
  hasEarlierRelease,
  HoldFile,
  needsEtcdExpiry,
  Limits,
  Locations,
  MachineInstances,
  MachinePresence,
  MachineReports,
  NodeShares,
  OverdueHeartbeats,
  PersistentInstances,
  Shortfalls,
  type SentinelDirectory,
  type SentinelTraffic,
  type LimitsOptions,
  type MemoryRoom,
  type QuestionTransport,
} from '../bridges/index.ts'
import type { Catalog, CatalogNodes } from '../catalog/index.ts'
import type { InstancePlane } from '../instances/index.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import type { CallRule } from '../security/index.ts'
import { followCallRule, createResolver } from './calls.ts'
import { createMemoryRoom, machineLimitOf, OWN_HEAP, ownMemoryFacts } from './memory.ts'
import { openFilesMax } from './open-files.ts'
import { createSentinel, type SentinelParts } from './sentinel.ts'

export interface BridgesOptions extends NodeParts {
  readonly instances: InstancePlane
  readonly catalog: Catalog
  /**
   * Whether this node would receive heartbeats: it serves requests and is connected to most peers.
   */
  readonly isHearing: () => boolean
  readonly cluster: ClusterView
  readonly access: LimitsOptions['access']
  readonly questions: QuestionTransport
}

export interface Bridges extends CatalogNodes {
  readonly needsEtcdExpiry: () => boolean
  readonly presence: MachinePresence
  readonly machineReports: MachineReports
  readonly sentinel: SentinelDirectory
  readonly calls: SentinelParts
  readonly coordinator: GroupCoordinator
  readonly callers: CallingNodes
  readonly sentinelTraffic: SentinelTraffic
  readonly persistent: PersistentInstances
  readonly connected: ConnectedInstances
  readonly limits: Limits
  readonly memory: MemoryRoom
  readonly consul: ConsulModel
  readonly locations: Locations
  readonly machineInstances: MachineInstances
  readonly consumers: Consumers
  readonly overdue: OverdueHeartbeats
  readonly shortfalls: Shortfalls
  readonly shares: NodeShares
  readonly recorder: ChangeRecorder
  readonly all: Actor
}

/** The share of the open-file limit that health checks may use. */
const CHECK_FILES = 0.25
/**
 * The longest time that a registration waits for a host name to resolve. The call rule checks the
 * address again at each health check anyway.
 */
const LOOKUP_MS = 1_000
/** The list of changes covers a week, as far as its size allows. */
const CHANGES_KEEP_MS = 7 * 86_400_000
const CHANGES_MAX_BYTES = 16 * 1_048_576
const CHANGES_MEMORY_RATIO = 0.01

export function createBridges(options: BridgesOptions): Bridges {
  const { config, ...parts } = options
  const { presence, register, deadAfterMs, removeAfterMs, reportTtlMs } = config.machines
  const machines = new MachinePresence({
    ...parts,
    settings: {
      presence,
      register,
      deadAfterMs,
      removeAfterMs: removeAfterMs === 0 ? undefined : removeAfterMs,
      graceMs: reportTtlMs,
    },
  })
  const rule = followCallRule({ ...options, machine: hostname() })
  const { callers, persistent } = createChecks(options, rule)
  const shares = new NodeShares({ ...parts, node: config.id, nodes: callers })
  const calls = createSentinel({ ...options, nodes: callers, shares, rule })
  const sentinel = calls.directory
  const memoryBytes = parts.workingMemory.limitBytes
  const limits = new Limits({ ...parts, ofNode: { ...config.limits, memoryBytes } })
  const coordinator = new GroupCoordinator({ ...parts, node: config.id, sentinel, limits })
  const resolver = createResolver(config.dnsResolver)
  const { sightings } = machines
  const isSilent = silentPortTest(new Prober(parts.clock), rule)
  const consul = new ConsulModel({ ...parts, persistent, sightings, nodes: callers, isSilent })
  const consumers = new Consumers({
    ...parts,
    secondFamilyOf,
    shares,
    usesMax: config.limits.consumersMax,
  })
  const machineInstances = new MachineInstances({ ...parts, secondFamilyOf, nodes: callers })
  const holdFile = new HoldFile({ ...parts, holds: machineInstances.holds })
  const connected = new ConnectedInstances(parts)
  const memory = createMemoryRoom({
    ...parts,
    heap: { ...OWN_HEAP, usedBytes: () => OWN_HEAP.usedBytes() + parts.workingMemory.threadBytes },
    machineLimitBytes: machineLimitOf(ownMemoryFacts(config)),
    instanceCounts: limits.instances,
  })
  const recorder = createRecorder(options)
  const actors = [machines, calls.all, coordinator, persistent, consul, resolver, consumers]
  return {
    presence: machines,
    machineReports: new MachineReports({ ...parts, reportTtlMs, registers: register }),
    sentinel,
    calls,
    sentinelTraffic: calls.traffic,
    coordinator,
    callers,
    persistent,
    connected,
    locations: new Locations({ ...parts, secondFamilyOf, resolve: resolver.resolve }),
    machineInstances,
    consumers,
    overdue: new OverdueHeartbeats({ ...parts, shares }),
    shortfalls: new Shortfalls(parts.clock),
    limits,
    memory,
    consul,
    shares,
    recorder,
    hasEarlierRelease: () => hasEarlierRelease(parts.instances),
    needsEtcdExpiry: () => needsEtcdExpiry(parts.instances),
    all: together(recorder, ...actors, connected, memory, machineInstances.keeper, holdFile),
  }
}

function createRecorder({ workingMemory, ...parts }: BridgesOptions): ChangeRecorder {
  const maxBytes = Math.min(CHANGES_MAX_BYTES, CHANGES_MEMORY_RATIO * workingMemory.limitBytes)
  const limits = { keepMs: CHANGES_KEEP_MS, maxBytes }
  const recorder = new ChangeRecorder({ ...parts, limits })
  workingMemory.add(
    'histories',
    holderOf(() => recorder.heldBytes),
  )
  return recorder
}

function createChecks(
  options: BridgesOptions,
  rule: () => CallRule,
): Pick<Bridges, 'callers' | 'persistent'> {
  const { config, metrics, clock, log } = options
  const parts = { ...options, machine: hostname() }
  const { persistentMax, checkSocketsMax } = config.limits
  const callers = new CallingNodes(parts)
  const persistent = new PersistentInstances({
    ...options,
    nodes: callers,
    rule,
    checksOfNode,
    prober: new Prober(clock, { log, onFault: (cause) => metrics.checkerFaults[cause].inc() }),
    addressesOf: async (name) =>
      (await within(systemLookup(name), { clock, ms: LOOKUP_MS, kind: 'background' })) ?? [],
    definitionsMax: persistentMax,
    socketsMax: Math.min(checkSocketsMax, Math.floor(openFilesMax() * CHECK_FILES)),
    onCheck: (outcome) => {
      metrics.checks[outcome].inc()
    },
  })
  return { callers, persistent }
}
