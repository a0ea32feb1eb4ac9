/**
 * Runs the checks in `checks/`. The checks of the configuration and the machine run when a node
 * starts, and can also run without a node. All checks run when an operator requests them, and for a
 * metrics scrape. A check judges only this node. What the node sees of the others goes into its
 * observations, from which `@rollcall/protocol/diagnosis` draws the conclusions.
 *
 * @module
 */

import { join } from 'node:path'
import {
  DISCOVERY_SERVICE,
  type CheckName,
  type Diagnosis,
  type NodeObservations,
} from '@rollcall/protocol'
import { conclude } from '@rollcall/protocol/diagnosis'
import type { Actor, Clock, Logger } from '@rollcall/runtime'
import type { ConsulModel } from '../consul/index.ts'
import type { MemoryRoom } from '../bridges/index.ts'
import type { Catalog } from '../catalog/index.ts'
import type { Config } from '../config/index.ts'
import { needsRepair } from '../engines/etcd/member/version-check.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import type { Planes } from '../operations/index.ts'
import type { InstancePlane, ShownInstance } from '../instances/index.ts'
import { publishedAccess, type AccessFile } from './access/access.ts'
import {
  accessFileRisks,
  accessRisks,
  addressRisks,
  differentAccessRisks,
  grpcPortRisks,
  plainTextRisks,
} from './checks/access.ts'
import {
  catalogRisks,
  etcdRisks,
  expiryRisks,
  externalMemberRisks,
  quotaRisks,
  sessionRisks,
} from './checks/catalog.ts'
import {
  certificateRisks,
  readCertificates,
  readTlsState,
  tlsNotes,
  tlsRisks,
  type TlsState,
} from './checks/certificates.ts'
import { consulNotes, type ConsulNoteParts } from './checks/consul-notes.ts'
import { diskNotes, diskRisks, readDisk } from './checks/disk.ts'
import { checkedOf, type Findings, type Probe } from './checks/findings.ts'
import { inventoryNotes, type InventoryParts } from './checks/inventory.ts'
import { machineNetworkNotes } from './checks/machine-networks.ts'
import { memberRisks, releaseRisks } from './checks/members.ts'
import { sitePolicyRisks, unansweredRisks, versionRisks, zoneRisks } from './checks/peers.ts'
import { findInPrograms, type ProgramParts } from './checks/programs.ts'
import { findUpdates, type UpdateFindings, type UpdateParts } from './checks/updates.ts'
import { givenUpRisks } from './members/given-up.ts'
import type { MemberCatalog } from './members/index.ts'
import { MEMBER_FOLDER } from './members/records.ts'
import { ClusterDoctor, type ClusterDoctorOptions } from './observations/cluster-doctor.ts'
import { expectedPeersOf } from './observations/link-targets.ts'
import { Observer, type ClusterObservations, type ObserverParts } from './observations/observer.ts'
import { fileRisks, openFilesMax } from './open-files.ts'
import { gaugeRisks, type RiskGaugeOptions } from './risk-gauges.ts'
import type { Safekeeping } from './safekeeping.ts'

export interface DoctorOptions {
  readonly config: Config
  /** The data folder. */
  readonly folder: string
  readonly clock: Pick<Clock, 'wallMs'>
  /** The access file of a running node. */
  readonly access?: AccessFile | undefined
  /** The issuers of a running node. */
  readonly issuers?: { readonly risks: readonly string[] } | undefined
  /**
   * The root token of a running node. It is not checked without a node, because a command may have
   * a principal's token in the same variable.
   */
  readonly root?: { readonly problem: string | undefined } | undefined
  readonly tls?: TlsState | undefined
}

interface ClusterParts {
  readonly instances: Pick<InstancePlane, 'place' | 'snapshot'>
  readonly cluster: ClusterView
  readonly catalog: Pick<Catalog, 'status'>
  readonly consul: Pick<ConsulModel, 'endlessSessions'>
  readonly memory: Pick<MemoryRoom, 'fullest' | 'describe'>
  /** The audit log and the scheduled backups. */
  readonly records: Pick<Safekeeping, 'probes' | 'observeBackups'>
  /** Set if the catalog is in a cluster of members. */
  readonly members: Pick<MemberCatalog, 'own' | 'tls' | 'neighbours'> | undefined
}

