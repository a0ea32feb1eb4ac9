/**
 * Runs the checks in `checks/`. The checks of the configuration and the machine run when a node
 * starts, and can also run without a node. All checks run when an operator requests them, and for a
 * metrics scrape.
 *
 * @module
 */

import { join } from 'node:path'
import { DISCOVERY_SERVICE, type Diagnosis } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import type { ConsulModel } from '../consul/index.ts'
import type { MemoryRoom } from '../bridges/index.ts'
import type { Catalog } from '../catalog/index.ts'
import type { Config } from '../config/index.ts'
import { needsRepair } from '../engines/etcd/member/version-check.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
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
import { catalogRisks, etcdRisks, expiryRisks, quotaRisks, sessionRisks } from './checks/catalog.ts'
import {
  certificateRisks,
  readCertificates,
  readTlsState,
  tlsRisks,
  type TlsState,
} from './checks/certificates.ts'
import { diskRisks, readDisk } from './checks/disk.ts'
import { checkedOf, type Findings, type Probe } from './checks/findings.ts'
import { inventoryNotes, type InventoryParts } from './checks/inventory.ts'
import { memberRisks, releaseRisks } from './checks/members.ts'
import {
  clockRisks,
  peerRisks,
  possiblyRunning,
  sitePolicyRisks,
  versionRisks,
  zoneRisks,
} from './checks/peers.ts'
import { findInPrograms, type ProgramParts } from './checks/programs.ts'
import { givenUpRisks } from './members/given-up.ts'
import type { MemberCatalog } from './members/index.ts'
import { MEMBER_FOLDER } from './members/records.ts'
import { fileRisks, openFilesMax } from './open-files.ts'
import { gaugeRisks, type RiskGaugeOptions } from './risk-gauges.ts'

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

export interface ClusterParts {
  readonly instances: Pick<InstancePlane, 'place' | 'snapshot'>
  readonly cluster: ClusterView
  readonly catalog: Pick<Catalog, 'status'>
  readonly consul: Pick<ConsulModel, 'endlessSessions'>
  readonly memory: Pick<MemoryRoom, 'fullest' | 'describe'>
  /** The audit log and the scheduled backups. */
  readonly records: { readonly probes: readonly Probe[] }
  /** Set if the catalog is in a cluster of members. */
  readonly members: Pick<MemberCatalog, 'own' | 'tls' | 'neighbours' | 'hasMajority'> | undefined
}

/** Logs the risks of the configuration and the machine. */
export async function logRisks(options: DoctorOptions, log: Logger): Promise<void> {
  const { risks } = checkedOf(await findOwn(options))
  for (const { check, message: reason } of risks) log.warn({ check, reason }, 'found a risk')
}

/** Returns the function that checks the node and its cluster, and exports its findings as a metric. */
export function openDoctor(
  options: DoctorOptions,
  parts: ClusterParts & InventoryParts & ProgramParts & RiskGaugeOptions,
): () => Promise<Diagnosis> {
  const { config, folder, clock } = options
  const probes: readonly Probe[] = [
    () => findOwn(options),
    () => Promise.resolve(findInCluster(config, parts)),
    () => findInRelease(folder, parts),
    () => findInSessions(parts),
    () => findInPrograms(parts),
    ...parts.records.probes,
  ]
  gaugeRisks(probes, parts)
  return async () => {
    const checked = checkedOf(...(await Promise.all(probes.map((probe) => probe()))))
    const notes = await inventoryNotes(parts)
    const nowMs = Math.round(clock.wallMs())
    return { node: config.id, nowMs, ...checked, ...(notes.length > 0 && { notes }) }
  }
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

function findInCluster(
  { peers }: Config,
  { instances, cluster, catalog, memory, members: ofCatalog }: ClusterParts,
): Findings {
  const members = cluster.members()
  const { hasOthers } = cluster
  const zones = cluster.zones()
  const status = catalog.status()
  const policies = ofNodes(instances, ({ metadata }) => metadata['sites'] ?? 'all')
  const misconfigured = ofCatalog?.neighbours.misconfigured ?? []
  const running = possiblyRunning(misconfigured, members)
  const lacksMajority = ofCatalog?.hasMajority === false
  const hasPeers =
    hasOthers || misconfigured.length > 0 || members.some(({ isStopped }) => isStopped)
  return {
    access: differentAccessRisks(ofNodes(instances, ({ metadata }) => publishedAccess(metadata))),
    memory: memory.fullest.level === 'ok' ? [] : [memory.describe()],
    catalog: catalogRisks({ status, hasOthers }),
    ...(status.engine === 'etcd' && {
      etcd: [
        ...etcdRisks(status, running),
        ...expiryRisks(status),
        ...(ofCatalog
          ? memberRisks({ members: status.cluster?.members ?? [], own: ofCatalog.own })
          : quotaRisks(status)),
      ],
    }),
    ...((hasPeers || peers.length + zones.length > 0) && {
      peers: [
        ...misconfigured.map(({ message }) => message),
        ...peerRisks({ members, peers: zones.length > 0 ? [] : peers, running, lacksMajority }),
        ...zoneRisks(zones),
        ...(zones.length > 0 ? sitePolicyRisks(policies) : []),
      ],
    }),
    ...(hasOthers && {
      clocks: clockRisks(members),
      versions: versionRisks(ofNodes(instances, ({ version }) => version)),
    }),
  }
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
