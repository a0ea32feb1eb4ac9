import { Type } from 'typebox'
import { PrincipalPage } from '../access/principals.ts'
import { Identity, SignInIssuers } from '../access/whoami.ts'
import {
  CatalogAdmission,
  Cluster,
  ClusterLeader,
  MemberList,
  MemberRemoval,
  NewLeader,
} from '../cluster/cluster.ts'
import { ClusterDiagnosis, Diagnosis } from '../cluster/diagnosis.ts'
import { Health, NotReady } from '../problem.ts'
import { closedObject, Field, Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { AUDIT_ROUTES } from './audit.ts'
import { PAGING } from './parameters.ts'
import { media, type Routes } from './route.ts'

const Address = Type.String({ minLength: 1, maxLength: 512, description: '`host:port`.' })
const Successor = Field.Like(Name, 'The new leader. Default: any other member.')

export const CLUSTER_ROUTES = {
  'GET /cluster': {
    id: 'getCluster',
    summary: 'The cluster, as this node sees it',
    needs: 'read operator',
    answers: { 200: Cluster },
  },
  'GET /sign-in': {
    id: 'listSignInIssuers',
    summary: 'The issuers at which people can sign in',
    description:
      'Needs no token, and ignores an invalid token. The answer lists the issuers of the access file that have a `client`.',
    needs: 'nothing',
    answers: { 200: SignInIssuers },
  },
  'GET /whoami': {
    id: 'whoami',
    summary: 'The principal of the caller, and its rules',
    description:
      "If the token is invalid, or if the caller is anonymous and has no rights at all, the node answers 401 with the caller's address in `details`.",
    needs: 'nothing',
    answers: { 200: Identity },
  },
  'GET /principals': {
    id: 'listPrincipals',
    summary: 'The principals of the access file, with the last use of each token',
    description:
      'The node asks all nodes for the [last uses](access.md#the-last-use-of-a-token). A page may be shorter than `limit` if its principals have many rules or tokens.',
    needs: 'read operator',
    query: PAGING,
    answers: { 200: PrincipalPage },
  },
  'GET /doctor': {
    id: 'diagnose',
    summary: 'Risks of this node, its machine and its cluster',
    description:
      'The node judges by its own `observations`, which a node of an earlier release omits. It first connects to the ports of the other nodes, which takes up to three seconds.',
    needs: 'read operator',
    answers: { 200: Diagnosis },
  },
  'GET /cluster/doctor': {
    id: 'diagnoseCluster',
    summary: 'Risks of all nodes of this site, with one finding for each cause',
    description:
      'The node asks all other nodes for their observations, and waits for them for up to six seconds.',
    needs: 'read operator',
    answers: { 200: ClusterDiagnosis },
  },
  ...AUDIT_ROUTES,
  'GET /cluster/members': {
    id: 'listNodes',
    summary: 'The members of the cluster, as this node sees them',
    needs: 'read operator',
    answers: { 200: MemberList },
  },
  'DELETE /cluster/zones/{zone}': {
    id: 'removeZone',
    summary: 'Remove a site that was shut down, with its instances',
    description:
      'All nodes in the site of the answering node forget the named site. The request also succeeds if that site was already removed. It returns `not_empty` while the answering node is in contact with that site. A site that is only cut off is removed, although its instances still run.',
    needs: 'write operator',
    params: { zone: Name },
    answers: { 204: null },
    errors: ['member_not_found', 'not_empty'],
    example: { path: { zone: 'west' } },
  },
  'DELETE /cluster/members/{id}': {
    id: 'removeNode',
    summary: 'Remove a member that will not return',
    description: `The node informs the other nodes, and logs the removal with the client's address and \`User-Agent\`. If the node receives no heartbeats from the member, it answers 204, although the member may only be cut off. Otherwise the node answers 202 and tells the member to leave; a node can also remove itself in this way. The removed member then returns \`not_ready\`, and rejoins when it is restarted.
If the removed node runs a catalog member, that member is removed too. The node can then rejoin only after its folder \`<data>/member\` has been moved out of the data folder.`,
    needs: 'write operator',
    params: { id: Name },
    answers: { 202: MemberRemoval, 204: null },
    errors: ['member_not_found', 'last_voter'],
    example: { path: { id: 'n3' } },
  },
  'GET /cluster/leader': {
    id: 'getCatalogLeader',
    summary: 'The node whose engine leads the catalog',
    description:
      'On one machine, the leader is this node. With an external etcd, no node leads, since every node accepts writes. `quorum_lost` means that etcd has no leader.',
    needs: 'read operator',
    answers: { 200: ClusterLeader },
    errors: ['quorum_lost'],
  },
  'POST /cluster/leader/transfer': {
    id: 'transferCatalogLeader',
    summary: 'Transfer the leadership of the catalog, for example before maintenance',
    needs: 'write operator',
    body: closedObject({ to: Type.Optional(Successor) }),
    answers: { 200: NewLeader },
    errors: ['member_not_found', 'last_voter', 'not_a_cluster'],
    example: { body: { to: 'n2' } },
  },
  'POST /cluster/members': {
    id: 'addCatalogMember',
    summary: 'Add a member of the catalog for a node without data',
    description: `The new member replaces any earlier member of that node, and has no vote yet. The answer contains the values that are needed to start its etcd process. If the catalog would have more than five members, the request returns \`limit_exceeded\`.
Nodes with \`--raft\` and \`--join\` join by themselves, so this route is only for other tools. If the cluster has a token or a secret, only a node can use it.`,
    needs: 'write operator',
    body: closedObject({ id: Name, raft: Address, http: Address }),
    answers: { 201: CatalogAdmission },
    errors: ['join_in_progress', 'not_a_cluster'],
    example: { body: { id: 'n2', raft: '10.0.0.6:7071', http: '10.0.0.6:7070' } },
  },
  'POST /cluster/members/{id}/promote': {
    id: 'promoteCatalogMember',
    summary: 'Give a new member of the catalog a vote',
    needs: 'write operator',
    params: { id: Name },
    answers: { 200: Type.Object({}) },
    errors: ['not_in_sync', 'member_not_found', 'not_a_cluster'],
    example: { path: { id: 'n2' } },
  },
  'POST /cluster/members/recover': {
    id: 'recoverCatalog',
    summary: 'Make this node the only member of the catalog, after a majority was permanently lost',
    description: `The node accepts writes when it has copied its catalog, and \`catalog.member.state\` in \`GET /cluster\` is then \`running\`.
The request returns \`precondition_failed\` while a majority is running, if another running node has newer writes, or if this node has no voting member. The node must have been started with both \`--raft\` and \`--join\`.`,
    needs: 'write operator',
    body: closedObject({ force: Type.Literal(true, { description: 'Must be `true`.' }) }),
    answers: { 202: Type.Object({}) },
    errors: ['precondition_failed', 'not_a_cluster'],
    example: { body: { force: true } },
  },
} satisfies Routes

const flag = (description: string) => Optional.Enum(['1', 'true', '0', 'false'], { description })

/** These routes ignore unknown parameters, since some load balancers add their own. */
export const NODE_ROUTES = {
  'GET /healthz': {
    id: 'getHealth',
    summary: 'Whether the process is running',
    needs: 'nothing',
    query: Type.Object({}),
    answers: { 200: Health },
  },
  'GET /readyz': {
    id: 'getReadiness',
    summary: 'Whether the node is ready, with the reasons if not',
    description: `For load balancers. A 503 answer has the \`status\` \`not_ready\`, and the header \`Retry-After\`. \`OPTIONS /\`, the default check of HAProxy, also answers 200 or 503 without a token.

A starting node is ready when it knows the instances, and has read the catalog or found it unavailable. Later failures of the catalog do not affect readiness: the node still serves instances, reads return the last known keys, and writes of keys fail. A node that has been told to stop answers 503 at once, and continues to serve requests for \`--stop-delay\`.`,
    needs: 'nothing',
    query: Type.Object({
      catalog: flag(
        '1: the node is not ready while its catalog accepts no writes, or its own member has not rejoined.',
      ),
      rollout: flag(
        '1: the node is not ready while its own member has not rejoined, unless the catalog has lost its majority.',
      ),
    }),
    answers: { 200: Health, 503: NotReady },
  },
  'GET /metrics': {
    id: 'getMetrics',
    summary: 'Metrics in the Prometheus text format',
    needs: 'read metrics',
    query: Type.Object({}),
    answers: { 200: media<string>('text/plain', Type.String()) },
  },
  'GET /metrics/services': {
    id: 'getServiceMetrics',
    summary: 'The instances and the last use of each service, in the Prometheus text format',
    description: 'The node returns `unavailable` rather than counts that may be incomplete.',
    needs: 'read services',
    query: Type.Object({}),
    answers: { 200: media<string>('text/plain', Type.String()) },
    errors: ['unavailable'],
  },
} satisfies Routes
