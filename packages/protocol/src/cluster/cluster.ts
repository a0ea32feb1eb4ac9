/**
 * The cluster as one of its nodes sees it. Two nodes may give different answers while they cannot
 * reach each other.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, nullable, Optional } from '../schemas.ts'

/** Another zone, as the node that answers sees it. */
export const ZoneView = Type.Object({
  zone: Type.String(),
  state: Type.Enum(['connecting', 'waiting_for_upgrade', 'reachable', 'unreachable', 'expired'], {
    description:
      "`waiting_for_upgrade`: a node in this node's own site runs a release that cannot link sites. `unreachable`: the instances of the other site are marked as unreachable. `expired`: those instances are hidden.",
  }),
  reachable: Type.Boolean(),
  lagMs: nullable(Type.Integer(), {
    description:
      'The replication lag in milliseconds: this node has all changes of the site that are older than this. Up to 3,000 in normal operation; null before the first copy.',
  }),
  instances: Field.Integer(
    "The number of the site's instances that this node shows, not counting the site's nodes.",
  ),
  services: Field.Array(Type.String(), 'The services that this node copies; `*` matches any text.'),
  via: nullable(Type.String(), {
    description: 'The node that sends the changes: a peer, or `SITE/NODE` in the other site.',
  }),
  nodes: Type.Array(Type.Object({ id: Type.String(), http: Type.String() })),
})
export type ZoneView = Static<typeof ZoneView>

const CATALOG_ENGINES = ['memory', 'lmdb', 'etcd'] as const

const CATALOG_STATES = ['ok', 'stale', 'unavailable'] as const
export type CatalogState = (typeof CATALOG_STATES)[number]

const ETCD_ROLES = ['leader', 'follower', 'learner'] as const
export type EtcdRole = (typeof ETCD_ROLES)[number]

const ETCD_MEMBER_STATES = ['running', 'failed', 'unknown'] as const

/** A member of the etcd that stores the catalog. */
export const EtcdMemberView = Type.Object({
  memberId: Field.String('Hexadecimal, as in etcdctl.'),
  name: Field.String('The name of the member. Empty for a member that has never started.'),
  role: Type.Enum([...ETCD_ROLES], {
    description: 'The role, as the queried member sees it. A learner has no vote yet.',
  }),
  state: Optional.Enum([...ETCD_MEMBER_STATES], {
    description:
      '`failed`: the member has not answered this node for a few seconds. `unknown`: the member has never answered at its advertised address, which is not in `--etcd` and may belong to another network.',
  }),
})
export type EtcdMemberView = Static<typeof EtcdMemberView>

const OWN_MEMBER_STATES = ['empty', 'starting', 'running', 'failed', 'removed'] as const
const FOUNDING_STATES = ['undecided', 'never', 'possible', 'claimed'] as const

export const CatalogCopy = Type.Object(
  {
    receivedBytes: Field.Integer('How much of the database the member has.'),
    totalBytes: Optional.Integer('The approximate size of the whole database, if it is known.'),
  },
  { description: 'Only while a starting member copies the catalog from the leader.' },
)
export type CatalogCopy = Static<typeof CatalogCopy>

/** The etcd member of the node that answers. Nodes also read this view from each other. */
export const OwnMemberView = Type.Object({
  state: Type.Enum([...OWN_MEMBER_STATES], {
    description:
      '`empty`: the member has no data, and is waiting to join or found a cluster. `starting`: the member does not answer yet, for example because there is no majority.',
  }),
  reason: Optional.String('Why the member is not running, and what to do.'),
  copy: Type.Optional(CatalogCopy),
  url: Field.String('The URL at which other members reach this member.'),
  memberId: Optional.String('Hexadecimal, as in etcdctl.'),
  clusterId: Optional.String(
    "The id of the member's cluster in etcd, hexadecimal. Absent until the member has had a leader with release 0.9.0 or later.",
  ),
  revision: Optional.Integer(
    'The revision up to which the member has all writes. It is known even without a majority.',
  ),
  recoveredAt: Optional.Integer(
    "The time of the last recovery that the member's data includes, in epoch milliseconds.",
  ),
  isLastCopy: Optional.Boolean(
    'Present if all members were removed, and this member was the last one. Recover the catalog on its node.',
  ),
  founding: Optional.Enum([...FOUNDING_STATES], {
    description:
      'Only while the member is `empty`: whether its node may found a cluster, or is about to found one.',
  }),
  hasOwnCatalog: Optional.Boolean(
    'Only while the member is `empty`: whether its node has a catalog from the time when it ran alone.',
  ),
})
export type OwnMemberView = Static<typeof OwnMemberView>

