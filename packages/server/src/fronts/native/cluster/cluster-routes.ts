/**
 * The cluster as this node sees it, for operators. Reads also work on a node that is not ready,
 * since they help to find out why.
 *
 * @module
 */

import {
  unlessCode,
  type CatalogMember,
  type CatalogView,
  type Cluster,
  type EtcdMemberView,
  type EtcdRole,
  type Identity,
  type Member,
  type MemberRemoval,
} from '@rollcall/protocol'
import type {
  ClusterNode,
  ClusterView,
  EngineCluster,
  EngineMember,
  Operations,
} from '../../../operations/index.ts'
import { requesterOf } from '../../../http/callers/requester.ts'
import type { Caller } from '../../../security/index.ts'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import { areSeparate } from '../../shared/separate-catalogs.ts'
import type { Routes } from '../../shared/front.ts'
import { catalogClusterRoutes } from './catalog-cluster-routes.ts'

export const clusterRoutes: Routes = async (app, options) => {
  const { version, readiness, log } = options
  const startedAt = options.clock.wallMs()

  route(app, 'GET /cluster', ({ operations }) => presentCluster(operations, { version, startedAt }))

  route(app, 'GET /whoami', ({ operations: { caller, ownLimits, instances } }) => {
    const limits = ownLimits.use()
    const shares = ownLimits.shares()
    const { env } = instances.place
    return {
      ...presentCaller(caller),
      env,
      ...(limits.length > 0 && { limits }),
      ...(shares.length > 0 && { shares }),
    }
  })

  route(app, 'GET /doctor', ({ operations }) => operations.diagnose())

  route(app, 'GET /cluster/doctor', ({ operations }) => operations.diagnoseCluster())

  route(app, 'GET /cluster/audit', ({ operations, query }) => operations.clusterAudit.read(query))

  route(app, 'GET /audit', async ({ operations, query }) => ({
    lines: await operations.audit.recent(query),
  }))

  route(app, 'GET /cluster/members', ({ operations }) => ({
    members: operations.cluster.members().map((member) => presentMember(member, operations)),
    sharedCatalog: !areSeparate(operations),
    ...zonesOf(operations.cluster),
  }))

  await app.register(async (ready) => {
    // Until a node has heard from the other nodes, it would treat them as dead or unknown.
    ready.addHook('onRequest', async () => readiness.check())

    route(ready, 'DELETE /cluster/zones/{zone}', ({ operations, params: { zone }, raw }) => {
      operations.cluster.removeZone(zone)
      log.info({ zone, ...requesterOf(raw) }, 'removed a zone')
      return NO_CONTENT
    })

    route(ready, 'DELETE /cluster/members/{id}', async (request) => {
      const { cluster, catalogMembers } = request.operations
      const { id } = request.params
      const address = cluster.members().find((member) => member.id === id)?.address
      // Remove the catalog member first. Only this step can fail, and if it does, the node stays a
      // member of both planes.
      const hadCatalog = (await catalogMembers?.remove(id)) === true
      const remove = (): 'left' | 'dead' => cluster.removeMember(id)
      // A node that has been silent for a day is a member of the catalog only.
      const isLeaving = (hadCatalog ? unlessCode('member_not_found', remove) : remove()) === 'left'
      log.info({ member: id, address, ...requesterOf(request.raw) }, 'removed a node')
      if (!isLeaving) return NO_CONTENT
      const planes: MemberRemoval['planes'] = hadCatalog ? ['instances', 'catalog'] : ['instances']
      return new WithStatus(202, { planes })
    })
  })

  await app.register(catalogClusterRoutes, options)
}

function presentCluster(
  operations: Operations,
  { version, startedAt }: Pick<Cluster, 'version' | 'startedAt'>,
): Cluster {
  const { instances, cluster } = operations
  const { node, env, zone } = instances.place
  const { ready, members, alive, replaced, minority, records, root, ...status } = cluster.status()
  const nodes = cluster.members()
  const own = nodes.find(({ self }) => self)
  return {
    node,
    version,
    env,
    zone,
    incarnation: own?.incarnation ?? 0,
    startedAt,
    instances: {
      ready,
      members,
      alive,
      replaced,
      stopped: nodes.filter(({ isStopped }) => isStopped).length,
      minority,
      protected: status.protected,
      records,
      root,
    },
    catalog: presentCatalog(operations, nodes),
    ...zonesOf(cluster),
  }
}

function zonesOf(cluster: ClusterView): Pick<Cluster, 'zones'> {
  const zones = [...cluster.zones()]
  return zones.length > 0 ? { zones } : {}
}

