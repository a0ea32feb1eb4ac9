/**
 * Checks the catalog of a node, and the etcd that may store it.
 *
 * @module
 */

import type { Catalog, Session } from '../../catalog/index.ts'
import { isSoundVersion, SOUND_VERSION } from '../../engines/etcd/sound-version.ts'
import { mebibytes } from '../../bridges/index.ts'

export type CatalogStatus = ReturnType<Catalog['status']>

/** etcd uses this quota by default, and reports its quota only from 3.6 on. */
const DEFAULT_QUOTA_BYTES = 2 * 1_024 ** 3
const QUOTA_SHARE = 0.8
/** Longer than the steps of one expiry take on a node that is 300 ms from etcd. */
const EXPIRY_LAG_MAX_MS = 5_000
const SESSIONS_NAMED = 5

export interface CatalogFacts {
  readonly status: Pick<CatalogStatus, 'engine'>
  /** Whether the cluster has other nodes. */
  readonly hasOthers: boolean
}

export function catalogRisks({ status, hasOthers }: CatalogFacts): string[] {
  if (!hasOthers || status.engine === 'etcd') return []
  return [
    'Each node has its own keys and leases, so a lock on one node does not exist on the others; start the nodes with --raft and --join to share one catalog.',
  ]
}

export function etcdRisks({ cluster }: Pick<CatalogStatus, 'cluster'>): string[] {
  const { version = '' } = cluster ?? {}
  if (version === '' || isSoundVersion(version)) return []
  return [
    `etcd ${version} has known faults in leases and watches; update it to ${SOUND_VERSION} or later.`,
  ]
}

/** Checks the members of an external etcd, of which a node knows only whether they answer it. */
export function externalMemberRisks({ cluster }: Pick<CatalogStatus, 'cluster'>): string[] {
  const { members = [] } = cluster ?? {}
  const failed = members.filter(({ state }) => state === 'failed').map(({ id, name }) => name || id)
  if (failed.length === 0) return []
  return [
    `This node gets no answer from ${failed.length} of ${members.length} members of etcd (${failed.join(', ')}); check that they are running, and that their client ports are open.`,
  ]
}

/** Checks whether leases in etcd may expire too late or too early. */
export function expiryRisks({ cluster }: Pick<CatalogStatus, 'cluster'>): string[] {
  const { expiryLagMs = 0, isBehindGrpcProxy = false } = cluster ?? {}
  const risks: string[] = []
  if (expiryLagMs > EXPIRY_LAG_MAX_MS) {
    risks.push(
      `The expiry of leases is ${Math.round(expiryLagMs / 1_000)} s behind, so abandoned locks are held longer than their ttl; check the latency from this node to etcd, or use fewer leases or longer ttls.`,
    )
  }
  if (isBehindGrpcProxy) {
    risks.push(
      'This node reaches etcd through "etcd grpc-proxy", so etcd itself expires the leases that this node grants, and a paused leader of etcd can give a lock to a second holder; list the members of etcd in --etcd.',
    )
  }
  return risks
}

/** Checks the database of an external etcd. */
export function quotaRisks({
  sizeBytes,
  quotaBytes,
}: Pick<CatalogStatus, 'sizeBytes' | 'quotaBytes'>): string[] {
  const limitBytes = quotaBytes ?? DEFAULT_QUOTA_BYTES
  if (sizeBytes <= limitBytes * QUOTA_SHARE) return []
  const limit = quotaBytes === undefined ? 'default quota' : 'quota'
  return [
    `The database of etcd uses ${mebibytes(sizeBytes)} of its ${limit} of ${mebibytes(limitBytes)}; compact and defragment it, or raise --quota-backend-bytes. If writes already fail, also disarm its alarm.`,
  ]
}

/** Reports the sessions that nothing would ever end, and names the oldest of them. */
export function sessionRisks(endless: readonly Session[]): string[] {
  const risks = oldestOf(endless).map(({ id, name, node }) => {
    const which = `${name === '' ? '' : `${JSON.stringify(name)} `}of the node ${JSON.stringify(node)}`
    return `The session ${which} has no TTL, no check and no agent on its machine, so its locks outlive a crash of its client; give it one of these, and end it with "rollcall session end ${id}" if the client is gone.`
  })
  const more = endless.length - risks.length
  if (more === 0) return risks
  return [
    ...risks,
    `The same applies to ${more} more of the sessions; "rollcall session list" shows all.`,
  ]
}

/**
 * Returns the oldest sessions without a full sort, because sorting 100,000 sessions would pause the
 * node.
 */
function oldestOf(sessions: readonly Session[]): Session[] {
  let oldest: Session[] = []
  for (const session of sessions) {
    if (session.createRevision >= (oldest[SESSIONS_NAMED - 1]?.createRevision ?? Infinity)) continue
    oldest = [...oldest, session]
      .sort((left, right) => left.createRevision - right.createRevision)
      .slice(0, SESSIONS_NAMED)
  }
  return oldest
}
