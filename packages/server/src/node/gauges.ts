/**
 * Connects each gauge to the part of the node whose state it shows. A scrape reads the values.
 *
 * @module
 */

import { statfsSync } from 'node:fs'
import type { LimitUse } from '@rollcall/protocol'
import { isSystemError } from '@rollcall/runtime'
import type { FollowedFiles } from '@rollcall/runtime/files'
import type { InstancePlane, MemberStatus } from '../instances/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import { failingOf, type Catalog } from '../catalog/index.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import type { MemberCatalog } from './members/member-catalog.ts'
import type { Bridges } from './bridges.ts'
import type { Account, Limits } from '../bridges/index.ts'
import type { TlsFiles } from '../security/index.ts'
import type { ConfigReload } from './config-reload.ts'

export function gaugeInstances(metrics: Metrics, instances: InstancePlane): void {
  metrics.instances.collect(() => instances.stats().shown)
  metrics.records.collect(() => instances.stats().records)
  metrics.tombstones.collect(() => instances.stats().tombstones)
  metrics.services.collect(() => instances.stats().services)
  metrics.heldInstances.collect(() => instances.stats().held)
  metrics.protectedServices.collect(() => instances.stats().protectedServices)
  metrics.revision.collect(() => instances.stats().revision)
}

export function gaugeCatalog(metrics: Metrics, catalog: Pick<Catalog, 'status'>): void {
  metrics.catalogRevision.collect(() => catalog.status().revision)
  metrics.catalogViewLag.collect(() => {
    const { revision, viewRevision } = catalog.status()
    return revision - viewRevision
  })
  metrics.catalogStale.collect(() => (catalog.status().staleMs ?? 0) / 1_000)
  metrics.catalogBroken.collect(() => Number(catalog.status().state !== 'ok'))
  metrics.catalogKeys.collect(() => catalog.status().keys)
  metrics.catalogLeases.collect(() => catalog.status().leases)
  metrics.leaseExpiryLag.collect(() => (catalog.status().cluster?.expiryLagMs ?? 0) / 1_000)
  metrics.catalogBytes.collect(() => catalog.status().sizeBytes)
}

export function gaugeCluster(metrics: Metrics, cluster: ClusterView): void {
  metrics.members.collect(() => cluster.status().members)
  metrics.membersAlive.collect(() => cluster.status().alive)
  metrics.minority.collect(() => Number(cluster.status().minority))
  metrics.peerOutbox.collect(() => ofPeers(cluster, ({ outbox }) => outbox))
  metrics.peerLag.collect(() => ofPeers(cluster, ({ lag }) => lag / 1_000))
  metrics.peerSilence.collect(() =>
    ofPeers(cluster, ({ lastHeardMs }) => lastHeardMs && lastHeardMs / 1_000),
  )
  metrics.zoneReachable.collect(() =>
    cluster.zones().map(({ zone, reachable }) => [zone, Number(reachable)]),
  )
  metrics.zoneInstances.collect(() =>
    cluster.zones().map(({ zone, instances }) => [zone, instances]),
  )
  metrics.zoneLag.collect(() =>
    cluster
      .zones()
      .flatMap(({ zone, lagMs }) => (lagMs === null ? [] : [[zone, lagMs / 1_000] as const])),
  )
}

/** Reads a value of each peer. Skips removed members, and peers whose value is not known. */
function ofPeers(
  cluster: ClusterView,
  read: (member: MemberStatus) => number | undefined,
): [peer: string, value: number][] {
  return cluster.members().flatMap((member): [string, number][] => {
    const value = member.self || member.state === 'removed' ? undefined : read(member)
    return value === undefined ? [] : [[member.id, value]]
  })
}

export function gaugeMember(metrics: Metrics, catalog: Pick<MemberCatalog, 'own'>): void {
  metrics.memberConfigured.collect(() => Number(catalog.own !== undefined))
  metrics.memberRunning.collect(() => Number(catalog.own?.state === 'running'))
  metrics.memberRestarts.collect(() => catalog.own?.restarts ?? 0)
  metrics.memberBytes.collect(() => catalog.own?.database?.sizeBytes ?? 0)
  metrics.memberQuota.collect(() => catalog.own?.database?.quotaBytes ?? 0)
  metrics.memberMemory.collect(() => catalog.own?.memory?.bytes ?? 0)
  metrics.memberMemoryLimit.collect(() => catalog.own?.memory?.limitBytes ?? 0)
  metrics.memberDamaged.collect(() => Number(catalog.own?.integrity.damage !== undefined))
  metrics.memberDisputed.collect(() => Number(catalog.own?.integrity.dispute !== undefined))
  metrics.memberVerified.collect(() => (catalog.own?.integrity.verifiedAtMs ?? 0) / 1_000)
  metrics.memberAlarms.collect(() => catalog.own?.database?.alarms.length ?? 0)
}