function presentCatalog(
  { catalog, catalogMembers, instances }: Operations,
  nodes: readonly ClusterNode[],
): CatalogView {
  const { engine, state, revision, viewRevision, ...status } = catalog.status()
  const { sizeBytes, quotaBytes = null } = status
  const cluster = status.cluster && failingStopped(status.cluster, nodes)
  const identity = catalogMembers?.identity
  // The members of an external etcd are not nodes.
  const leading = catalogMembers && cluster?.members.find(({ id }) => id === cluster.leader)
  const voters = cluster ? cluster.members.filter(({ hasVote }) => hasVote).length : 1
  return {
    engine,
    state,
    revision,
    viewRevision,
    leader: cluster ? (leading?.name ?? null) : instances.place.node,
    // Without a majority, etcd does not list its members for a node that has just started.
    voters: voters > 0 ? voters : nodes.filter(({ hasVote }) => hasVote).length,
    faultTolerance: cluster ? toleranceOf(cluster) : 0,
    dbBytes: sizeBytes,
    quotaBytes,
    ...(identity && { clusterToken: identity.token, foundedAt: identity.foundedAtMs }),
    ...(catalogMembers?.own && { member: catalogMembers.own }),
    ...(cluster && presentEtcd(cluster)),
  }
}

/**
 * Marks the etcd member of a stopped node as failed if its state is unknown. Such a member is not
 * running, even if this node cannot probe it.
 */
function failingStopped(cluster: EngineCluster, nodes: readonly ClusterNode[]): EngineCluster {
  const members = cluster.members.map((member): EngineMember => {
    const isStopped = nodes.find(({ id }) => id === member.name)?.isStopped === true
    return isStopped && member.state === 'unknown' ? { ...member, state: 'failed' } : member
  })
  return { ...cluster, members }
}

/** How many more voters may fail. Members whose state is unknown count as running. */
function toleranceOf({ members, leader }: EngineCluster): number {
  if (leader === undefined) return 0
  const voters = members.filter(({ hasVote }) => hasVote)
  const running = voters.filter(({ state }) => state !== 'failed').length
  return Math.max(0, running - Math.floor(voters.length / 2) - 1)
}

/**
 * Presents etcd's version and members. Omits them if the etcd user may not read the leader
 * (`leader` is null), since the members' roles are then unknown.
 */
function presentEtcd({
  version,
  members,
  leader,
}: EngineCluster): Pick<CatalogView, 'etcdVersion' | 'etcdMembers'> {
  if (leader === null) return {}
  const etcdMembers = members.map((member): EtcdMemberView => {
    const { id: memberId, name, state } = member
    return { memberId, name, role: roleOf(member, leader), state }
  })
  return { etcdVersion: version, etcdMembers }
}

function roleOf({ id, hasVote }: EngineMember, leader: string | null | undefined): EtcdRole {
  if (id === leader) return 'leader'
  return hasVote ? 'follower' : 'learner'
}

/** Presents the etcd member of a node, which is named after the node's id. */
function presentCatalogMember(
  node: string,
  { members, leader }: EngineCluster,
): CatalogMember | null {
  const member = members.find(({ name }) => name === node)
  if (!member) return null
  const { id: memberId, address: raft, state } = member
  return { memberId, raft, role: roleOf(member, leader), state }
}

function presentMember(member: ClusterNode, { catalog, catalogMembers }: Operations): Member {
  const { id, address, zone, incarnation, self, state, replacedBy, outbox, lag } = member
  const { lastHeardMs = null, digestEqual = null, clockOffsetMs = null } = member
  const replaced = replacedBy === undefined ? {} : { replacedBy }
  const instances = { state, ...replaced, lastHeardMs, outbox, lag, digestEqual, clockOffsetMs }
  const etcd = catalogMembers && catalog.status().cluster
  const ofCatalog = etcd ? presentCatalogMember(id, failingStopped(etcd, [member])) : null
  const http = address && `${member.scheme}://${address}`
  const stopped = member.isStopped ? { stopped: true as const } : {}
  const catalogCopy = self ? catalogMembers?.own?.copy : catalogMembers?.copyOf(id)
  return {
    id,
    http,
    zone,
    incarnation,
    self,
    ...stopped,
    ...(catalogCopy && state === 'alive' && { catalogCopy }),
    planes: { instances, catalog: ofCatalog },
  }
}

/** Returns the answer of `GET /whoami`. */
function presentCaller(caller: Caller): Identity {
  const { principal, principals, subject, endsAtMs, by, address = null, rights } = caller
  return {
    principal,
    ...(principals && { principals: [...principals] }),
    ...(subject && { subject: subject.id }),
    ...(subject?.user !== undefined && { user: subject.user }),
    ...(endsAtMs !== undefined && { expiresAt: endsAtMs }),
    by,
    address,
    allRights: rights.isAll,
    rules: rulesOf(caller),
  }
}

function rulesOf({ rights, principals = [] }: Caller): Identity['rules'] {
  if (rights.others.length === 0) return [...rights.rules]
  return rights.others.flatMap(({ rules }, at) =>
    rules.map((rule) => ({ principal: principals[at] ?? '', ...rule })),
  )
}
