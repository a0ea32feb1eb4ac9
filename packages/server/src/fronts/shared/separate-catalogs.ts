/**
 * Whether the nodes of the cluster have separate catalogs. Then a key that is written on one node
 * does not exist on the others, and two clients can hold the same lock.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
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
export const mustShareCatalog: preHandlerHookHandler = ({ operations }, _reply, done) => {
  if (areSeparate(operations)) throw catalogNotShared()
  done()
}

function catalogNotShared(): RegistryError {
  return refusal(
    'catalog_not_shared',
    'Each node of this cluster has its own catalog, so two nodes could grant the same lock or elect different leaders. Start the nodes with --raft and --join to share one catalog.',
  )
}
