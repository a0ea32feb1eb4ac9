/**
 * The leader and the members of the catalog. An engine of one machine leads itself and has no other
 * members, and an external etcd manages its own. Then the routes that change members answer with
 * `not_a_cluster`.
 *
 * @module
 */

import { CatalogAdmission, ClusterLeader, Name, NewLeader, Problem } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import {
  toOperate,
  type CatalogMembers,
  type ClusterView,
  type Operations,
  type EngineCluster,
} from '../../operations/index.ts'
import { notACluster } from '../shared/not-a-cluster.ts'
import { refusal } from '../../http/problem.ts'
import { isNode } from '../../http/node-connections.ts'
import type { Readiness } from '../../http/readiness.ts'

const closed = { additionalProperties: false } as const

const NoQuery = Type.Object({}, closed)
const MemberParams = Type.Object({ id: Name })
const Address = Type.String({ minLength: 1, maxLength: 512, description: '`host:port`' })

const TransferBody = Type.Object(
  {
    to: Type.Optional(Type.String({ ...Name, description: 'Default: any member that can lead.' })),
  },
  closed,
)
const JoinBody = Type.Object({ id: Name, raft: Address, http: Address }, closed)
const RecoverBody = Type.Object({ force: Type.Literal(true) }, closed)

const NODES_ONLY =
  'Only a node with the cluster secret can add a member; start the new node with --raft, --join and --cluster-secret.'

const tags = ['cluster']
const querystring = NoQuery

const SCHEMAS = {
  leader: {
    operationId: 'getCatalogLeader',
    summary: 'The node whose engine leads the catalog',
    tags,
    querystring,
    response: { 200: ClusterLeader, '4xx': Problem },
  },
  transfer: {
    operationId: 'transferCatalogLeader',
    summary: 'Transfer the leadership of the catalog to another member',
    tags,
    querystring,
    body: TransferBody,
    response: { 200: NewLeader, '4xx': Problem },
  },
  join: {
    operationId: 'addCatalogMember',
    summary: 'Add a member to the catalog',
    tags,
    querystring,
    body: JoinBody,
    response: { 201: CatalogAdmission, '4xx': Problem },
  },
  promote: {
    operationId: 'promoteCatalogMember',
    summary: 'Make a member of the catalog a voter',
    tags,
    querystring,
    params: MemberParams,
    response: { 200: Type.Object({}), '4xx': Problem },
  },
  recover: {
    operationId: 'recoverCatalog',
    summary: 'Start the catalog again from its last member',
    tags,
    querystring,
    body: RecoverBody,
    response: { 202: Type.Object({}), '4xx': Problem },
  },
}

export interface CatalogClusterRoutesOptions {
  readonly node: string
  readonly readiness: Readiness
}

export const catalogClusterRoutes: FastifyPluginAsync<CatalogClusterRoutesOptions> = async (
  app,
  options,
) => {
  const { node, readiness } = options

  app.get('/cluster/leader', { schema: SCHEMAS.leader }, ({ operations }): ClusterLeader => {
    operations.demand('catalog.status', [toOperate('read')])
    const { catalog, catalogMembers } = operations
    const { cluster: etcd } = catalog.status()
    if (!etcd)
      return {
        leader: node,
        http: httpOf(operations.cluster, node),
        memberId: null,
        self: true,
        term: 0,
      }
    const { memberId, name } = leaderOf(etcd)
    const { term } = etcd
    // The members of an external etcd are not nodes, and every node accepts writes.
    if (!catalogMembers || name === undefined) {
      return { leader: null, http: null, memberId, self: false, term }
    }
    return {
      leader: name,
      http: httpOf(operations.cluster, name),
      memberId,
      self: name === node,
      term,
    }
  })

  await app.register(async (ready) => {
    ready.addHook('onRequest', (_request, _reply, done) => {
      readiness.check()
      done()
    })

    ready.post<{ Body: Static<typeof TransferBody> }>(
      '/cluster/leader/transfer',
      { schema: SCHEMAS.transfer },
      async ({ operations, body }): Promise<NewLeader> => ({
        leader: await membersOf(operations, 'transfer').transfer(body.to),
      }),
    )

    ready.post<{ Body: Static<typeof JoinBody> }>(
      '/cluster/members',
      { schema: SCHEMAS.join },
      async ({ operations, body: { id, raft }, raw }, reply) => {
        const members = membersOf(operations, 'add')
        if (members.isSecretRequired && !isNode(raw)) throw refusal('forbidden', NODES_ONLY)
        return reply.code(201).send(await members.add({ id, raft }))
      },
    )

    ready.post<{ Params: Static<typeof MemberParams> }>(
      '/cluster/members/:id/promote',
      { schema: SCHEMAS.promote },
      async ({ operations, params: { id } }) => {
        await membersOf(operations, 'promote').promote(id)
        return {}
      },
    )

    ready.post(
      '/cluster/members/recover',
      { schema: SCHEMAS.recover },
      async ({ operations }, reply) => {
        await membersOf(operations, 'recover').recover()
        return reply.code(202).send({})
      },
    )
  })
}

/** The name is missing if the user of an external etcd may not read the leader. */
function leaderOf({ leader, members }: EngineCluster): {
  readonly memberId: string | null
  readonly name?: string | undefined
} {
  if (leader === undefined) {
    throw refusal('quorum_lost', 'The catalog has no leader at the moment; retry shortly.')
  }
  return { memberId: leader, name: members.find(({ id }) => id === leader)?.name }
}

function httpOf(cluster: ClusterView, id: string): string | null {
  const node = cluster.members().find((member) => member.id === id)
  return node ? `${node.scheme}://${node.address}` : null
}

function membersOf(operations: Operations, method: keyof CatalogMembers): CatalogMembers {
  const { catalog, catalogMembers } = operations
  operations.demand(`catalogMembers.${method}`, [toOperate('write')])
  if (!catalogMembers) throw notACluster(catalog)
  return catalogMembers
}
