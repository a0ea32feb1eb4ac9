/**
 * Routes for the catalog's leader and members. A single-machine engine is its own leader and has no
 * other members, and an external etcd manages its own members. In both cases, the routes that
 * change members answer with `not_a_cluster`.
 *
 * @module
 */

import {
  toOperate,
  type CatalogMembers,
  type ClusterView,
  type Operations,
} from '../../../operations/index.ts'
import { route, WithStatus } from '../../shared/declared-routes.ts'
import { notACluster } from '../../shared/separate-catalogs.ts'
import { refusal } from '../../../http/problem.ts'
import { isNode } from '../../../http/connections/node-connections.ts'
import type { Routes } from '../../shared/front.ts'
import { mustBeReady } from '../../shared/answer-failures.ts'

const NODES_ONLY =
  'Only a node with the cluster secret can add a member; start the new node with --raft, --join and --cluster-secret.'

export const catalogClusterRoutes: Routes = async (app, options) => {
  const { node, readiness } = options

  route(app, 'GET /cluster/leader', ({ operations }) => {
    operations.demand('catalog.status', [toOperate('read')])
    const { catalog, catalogMembers } = operations
    const led = (name: string) => ({ leader: name, http: httpOf(operations.cluster, name) })
    const { cluster: etcd } = catalog.status()
    if (!etcd) return { ...led(node), memberId: null, self: true, term: 0 }
    const { leader: memberId, members, term } = etcd
    if (memberId === undefined) {
      throw refusal('quorum_lost', 'The catalog has no leader at the moment; retry shortly.')
    }
    // The name is missing if the user of an external etcd may not read the leader.
    const name = members.find(({ id }) => id === memberId)?.name
    // The members of an external etcd are not nodes, and every node accepts writes.
    if (!catalogMembers || name === undefined) {
      return { leader: null, http: null, memberId, self: false, term }
    }
    return { ...led(name), memberId, self: name === node, term }
  })

  await app.register(async (ready) => {
    mustBeReady(ready, readiness)

    route(ready, 'POST /cluster/leader/transfer', async ({ operations, body }) => ({
      leader: await membersOf(operations, 'transfer').transfer(body.to),
    }))

    route(ready, 'POST /cluster/members', async ({ operations, body: { id, raft }, raw }) => {
      const members = membersOf(operations, 'add')
      if (members.isSecretRequired && !isNode(raw)) throw refusal('forbidden', NODES_ONLY)
      return new WithStatus(201, await members.add({ id, raft }))
    })

    route(ready, 'POST /cluster/members/{id}/promote', async ({ operations, params }) => {
      await membersOf(operations, 'promote').promote(params.id)
      return {}
    })

    route(ready, 'POST /cluster/members/recover', async ({ operations }) => {
      await membersOf(operations, 'recover').recover()
      return new WithStatus(202, {})
    })
  })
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
