/**
 * Whether the nodes of the cluster have separate catalogs. Then a key that is written on one node
 * does not exist on the others, and two clients can hold the same lock.
 *
 * @module
 */

import type { preHandlerHookHandler } from 'fastify'
import type { Catalog, ClusterView } from '../../operations/index.ts'
import { refusal } from '../../http/problem.ts'

export interface CatalogOfCluster {
  readonly cluster: Pick<ClusterView, 'hasOthers'>
  readonly catalog: Pick<Catalog, 'status'>
}

export function areSeparate({ cluster, catalog }: CatalogOfCluster): boolean {
  return cluster.hasOthers && catalog.status().engine !== 'etcd'
}

/** Rejects requests that only make sense if all nodes have the same catalog. */
export const mustShareCatalog = mustShare('grant the same lock or elect different leaders')

/** The same for writes of Sentinel's rules. */
export const mustShareRules = mustShare('send different rules to the machines of one application')

function mustShare(harm: string): preHandlerHookHandler {
  const message = `Each node of this cluster has its own catalog, so two nodes could ${harm}. Start the nodes with --raft and --join to share one catalog.`
  return ({ operations }, _reply, done) => {
    if (areSeparate(operations)) throw refusal('catalog_not_shared', message)
    done()
  }
}