/** Logs the risks of the configuration and the machine. */
export async function logRisks(options: DoctorOptions, log: Logger): Promise<void> {
  const { risks } = checkedOf(await findOwn(options))
  for (const { check, message: reason } of risks) log.warn({ check, reason }, 'found a risk')
}

export type DoctorParts = ClusterParts &
  ConsulNoteParts &
  InventoryParts &
  ProgramParts &
  RiskGaugeOptions &
  UpdateParts &
  Omit<ObserverParts, 'versions'> &
  Pick<ClusterDoctorOptions, 'shares'>

/** The actor observes the other nodes in the background. */
export interface Doctor extends Actor, Pick<Planes, 'diagnose' | 'diagnoseCluster'> {}

/** Returns the functions that check the node and its cluster, and exports the findings as a metric. */
export function openDoctor(options: DoctorOptions, parts: DoctorParts): Doctor {
  const { config, folder, clock } = options
  const observer = new Observer({ ...parts, versions: () => versionsOf(parts.instances) })
  const probes: readonly Probe[] = [
    () => findOwn(options),
    () => Promise.resolve(findInCluster(config, parts)),
    () => findInRelease(folder, parts),
    () => findInSessions(parts),
    () => findInPrograms(parts),
    ...parts.records.probes,
  ]
  const forScrapes: readonly Probe[] = [
    async () => ({ updates: (await findUpdates(parts)).risks }),
    () => Promise.resolve(concludedFrom(observer.latest())),
  ]
  gaugeRisks([...probes, ...forScrapes], parts)
  const observe = async (): Promise<NodeObservations> => {
    const [ofCluster, backups, updates, ...found] = await Promise.all([
      observer.fresh(),
      parts.records.observeBackups(),
      findUpdates(parts),
      ...probes.map((probe) => probe()),
    ])
    const notes = await notesOf(options, parts, updates)
    const checked = checkedOf(...found, { updates: updates.risks })
    return { ...ofCluster, ...checked, notes, ...(backups && { backups }) }
  }
  const peers = (): string[] => expectedPeersOf(parts).map(({ id }) => id)
  const ofCluster = new ClusterDoctor({ shares: parts.shares, observe, peers })
  return {
    run: (signal) => observer.run(signal),
    diagnose: async () => diagnosisOf(await observe(), Math.round(clock.wallMs())),
    diagnoseCluster: () => ofCluster.diagnose(),
  }
}

/** A note about this node begins with its id, since the notes of all nodes are shown together. */
async function notesOf(
  { config, folder, tls }: DoctorOptions,
  parts: DoctorParts,
  updates: UpdateFindings,
): Promise<string[]> {
  const own = [
    ...diskNotes(await readDisk(folder)),
    ...(tls ? tlsNotes(config, tls) : []),
    ...updates.ownNotes,
  ]
  return [
    ...own.map((note) => `${config.id}: ${note}`),
    ...updates.notes,
    ...(await machineNetworkNotes(parts)),
    ...(await inventoryNotes(parts)),
    ...(await consulNotes(parts)),
  ]
}

function diagnosisOf(observations: NodeObservations, nowMs: number): Diagnosis {
  const { node, checks } = observations
  const { risks: findings, notes } = conclude({ observations: [observations] })
  const risks = findings.map(({ check, message }) => ({ check, message }))
  return { node, nowMs, checks, risks, ...(notes.length > 0 && { notes }), observations }
}

/** Returns the risks that follow from this node's observations, under each check that they fail. */
function concludedFrom(observed: ClusterObservations): Findings {
  const { risks } = conclude({ observations: [{ ...observed, checks: [], risks: [], notes: [] }] })
  const findings: Partial<Record<CheckName, string[]>> = {}
  for (const { check, affects, message } of risks) {
    for (const name of [check, ...affects]) (findings[name] ??= []).push(message)
  }
  return findings
}