export const CatalogView = Type.Object({
  engine: Type.Enum([...CATALOG_ENGINES]),
  state: Type.Enum([...CATALOG_STATES], {
    description:
      'ok: reads and writes work. stale: reads may be outdated, writes fail. unavailable: both fail.',
  }),
  revision: Field.Integer('The newest revision that this node knows of.'),
  viewRevision: Field.Integer('The revision up to which this node answers reads.'),
  leader: nullable(Type.String(), {
    description:
      'The node that leads the catalog; null if there is none, and for an external etcd, whose members are not nodes.',
  }),
  voters: Field.Integer('The number of members with a vote; 1 on one machine.'),
  faultTolerance: Field.Integer(
    'How many more voters may fail while the catalog stays available. Members of unknown state count as running.',
  ),
  dbBytes: Type.Integer(),
  quotaBytes: nullable(Type.Integer(), {
    description:
      'The maximum for `dbBytes`, which is the size of the catalog on disk. Null if only the disk limits it, or if etcd does not report it (before 3.6).',
  }),
  clusterToken: Optional.String('Identifies the cluster of nodes that stores the catalog.'),
  foundedAt: Optional.Integer('Epoch milliseconds; when that cluster was founded.'),
  member: Optional.Object(
    OwnMemberView.properties,
    'Only with `--raft`: the catalog member that this node runs.',
  ),
  etcdVersion: Optional.String('Only with etcd: the etcd version of the queried member.'),
  etcdMembers: Optional.Array(EtcdMemberView, {
    description:
      "Only with etcd: its members. Absent, like `etcdVersion`, if the node's etcd user may not read the status.",
  }),
})
export type CatalogView = Static<typeof CatalogView>

/** The etcd member of a node that was started with `--raft`. */
export const CatalogMember = Type.Object({
  memberId: Field.String('Hexadecimal, as in etcdctl.'),
  raft: Field.String('The address at which other members reach this member, as `host:port`.'),
  role: Type.Enum([...ETCD_ROLES], { description: 'A learner has no vote yet.' }),
  state: Type.Enum([...ETCD_MEMBER_STATES], {
    description: '`failed`: the member no longer answers the node that was asked.',
  }),
})
export type CatalogMember = Static<typeof CatalogMember>

const unlessUnknown = (description: string) => nullable(Type.Integer(), { description })

const zones = Optional.Array(ZoneView, 'The other sites; absent if there are none.')

export const Cluster = Type.Object({
  node: Field.String('The node that answers.'),
  version: Type.String(),
  env: Field.String('The default env of requests to this node.'),
  zone: Type.String(),
  incarnation: Field.Integer(
    'Increases with every start of this node, and after every long stall.',
  ),
  startedAt: Field.Integer('Epoch milliseconds; start of the process.'),
  instances: Type.Object({
    ready: Field.Boolean('Whether this node answers requests about instances.'),
    members: Field.Integer(
      'Number of members, including this node and stopped voters, and excluding replaced members.',
    ),
    alive: Field.Integer('Number of members that this node hears from, including itself.'),
    replaced: Optional.Integer(
      'Number of lost members whose address now leads to another node. They do not count towards the majority.',
    ),
    stopped: Optional.Integer(
      'Number of nodes that were stopped, and still have a vote in the catalog.',
    ),
    minority: Field.Boolean(
      'Whether fewer than half of the members are reachable, not counting stopped members. The node then removes no instances for two hours, and protects services with the reason `isolated`.',
    ),
    protected: Field.Boolean('Whether protection keeps instances whose deadline has passed.'),
    records: Field.Integer('Number of records, including tombstones.'),
    root: Field.String('Hexadecimal digest of all records, equal on nodes with the same records.'),
  }),
  catalog: nullable(CatalogView, 'Null on a node without a catalog.'),
  zones,
})
export type Cluster = Static<typeof Cluster>