export function gaugeBridges(
  metrics: Metrics,
  { presence, coordinator, persistent, calls, limits }: Bridges,
  { groups }: Pick<Catalog, 'groups'>,
): void {
  gaugeLimits(metrics, limits)
  metrics.machinesHeldBack.collect(() => presence.heldBack)
  metrics.persistentInstances.collect(() => persistent.counts().defined)
  metrics.persistentKept.collect(() => persistent.counts().kept)
  metrics.persistentRefused.collect(() => persistent.counts().refused)
  metrics.sentinelKept.collect(() => calls.delivery.counts().kept)
  metrics.sentinelBehind.collect(() => calls.delivery.counts().behind)
  metrics.groupMembers.collect(() =>
    Array.from(groups.from(''), ([name, { members }]) => [name, members.size] as const),
  )
  metrics.groupDesiredMembers.collect(() =>
    [...groups.from('')].flatMap(([name, { published }]) => {
      const desired = published?.desired
      return desired ? [[name, desired.members] as const] : []
    }),
  )
  metrics.groupFailing.collect(() =>
    Array.from(groups.from(''), ([name, group]) => [name, failingOf(group)] as const),
  )
  metrics.groupUnassigned.collect(() =>
    Array.from(groups.from(''), ([name, group]) => {
      return [name, coordinator.countsOf(group).unassigned] as const
    }),
  )
}

type Figure = (use: LimitUse, account: Account) => number | undefined

export function gaugeLimits(metrics: Metrics, limits: Limits): void {
  // If a share is lower than the principal's limit of the same name, the share is shown instead.
  const usesOf = ({ principal }: Account): LimitUse[] => {
    const all = [...limits.useOf(principal), ...limits.sharesOf(principal)]
    return [...new Map(all.map((use) => [use.limit, use])).values()]
  }
  const samplesOf = (figure: Figure) => () =>
    [...limits.accounts].flatMap((account) =>
      usesOf(account).flatMap((use) => {
        const value = figure(use, account)
        const labels = { principal: use.principal, limit: use.limit }
        return value === undefined ? [] : [{ labels, value }]
      }),
    )
  metrics.principalLimits.collect(samplesOf(({ max }) => max))
  metrics.principalUse.collect(samplesOf(({ used }) => used))
  metrics.principalRefusals.collect(samplesOf(({ limit }, { refusals }) => refusals[limit] ?? 0))
}

export function gaugeDisk(metrics: Metrics, folder: string): void {
  metrics.diskFree.collect(() => bytesOf(folder, 'bavail'))
  metrics.diskSize.collect(() => bytesOf(folder, 'blocks'))
}

/**
 * Reads a disk size synchronously, since a local file system answers from memory. Returns 0 on
 * failure, so that the scrape continues.
 */
function bytesOf(folder: string, count: 'bavail' | 'blocks'): number {
  try {
    const disk = statfsSync(folder)
    return disk[count] * disk.bsize
  } catch (error) {
    if (!isSystemError(error)) throw error
    return 0
  }
}

export interface NodeFiles {
  readonly config?: Pick<ConfigReload, 'problem' | 'pending'> | undefined
  readonly access: Pick<FollowedFiles<unknown>, 'problem'> | undefined
  readonly tls: FollowedFiles<TlsFiles> | undefined
}

export function gaugeFiles(metrics: Metrics, { access, tls, config }: NodeFiles): void {
  metrics.optionsPending.collect(() => config?.pending.length ?? 0)
  metrics.fileProblems.collect(function* () {
    if (config) yield ['config', Number(config.problem !== undefined)]
    if (access) yield ['access', Number(access.problem !== undefined)]
    if (tls) yield ['tls', Number(tls.problem !== undefined)]
  })
  metrics.certificateExpiry.collect(function* () {
    if (!tls) return
    const { expiresMs, authoritiesExpireMs } = tls.current
    yield ['tls-cert', expiresMs / 1_000]
    if (authoritiesExpireMs !== undefined) yield ['tls-client-ca', authoritiesExpireMs / 1_000]
  })
}