/** Checks the configuration and the machine. */
export async function findOwn(options: DoctorOptions): Promise<Findings> {
  const { config, folder, clock, tls = await readTlsState(config) } = options
  const disk = await readDisk(folder)
  const certificates = await readCertificates(config)
  const givenUp = await givenUpRisks(folder)
  return {
    files: fileRisks(config.limits, openFilesMax()),
    disk: diskRisks(disk),
    access: [
      ...accessRisks(config),
      ...(await accessFileRisks(config.access, options.access, clock.wallMs())),
      ...(options.issuers?.risks ?? []),
      ...(options.root?.problem === undefined ? [] : [options.root.problem]),
    ],
    ...(givenUp.length > 0 && { backups: givenUp }),
    tls: plainTextRisks(config),
    address: [...addressRisks(config), ...grpcPortRisks(config)],
    ...((certificates.length > 0 || tls) && {
      certificates: [
        ...certificateRisks(certificates, clock.wallMs()),
        ...(tls ? tlsRisks(config, tls, clock.wallMs()) : []),
      ],
    }),
  }
}

async function findInRelease(folder: string, { members }: ClusterParts): Promise<Findings> {
  if (!members?.own) return {}
  const { version } = members.own
  const place = { folder: join(folder, MEMBER_FOLDER), tls: members.tls }
  return { etcd: releaseRisks({ version, needsRepair: await needsRepair(place) }) }
}

async function findInSessions({ consul }: ClusterParts): Promise<Findings> {
  const endless = await consul.endlessSessions()
  return endless.length > 0 ? { sessions: sessionRisks(endless) } : {}
}

/**
 * Runs the checks that concern the cluster. A check with an empty list still counts as completed,
 * since `conclude` derives its risks from the observations.
 */
function findInCluster(
  { peers }: Config,
  { instances, cluster, catalog, memory, members }: ClusterParts,
): Findings {
  const { hasOthers } = cluster
  const nodes = cluster.members()
  const zones = cluster.zones()
  const status = catalog.status()
  const policies = ofNodes(instances, ({ metadata }) => metadata['sites'] ?? 'all')
  const hasMistakes = (members?.neighbours.misconfigured.length ?? 0) > 0
  const hasPeers = hasOthers || hasMistakes || nodes.some(({ isStopped }) => isStopped)
  const own = nodes.find(({ self }) => self)?.address
  const unanswered = hasPeers || zones.length > 0 ? [] : peers.filter((address) => address !== own)
  return {
    access: differentAccessRisks(ofNodes(instances, ({ metadata }) => publishedAccess(metadata))),
    memory: memory.fullest.level === 'ok' ? [] : [memory.describe()],
    catalog: catalogRisks({ status, hasOthers }),
    instances: [],
    ...(status.engine === 'etcd' && {
      etcd: [
        ...etcdRisks(status),
        ...expiryRisks(status),
        ...(members
          ? memberRisks({ members: status.cluster?.members ?? [], own: members.own })
          : [...externalMemberRisks(status), ...quotaRisks(status)]),
      ],
    }),
    ...((hasPeers || peers.length + zones.length > 0) && {
      peers: [
        ...unansweredRisks(unanswered),
        ...zoneRisks(zones),
        ...(zones.length > 0 ? sitePolicyRisks(policies) : []),
      ],
    }),
    ...(hasOthers && { clocks: [], options: [], versions: versionRisks(versionsOf(instances)) }),
  }
}

function versionsOf(plane: ClusterParts['instances']): Map<string, string> {
  return ofNodes(plane, ({ version }) => version)
}

/**
 * Reads a value from the instance of each node, by node id. Each node registers itself with its
 * version and the digest of its access file.
 */
function ofNodes<T>(
  plane: ClusterParts['instances'],
  valueOf: (content: ShownInstance['record']['content']) => T,
): Map<string, T> {
  const { own } = plane.snapshot({ env: plane.place.env, service: DISCOVERY_SERVICE })
  return new Map(Array.from(own, ({ id, record }) => [id, valueOf(record.content)]))
}