const MEMBER_STATES = ['alive', 'lost', 'removed'] as const

export const Member = Type.Object({
  id: Type.String(),
  http: Field.String(
    "The member's address for clients, `http://host:port` or `https://host:port`; empty if this node does not know it.",
  ),
  zone: Type.String(),
  incarnation: Field.Integer('The last known incarnation; 0 if unknown.'),
  self: Field.Boolean('Whether this is the node that answers.'),
  stopped: Type.Optional(
    Type.Literal(true, {
      description:
        'Only for a node that has left the instance plane, and still has a vote in the catalog. Start it again, or remove it if it will not return.',
    }),
  ),
  catalogCopy: Type.Optional(CatalogCopy),
  planes: Type.Object({
    instances: Type.Object({
      state: Type.Enum([...MEMBER_STATES], {
        description:
          'alive: heard within the last five seconds. lost: silent for longer. removed: no longer a member of the instance plane.',
      }),
      replacedBy: Optional.String(
        'Only for a lost member whose address now leads to another node: the id of that node. Such a member does not count towards the majority.',
      ),
      lastHeardMs: unlessUnknown(
        "Milliseconds since the member's last heartbeat; null if there was none.",
      ),
      outbox: Field.Integer('Number of records that are still to be sent to the member.'),
      lag: Field.Integer(
        'Age of the oldest unacknowledged change, in milliseconds; 0 if there are none. For a lost node: the time since its last heartbeat.',
      ),
      digestEqual: nullable(Type.Boolean(), {
        description:
          "Whether the member's last digest equals this node's digest; null if that is unknown, for example because the member does not answer. False during a backlog of changes. Short differences are normal under load.",
      }),
      clockOffsetMs: unlessUnknown(
        "Milliseconds by which the member's wall clock is ahead of this node's clock; null if unknown.",
      ),
    }),
    catalog: nullable(CatalogMember, 'Null for a node without `--raft`.'),
  }),
})
export type Member = Static<typeof Member>

export const MemberList = Type.Object({
  members: Type.Array(Member),
  zones,
  sharedCatalog: Optional.Boolean(
    'False if each node has a catalog of its own. Start the nodes with `--raft` and `--join`, or with `--etcd`, to share one.',
  ),
})
export type MemberList = Static<typeof MemberList>

export const MemberRemoval = Type.Object({
  planes: Field.Array(Type.Enum(['instances', 'catalog']), 'The planes that the node is leaving.'),
})
export type MemberRemoval = Static<typeof MemberRemoval>

export const ClusterLeader = Type.Object({
  leader: nullable(Type.String(), 'The node that leads the catalog; null for an external etcd.'),
  http: nullable(Type.String(), {
    description:
      'The address of the leader, `http://host:port` or `https://host:port`; null for an external etcd.',
  }),
  memberId: nullable(Type.String(), {
    description:
      "The leader's member id in the engine. Null on a single node, and if the node's etcd user may not read the status.",
  }),
  self: Field.Boolean('Whether this is the node that answers.'),
  term: Field.Integer('The Raft term; 0 on a single node, which elects no leader.'),
})
export type ClusterLeader = Static<typeof ClusterLeader>

/** What a node needs to start the member that the cluster has added for it. */
export const CatalogAdmission = Type.Object({
  memberId: Field.String('Hexadecimal, as in etcdctl.'),
  clusterToken: Field.String('Identifies the cluster.'),
  initialCluster: Type.Array(Type.Object({ name: Type.String(), raft: Type.String() }), {
    description: 'All members, including the new one.',
  }),
})
export type CatalogAdmission = Static<typeof CatalogAdmission>

export const NewLeader = Type.Object({ leader: Type.String() })
export type NewLeader = Static<typeof NewLeader>
